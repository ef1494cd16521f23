//! What a reviewer is told about a task.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Something that keeps a task from being a fair test of an agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TaskProblem {
    /// `no-prompt`, `no-attachment`, `missing-file`, `has-deliverable`, `rubric-visible`, `rubric-in-prompt` or `rubric-unclear`.
    pub code: String,
    /// The file that it is about; empty if there is none.
    pub file: String,
}
