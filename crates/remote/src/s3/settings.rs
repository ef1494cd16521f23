//! The endpoint, region and credentials, from the usual `AWS_*` variables.
//!
//! Only the variables named here are read. `object_store` knows many more, some of which switch off signatures,
//! certificate checks or conditional writes.

use std::path::PathBuf;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Key, Checksum};

use crate::{
    RemoteError,
    endpoint::{Endpoint, is_printable},
};

/// What a container platform sets so that a process can fetch the credentials of its role.
const ROLE_VARIABLES: [(&str, Key); 7] = [
    ("AWS_WEB_IDENTITY_TOKEN_FILE", Key::WebIdentityTokenFile),
    ("AWS_ROLE_ARN", Key::RoleArn),
    ("AWS_ROLE_SESSION_NAME", Key::RoleSessionName),
    ("AWS_ENDPOINT_URL_STS", Key::StsEndpoint),
    ("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", Key::ContainerCredentialsRelativeUri),
    ("AWS_CONTAINER_CREDENTIALS_FULL_URI", Key::ContainerCredentialsFullUri),
    ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", Key::ContainerAuthorizationTokenFile),
];

const ACCESS_KEY: [&str; 3] = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];
const ENDPOINT: [&str; 3] = ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_ENDPOINT"];
const REGION: [&str; 2] = ["AWS_REGION", "AWS_DEFAULT_REGION"];
const CHECKSUMS: &str = "AWS_REQUEST_CHECKSUM_CALCULATION";

/// How to reach an S3 service.
#[derive(Clone)]
pub struct S3Settings {
    pub(super) endpoint: Endpoint,
    pub(super) region: String,
    /// Holds the credentials, or where to fetch them.
    pub(super) builder: AmazonS3Builder,
    /// What precedes `AWS_` in the variables that hold the credentials.
    pub(super) credentials_prefix: String,
}

impl S3Settings {
    /// Whether a variable of this name, without a prefix, is read.
    #[doc(hidden)]
    #[must_use]
    pub fn is_variable(name: &str) -> bool {
        let others = ["AWS_CA_BUNDLE", "AWS_ALLOW_HTTP", CHECKSUMS];
        [&ACCESS_KEY[..], &ENDPOINT, &REGION, &others].concat().contains(&name)
            || ROLE_VARIABLES.iter().any(|(role, _)| *role == name)
    }

    /// As [`S3Settings::from_variables`], for one bucket: a variable with `prefix` before its name overrides the common
    /// one. Credentials are overridden as a whole, so that two identities never mix.
    ///
    /// # Errors
    /// [`RemoteError::Unsuitable`].
    #[doc(hidden)]
    pub fn with_overrides(
        prefix: &str,
        variable: &dyn Fn(&str) -> Option<String>,
        instance_credentials: bool,
    ) -> Result<Self, RemoteError> {
        let own = |name: &str| variable(&format!("{prefix}{name}"));
        let has_own = |names: &[&str]| names.iter().any(|name| own(name).is_some());
        let has_own_role = has_own(&ROLE_VARIABLES.map(|(name, _)| name));
        let has_own_credentials = has_own_role || has_own(&ACCESS_KEY);
        let resolve = |name: &str| {
            let is_overridden = ACCESS_KEY.contains(&name) && has_own_credentials
                || [&ENDPOINT[..], &REGION]
                    .iter()
                    .any(|group| group.contains(&name) && has_own(group));
            own(name).or_else(|| variable(name).filter(|_| !is_overridden))
        };
        // Each of these mistakes would silently fall back to the machine's own role.
        if own("AWS_ROLE_ARN").is_some() && resolve("AWS_WEB_IDENTITY_TOKEN_FILE").is_none() {
            let reason = format!("{prefix}AWS_ROLE_ARN needs AWS_WEB_IDENTITY_TOKEN_FILE");
            return Err(RemoteError::Unsuitable(reason));
        }
        if has_own(&ACCESS_KEY)
            && ACCESS_KEY[..2].iter().any(|name| own(name).is_none_or(|it| it.is_empty()))
        {
            return Err(RemoteError::Unsuitable(format!(
                "set both {prefix}AWS_ACCESS_KEY_ID and {prefix}AWS_SECRET_ACCESS_KEY, or neither"
            )));
        }
        let settings = Self::from_variables(&resolve, instance_credentials).map_err(|error| {
            RemoteError::Unsuitable(format!(
                "{error} (for this bucket, {prefix}AWS_* overrides AWS_*)"
            ))
        })?;
        let credentials_prefix = if has_own_credentials { prefix } else { "" }.to_owned();
        Ok(Self { credentials_prefix, ..settings })
    }

    /// Whether both use one identity at one service.
    #[doc(hidden)]
    #[must_use]
    pub fn has_credentials_of(&self, other: &Self) -> bool {
        let is_same =
            |key: &Key| self.builder.get_config_value(key) == other.builder.get_config_value(key);
        self.endpoint.url == other.endpoint.url
            && is_same(&Key::AccessKeyId)
            && ROLE_VARIABLES.iter().all(|(_, key)| is_same(key))
    }

    /// Reads the settings through `variable`. Credentials are fetched from the cloud platform only if
    /// `instance_credentials` allows it and no access key is set.
    ///
    /// # Errors
    /// [`RemoteError::Unsuitable`].
    pub fn from_variables(
        variable: &dyn Fn(&str) -> Option<String>,
        instance_credentials: bool,
    ) -> Result<Self, RemoteError> {
        let refuse = |reason: &str| RemoteError::Unsuitable(reason.to_owned());
        let set = |name: &str| variable(name).filter(|value| !value.is_empty());
        let word = |name: &str| match set(name) {
            Some(value) if !is_printable(&value) => Err(refuse(&format!(
                "{name} contains a space, a line break or a non-ASCII character; remove it"
            ))),
            value => Ok(value),
        };

        let mut builder = AmazonS3Builder::new();
        match (word("AWS_ACCESS_KEY_ID")?, set("AWS_SECRET_ACCESS_KEY")) {
            (Some(id), Some(secret)) => {
                builder = builder.with_access_key_id(id).with_secret_access_key(secret);
                if let Some(token) = word("AWS_SESSION_TOKEN")? {
                    builder = builder.with_token(token);
                }
            }
            (None, None) if instance_credentials => {
                for (name, key) in ROLE_VARIABLES {
                    if let Some(value) = set(name) {
                        builder = builder.with_config(key, value);
                    }
                }
            }
            _ => {
                return Err(refuse(
                    "S3 needs credentials: set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or \
                     use the role of this instance or container with --s3-instance-credentials",
                ));
            }
        }

        // Amazon S3 refuses an upload without a checksum under Object Lock.
        match set(CHECKSUMS).map(|value| value.to_ascii_lowercase()).as_deref() {
            None | Some("when_supported") => {
                builder = builder.with_checksum_algorithm(Checksum::SHA256)
            }
            Some("when_required") => {}
            Some(_) => {
                return Err(refuse(&format!(
                    "{CHECKSUMS} is invalid: expected when_supported or when_required"
                )));
            }
        }

        let region = word("AWS_REGION")?.or(word("AWS_DEFAULT_REGION")?);
        let is_region =
            |it: &String| it.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it));
        if !region.as_ref().is_none_or(is_region) {
            return Err(refuse("AWS_REGION is invalid: expected a name such as eu-central-1"));
        }
        let named = ENDPOINT.into_iter().find_map(|name| Some((name, set(name)?)));
        let (setting, url) = match (named, &region) {
            (Some(named), _) => named,
            (None, Some(region)) => ("AWS_REGION", format!("https://s3.{region}.amazonaws.com")),
            (None, None) => {
                return Err(refuse(
                    "S3 needs an address: set AWS_REGION for Amazon S3, or AWS_ENDPOINT_URL for \
                     another service",
                ));
            }
        };
        let ca_file = set("AWS_CA_BUNDLE").map(PathBuf::from);
        let endpoint = Endpoint::parse(setting, &url, ca_file.as_deref())?;
        if endpoint.is_exposed() && set("AWS_ALLOW_HTTP").as_deref() != Some("true") {
            return Err(refuse(&format!(
                "{setting} uses plain http beyond this machine; use https, or set AWS_ALLOW_HTTP=true"
            )));
        }
        let region = region.unwrap_or_else(|| "us-east-1".to_owned());
        Ok(Self { endpoint, region, builder, credentials_prefix: String::new() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::s3::tests::{COMPLETE, settings};

    fn overridden(own: &[(&str, &str)]) -> Result<S3Settings, RemoteError> {
        let all = [own, &COMPLETE, &[("AWS_SESSION_TOKEN", "common"), ("AWS_REGION", "eu-west-1")]]
            .concat();
        let variable =
            |name: &str| all.iter().find(|(it, _)| *it == name).map(|(_, it)| (*it).to_owned());
        S3Settings::with_overrides("K_", &variable, true)
    }

    #[test]
    fn a_bucket_s_own_variables_never_mix_with_the_common_credentials() {
        let common = overridden(&[]).unwrap();
        let own =
            overridden(&[("K_AWS_ACCESS_KEY_ID", "own"), ("K_AWS_SECRET_ACCESS_KEY", "secret")])
                .unwrap();
        assert_eq!(own.builder.get_config_value(&Key::Token), None);
        assert_eq!((own.region.as_str(), &own.endpoint.url), ("eu-west-1", &common.endpoint.url));
        assert!(!own.has_credentials_of(&common) && common.has_credentials_of(&common));

        let elsewhere =
            overridden(&[("K_AWS_ENDPOINT", "http://127.0.0.1:2"), ("K_AWS_DEFAULT_REGION", "x")])
                .unwrap();
        assert_eq!((elsewhere.endpoint.url.port(), elsewhere.region.as_str()), (Some(2), "x"));
        let role =
            overridden(&[("K_AWS_ROLE_ARN", "arn"), ("AWS_WEB_IDENTITY_TOKEN_FILE", "token")])
                .unwrap();
        assert_eq!(role.builder.get_config_value(&Key::AccessKeyId), None);

        for (own, says) in [
            (("K_AWS_ACCESS_KEY_ID", "own"), "K_AWS_SECRET_ACCESS_KEY"),
            (("K_AWS_ACCESS_KEY_ID", ""), "K_AWS_SECRET_ACCESS_KEY"),
            (("K_AWS_ROLE_ARN", "arn"), "AWS_WEB_IDENTITY_TOKEN_FILE"),
            (("K_AWS_REGION", "a/b"), "K_AWS_*"),
        ] {
            let said = overridden(&[own]).err().unwrap().to_string();
            assert!(said.contains(says), "{said}");
        }
    }

    #[test]
    fn incomplete_or_unsafe_settings_are_refused_without_their_secrets() {
        for (name, value, says) in [
            ("AWS_ACCESS_KEY_ID", "", "--s3-instance-credentials"),
            ("AWS_SECRET_ACCESS_KEY", "", "--s3-instance-credentials"),
            ("AWS_SESSION_TOKEN", "hunter2\r", "AWS_SESSION_TOKEN contains"),
            ("AWS_REGION", "example.com/", "AWS_REGION is invalid"),
            ("AWS_ENDPOINT_URL", "", "set AWS_REGION for Amazon S3"),
            ("AWS_ENDPOINT_URL", "127.0.0.1:9000", "https://"),
            ("AWS_ENDPOINT_URL", "https://id:hunter2@127.0.0.1", "password"),
            ("AWS_ENDPOINT_URL", "http://s3.invalid", "AWS_ALLOW_HTTP"),
            (
                "AWS_CA_BUNDLE",
                concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml"),
                "no PEM certificate",
            ),
        ] {
            let variables = [&[(name, value)], &COMPLETE[..]].concat();
            let said = settings(&variables).err().unwrap().to_string();
            assert!(said.contains(says) && !said.contains("hunter2"), "{name}: {said}");
        }
        let said = settings(&COMPLETE[..1]).err().unwrap().to_string();
        assert!(said.contains("S3 needs credentials"), "{said}");
        assert_eq!(settings(&COMPLETE).unwrap().region, "us-east-1");
    }
}
