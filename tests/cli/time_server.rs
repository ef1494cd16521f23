//! A time-stamping authority, OpenSSL's, behind a server on loopback.

use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::{SocketAddr, TcpListener, TcpStream},
    sync::{Arc, Mutex},
    thread::{self, JoinHandle},
};

use crate::cli::authority::Workshop;
use crate::support::TIMEOUT;

/// How it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manner {
    /// With a token by this signer of the workshop.
    By(&'static str),
    /// As `By("stamper")`, to a request with another nonce.
    OtherNonce,
    /// With a token over other bytes.
    OtherBytes,
    /// With something that is no answer.
    Rubbish,
    /// With more than anybody reads.
    Endless,
    /// With a status.
    Status(u16),
    /// With the address of somebody else.
    Elsewhere,
    /// Not at all.
    Silent,
    /// The end of the server.
    Over,
}

pub struct TimeServer {
    pub url: String,
    pub workshop: Arc<Workshop>,
    address: SocketAddr,
    manner: Arc<Mutex<Manner>>,
    thread: Option<JoinHandle<()>>,
}

impl TimeServer {
    pub fn start(manner: Manner) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let (workshop, manner) = (Arc::new(Workshop::new()), Arc::new(Mutex::new(manner)));
        let (made, shared) = (Arc::clone(&workshop), Arc::clone(&manner));
        let thread = thread::spawn(move || {
            for stream in listener.incoming() {
                let manner = *shared.lock().unwrap();
                if manner == Manner::Over {
                    return;
                }
                // Whoever went away is no fault of the server.
                let _gone = stream.map(|stream| answer(stream, manner, &made));
            }
        });
        let url = format!("http://{address}/tsa");
        Self { url, workshop, address, manner, thread: Some(thread) }
    }

    /// From now on it answers like this.
    pub fn turn(&self, manner: Manner) {
        *self.manner.lock().unwrap() = manner;
    }

    /// A certificate of the workshop, as a file.
    pub fn pin(&self, name: &str) -> String {
        self.workshop.path(&format!("{name}.pem")).to_str().unwrap().to_owned()
    }
}

impl Drop for TimeServer {
    fn drop(&mut self) {
        self.turn(Manner::Over);
        let _woken = TcpStream::connect(self.address);
        let _ended = self.thread.take().map(JoinHandle::join);
    }
}

fn answer(mut stream: TcpStream, manner: Manner, workshop: &Workshop) -> std::io::Result<()> {
    stream.set_read_timeout(Some(TIMEOUT))?;
    let mut query = request(&mut stream)?;
    let body = match manner {
        Manner::By(signer) => workshop.reply(signer, &query, &[]),
        Manner::OtherNonce => {
            // The nonce ends before the last item, a boolean of three bytes.
            let last = query.len() - 4;
            query[last] ^= 1;
            workshop.reply("stamper", &query, &[])
        }
        Manner::OtherBytes => workshop.answer("stamper", &[]),
        Manner::Rubbish => b"<html>It works!</html>".to_vec(),
        Manner::Endless => vec![0x30; 1 << 20],
        Manner::Status(status) => {
            return write!(stream, "HTTP/1.1 {status} No\r\ncontent-length: 0\r\n\r\n");
        }
        Manner::Elsewhere => {
            let status = "HTTP/1.1 307 Elsewhere\r\nlocation: http://127.0.0.1:1/\r\n";
            return write!(stream, "{status}content-length: 0\r\n\r\n");
        }
        Manner::Silent | Manner::Over => return Ok(()),
    };
    let head = "HTTP/1.1 200 OK\r\ncontent-type: application/timestamp-reply\r\nconnection: close";
    write!(stream, "{head}\r\ncontent-length: {}\r\n\r\n", body.len())?;
    stream.write_all(&body)
}

/// The body of a request.
fn request(stream: &mut TcpStream) -> std::io::Result<Vec<u8>> {
    let mut reader = BufReader::new(stream);
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line)?;
        let line = line.trim_end().to_lowercase();
        if let Some(value) = line.strip_prefix("content-length:") {
            length = value.trim().parse().unwrap();
        }
        if line.starts_with("content-type:") {
            assert_eq!(line, "content-type: application/timestamp-query");
        }
        if line.is_empty() {
            break;
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body)?;
    Ok(body)
}
