//! The address of a PostgreSQL server, which a test can move to another server, cut, silence, or make lose an answer.

use std::{
    io,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, Ordering},
    },
};

use memchr::memmem;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream, UnixStream},
    sync::{oneshot, watch},
};

pub struct Proxy {
    pub port: u16,
    shared: Arc<Shared>,
    _stop: oneshot::Sender<()>,
}

struct Shared {
    /// The Unix socket that new connections go to.
    socket: Mutex<String>,
    cuts: watch::Sender<()>,
    loses_commit: AtomicBool,
    /// Whether the next commit begins a silence, and whether it still reaches the server.
    silences_at_commit: Mutex<Option<bool>>,
    silences: watch::Sender<()>,
    expiries: watch::Sender<()>,
}

impl Proxy {
    pub fn start(socket: String) -> Self {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let port = listener.local_addr().unwrap().port();
        let shared = Shared {
            socket: Mutex::new(socket),
            cuts: watch::Sender::new(()),
            loses_commit: AtomicBool::new(false),
            silences_at_commit: Mutex::new(None),
            silences: watch::Sender::new(()),
            expiries: watch::Sender::new(()),
        };
        let shared = Arc::new(shared);
        let serving = Arc::clone(&shared);
        let _stop = super::wait::in_background(async move {
            let listener = TcpListener::from_std(listener).unwrap();
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(relay(client, Arc::clone(&serving)));
            }
        });
        Self { port, shared, _stop }
    }

    /// Sends new connections to this socket. Open ones stay where they are.
    pub fn point_at(&self, socket: String) {
        *self.shared.socket.lock().unwrap() = socket;
    }

    /// Ends every open connection.
    pub fn cut(&self) {
        self.shared.cuts.send_replace(());
    }

    /// The next batch of entries is committed, and its connection ends before the client learns that.
    pub fn lose_next_commit(&self) {
        self.shared.loses_commit.store(true, Ordering::SeqCst);
    }

    /// From the next batch's commit on, the connections that are open stay open and pass nothing. New ones work.
    pub fn silence_at_next_commit(&self, reaches_server: bool) {
        *self.shared.silences_at_commit.lock().unwrap() = Some(reaches_server);
    }

    /// Ends the silent connections, as the server's keepalives do. Its Unix socket has none.
    pub fn expire_silent(&self) {
        self.shared.expiries.send_replace(());
    }

    /// Whether one of these is still to happen.
    pub fn will_lose_commit(&self) -> bool {
        self.shared.loses_commit.load(Ordering::SeqCst)
            || self.shared.silences_at_commit.lock().unwrap().is_some()
    }
}

async fn relay(mut client: TcpStream, shared: Arc<Shared>) -> io::Result<()> {
    let (mut cuts, mut silences) = (shared.cuts.subscribe(), shared.silences.subscribe());
    let socket = shared.socket.lock().unwrap().clone();
    let mut server = UnixStream::connect(socket).await?;
    client.set_nodelay(true)?;
    let (mut request, mut response) = (vec![0; 16 << 10], vec![0; 16 << 10]);
    let (mut appends, mut is_answer_lost) = (false, false);
    loop {
        tokio::select! {
            biased;
            _ = cuts.changed() => return Ok(()),
            _ = silences.changed() => {
                let mut expiries = shared.expiries.subscribe();
                tokio::select! {
                    _ = cuts.changed() => return Ok(()),
                    _ = expiries.changed() => return Ok(()),
                }
            }
            read = client.read(&mut request) => {
                let sent = &request[..read?];
                if sent.is_empty() {
                    return Ok(());
                }
                // A statement's text is sent only once, when it is prepared.
                appends |= memmem::find(sent, b"INSERT INTO batches").is_some();
                is_answer_lost |= appends && sent.ends_with(b"COMMIT\0") && shared.loses_commit.swap(false, Ordering::SeqCst);
                let is_commit = appends && sent.ends_with(b"COMMIT\0");
                let reaches_server = shared.silences_at_commit.lock().unwrap().take_if(|_| is_commit);
                if reaches_server.is_some() {
                    shared.silences.send_replace(());
                }
                if reaches_server != Some(false) {
                    server.write_all(sent).await?;
                }
            }
            read = server.read(&mut response) => {
                let answer = &response[..read?];
                if answer.is_empty() || is_answer_lost {
                    return Ok(());
                }
                client.write_all(answer).await?;
            }
        }
    }
}
