// Calls a service with the types that openapi-typescript generated. The test supplies api.d.ts and the three values.
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

export async function check(baseUrl: string, token: string, id: string): Promise<void> {
  const client = createClient<paths>({ baseUrl });
  const log = await client.GET("/api/v1/log");
  if (!log.data || log.data.size < 7) throw new Error(`no log: ${JSON.stringify(log.error)}`);

  const params = { path: { id } };
  const denied = await client.GET("/api/v1/submissions/{id}/custody", { params });
  const problem: components["schemas"]["Problem"] | undefined = denied.error;
  if (problem?.status !== 401) throw new Error(`no problem: ${JSON.stringify(denied.data)}`);

  const custody = await client.GET("/api/v1/submissions/{id}/custody", { params, headers: { Authorization: token } });
  const labels: string[] = custody.data?.flatMap((event) => (event.summary ?? []).map(([label]) => label)) ?? [];
  if (!labels.includes("Statement")) throw new Error(`no events: ${JSON.stringify(custody.error)}`);
}
