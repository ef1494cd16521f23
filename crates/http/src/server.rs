//! Listening: plain HTTP on loopback or behind a proxy, TLS everywhere else, and a shutdown that
//! lets requests finish.

use std::{
    io,
    net::{SocketAddr, TcpListener},
    path::PathBuf,
    time::Duration,
};

use attestry_platform::clock::SystemClock;
use axum::Router;
use axum_server::{Handle, tls_rustls::RustlsAcceptor};

use super::{
    connections::{self, Connections},
    tls::ServerCertificate,
};

/// How long requests may go on after the signal to stop.
const GRACE: Duration = Duration::from_secs(20);

/// How long a connection may be idle, or take to send the head of a request.
const IDLE_MAX: Duration = Duration::from_secs(30);

/// Certificate and key, both PEM.
#[derive(Clone, Debug)]
pub struct TlsFiles {
    /// Certificate chain.
    pub certificate: PathBuf,
    /// Private key.
    pub key: PathBuf,
}

/// Why the service does not listen.
#[derive(Debug, thiserror::Error)]
pub enum ListenError {
    /// Tokens and files would cross a network in the clear.
    #[error(
        "{address} is reachable from other machines, and without TLS all traffic would be \
         unencrypted; pass --tls-cert and --tls-key, or listen on 127.0.0.1 behind a proxy that \
         terminates TLS (--trusted-proxy allows another address)"
    )]
    PlainBeyondLoopback {
        /// Address asked for.
        address: SocketAddr,
    },
    /// Requests are signed for an address that callers do not use.
    #[error(
        "clients do not connect to {address} directly, and they sign requests for the URL they \
         use; specify it with --public-url https://log.example.com"
    )]
    NoPublicUrl {
        /// Address asked for.
        address: SocketAddr,
    },
    /// The address cannot be listened on.
    #[error("cannot listen on {address}: {source}")]
    Bind {
        /// Address asked for.
        address: SocketAddr,
        /// What the system reported.
        source: io::Error,
    },
    /// Certificate or key cannot be used.
    #[error("the TLS certificate {certificate} with the key {key} cannot be used: {source}")]
    Tls {
        /// Certificate file.
        certificate: PathBuf,
        /// Key file.
        key: PathBuf,
        /// What is wrong.
        source: io::Error,
    },
    /// The server stopped by itself.
    #[error("the server stopped: {0}")]
    Serve(io::Error),
}

/// A bound socket and what to speak on it.
pub struct Listener {
    socket: TcpListener,
    tls: Option<ServerCertificate>,
    address: SocketAddr,
    /// Whether a connection's other end is the caller, not a proxy.
    direct: bool,
}

async fn tls_for(
    address: SocketAddr,
    tls: Option<&TlsFiles>,
    trusted_proxy: bool,
) -> Result<Option<ServerCertificate>, ListenError> {
    match tls {
        Some(files) => {
            ServerCertificate::load(files).await.map(Some).map_err(|source| ListenError::Tls {
                certificate: files.certificate.clone(),
                key: files.key.clone(),
                source,
            })
        }
        None if trusted_proxy || address.ip().is_loopback() => Ok(None),
        None => Err(ListenError::PlainBeyondLoopback { address }),
    }
}

impl Listener {
    /// Checks the settings of [`Self::bind`], without opening a socket.
    ///
    /// # Errors
    /// See [`ListenError`].
    #[doc(hidden)]
    pub async fn check(
        address: SocketAddr,
        tls: Option<&TlsFiles>,
        trusted_proxy: bool,
    ) -> Result<(), ListenError> {
        tls_for(address, tls, trusted_proxy).await.map(drop)
    }

    /// Binds `address`; port 0 takes any free one.
    ///
    /// # Errors
    /// See [`ListenError`].
    pub async fn bind(
        address: SocketAddr,
        tls: Option<&TlsFiles>,
        trusted_proxy: bool,
    ) -> Result<Self, ListenError> {
        let tls = tls_for(address, tls, trusted_proxy).await?;
        let failed = |source| ListenError::Bind { address, source };
        let socket = TcpListener::bind(address).map_err(failed)?;
        socket.set_nonblocking(true).map_err(failed)?;
        let address = socket.local_addr().map_err(failed)?;
        // On loopback there is a proxy of the operator's, or nobody to tell apart.
        let direct = !trusted_proxy && !address.ip().is_loopback();
        Ok(Self { socket, tls, address, direct })
    }

    /// The address, with the port that was taken.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// `http://…` or `https://…`, without a slash at the end.
    #[must_use]
    pub fn base_url(&self) -> String {
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        format!("{scheme}://{}", self.address)
    }

    /// Serves until `stop` resolves, then lets requests finish for a while. Reloads the TLS certificate when its files change.
    ///
    /// # Errors
    /// [`ListenError::Serve`].
    pub async fn serve(
        self,
        router: Router,
        stop: impl Future<Output = ()> + Send + 'static,
    ) -> Result<(), ListenError> {
        let handle = Handle::new();
        let stopping = handle.clone();
        let watcher = tokio::spawn(async move {
            stop.await;
            stopping.graceful_shutdown(Some(GRACE));
        });
        let connections = Connections::new(IDLE_MAX, connections::open_max(), self.direct);
        let reporter = connections.clone();
        let server = axum_server::from_tcp(self.socket).map_err(ListenError::Serve)?;
        let mut server = server
            .handle(handle)
            .accept_error_handler(move |peer, error| reporter.report(peer, error));
        server.http_builder().http1().header_read_timeout(IDLE_MAX);
        let service = router.into_make_service();
        let served = match self.tls {
            Some(tls) => {
                let acceptor = RustlsAcceptor::new(tls.config()).acceptor(connections);
                // Dropping the set ends the task, even if this future is canceled.
                let mut reloader = tokio::task::JoinSet::new();
                reloader.spawn(tls.watch(SystemClock));
                server.acceptor(acceptor).serve(service).await
            }
            None => server.acceptor(connections).serve(service).await,
        };
        watcher.abort();
        served.map_err(ListenError::Serve)
    }
}
