//! The wordings of notices, which are data like rules.

use super::{Notice, RuleError, Trouble, Wording};

/// Wordings by id, as they come from the files, in the order of the notices.
pub(super) fn complete(
    mut given: Vec<(String, String, Wording)>,
) -> Result<Vec<Wording>, RuleError> {
    if let Some((file, id, _)) = given.iter().find(|(_, id, _)| Notice::of(id).is_none()) {
        return Err(RuleError::new(file, Some(id), Trouble::UnknownNotice));
    }
    let mut wordings = Vec::new();
    for notice in Notice::ALL {
        let at = given
            .iter()
            .position(|(_, id, _)| id == notice.id())
            .ok_or_else(|| RuleError::new("", Some(notice.id()), Trouble::NoWording))?;
        wordings.push(given.swap_remove(at).2);
    }
    match given.first() {
        Some((file, id, _)) => Err(RuleError::new(file, Some(id), Trouble::SameId)),
        None => Ok(wordings),
    }
}
