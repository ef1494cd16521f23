//! What several suites need: statements as contractors sign them, services, the servers behind them, and waiting.

pub mod daemon;
pub mod directory;
pub mod fake_s3;
pub mod fake_transit;
pub mod kept;
pub mod language_model;
pub mod postgres;
pub mod postgres_proxy;
pub mod process;
pub mod replica;
pub mod s3;
pub mod statements;
pub mod transit;
pub mod wait;
pub mod witness;
pub mod worker;

pub use directory::{ORIGIN, Workshop, identity};
pub use process::ServiceProcess;
pub use statements::{Author, Statement};
pub use wait::TIMEOUT;

use attestry_proof::{
    cose::Receipt,
    hash::Hash,
    key::PublicKey,
    size::{LeafIndex, TreeSize},
};

/// Verifies a receipt and answers with the position and the tree it states.
pub fn verify_receipt(receipt: &[u8], leaf: &Hash, key: &PublicKey) -> (LeafIndex, TreeSize, Hash) {
    let receipt = Receipt::parse(receipt).expect("the receipt parses");
    let verdict = receipt.verify_inclusion(leaf, key, ORIGIN).expect("the receipt verifies");
    let position = verdict.position.expect("the receipt signs its size");
    (position.index, position.size, verdict.root)
}

/// Repeatable numbers: SplitMix64.
pub struct Numbers(pub u64);

impl Numbers {
    /// The next number below `limit`.
    pub fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % limit
    }
}

/// Picks the cases of a sweep that run: all of them, or a seeded sample.
pub struct Sample {
    numbers: Numbers,
    one_in: u64,
}

impl Sample {
    pub const fn all() -> Self {
        Self::one_in(1)
    }

    pub const fn one_in(one_in: u64) -> Self {
        Self { numbers: Numbers(15), one_in }
    }

    /// Whether the next case runs.
    pub fn takes_next(&mut self) -> bool {
        self.numbers.below(self.one_in) == 0
    }

    /// The sample of these cases; never none of them.
    pub fn of<T>(&mut self, cases: impl IntoIterator<Item = T>) -> Vec<T> {
        let cases = Vec::from_iter(cases);
        let first = self.numbers.below(self.one_in.min(cases.len() as u64));
        cases.into_iter().skip(first as usize).step_by(self.one_in as usize).collect()
    }
}

/// Serves on a free port of loopback, from a thread of its own, until the returned sender is dropped.
pub fn serve_in_background(router: axum::Router) -> (String, tokio::sync::oneshot::Sender<()>) {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let stop = wait::in_background(async move {
        axum::serve(tokio::net::TcpListener::from_std(listener).unwrap(), router).await.unwrap();
    });
    (url, stop)
}

/// Whether the slow, exhaustive variants were asked for: `ATTESTRY_DEEP=1`.
pub fn deep() -> bool {
    std::env::var_os("ATTESTRY_DEEP").is_some_and(|value| value == "1")
}
