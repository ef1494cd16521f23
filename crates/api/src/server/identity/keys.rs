//! Conversions between the service's records and API types: keys.

use attestry_store::ledger::{Invitation, KeyRecord};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};

use crate::identity::keys::{InvitationInfo, KeyInfo};

impl From<&Invitation> for InvitationInfo {
    fn from(invitation: &Invitation) -> Self {
        let roles = invitation.roles.as_slice().iter();
        Self {
            id: invitation.code_digest.to_hex(),
            roles: roles.map(|role| role.as_str().to_owned()).collect(),
            program: invitation.program.clone(),
            inviter: invitation.inviter.map(|thumbprint| thumbprint.to_string()),
            expires_at: invitation.expires_at,
        }
    }
}

impl From<&KeyRecord> for KeyInfo {
    fn from(record: &KeyRecord) -> Self {
        Self {
            thumbprint: record.key.thumbprint().to_string(),
            public_key: URL_SAFE_NO_PAD.encode(record.key.as_bytes()),
            roles: record.roles.as_slice().iter().map(|role| role.as_str().to_owned()).collect(),
            program: record.program.clone(),
            enrolled_index: record.enrolled.0,
            revoked_index: record.revoked.map(|index| index.0),
        }
    }
}
