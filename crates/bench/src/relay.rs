//! A TCP relay on loopback that delays what clients send, as a network would.

use std::{
    io::{self, Read as _, Write as _},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    sync::{Arc, mpsc},
    thread,
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;

/// It accepts connections until it is dropped.
pub(super) struct Relay {
    address: SocketAddr,
    alive: Option<Arc<()>>,
}

impl Relay {
    /// Starts a relay to the server of a PostgreSQL or HTTP URL, and points the URL at the relay.
    pub(super) fn before(url: &mut String, delay: Duration) -> Result<Self, Failure> {
        let mut parsed = reqwest::Url::parse(url).map_err(Failure::usage)?;
        let server = parsed.socket_addrs(|| Some(5432)).map_err(Failure::usage)?;
        let listener = TcpListener::bind("127.0.0.1:0").map_err(Failure::service)?;
        let (address, alive) = (listener.local_addr().map_err(Failure::service)?, Arc::new(()));
        let moved =
            parsed.set_ip_host(address.ip()).and_then(|()| parsed.set_port(Some(address.port())));
        moved.map_err(|()| Failure::usage("the database URL needs a host"))?;
        *url = parsed.into();
        let owner = Arc::downgrade(&alive);
        thread::spawn(move || {
            for client in listener.incoming().take_while(|_| owner.strong_count() > 0).flatten() {
                let _refused = TcpStream::connect(&server[..])
                    .and_then(|server| connect(client, server, delay));
            }
        });
        Ok(Self { address, alive: Some(alive) })
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        drop(self.alive.take());
        let _wakes_listener = TcpStream::connect(self.address);
    }
}

/// Uses threads, because the runtime's timers round up to a whole millisecond.
fn connect(mut client: TcpStream, mut server: TcpStream, delay: Duration) -> io::Result<()> {
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (mut to_client, mut to_server) = (client.try_clone()?, server.try_clone()?);
    let (sender, delayed) = mpsc::sync_channel(256);
    thread::spawn(move || {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(length @ 1..) = client.read(&mut buffer) {
            if sender.send((Instant::now() + delay, buffer[..length].to_vec())).is_err() {
                break;
            }
        }
    });
    thread::spawn(move || {
        for (due, bytes) in delayed {
            thread::sleep(due.saturating_duration_since(Instant::now()));
            to_server.write_all(&bytes)?;
        }
        to_server.shutdown(Shutdown::Both)
    });
    thread::spawn(move || {
        io::copy(&mut server, &mut to_client).and(to_client.shutdown(Shutdown::Both))
    });
    Ok(())
}
