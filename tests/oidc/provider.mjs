// Real OpenID Connect providers on loopback, for tests: they ask nobody anything.
//
// Prints one line with an address; each POST to it opens a provider of its own and answers with its issuer and its clients' secret.
// Ends when standard input does. Whoever is sent to /interaction/<uid> signs in as ?account=NAME, or as the first account. What tests change at an issuer:
//   POST /test/accounts   {"name": {"groups": [...], "email": "...", "email_verified": true, "name": "..."}}
//   POST /test/rotate     new signing keys; the old ones are not shown any more
//   POST /test/stop       nobody answers any more
//   GET  /test/requests   how often each path was asked for

import { generateKeyPairSync, randomBytes } from "node:crypto";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const ALGORITHMS = ["RS256", "ES256", "EdDSA"];
const SECRET = randomBytes(24).toString("base64url");
const firstKeys = signingKeys();

process.stdin.on("end", () => process.exit(0)).resume();
const { url } = await listen(async (_request, response) => {
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ issuer: await open(), client_secret: SECRET }));
});
console.log(url);
// Nobody reads what the package has to say.
for (const level of ["log", "info", "warn"]) console[level] = () => {};

// A server on a free port.
async function listen(answer) {
    const server = createServer((request, response) => {
        answer(request, response).catch((error) => {
            console.error(error);
            response.writeHead(500).end(String(error));
        });
    });
    await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
    return { server, url: `http://127.0.0.1:${server.address().port}` };
}

function signingKeys() {
    const made = [
        ["rsa", { modulusLength: 2048 }, "RS256"],
        ["ec", { namedCurve: "P-256" }, "ES256"],
        ["ed25519", {}, "EdDSA"],
    ];
    return made.map(([kind, options, alg]) => {
        const jwk = generateKeyPairSync(kind, options).privateKey.export({ format: "jwk" });
        return { ...jwk, alg, use: "sig", kid: `${alg}-${randomBytes(6).toString("hex")}` };
    });
}

// One client for each algorithm, one that has no secret, one that sends it in the body.
function clients() {
    const common = {
        redirect_uris: ["http://127.0.0.1/api/v1/oidc/callback"],
        application_type: "native", // any port on loopback (RFC 8252)
        grant_types: ["authorization_code"],
        response_types: ["code"],
    };
    const secret = { client_secret: SECRET, token_endpoint_auth_method: "client_secret_basic" };
    return [
        ...ALGORITHMS.map((alg) => ({
            ...common,
            ...secret,
            client_id: `attestry-${alg}`,
            id_token_signed_response_alg: alg,
        })),
        { ...common, client_id: "attestry-public", token_endpoint_auth_method: "none" },
    ];
}

function build(issuer, accounts, keys) {
    return new Provider(issuer, {
        clients: clients(),
        jwks: { keys },
        cookies: { keys: [SECRET] },
        enabledJWA: { idTokenSigningAlgValues: ALGORITHMS },
        claims: {
            openid: ["sub"],
            email: ["email", "email_verified"],
            profile: ["name"],
            groups: ["groups"],
        },
        conformIdTokenClaims: false, // claims of scopes are in the ID token
        pkce: { methods: ["S256"], required: () => true },
        features: { devInteractions: { enabled: false } },
        interactions: { url: (_context, interaction) => `/interaction/${interaction.uid}` },
        findAccount: (_context, id) => ({
            accountId: id,
            claims: async () => ({ sub: id, ...accounts.get(id) }),
        }),
    });
}

async function open() {
    const [accounts, requests] = [new Map(), {}];
    let provider;
    const { server, url: issuer } = await listen(async (request, response) => {
        const url = new URL(request.url, issuer);
        requests[url.pathname] = (requests[url.pathname] ?? 0) + 1;
        if (url.pathname.startsWith("/interaction/")) {
            return signIn(provider, accounts, url.searchParams.get("account") ?? [...accounts.keys()][0], request, response);
        }
        switch (url.pathname) {
            case "/test/accounts":
                for (const [name, claims] of Object.entries(await json(request))) accounts.set(name, claims);
                return response.writeHead(204).end();
            case "/test/rotate":
                provider = build(issuer, accounts, signingKeys());
                return response.writeHead(204).end();
            case "/test/stop":
                server.close();
                response.writeHead(204, { connection: "close" }).end(() => server.closeAllConnections());
                return;
            case "/test/requests":
                response.writeHead(200, { "content-type": "application/json" });
                return response.end(JSON.stringify(requests));
            default:
                return provider.callback()(request, response);
        }
    });
    provider = build(issuer, accounts, firstKeys);
    return issuer;
}

async function signIn(provider, accounts, accountId, request, response) {
    const { params } = await provider.interactionDetails(request, response);
    if (!accounts.has(accountId)) {
        const refusal = { error: "access_denied", error_description: "nobody has this name" };
        return provider.interactionFinished(request, response, refusal);
    }
    const grant = new provider.Grant({ accountId, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    const consent = { grantId: await grant.save() };
    return provider.interactionFinished(request, response, { login: { accountId }, consent });
}

async function json(request) {
    const pieces = [];
    for await (const piece of request) pieces.push(piece);
    return JSON.parse(Buffer.concat(pieces).toString("utf8"));
}
