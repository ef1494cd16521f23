//! The endpoint, region and credentials, from the usual `AWS_*` variables.
//!
//! Only the variables named here are read. `object_store` knows many more, some of which switch off signatures,
//! certificate checks or conditional writes.

use std::path::PathBuf;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Key};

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

/// How to reach an S3 service.
#[derive(Clone)]
pub struct S3Settings {
    pub(super) endpoint: Endpoint,
    pub(super) region: String,
    /// Holds the credentials, or where to fetch them.
    pub(super) builder: AmazonS3Builder,
}

impl S3Settings {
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

        let region = word("AWS_REGION")?.or(word("AWS_DEFAULT_REGION")?);
        let is_region =
            |it: &String| it.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it));
        if !region.as_ref().is_none_or(is_region) {
            return Err(refuse("AWS_REGION is invalid: expected a name such as eu-central-1"));
        }
        let names = ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_ENDPOINT"];
        let named = names.into_iter().find_map(|name| Some((name, set(name)?)));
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
        Ok(Self { endpoint, region: region.unwrap_or_else(|| "us-east-1".to_owned()), builder })
    }
}

#[cfg(test)]
mod tests {
    use crate::s3::tests::{COMPLETE, settings};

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
