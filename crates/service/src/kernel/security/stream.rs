//! Writes security events on a thread of its own, so that no request waits for them, and summarizes floods.

use std::{
    collections::HashMap,
    fs::File,
    io::{self, Write as _},
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
        mpsc::{self, Receiver, RecvTimeoutError, SyncSender},
    },
    thread,
    time::{Duration, Instant},
};

use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_proof::key::Thumbprint;
use serde_json::Value;

use super::{Event, Occurrence, ocsf};

const QUEUE_LENGTH: usize = 16_384;
/// Repetitions are counted over this time.
const WINDOW: Duration = Duration::from_secs(60);
/// How often the same event by the same key is written in one window before it is only counted.
const REPETITIONS_MAX: u64 = 10;
/// Most different events that are counted in one window. More end it early.
const COUNTED_MAX: usize = 10_000;
/// The wait for more events once the queue is empty. Waking the writer for each would cost more than counting it.
const PAUSE: Duration = Duration::from_millis(20);
const FLUSH_WAIT_MAX: Duration = Duration::from_secs(5);

enum Message {
    Occurred(Occurrence),
    /// Ends the window, and then drops the sender.
    Flush(mpsc::Sender<()>),
}

pub(in crate::kernel) struct Stream {
    queue: SyncSender<Message>,
    lost: Arc<AtomicU64>,
}

impl Stream {
    pub(super) fn start(file: Option<PathBuf>, origin: String) -> io::Result<Self> {
        let ((queue, messages), lost) = (mpsc::sync_channel(QUEUE_LENGTH), Arc::default());
        let writer = Writer { file, origin, lost: Arc::clone(&lost), repeated: HashMap::new() };
        writer.append(b"")?;
        thread::Builder::new()
            .name("security events".into())
            .spawn(move || writer.run(&messages))?;
        Ok(Self { queue, lost })
    }

    pub(super) fn send(&self, occurrence: Occurrence) {
        if self.queue.try_send(Message::Occurred(occurrence)).is_err() {
            note_loss(&self.lost, 1);
        }
    }

    pub(super) fn flush(&self) {
        let (done, ended) = mpsc::channel();
        if self.queue.try_send(Message::Flush(done)).is_ok() {
            let _ended_or_late = ended.recv_timeout(FLUSH_WAIT_MAX);
        }
    }
}

fn note_loss(lost: &AtomicU64, count: u64) {
    lost.fetch_add(count, Ordering::Relaxed);
    metrics::counter!("attestry_security_events_lost_total").increment(count);
}

/// The occurrences of one event in the current window.
#[derive(Default)]
struct Repeated {
    count: u64,
    /// The time of the first that was not written, and the last of them.
    withheld: Option<(i64, Occurrence)>,
}

struct Writer {
    file: Option<PathBuf>,
    origin: String,
    lost: Arc<AtomicU64>,
    repeated: HashMap<(Event, Option<Thumbprint>), Repeated>,
}

impl Writer {
    fn run(mut self, messages: &Receiver<Message>) {
        let mut window_end = Instant::now() + WINDOW;
        loop {
            let message = messages.try_recv().or_else(|_| {
                thread::sleep(PAUSE);
                messages.recv_timeout(window_end.saturating_duration_since(Instant::now()))
            });
            match message {
                Ok(Message::Occurred(occurrence)) => self.take(occurrence),
                Ok(Message::Flush(_done)) => self.end_window(),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return self.end_window(),
            }
            if Instant::now() >= window_end || self.repeated.len() >= COUNTED_MAX {
                self.end_window();
                window_end = Instant::now() + WINDOW;
            }
        }
    }

    fn take(&mut self, occurrence: Occurrence) {
        if occurrence.event.can_flood() {
            let kind = (occurrence.event.clone(), occurrence.request.actor);
            let repeated = self.repeated.entry(kind).or_default();
            repeated.count += 1;
            if repeated.count > REPETITIONS_MAX {
                let first_ms = repeated.withheld.as_ref().map_or(occurrence.at_ms, |it| it.0);
                repeated.withheld = Some((first_ms, occurrence));
                return;
            }
        }
        self.write(&ocsf::event(&occurrence, &self.origin), 1);
    }

    fn end_window(&mut self) {
        for Repeated { count, withheld } in std::mem::take(&mut self.repeated).into_values() {
            let Some((first_ms, last)) = withheld else { continue };
            let count = count - REPETITIONS_MAX;
            self.write(&ocsf::summary(&last, count, first_ms, &self.origin), count);
        }
        let lost = self.lost.swap(0, Ordering::Relaxed);
        if lost > 0 {
            tracing::warn!(lost, "security events could not be written");
            let event = ocsf::loss(lost, SystemClock.now().timestamp_millis(), &self.origin);
            if self.append(format!("{event}\n").as_bytes()).is_err() {
                self.lost.fetch_add(lost, Ordering::Relaxed);
            }
        }
    }

    /// Writes a line that stands for `count` events.
    fn write(&self, event: &Value, count: u64) {
        if self.append(format!("{event}\n").as_bytes()).is_err() {
            note_loss(&self.lost, count);
        }
    }

    /// The file is opened each time, so that rotating it needs no signal.
    fn append(&self, line: &[u8]) -> io::Result<()> {
        let Some(path) = &self.file else { return io::stderr().write_all(line) };
        let mut options = File::options();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o640);
        options.create(true).append(true).open(path)?.write_all(line)
    }
}
