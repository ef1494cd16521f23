//! Finds the members behind key IDs, so that output can name them.

use std::collections::HashMap;

use attestry_api::identity::programs::MemberInfo;
use attestry_client::Client;

pub(super) struct Members(HashMap<String, MemberInfo>);

impl Members {
    /// Finds none if the caller may not list the program's members.
    pub(super) async fn find(client: &Client, program: &str, keys: &[&String]) -> Self {
        let (mut found, mut from) = (HashMap::new(), 0);
        while found.len() < keys.len() {
            let page = client.members(program, from).await.unwrap_or_default();
            let Some(last) = page.last() else { break };
            from = last.key.enrolled_index + 1;
            let wanted = page.into_iter().filter(|it| keys.contains(&&it.key.thumbprint));
            found.extend(wanted.map(|it| (it.key.thumbprint.clone(), it)));
        }
        Self(found)
    }

    pub(super) fn name(&self, key: &str) -> Option<&str> {
        self.0.get(key)?.name.as_deref()
    }

    pub(super) fn revoked_at(&self, key: &str) -> Option<u64> {
        self.0.get(key)?.key.revoked_index
    }
}
