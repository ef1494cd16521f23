//! Remembers the nodes that this thread hashed last. Inclusion paths into one tree share most of their nodes.

use std::cell::RefCell;

use crate::hash::{Hash, node_hash};

const SLOTS: usize = 1024;

thread_local! {
    /// A left child, a right child and their parent, in the slot that the children select.
    static NODES: RefCell<Vec<Option<[Hash; 3]>>> = RefCell::new(vec![None; SLOTS]);
}

/// The same as [`node_hash`].
pub(super) fn parent(left: &Hash, right: &Hash) -> Hash {
    let slot = usize::from(u16::from_le_bytes([left.0[0], right.0[0]])) % SLOTS;
    NODES.with_borrow_mut(|nodes| match &nodes[slot] {
        Some(known) if known[0] == *left && known[1] == *right => known[2],
        _ => nodes[slot].insert([*left, *right, node_hash(left, right)])[2],
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn children_that_share_a_slot_get_their_own_parent() {
        let (zero, mut other) = (Hash([0; 32]), Hash([0; 32]));
        other.0[31] = 1;
        for (left, right) in
            [(zero, zero), (zero, zero), (zero, other), (other, other), (other, zero), (zero, zero)]
        {
            assert_eq!(parent(&left, &right), node_hash(&left, &right));
        }
    }
}
