//! Cosignatures, and which packs have them.

use attestry::store::cosignatures::{ConflictRecord, CosignatureRecord};
use attestry_proof::size::TreeSize;

use crate::store::engine::Engine;

fn cosigned(size: u64, witness: &str) -> CosignatureRecord {
    CosignatureRecord {
        size: TreeSize(size),
        witness: witness.to_owned(),
        line: format!("— {witness} {size}"),
        cosigned_at: 1_700_000_000 + size.cast_signed(),
        stored_at: 1_700_000_100,
    }
}

pub async fn cosignatures_are_listed_by_checkpoint(engine: &impl Engine) {
    let ledger = engine.open().await;
    let kept = ledger.cosignatures();
    for (size, witness) in [(2, "b"), (2, "a"), (3, "b"), (5, "a")] {
        kept.keep(&cosigned(size, witness)).await.unwrap();
    }
    // A witness signs a checkpoint once.
    kept.keep(&CosignatureRecord { line: "again".into(), ..cosigned(3, "b") }).await.unwrap();
    let both = [cosigned(2, "a"), cosigned(2, "b")];
    assert_eq!(kept.of_size(TreeSize(2)).await.unwrap(), both);
    assert_eq!(kept.of_size(TreeSize(4)).await.unwrap(), []);
    assert_eq!(kept.last_by("b").await.unwrap(), Some(cosigned(3, "b")));
    assert_eq!(kept.last_by("c").await.unwrap(), None);
    let newest = kept.before(TreeSize(u64::MAX), 2).await.unwrap();
    assert_eq!(newest, [cosigned(5, "a"), cosigned(3, "b")]);
    // No checkpoint is listed in part.
    assert_eq!(kept.before(TreeSize(3), 1).await.unwrap(), both);
    assert_eq!(kept.before(TreeSize(2), 1).await.unwrap(), []);
}

pub async fn a_conflict_stands_until_the_witness_signs_again(engine: &impl Engine) {
    let ledger = engine.open().await;
    let kept = ledger.cosignatures();
    kept.keep(&cosigned(3, "a")).await.unwrap();
    assert_eq!(kept.conflict_with("a").await.unwrap(), None);
    for size in [5, 8] {
        let conflict = ConflictRecord { size: TreeSize(size), witness: "a".into(), since: 77 };
        kept.note_conflict(&conflict).await.unwrap();
        // Neither what it signed before nor what others sign settles it.
        kept.keep(&cosigned(size - 1, "a")).await.unwrap();
        kept.keep(&cosigned(9, "b")).await.unwrap();
        assert_eq!(kept.conflict_with("a").await.unwrap(), Some(conflict));
        assert_eq!(kept.conflict_with("b").await.unwrap(), None);
        kept.keep(&cosigned(size, "a")).await.unwrap();
        assert_eq!(kept.conflict_with("a").await.unwrap(), None);
    }
}

pub async fn a_pack_keeps_the_cosignatures_that_its_position_had(engine: &impl Engine) {
    let ledger = engine.open().await;
    let kept = ledger.cosignatures();
    kept.keep(&cosigned(3, "a")).await.unwrap();
    ledger.timestamps().settle_packs(TreeSize(3)).await.unwrap();
    for size in [2, 3, 4] {
        kept.keep(&cosigned(size, "b")).await.unwrap();
    }
    assert_eq!(kept.in_packs(TreeSize(3)).await.unwrap(), [cosigned(3, "a")]);
    assert_eq!(kept.of_size(TreeSize(3)).await.unwrap().len(), 2);
    // A pack of this position may have been made, and none of the next.
    assert_eq!(kept.in_packs(TreeSize(2)).await.unwrap(), []);
    assert_eq!(kept.in_packs(TreeSize(4)).await.unwrap(), [cosigned(4, "b")]);
}
