//! One connection to the server at a time: opened when there is something to send, closed afterwards.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, SystemTime},
};

use lettre::{
    Address, Message,
    message::{
        Mailbox, MessageBuilder,
        header::{ContentType, Header, HeaderName, HeaderValue, MIME_VERSION_1_0},
    },
    transport::smtp::{
        Error,
        authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism},
        client::{AsyncSmtpConnection, Certificate, TlsParameters},
        commands::Mail,
        extension::ClientId,
    },
};
use tokio::{net::TcpStream, time::timeout};
use uuid::Uuid;

use super::{
    oauth::TokenCache,
    oauth_settings::{OAuthSettings, invalid},
    reply::Refusal,
    settings::{MailSettings, MailSettingsError, Security},
};

/// Longest wait for the server to take the connection, and for each of its answers.
const CONNECT_MAX: Duration = Duration::from_secs(20);
/// Longest time for one message.
const SEND_MAX: Duration = Duration::from_secs(60);
const TOKEN_REJECTED: &str = "the mail server rejected the OAuth token";
const TIMED_OUT: &str = "the mail server timed out";
const UNREACHABLE: &str = "cannot connect to the server";
/// How a certificate begins in PEM (RFC 7468 §5.1).
const PEM: &[u8] = b"-----BEGIN CERTIFICATE-----";
/// Most characters of a name or a subject.
const LINE_CHARS_MAX: usize = 240;

/// Why mail cannot be sent at all.
#[derive(Debug, thiserror::Error)]
pub enum MailSetupError {
    /// The certificates to trust cannot be used.
    #[error("the trusted certificates cannot be used: {0}")]
    Trust(#[source] Error),
    /// There is none among them.
    #[error("the file of trusted certificates contains no PEM certificate")]
    NoCertificate,
}

/// A message, ready to go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outgoing {
    /// The same for the same message, however often it is sent.
    pub id: Uuid,
    /// When it was written, Unix seconds.
    pub at: i64,
    /// Address of the recipient.
    pub to: String,
    /// Name of the recipient, as they wrote it.
    pub name: Option<String>,
    /// Its subject, one line.
    pub subject: String,
    /// Its text.
    pub body: String,
}

/// What became of a message. Problems name no address: they are kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The server has it now.
    Taken,
    /// The server does not take it now, or it is not known whether it did.
    Later(String),
    /// The server will not take it, or it cannot be written.
    Never(String),
    /// There is no server to talk to: nothing else can be sent either.
    NoServer(String),
}

/// Hands messages to the server.
pub struct Courier {
    settings: MailSettings,
    tls: Option<TlsParameters>,
    hello: ClientId,
    connection: Option<AsyncSmtpConnection>,
    settings_file: Option<PathBuf>,
    oauth: Option<OAuthSettings>,
    tokens: Arc<TokenCache>,
}

impl Courier {
    /// Prepares everything but the connection.
    ///
    /// # Errors
    /// See [`MailSetupError`].
    pub fn new(settings: MailSettings) -> Result<Self, MailSetupError> {
        let tls = match settings.security {
            Security::Plain => None,
            Security::Tls | Security::Starttls => {
                let mut parameters = TlsParameters::builder(settings.server.clone());
                if let Some(trusted) = &settings.trusted {
                    // The library takes a file without any for one that adds nothing.
                    if !trusted.windows(PEM.len()).any(|window| window == PEM) {
                        return Err(MailSetupError::NoCertificate);
                    }
                    let certificate =
                        Certificate::from_pem(trusted).map_err(MailSetupError::Trust)?;
                    parameters = parameters.add_root_certificate(certificate);
                }
                Some(parameters.build_rustls().map_err(MailSetupError::Trust)?)
            }
        };
        // RFC 5321 §4.1.4 wants a name that stands for the sender.
        let hello = ClientId::Domain(settings.from.email.domain().to_owned());
        Ok(Self {
            settings,
            tls,
            hello,
            connection: None,
            settings_file: None,
            oauth: None,
            tokens: Arc::default(),
        })
    }

    /// A courier for a settings file, which may have an `[oauth]` table. The login is read again for each connection, so
    /// a new secret needs no restart.
    ///
    /// # Errors
    /// See [`MailSettingsError`].
    pub fn from_file(path: &Path) -> Result<Self, MailSettingsError> {
        let (settings, oauth) = MailSettings::read_with_oauth(path)?;
        let courier = Self::new(settings).map_err(|error| invalid(path, &error.to_string()))?;
        Ok(Self { settings_file: Some(path.to_owned()), oauth, ..courier })
    }

    /// A courier for the same server, with a connection of its own.
    #[doc(hidden)]
    #[must_use]
    pub fn another(&self) -> Self {
        let Self { settings, tls, hello, .. } = self;
        Self {
            settings: settings.clone(),
            tls: tls.clone(),
            hello: hello.clone(),
            settings_file: self.settings_file.clone(),
            oauth: self.oauth.clone(),
            tokens: Arc::clone(&self.tokens),
            connection: None,
        }
    }

    /// Hands over one message, over the open connection if it is still good.
    pub async fn deliver(&mut self, outgoing: &Outgoing) -> Delivery {
        let message = match self.message(outgoing) {
            Ok(message) => message,
            Err(problem) => return Delivery::Never(problem),
        };
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => match self.connect().await {
                Ok(connection) => connection,
                Err(problem) => return Delivery::NoServer(problem),
            },
        };
        let bytes = message.formatted();
        let sending = connection.send(message.envelope(), &bytes);
        let sent = tokio::time::timeout(SEND_MAX, sending).await;
        match sent {
            Ok(Ok(_)) => {
                self.connection = Some(connection);
                Delivery::Taken
            }
            // From here on the library has closed the connection.
            Ok(Err(error)) => failure(&error),
            Err(_) => Delivery::Later(TIMED_OUT.into()),
        }
    }

    /// Connects, signs in and names the sender, but sends nothing.
    ///
    /// # Errors
    /// Why no message could be sent.
    #[doc(hidden)]
    pub async fn check(&mut self) -> Result<(), String> {
        let sender = deliverable(self.settings.from.email.as_ref())
            .ok_or("the sender's address is invalid")?;
        let mut connection = self.connect().await?;
        // A server that requires a login says so only here.
        let named =
            timeout(CONNECT_MAX, connection.command(Mail::new(Some(sender), Vec::new()))).await;
        named.map_err(|_| TIMED_OUT)?.map_err(|error| problem(&error))?;
        self.connection = Some(connection);
        self.close().await;
        Ok(())
    }

    /// Says goodbye.
    pub async fn close(&mut self) {
        if let Some(mut connection) = self.connection.take() {
            // Everything was taken before; the answer to a goodbye changes nothing.
            let _said = tokio::time::timeout(CONNECT_MAX, connection.quit()).await;
        }
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, String> {
        let opening = async {
            let had_token = self.tokens.has_token().await;
            match self.open_and_sign_in().await {
                // A provider can revoke a token before it expires. The second attempt gets a new one.
                Err(problem) if had_token && problem.starts_with(TOKEN_REJECTED) => {
                    self.open_and_sign_in().await
                }
                opened => opened,
            }
        };
        timeout(SEND_MAX, opening).await.unwrap_or_else(|_| Err(TIMED_OUT.into()))
    }

    async fn open_and_sign_in(&self) -> Result<AsyncSmtpConnection, String> {
        let mut connection = self.open().await?;
        if self.settings.security == Security::Starttls
            && let Some(tls) = self.tls.clone()
        {
            connection.starttls(tls, &self.hello).await.map_err(|error| problem(&error))?;
        }
        self.sign_in(&mut connection).await?;
        Ok(connection)
    }

    async fn sign_in(&self, connection: &mut AsyncSmtpConnection) -> Result<(), String> {
        let current =
            self.settings_file.as_deref().and_then(|file| MailSettings::read_with_oauth(file).ok());
        // A login for another server is not sent to this one.
        let (password, oauth) = match &current {
            Some((settings, oauth)) if settings.server == self.settings.server => {
                (&settings.login, oauth)
            }
            _ => (&self.settings.login, &self.oauth),
        };
        if let Some((name, password)) = password {
            let login = Credentials::new(name.clone(), password.to_string());
            connection.auth(DEFAULT_MECHANISMS, &login).await.map_err(|error| problem(&error))?;
        }
        let Some(oauth) = oauth else { return Ok(()) };
        if !connection.server_info().supports_auth_mechanism(Mechanism::Xoauth2) {
            return Err("the mail server does not offer XOAUTH2".to_owned());
        }
        let login =
            Credentials::new(oauth.mailbox.clone(), self.tokens.get(oauth).await?.to_string());
        let Err(error) = connection.auth(&[Mechanism::Xoauth2], &login).await else {
            return Ok(());
        };
        self.tokens.expire().await;
        // Google refuses with a challenge, which the library reports as a client error.
        if error.is_client() || error.is_permanent() {
            let code = Refusal::of(&error).map(|it| format!(" ({it})")).unwrap_or_default();
            return Err(format!(
                "{TOKEN_REJECTED}{code}; check the scope, and the client's permission for the mailbox"
            ));
        }
        Err(problem(&error))
    }

    /// Connects and greets the server.
    async fn open(&self) -> Result<AsyncSmtpConnection, String> {
        let (server, hello) = ((self.settings.server.as_str(), self.settings.port), &self.hello);
        let opened = if self.settings.security == Security::Tls {
            let (limit, tls) = (Some(CONNECT_MAX), self.tls.clone());
            AsyncSmtpConnection::connect_tokio1(server, limit, hello, tls, None).await
        } else {
            let stream = timeout(CONNECT_MAX, TcpStream::connect(server)).await;
            let stream = stream.map_err(|_| TIMED_OUT)?.map_err(|_| UNREACHABLE)?;
            // The library writes the end of a message separately, which would wait 40 ms for a delayed ACK.
            stream.set_nodelay(true).map_err(|_| UNREACHABLE)?;
            AsyncSmtpConnection::connect_with_transport(Box::new(stream), hello).await
        };
        opened.map_err(|error| problem(&error))
    }

    fn message(&self, outgoing: &Outgoing) -> Result<Message, String> {
        let address = deliverable(&outgoing.to).ok_or("the recipient's address is invalid")?;
        let mut from = self.settings.from.clone();
        from.email = deliverable(from.email.as_ref()).ok_or("the sender's address is invalid")?;
        let domain = from.email.domain().to_owned();
        let seconds = u64::try_from(outgoing.at).unwrap_or_default();
        MessageBuilder::new()
            .from(from)
            .to(Mailbox::new(outgoing.name.as_deref().and_then(one_line), address))
            .subject(one_line(&outgoing.subject).unwrap_or_default())
            .message_id(Some(format!("<{}@{domain}>", outgoing.id)))
            .date(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds))
            .header(AutoSubmitted)
            .header(MIME_VERSION_1_0)
            .header(ContentType::TEXT_PLAIN)
            .body(lines(&outgoing.body))
            .map_err(|_| "the message cannot be composed".to_owned())
    }
}

/// An address with an international domain in Punycode, which needs no SMTPUTF8 of the mail server.
fn deliverable(address: &str) -> Option<Address> {
    let (local, domain) = address.rsplit_once('@')?;
    let domain =
        if domain.is_ascii() { domain.to_owned() } else { idna::domain_to_ascii(domain).ok()? };
    Address::new(local, domain.strip_suffix('.').unwrap_or(&domain)).ok()
}

/// What an error while sending means for the message.
fn failure(error: &Error) -> Delivery {
    let problem = problem(error);
    match Refusal::of(error) {
        Some(refusal) if refusal.is_about_login() => Delivery::NoServer(problem),
        Some(refusal) if refusal.is_final() => Delivery::Never(problem),
        None if error.is_client() => Delivery::Never(problem),
        _ => Delivery::Later(problem),
    }
}

/// So that no program answers a program (RFC 3834 §5).
#[derive(Clone)]
struct AutoSubmitted;

impl Header for AutoSubmitted {
    fn name() -> HeaderName {
        HeaderName::new_from_ascii_str("Auto-Submitted")
    }

    fn parse(_: &str) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        Ok(Self)
    }

    fn display(&self) -> HeaderValue {
        HeaderValue::new(Self::name(), "auto-generated".into())
    }
}

/// What a person wrote, as one line without control characters; `None` if nothing is left.
fn one_line(text: &str) -> Option<String> {
    let spaced = text.replace(char::is_control, " ");
    let words: Vec<&str> = spaced.split_whitespace().collect();
    let line: String = words.join(" ").chars().take(LINE_CHARS_MAX).collect();
    (!line.is_empty()).then_some(line)
}

/// Lines that end as mail wants it, without other control characters.
fn lines(text: &str) -> String {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let text = text.replace(|c: char| c.is_control() && c != '\n' && c != '\t', " ");
    text.replace('\n', "\r\n")
}

/// What was met, by code or kind: what servers write may repeat addresses.
fn problem(error: &Error) -> String {
    match Refusal::of(error) {
        Some(refusal) => format!("the server answered {refusal}"),
        None if error.is_timeout() => TIMED_OUT.into(),
        None if error.is_tls() => "the TLS connection failed".into(),
        None if error.is_client() => "the server does not support a required feature".into(),
        None if error.is_response() => "the server's response is invalid".into(),
        None => UNREACHABLE.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn courier() -> Courier {
        let settings = MailSettings {
            server: "127.0.0.1".into(),
            port: 25,
            security: Security::Plain,
            from: "Desk <desk@example.com>".parse().unwrap(),
            login: None,
            trusted: None,
        };
        Courier::new(settings).unwrap()
    }

    fn outgoing(to: &str, name: &str, subject: &str, body: &str) -> Outgoing {
        Outgoing {
            id: Uuid::from_u128(7),
            at: 1_700_000_000,
            to: to.into(),
            name: Some(name.into()),
            subject: subject.into(),
            body: body.into(),
        }
    }

    #[test]
    fn an_international_domain_is_sent_in_punycode() {
        for to in ["z@bücher.example", "z@ｂücher。example.", "z@xn--bcher-kva.example."] {
            let built = courier().message(&outgoing(to, "Z", "Subject", "Text")).unwrap();
            assert_eq!(built.envelope().to()[0].to_string(), "z@xn--bcher-kva.example");
            assert!(built.formatted().is_ascii(), "{to}");
        }
    }

    #[test]
    fn nothing_that_people_write_adds_a_header_or_a_recipient() {
        let hostile = "Ann\r\nBcc: everybody@example.org\u{2028}\u{85}X: \"y\" <z@example.org>";
        let message = outgoing("ann@example.org", hostile, hostile, &format!("{hostile}\n.\nRSET"));
        let built = courier().message(&message).unwrap();
        let to: Vec<String> = built.envelope().to().iter().map(ToString::to_string).collect();
        assert_eq!(to, ["ann@example.org"]);
        let text = String::from_utf8(built.formatted()).unwrap();
        let (head, _) = text.split_once("\r\n\r\n").unwrap();
        let mut names: Vec<&str> = head
            .split("\r\n")
            .filter(|line| !line.starts_with([' ', '\t']))
            .map(|line| line.split_once(':').unwrap().0)
            .collect();
        names.sort_unstable();
        let expected = [
            "Auto-Submitted",
            "Content-Transfer-Encoding",
            "Content-Type",
            "Date",
            "From",
            "MIME-Version",
            "Message-ID",
            "Subject",
            "To",
        ];
        assert_eq!(names, expected, "{head}");
        assert!(head.contains(&format!("Message-ID: <{}@example.com>", message.id)), "{head}");
        assert!(!text.replace("\r\n", "").contains(['\r', '\n']), "{text}");
    }

    #[test]
    fn the_same_message_is_the_same_bytes() {
        let message = outgoing("ann@example.org", "Änne", "Größe", "Zeile eins\nZeile zwei");
        let bytes = |message: &Outgoing| courier().message(message).unwrap().formatted();
        assert_eq!(bytes(&message), bytes(&message));
    }

    #[test]
    fn what_is_no_address_is_never_written_to() {
        for to in ["ann", "ann@", "@example.org", "ann@example.org\r\nRCPT TO:<b@example.org>"] {
            let built = courier().message(&outgoing(to, "Ann", "Subject", "Text"));
            assert_eq!(built.unwrap_err(), "the recipient's address is invalid", "{to}");
        }
    }
}
