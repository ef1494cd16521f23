//! What is written on a thread of its own while it is sent: never whole in memory or on disk.

use std::{
    io::{self, Write},
    time::Duration,
};

use bytes::Bytes;
use futures_util::Stream;
use tokio::{runtime::Handle, sync::mpsc};

use super::limiter::Limiter;

/// Longest wait for a reader who takes nothing.
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// Pieces that wait to be sent.
const PIECES_WAITING: usize = 8;
/// What says that everything was written.
const END: Bytes = Bytes::new();
/// Bytes of a piece.
const PIECE_BYTES: usize = 64 << 10;

/// Where it is written to.
pub(crate) type Sink = io::BufWriter<Pieces>;

/// Sends what `write` writes. What fails half-way ends the stream with an error, so that nobody takes
/// a part for the whole.
pub(crate) fn send(
    turns: Limiter,
    write: impl FnOnce(Sink) -> io::Result<()> + Send + 'static,
) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
    let (sender, receiver) = mpsc::channel(PIECES_WAITING);
    let runtime = Handle::current();
    tokio::spawn(async move {
        let turn = tokio::select! {
            turn = turns.wait() => turn,
            () = sender.closed() => return,
        };
        tokio::task::spawn_blocking(move || {
            let _turn = turn;
            let pieces = Pieces { sender, runtime, sent: 0, is_cut: false };
            let written = write(Sink::with_capacity(PIECE_BYTES, pieces.clone()));
            if let Err(error) = &written {
                tracing::error!(%error, "a response was cut short");
            }
            // Nobody waits for it any more if this fails.
            let _ended = pieces.send(written.map(|()| END));
        });
    });
    futures_util::stream::unfold(Some(receiver), |receiver| async {
        let mut receiver = receiver?;
        match receiver.recv().await {
            Some(Ok(piece)) if piece.is_empty() => None,
            Some(Ok(piece)) => Some((Ok(piece), Some(receiver))),
            Some(Err(error)) => Some((Err(error), None)),
            // Whoever wrote it is gone without a word.
            None => Some((Err(io::Error::other("the response was cut short")), None)),
        }
    })
}

/// Sends what is written.
#[derive(Clone)]
pub(crate) struct Pieces {
    sender: mpsc::Sender<io::Result<Bytes>>,
    runtime: Handle,
    /// How many were written.
    pub(crate) sent: u64,
    /// Set after a failure, so that a writer which is dropped cannot end its format as if nothing were missing.
    pub(crate) is_cut: bool,
}

impl Pieces {
    fn send(&self, piece: io::Result<Bytes>) -> io::Result<()> {
        let gone = |_| io::Error::new(io::ErrorKind::BrokenPipe, "the client has disconnected");
        let sent = async { tokio::time::timeout(PAUSE_MAX, self.sender.send(piece)).await };
        self.runtime.block_on(sent)?.map_err(gone)
    }
}

impl Write for Pieces {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.is_cut {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        self.send(Ok(Bytes::copy_from_slice(bytes)))?;
        self.sent += 1;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
