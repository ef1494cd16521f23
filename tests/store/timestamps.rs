//! Time stamps, and which packs have them.

use attestry::store::timestamps::TimestampRecord;
use attestry_proof::size::{LeafIndex, TreeSize};

use crate::store::{
    candidates::{append, fresh, place},
    engine::Engine,
};

fn stamped(size: u64, authority: &str) -> TimestampRecord {
    TimestampRecord {
        size: TreeSize(size),
        checkpoint: format!("note {size}").into_bytes(),
        token: format!("token {size}").into_bytes(),
        existed_by: 1_700_000_000 + size.cast_signed(),
        authority: authority.to_owned(),
        stored_at: 1_700_000_100,
    }
}

pub async fn time_stamps_are_listed_newest_first(engine: &impl Engine) {
    let ledger = engine.open().await;
    append(&*ledger, &[fresh(), fresh(), fresh(), fresh()]).await;
    let stamps = ledger.timestamps();
    for size in [2, 3, 4] {
        stamps.keep(&stamped(size, "CN=first")).await.unwrap();
    }
    // There is one for a size, and it is the first.
    stamps.keep(&stamped(3, "CN=second")).await.unwrap();
    let listed = stamps.before(TreeSize(u64::MAX), 2).await.unwrap();
    assert_eq!(listed, [stamped(4, "CN=first"), stamped(3, "CN=first")]);
    assert_eq!(stamps.before(TreeSize(3), 2).await.unwrap(), [stamped(2, "CN=first")]);
    assert_eq!(stamps.of_size(TreeSize(2)).await.unwrap(), Some(stamped(2, "CN=first")));
    assert_eq!(stamps.of_size(TreeSize(5)).await.unwrap(), None);
}

pub async fn a_pack_keeps_the_time_stamps_that_its_position_had(engine: &impl Engine) {
    let ledger = engine.open().await;
    append(&*ledger, &[fresh(), fresh(), fresh()]).await;
    let stamps = ledger.timestamps();
    let covering = async |index, at| {
        let found = stamps.covering(LeafIndex(index), TreeSize(at)).await.unwrap();
        found.map(|record| record.size.0)
    };
    // Nobody has a pack of this position yet, so it gets what comes.
    stamps.keep(&stamped(2, "CN=a")).await.unwrap();
    assert_eq!([covering(0, 3).await, covering(1, 3).await], [Some(2), Some(2)]);
    assert_eq!([covering(2, 3).await, covering(0, 2).await], [None, None]);
    stamps.settle_packs(TreeSize(3)).await.unwrap();
    stamps.keep(&stamped(3, "CN=a")).await.unwrap();
    assert_eq!(covering(2, 3).await, None, "a pack of this position was made without it");
    assert_eq!(covering(2, 4).await, Some(3));
    // Packs of earlier positions settle nothing anew.
    place(&*ledger, fresh()).await;
    stamps.settle_packs(TreeSize(1)).await.unwrap();
    stamps.keep(&stamped(4, "CN=a")).await.unwrap();
    assert_eq!([covering(3, 3).await, covering(3, 4).await], [None, Some(4)]);
}
