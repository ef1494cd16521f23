//! Where a database is, and how to sign in to it.

use std::{
    fmt, io,
    net::IpAddr,
    panic::{RefUnwindSafe, UnwindSafe},
    sync::Arc,
    time::Duration,
};

use sqlx::{
    ConnectOptions as _, PgConnection,
    postgres::{PgConnectOptions, PgSslMode},
};
use tokio::{net::TcpStream, time::timeout};

use super::PostgresError;

/// Prepared statements that a connection keeps: an append has several for each number of rows from 1 to 64.
const STATEMENTS_KEPT: usize = 768;

const CONNECT_WITHIN: Duration = Duration::from_secs(15);

/// The driver ignores other parameters, and logs their values. A mistyped `sslmode` must not be ignored.
const PARAMETERS: [&str; 12] = [
    "application_name",
    "dbname",
    "host",
    "hostaddr",
    "options",
    "password",
    "port",
    "sslcert",
    "sslkey",
    "sslmode",
    "sslrootcert",
    "user",
];

/// A PostgreSQL database and its credentials. It displays without them.
#[derive(Clone)]
pub struct Address {
    options: PgConnectOptions,
    password_source: Option<PasswordSource>,
    /// Whether the driver, left to itself, would connect to `PGHOSTADDR` instead of the host in the URL.
    is_redirected: bool,
}

// A released interface. Only the driver's cached TLS settings are mutable, and an address never fills that cache.
impl UnwindSafe for Address {}
impl RefUnwindSafe for Address {}

/// Gives the password as it is now.
type PasswordSource = Arc<dyn Fn() -> Option<String> + Send + Sync + RefUnwindSafe>;

impl Address {
    /// Reads a `postgres://` URL. `password` replaces any in the URL. Unless `sslmode` or `PGSSLMODE` says otherwise,
    /// a server on another machine must present a valid certificate.
    ///
    /// # Errors
    /// [`PostgresError::Url`].
    pub fn parse(url: &str, password: Option<&str>) -> Result<Self, PostgresError> {
        let ip_address = std::env::var("PGHOSTADDR").ok().and_then(|it| it.parse().ok());
        Self::parse_with(url.trim(), password, ip_address)
    }

    /// `ip_address`, the value of `PGHOSTADDR`, is the default host.
    fn parse_with(
        url: &str,
        password: Option<&str>,
        ip_address: Option<IpAddr>,
    ) -> Result<Self, PostgresError> {
        if !url.starts_with("postgres://") && !url.starts_with("postgresql://") {
            return Err(PostgresError::Url("it does not start with postgres://".to_owned()));
        }
        let parameters = url.split_once('?').map_or("", |(_, parameters)| parameters);
        let names: Vec<&str> =
            parameters.split('&').filter_map(|it| Some(it.split_once('=')?.0)).collect();
        if !names.iter().all(|name| PARAMETERS.contains(name)) {
            let known = PARAMETERS.join(", ");
            return Err(PostgresError::Url(format!("it has a parameter other than {known}")));
        }
        let url = with_address_as_host(url, ip_address);
        let mut options: PgConnectOptions = url.parse().map_err(|error| match error {
            sqlx::Error::Configuration(cause) => PostgresError::Url(cause.to_string()),
            error => PostgresError::Url(error.to_string()),
        })?;
        // The driver keeps the brackets of an IPv6 address.
        if let Some(host) = options.get_host().strip_prefix('[').and_then(|it| it.strip_suffix(']'))
        {
            options = options.clone().host(host);
        }
        let has_mode =
            names.contains(&"sslmode") || !matches!(options.get_ssl_mode(), PgSslMode::Prefer);
        if !has_mode && !is_local(&options) {
            options = options.ssl_mode(PgSslMode::VerifyFull);
        }
        if let Some(password) = password {
            options = options.password(password);
        }
        if options.get_application_name().is_none() {
            options = options.application_name("attestry");
        }
        let is_redirected = options.get_socket().is_none()
            && ip_address.is_some_and(|address| options.get_host().parse() != Ok(address));
        // PgBouncer refuses this startup parameter by default, and no float is read as text.
        let options = options.extra_float_digits(None).statement_cache_capacity(STATEMENTS_KEPT);
        Ok(Self { options, password_source: None, is_redirected })
    }

    /// Asks `source` for the password whenever the server refuses the last one, so that a rotation needs no restart.
    #[doc(hidden)]
    #[must_use]
    pub fn renewing_password(
        self,
        source: impl Fn() -> Option<String> + Send + Sync + RefUnwindSafe + 'static,
    ) -> Self {
        Self { password_source: Some(Arc::new(source)), ..self }
    }

    /// The password as it is now, if it has a source.
    pub(super) fn current_password(&self) -> Option<String> {
        self.password_source.as_ref()?()
    }

    pub(super) fn options(&self) -> PgConnectOptions {
        self.options.clone()
    }

    /// The IP address at which the host answers, if the driver needs it in place of `PGHOSTADDR`, which it cannot unset.
    pub(super) async fn locate(&self) -> io::Result<Option<IpAddr>> {
        if !self.is_redirected {
            return Ok(None);
        }
        let probe = TcpStream::connect((self.options.get_host(), self.options.get_port()));
        Ok(Some(timeout(CONNECT_WITHIN, probe).await??.peer_addr()?.ip()))
    }

    /// Opens a connection outside any pool. `password` replaces the one that the address started with.
    pub(super) async fn open(&self, password: Option<String>) -> Result<PgConnection, sqlx::Error> {
        changed(self.options(), self.locate().await?, password).connect().await
    }

    pub(super) async fn connect(&self) -> Result<PgConnection, PostgresError> {
        let reason = match timeout(CONNECT_WITHIN, self.open(None)).await {
            Ok(Ok(connection)) => return Ok(connection),
            Ok(Err(error)) => explain(&error),
            Err(_) => "no answer; check the host, the port and any firewall".to_owned(),
        };
        Err(PostgresError::Connect { database: self.to_string(), reason })
    }
}

/// Sets what is given, and has the next connection read the certificate files. The driver would keep those of the first
/// connection until a TLS option is set.
pub(super) fn changed(
    mut options: PgConnectOptions,
    ip_address: Option<IpAddr>,
    password: Option<String>,
) -> PgConnectOptions {
    if let Some(address) = ip_address {
        options = options.hostaddr(address);
    }
    if let Some(password) = password {
        options = options.password(&password);
    }
    let mode = options.get_ssl_mode();
    options.ssl_mode(mode)
}

/// Makes `hostaddr` the host, and `ip_address` the default host. The host alone then decides where a connection goes and
/// which certificate it needs.
fn with_address_as_host(url: &str, ip_address: Option<IpAddr>) -> String {
    let (start, parameters) = url.split_once('?').unwrap_or((url, ""));
    let has_host = start.split('/').nth(2).is_some_and(|authority| !authority.is_empty());
    let default = ip_address.filter(|_| !has_host).map(|address| format!("host={address}"));
    let given = parameters.split('&').map(|it| match it.strip_prefix("hostaddr=") {
        Some(address) => format!("host={address}"),
        None => it.to_owned(),
    });
    format!("{start}?{}", Vec::from_iter(default.into_iter().chain(given)).join("&"))
}

fn is_local(options: &PgConnectOptions) -> bool {
    let host = options.get_host();
    options.get_socket().is_some()
        || host.starts_with('/')
        || host == "localhost"
        || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

fn explain(error: &sqlx::Error) -> String {
    match error {
        sqlx::Error::Database(refusal) if refusal.code().as_deref() == Some("28P01") => format!(
            "{}; give the password with --database-password-file or ATTESTRY_DATABASE_PASSWORD",
            refusal.message()
        ),
        sqlx::Error::Database(refusal) => refusal.message().to_owned(),
        sqlx::Error::Io(cause) if cause.kind() == io::ErrorKind::InvalidData => {
            format!(
                "{cause}; name the server's certificate authority with sslrootcert=FILE in the URL"
            )
        }
        sqlx::Error::Io(cause) => {
            format!("{cause}; check the host, the port and any file that the URL names")
        }
        sqlx::Error::Tls(cause) => {
            format!("{cause}; set up TLS on the server, or choose an sslmode in the URL")
        }
        error => error.to_string(),
    }
}

impl fmt::Display for Address {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let options = &self.options;
        let database = options.get_database().unwrap_or(options.get_username());
        write!(formatter, "PostgreSQL database \"{database}\" at ")?;
        match options.get_socket() {
            Some(socket) => write!(formatter, "{}", socket.display()),
            None => write!(formatter, "{} port {}", options.get_host(), options.get_port()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_remote_server_needs_a_certificate_by_default() {
        for (url, is_verified) in [
            ("postgres://a@db.example.com/ledger", true),
            ("postgresql://a@10.0.0.7:6432/ledger", true),
            ("postgres://a@db.example.com/ledger?sslmode=prefer", false),
            ("postgres://a@localhost/ledger", false),
            ("postgres://a@[::1]/ledger", false),
            ("postgres:///ledger?host=/run/postgresql", false),
            ("postgres:///ledger?hostaddr=10.0.0.7", true),
            ("postgres://a@localhost/ledger?hostaddr=10.0.0.7", true),
            ("postgres:///ledger?hostaddr=10.0.0.7&host=localhost", false),
            ("postgres:///ledger?hostaddr=::1", false),
        ] {
            let mode = Address::parse(url, None).unwrap().options.get_ssl_mode();
            assert_eq!(matches!(mode, PgSslMode::VerifyFull), is_verified, "{url}");
        }
    }

    #[test]
    fn an_ip_address_replaces_the_default_host_and_needs_a_certificate() {
        let remote = Some(IpAddr::from([10, 0, 0, 7]));
        for (url, ip_address, host) in [
            ("postgres:///ledger?hostaddr=10.0.0.7", None, "10.0.0.7"),
            ("postgres://a@db/ledger?port=6432&hostaddr=10.0.0.7", None, "10.0.0.7"),
            ("postgres:///ledger", remote, "10.0.0.7"),
            ("postgres:///ledger?host=db", remote, "db"),
            ("postgres://a@db/ledger", remote, "db"),
        ] {
            let options = Address::parse_with(url, None, ip_address).unwrap().options;
            assert_eq!(options.get_host(), host, "{url}");
            assert!(matches!(options.get_ssl_mode(), PgSslMode::VerifyFull), "{url}");
        }
    }

    #[test]
    fn no_message_contains_the_password() {
        let address = Address::parse("postgres://a:s3cret@db.example.com/ledger", None).unwrap();
        assert_eq!(
            address.to_string(),
            "PostgreSQL database \"ledger\" at db.example.com port 5432"
        );
        for url in [
            "mysql://a:s3cret@db/ledger",
            "host=db password=s3cret",
            "postgres://a:s3cret@db:port/ledger",
            "postgres://a:s3cret@db/ledger?ssl_mode=verify-full",
            "postgres://a@db/ledger?passwd=s3cret",
        ] {
            let message = Address::parse(url, None).err().unwrap().to_string();
            assert!(message.contains("URL is invalid") && !message.contains("s3cret"), "{message}");
        }
    }
}
