//! What each check of `attestry doctor` does. None of them writes to a store or sends a message.

use std::{
    collections::BTreeSet, error::Error, io::ErrorKind, net::TcpListener, path::Path,
    time::Duration,
};

use attestry_app::inspect::{Stores, check_settings};
use attestry_connectors::second_reader::Reading;
use attestry_connectors::{
    mail::Courier,
    names::Model,
    ocr,
    raster::{DrawError, OfficeProgram},
};
use attestry_http::oidc::{Oidc, Wish, settings::OidcSettings};
use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_scrub::ocr::Ocr as _;
use attestry_scrub::second_reader::PART_BYTES;
use attestry_service::{
    installation::{self, Finding, Verdict},
    kernel::health::Dependency,
};
use attestry_worker::Workers;

use super::{Arguments, DEADLINE};
use crate::cli::model;

/// The only text that a check converts or sends.
const SAMPLE: &str = "The report was delivered on Monday.";

type Checked = Result<Finding, Box<dyn Error>>;

#[derive(Clone, Copy)]
pub(super) enum Check {
    Settings,
    Metrics,
    SecurityEvents,
    BrowserModule,
    NameModel,
    Tesseract,
    Office,
    Workers,
    SecondReader,
    Mail,
    SingleSignOn,
    Postgres(super::postgres::PostgresCheck),
    Store(Dependency),
    SigningKeys,
    Backups,
}

impl Check {
    pub(super) fn all() -> impl Iterator<Item = Self> {
        let parts = [
            Self::Settings,
            Self::Metrics,
            Self::SecurityEvents,
            Self::BrowserModule,
            Self::NameModel,
            Self::Tesseract,
            Self::Office,
            Self::Workers,
            Self::SecondReader,
            Self::Mail,
            Self::SingleSignOn,
        ];
        parts
            .into_iter()
            .chain(Dependency::ALL.map(Self::Store))
            .chain([Self::SigningKeys, Self::Backups])
    }

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Settings => "settings",
            Self::Metrics => "metrics",
            Self::SecurityEvents => "security-events",
            Self::BrowserModule => installation::BROWSER_MODULE,
            Self::NameModel => installation::NAME_MODEL,
            Self::Tesseract => installation::TESSERACT,
            Self::Office => "libreoffice",
            Self::Workers => "workers",
            Self::SecondReader => "second-reader",
            Self::Mail => installation::MAIL,
            Self::SingleSignOn => "single-sign-on",
            Self::Postgres(check) => check.name(),
            Self::Store(dependency) => dependency.label(),
            Self::SigningKeys => "signing-keys",
            Self::Backups => "backups",
        }
    }

    pub(super) async fn run(self, arguments: &Arguments) -> Finding {
        let checked = self.probe(arguments).await;
        checked.unwrap_or_else(|error| {
            Verdict::Failed
                .because(error, "Correct this; until then, `attestry serve` does not start.")
        })
    }

    /// An error is a setting that `serve` would refuse.
    async fn probe(self, arguments: &Arguments) -> Checked {
        Ok(match self {
            Self::Settings => settings(arguments).await?,
            Self::Metrics => metrics(arguments),
            Self::SecurityEvents => security_events(arguments.security_events.as_deref())?,
            Self::BrowserModule if arguments.no_browser_module => Verdict::Warning.because(
                "turned off, so contractors must upload their originals to anonymize them in the browser",
                "Remove --no-browser-module.",
            ),
            Self::BrowserModule => installation::browser_module(arguments.module()?.as_ref()),
            Self::NameModel => installation::name_model(Model::find().map(|found| {
                model::check(&found).map(|()| format!("{} in {}", found.name(), found.folder().display()))
            })),
            Self::Tesseract => installation::tesseract(ocr::installed().map(|it| it.name_and_version())),
            Self::Office => office(arguments.office_program.as_deref())?,
            Self::Workers => installation::confinement(&Workers::new(arguments.workers())).await,
            Self::SecondReader => second_reader(arguments).await?,
            Self::Mail => mail(arguments.mail.as_deref()).await?,
            Self::SingleSignOn => single_sign_on(arguments).await?,
            Self::Postgres(check) => check.run(stores(arguments)?.address).await,
            Self::Store(dependency) => stores(arguments)?.check(dependency).await,
            Self::SigningKeys => stores(arguments)?.signing_keys().await,
            Self::Backups => stores(arguments)?.backups().await,
        })
    }
}

async fn settings(arguments: &Arguments) -> Checked {
    check_settings(&arguments.identity(), &arguments.listen()?).await?;
    arguments.check_public_url()?;
    let address = arguments.listen;
    match TcpListener::bind(address) {
        Ok(_held) => {
            if let Some(metrics) = arguments.metrics_listen {
                TcpListener::bind(metrics)
                    .map_err(|error| format!("cannot serve metrics on {metrics}: {error}"))?;
            }
            Ok(Finding::ok(format_args!("they can be read, and {address} is free")))
        }
        Err(error) if error.kind() == ErrorKind::AddrInUse => occupant(arguments).await,
        Err(error) => Err(format!("cannot listen on {address}: {error}").into()),
    }
}

fn metrics(arguments: &Arguments) -> Finding {
    let is_local = arguments.listen.ip().is_loopback()
        && arguments.public_url.is_none()
        && !arguments.trusted_proxy;
    match arguments.metrics_listen {
        Some(address) if !address.ip().is_loopback() => Finding::ok(format_args!(
            "served without credentials on {address}, so let only your monitoring reach that port"
        )),
        Some(address) => Finding::ok(format_args!("served only on {address}")),
        None if is_local => Finding::ok("served with the other routes, to this machine only"),
        None => Verdict::Warning.because(
            "served without credentials with the other routes, and they tell of overdue cases and pending erasures",
            "Set --metrics-listen to an address that only your monitoring can reach.",
        ),
    }
}

/// Leaves no file behind, because `doctor` may run as another user than the service.
fn security_events(file: Option<&Path>) -> Checked {
    let Some(file) = file else { return Ok(Finding::ok("written to standard error")) };
    let opened = match std::fs::File::options().append(true).open(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            tempfile::tempfile_in(std::path::absolute(file)?.with_file_name(""))
        }
        opened => opened,
    };
    let file = file.display();
    opened.map_err(|error| format!("cannot write security events to {file}: {error}"))?;
    Ok(Finding::ok(format_args!("written to {file}")))
}

/// Tells a running service from another program on the listen address, by its error for an unknown path.
async fn occupant(arguments: &Arguments) -> Checked {
    let address = arguments.listen;
    let scheme = if arguments.tls_cert.is_some() { "https" } else { "http" };
    // The certificate is for the public name, and this request carries nothing secret.
    let client = reqwest::Client::builder()
        .no_proxy()
        .redirect(reqwest::redirect::Policy::none())
        .danger_accept_invalid_certs(true)
        .timeout(DEADLINE / 2)
        .build()?;
    let body = async {
        client.get(format!("{scheme}://{address}/api/v1/doctor")).send().await?.chunk().await
    };
    let next_step =
        "If that is not this service, stop it, or choose another address with --listen.";
    Ok(match body.await {
        Ok(Some(body)) if String::from_utf8_lossy(&body).contains("urn:attestry:problem") => {
            Finding::ok(format_args!(
                "they can be read, and an Attestry service is running on {address}"
            ))
        }
        Err(error) if error.is_timeout() => Verdict::Warning.because(
            format_args!("{address} is in use by a program that gives no answer"),
            next_step,
        ),
        _ => Verdict::Failed.because(
            format_args!("{address} is in use by a program that is not Attestry over {scheme}"),
            next_step,
        ),
    })
}

fn stores(arguments: &Arguments) -> Result<Stores, Box<dyn Error>> {
    let named = &arguments.storage;
    Ok(Stores {
        storage: named.storage(),
        address: named.address()?,
        backends: named.backends()?,
        origin: arguments.origin.clone(),
    })
}

fn office(program: Option<&Path>) -> Checked {
    const INSTALL: &str = "Install LibreOffice with Writer, Calc and Impress, and set --office-program to the path of soffice.";
    let Some(program) = program else {
        return Ok(Verdict::Off.because(
            "not configured, so reviewers get no page previews of Office files",
            INSTALL,
        ));
    };
    // With the real data directory, opening would clear the running service's conversions.
    let scratch = tempfile::tempdir()?;
    // It ends before the deadline, so that LibreOffice is stopped and its files are removed.
    let office = OfficeProgram::open(program, scratch.path())?
        .with_time_max(DEADLINE - Duration::from_secs(1));
    let program = program.display();
    Ok(match office.pdf(SAMPLE.as_bytes(), "txt") {
        Ok(_) => Finding::ok(format_args!("{program} converted a text document")),
        Err(DrawError::TooSlow) => Verdict::Failed.because(
            format_args!("{program} did not convert a text document in time"),
            "Try again when this machine is idle; LibreOffice's first start is slow.",
        ),
        Err(_) => Verdict::Failed
            .because(format_args!("{program} could not convert a text document"), INSTALL),
    })
}

async fn second_reader(arguments: &Arguments) -> Checked {
    let Some((reader, provider)) = arguments.second_reader.reader()? else {
        return Ok(Verdict::Off.because(
            "not configured, so only people judge whether facts identify a client",
            "To offer a language model, set --second-reader; see docs/operations/second-reader.md.",
        ));
    };
    let host = reader.host();
    let read = async |text: &str| {
        let mut unlimited = usize::MAX;
        reader.read(text, &mut unlimited, None).await
    };
    let failed = |Reading { unread, error, .. }: Reading| {
        let said = error.map(|it| format!(": “{it}”")).unwrap_or_default();
        let advice = "Check --second-reader, --second-reader-model and ATTESTRY_SECOND_READER_KEY, and the server's context size.";
        unread.map(|cause| Verdict::Failed.because(format_args!("{cause}{said}"), advice))
    };
    let end = tokio::time::Instant::now() + DEADLINE - Duration::from_secs(1);
    if let Some(finding) = failed(read(SAMPLE).await) {
        return Ok(finding);
    }
    // A table of numbers takes the most tokens.
    let rows = (1..).map(|row: u32| format!("Item {row}\t{}\t{}.5\n", row * 7919, row * 104_729));
    let mut table = String::from_iter(rows.take(PART_BYTES / 16));
    table.truncate(PART_BYTES);
    Ok(match tokio::time::timeout_at(end, read(&table)).await {
        Err(_) => Verdict::Warning.because(
            format_args!("{provider} at {host} read a test sentence, but needs longer than this check for a part of full size"),
            "Try a real file with `attestry scrub --second-reader`, and allow the time with --second-reader-timeout.",
        ),
        Ok(Reading { unread: None, is_divided: true, .. }) => Verdict::Warning.because(
            format_args!("{provider} at {host} has too small a context for a part of full size, so parts are sent again in pieces"),
            "Give the model a context of 16,384 tokens. For Ollama, set OLLAMA_CONTEXT_LENGTH.",
        ),
        Ok(reading) => failed(reading)
            .unwrap_or_else(|| Finding::ok(format_args!("{provider} at {host} read a part of full size"))),
    })
}

async fn mail(file: Option<&Path>) -> Checked {
    let Some(file) = file else { return Ok(installation::mail(None)) };
    let checked = Courier::from_file(file)?.check().await;
    Ok(installation::mail(Some(
        checked
            .map(|()| "the server accepts the login and the sender; nothing was sent".to_owned()),
    )))
}

async fn single_sign_on(arguments: &Arguments) -> Checked {
    let Some(file) = &arguments.oidc else {
        return Ok(Verdict::Off.because(
            "not configured, so an administrator must revoke the keys of staff who leave",
            "To use an identity provider, set --oidc FILE; see docs/operations/single-sign-on.md.",
        ));
    };
    let scheme = if arguments.tls_cert.is_some() { "https" } else { "http" };
    let base_url =
        arguments.public_url.clone().unwrap_or_else(|| format!("{scheme}://{}", arguments.listen));
    let provider = Oidc::new(OidcSettings::read(file)?, base_url.trim_end_matches('/'))?;
    // This only fetches the provider's metadata and keys. The sign-in is discarded, so it needs no secrets.
    let begun = provider
        .begin(Wish { program: None, person: None }, SystemClock.now().timestamp(), || [0; 32])
        .await;
    // The database has its own check.
    let programs = match stores(arguments).ok() {
        Some(stores) => stores.programs().await,
        None => None,
    };
    let is_unknown =
        |name: &&str| programs.as_ref().is_some_and(|all| all.iter().all(|it| it != name));
    let unknown = BTreeSet::from_iter(
        provider.settings().grants.iter().map(|it| it.program.as_str()).filter(is_unknown),
    );
    let is_ungranted =
        |name: &&String| provider.settings().grants.iter().all(|it| it.program != **name);
    let ungranted =
        Vec::from_iter(programs.iter().flatten().filter(is_ungranted).map(String::as_str));
    let exempt = if ungranted.is_empty() {
        String::new()
    } else {
        format!(
            "; no one who leaves is suspended in programs without a grant: {}",
            ungranted.join(", ")
        )
    };
    let is_exposed = reqwest::Url::parse(&base_url).is_ok_and(|url| {
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let is_local = host == "localhost"
            || host.parse::<std::net::IpAddr>().is_ok_and(|it| it.is_loopback());
        url.scheme() == "http" && !is_local
    });
    let unknown = Vec::from_iter(unknown).join(", ");
    let issuer = &provider.settings().issuer;
    Ok(match begun {
        Ok(_) if !unknown.is_empty() => Verdict::Warning.because(
            format_args!("a [[grant]] names a program that does not exist: {unknown}"),
            "Correct the name in the --oidc file, or open the program. A grant with a wrong name \
             suspends no one who leaves.",
        ),
        Ok(_) if is_exposed => Verdict::Warning.because(
            format_args!("members would sign in over plain HTTP, at {base_url}"),
            "Serve HTTPS, and give that URL as --public-url.",
        ),
        Ok(_) => Finding::ok(format_args!(
            "{issuer} publishes its keys; only a sign-in tests the client secret{exempt}"
        )),
        Err(error) => Verdict::Failed.because(
            error,
            "Check the issuer in the --oidc file, and that this machine can reach it.",
        ),
    })
}
