//! Conversions between the service's records and API types: messages.

use attestry_store::notifications::outbox::MessageRecord;

use crate::{notifications::messages::MessageInfo, server::format::time};

impl From<MessageRecord> for MessageInfo {
    fn from(record: MessageRecord) -> Self {
        let next_try = record.settled_at.is_none().then(|| time(record.next_try));
        Self {
            id: record.id,
            occasion: record.occasion,
            channel: record.channel.as_str().to_owned(),
            state: record.state.as_str().to_owned(),
            queued_at: time(record.queued_at),
            attempts: record.attempts,
            next_try,
            problem: record.problem,
            settled_at: record.settled_at.map(time),
        }
    }
}
