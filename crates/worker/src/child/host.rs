//! The service as a worker sees it: a source of rules, files, OCR and names.

use std::{
    collections::HashMap,
    fmt,
    io::{self, Read, Seek, SeekFrom, Write},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering},
        mpsc,
    },
};

use attestry_scrub::{
    RuleSet,
    ocr::{Gray, Line, LineWithWords, Ocr, OcrError},
    recognize::{Name, Recognizer, RecognizerError},
};

use crate::wire::{self, Call, Message, Reply};

/// The scanner's rules and those that only read, and the same from before a change of policies.
const RULE_SETS_MAX: usize = 4;

type Replied = (Reply, Vec<Vec<u8>>);

/// Any thread may call, and waits for its own reply.
pub(super) struct Host {
    output: Mutex<Option<Box<dyn Write + Send>>>,
    waiting: Mutex<HashMap<u64, mpsc::Sender<Replied>>>,
    calls: AtomicU64,
    /// Set once the service has gone.
    pub(super) is_closed: Arc<AtomicBool>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn gone() -> io::Error {
    io::ErrorKind::BrokenPipe.into()
}

impl Host {
    pub(super) fn new(output: Box<dyn Write + Send>) -> Self {
        Self {
            output: Mutex::new(Some(output)),
            waiting: Mutex::default(),
            calls: AtomicU64::new(0),
            is_closed: Arc::default(),
        }
    }

    pub(super) fn send(&self, message: &Message, parts: &[&[u8]]) -> io::Result<()> {
        wire::write_message(lock(&self.output).as_mut().ok_or_else(gone)?, message, parts)
    }

    pub(super) fn deliver(&self, call: u64, reply: Replied) {
        if let Some(caller) = lock(&self.waiting).remove(&call) {
            let _unless_it_has_ended = caller.send(reply);
        }
    }

    /// Fails every call, now and later.
    pub(super) fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
        lock(&self.output).take();
        lock(&self.waiting).clear();
    }

    fn call(&self, call: Call, parts: &[&[u8]]) -> io::Result<Replied> {
        let (number, (sender, reply)) =
            (self.calls.fetch_add(1, Ordering::Relaxed), mpsc::channel());
        lock(&self.waiting).insert(number, sender);
        self.send(&Message::Call(number, call), parts)?;
        reply.recv().map_err(|_| gone())
    }

    pub(super) fn rules(&self, digest: [u8; 32]) -> io::Result<RuleSet> {
        static LOADED: Mutex<Vec<([u8; 32], RuleSet)>> = Mutex::new(Vec::new());
        if let Some((_, rules)) = lock(&LOADED).iter().find(|(known, _)| *known == digest) {
            return Ok(rules.clone());
        }
        let (Reply::Rules(names), files) = self.call(Call::Rules, &[])? else { return Err(gone()) };
        let files =
            Vec::from_iter(names.iter().map(String::as_str).zip(files.iter().map(Vec::as_slice)));
        let rules = RuleSet::load_trusted(&files).map_err(io::Error::other)?;
        let mut loaded = lock(&LOADED);
        loaded.retain(|(known, _)| *known != digest);
        loaded.insert(0, (digest, rules.clone()));
        loaded.truncate(RULE_SETS_MAX);
        Ok(rules)
    }

    pub(super) fn coverage(&self) -> serde_json::Value {
        match self.call(Call::Coverage, &[]) {
            Ok((Reply::Coverage(coverage), _)) => coverage,
            _ => serde_json::Value::Null,
        }
    }

    fn piece(&self, file: usize, offset: u64) -> io::Result<(u64, Vec<u8>)> {
        let (Reply::Piece(size), mut parts) = self.call(Call::Piece { file, offset }, &[])? else {
            return Err(gone());
        };
        Ok((size, parts.pop().unwrap_or_default()))
    }

    pub(super) fn open(&self, file: usize) -> io::Result<RemoteFile<'_>> {
        let (size, piece) = self.piece(file, 0)?;
        Ok(RemoteFile { host: self, file, size, position: 0, piece, piece_at: 0 })
    }

    pub(super) fn whole(&self, file: usize) -> io::Result<Vec<u8>> {
        let mut opened = self.open(file)?;
        let mut bytes = Vec::with_capacity(opened.size as usize);
        opened.read_to_end(&mut bytes)?;
        Ok(bytes)
    }
}

/// A file of the job, of which one piece is in memory.
pub(super) struct RemoteFile<'a> {
    host: &'a Host,
    file: usize,
    size: u64,
    position: u64,
    piece: Vec<u8>,
    piece_at: u64,
}

impl Read for RemoteFile<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.position >= self.size {
            return Ok(0);
        }
        if !(self.piece_at..self.piece_at + self.piece.len() as u64).contains(&self.position) {
            self.piece_at = self.position - self.position % wire::PIECE_BYTES;
            self.piece = self.host.piece(self.file, self.piece_at)?.1;
        }
        let count = self
            .piece
            .get((self.position - self.piece_at) as usize..)
            .ok_or_else(gone)?
            .read(buffer)?;
        self.position += count as u64;
        Ok(count)
    }
}

impl Seek for RemoteFile<'_> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(offset) => Some(offset),
            SeekFrom::End(offset) => self.size.checked_add_signed(offset),
            SeekFrom::Current(offset) => self.position.checked_add_signed(offset),
        };
        self.position = position.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.position)
    }
}

/// The service's OCR engine and name model.
pub(super) struct Engines {
    pub(super) host: Arc<Host>,
    pub(super) ocr_name: String,
}

impl fmt::Debug for Engines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Engines")
    }
}

impl Ocr for Engines {
    fn name_and_version(&self) -> String {
        self.ocr_name.clone()
    }

    fn lines(&self, picture: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(picture)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, picture: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        match self
            .host
            .call(Call::Ocr { width: picture.width, height: picture.height }, &[&picture.pixels])
        {
            Ok((Reply::Ocr(lines), _)) => lines,
            _ => Err(OcrError::Unavailable),
        }
    }
}

impl Recognizer for Engines {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        match self.host.call(Call::Names(text.to_owned()), &[]) {
            Ok((Reply::Names(Some(names)), _)) => Ok(names),
            _ => Err(RecognizerError("the service has no answer".to_owned())),
        }
    }

    fn skipped(&self, _: &'static str) {
        let _ends_with_the_input = self.host.call(Call::Skipped, &[]);
    }
}
