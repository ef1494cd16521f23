//! The macro that turns the list in `types.rs` into `StatementKind`, `Payload` and their tables.

macro_rules! statement_types {
    (
        attested { $( $(#[$attested_meta:meta])* $attested:ident($attested_body:ty) = $attested_word:literal; )+ }
        official { $( $(#[$official_meta:meta])* $official:ident($official_body:ty) = $official_word:literal, by $speaker:ident, about $official_about:expr; )+ }
        recorded { $( $(#[$recorded_meta:meta])* $recorded:ident($recorded_body:ty) = $recorded_word:literal, about $recorded_about:expr; )+ }
        public { $( $(#[$public_meta:meta])* $public:ident($public_body:ty) = $public_word:literal, about $public_about:expr; )+ }
    ) => {
        words! {
            /// Kind of a statement: the `type` member of its payload.
            StatementKind {
                $( $(#[$attested_meta])* $attested = $attested_word, )+
                $( $(#[$official_meta])* $official = $official_word, )+
                $( $(#[$recorded_meta])* $recorded = $recorded_word, )+
                $( $(#[$public_meta])* $public = $public_word, )+
            }
        }

        impl StatementKind {
            /// Who makes statements of this kind.
            #[must_use]
            pub const fn speaker(self) -> Speaker {
                match self {
                    $( Self::$attested )|+ => Speaker::Contractor,
                    $( Self::$official => Speaker::$speaker, )+
                    $( Self::$recorded )|+ | $( Self::$public )|+ => Speaker::Service,
                }
            }

            /// What label 259 of the statement says: the kind where the payload is public, and no more than
            /// "sealed" where what is said could have to be erased.
            #[must_use]
            pub const fn content_type(self) -> ContentType {
                match self {
                    $( Self::$public => ContentType::$public, )+
                    _ => ContentType::Sealed,
                }
            }

            /// Where a payload of this kind names the subject of its statement.
            #[must_use]
            pub const fn subject_field(self) -> SubjectField {
                match self {
                    $( Self::$attested )|+ => SubjectField::Id("envelope.subject"),
                    $( Self::$official => $official_about, )+
                    $( Self::$recorded => $recorded_about, )+
                    $( Self::$public => $public_about, )+
                }
            }
        }

        #[cfg(test)]
        impl StatementKind {
            pub(super) const fn is_attested(self) -> bool {
                matches!(self, $( Self::$attested )|+)
            }

            /// The schema of the frame and the body.
            pub(super) fn frame_schema(self, generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                use schemars::JsonSchema as _;
                use super::statement::{AnnouncementJson, AttestationJson, OfficialJson, RecordJson};
                match self {
                    $( Self::$attested => AttestationJson::<$attested_body>::json_schema(generator), )+
                    $( Self::$official => OfficialJson::<$official_body>::json_schema(generator), )+
                    $( Self::$recorded => RecordJson::<$recorded_body>::json_schema(generator), )+
                    $( Self::$public => AnnouncementJson::<$public_body>::json_schema(generator), )+
                }
            }
        }

        // A body that claims another type's kind does not compile.
        const _: () = {
            $( assert!(matches!(<$attested_body as AttestationBody>::KIND, StatementKind::$attested)); )+
            $( assert!(matches!(<$official_body as OfficialBody>::KIND, StatementKind::$official)); )+
            $( assert!(matches!(<$recorded_body as RecordBody>::KIND, StatementKind::$recorded)); )+
            $( assert!(matches!(<$public_body as PublicBody>::KIND, StatementKind::$public)); )+
        };

        /// The payload of one statement; every value has passed the checks of its kind.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Payload {
            $( $(#[$attested_meta])* $attested(Attestation<$attested_body>), )+
            $( $(#[$official_meta])* $official(Official<$official_body>), )+
            $( $(#[$recorded_meta])* $recorded(Record<$recorded_body>), )+
            $( $(#[$public_meta])* $public(Announcement<$public_body>), )+
        }

        impl Payload {
            /// Kind of the statement.
            #[must_use]
            pub const fn kind(&self) -> StatementKind {
                match self {
                    $( Self::$attested(_) => <$attested_body as AttestationBody>::KIND, )+
                    $( Self::$official(_) => <$official_body as OfficialBody>::KIND, )+
                    $( Self::$recorded(_) => <$recorded_body as RecordBody>::KIND, )+
                    $( Self::$public(_) => <$public_body as PublicBody>::KIND, )+
                }
            }

            /// What every attestation by a contractor says; `None` for all else.
            #[must_use]
            pub const fn envelope(&self) -> Option<&Envelope> {
                match self {
                    $( Self::$attested(attestation) => Some(attestation.envelope()), )+
                    _ => None,
                }
            }

            /// What an attestation of schema 2 omits; `None` for all else.
            pub(super) fn omitted(&self) -> Option<super::optional::Omitted> {
                match self {
                    $( Self::$attested(attestation) => attestation.omitted(), )+
                    _ => None,
                }
            }

            /// What everybody says who speaks in an office; `None` for all else.
            #[must_use]
            pub const fn official_envelope(&self) -> Option<&OfficialEnvelope> {
                match self {
                    $( Self::$official(official) => Some(official.envelope()), )+
                    _ => None,
                }
            }

            /// The salt; `None` for public payloads, which have none.
            #[must_use]
            pub const fn salt(&self) -> Option<&Salt> {
                match self {
                    $( Self::$attested(attestation) => Some(attestation.salt()), )+
                    $( Self::$official(official) => Some(official.salt()), )+
                    $( Self::$recorded(record) => Some(record.salt()), )+
                    $( Self::$public(_) )|+ => None,
                }
            }

            /// Compact JSON, members in the order of the declarations: equal payloads, equal bytes.
            /// Whoever received a payload keeps the bytes received: they are what was signed.
            #[must_use]
            pub fn to_bytes(&self) -> Vec<u8> {
                match self {
                    $( Self::$attested(attestation) => json::encode(attestation), )+
                    $( Self::$official(official) => json::encode(official), )+
                    $( Self::$recorded(record) => json::encode(record), )+
                    $( Self::$public(announcement) => json::encode(announcement), )+
                }
            }

            /// Everything the payload says, as labels and values in reading order.
            #[must_use]
            pub fn summary(&self) -> Lines {
                let mut summary = Summary::default();
                match self {
                    $( Self::$attested(attestation) => attestation.summarize(&mut summary), )+
                    $( Self::$official(official) => official.summarize(&mut summary), )+
                    $( Self::$recorded(record) => record.summarize(&mut summary), )+
                    $( Self::$public(announcement) => announcement.summarize(&mut summary), )+
                }
                let mut lines = summary.into_lines();
                self.omitted().unwrap_or_default().hide(&mut lines);
                lines
            }

            /// The subject that a body names by itself.
            pub(super) fn subject_of_body(&self) -> Option<Subject> {
                match self {
                    $( Self::$official(official) => Some(official.body().subject()), )+
                    $( Self::$recorded(record) => Some(record.body().subject()), )+
                    _ => None,
                }
            }

            pub(super) fn parse_kind(kind: StatementKind, text: &str, is_admitted: bool) -> Result<Self, PayloadError> {
                $( if kind == <$attested_body as AttestationBody>::KIND {
                    return Attestation::parse(text, is_admitted).map(Self::$attested);
                } )+
                $( if kind == <$official_body as OfficialBody>::KIND {
                    return Official::parse(text, is_admitted).map(Self::$official);
                } )+
                $( if kind == <$recorded_body as RecordBody>::KIND {
                    return Record::parse(text, is_admitted).map(Self::$recorded);
                } )+
                $( if kind == <$public_body as PublicBody>::KIND {
                    return Announcement::parse(text, is_admitted).map(Self::$public);
                } )+
                Err(PayloadError::UnknownKind)
            }
        }

        $( impl From<Attestation<$attested_body>> for Payload {
            fn from(attestation: Attestation<$attested_body>) -> Self {
                Self::$attested(attestation)
            }
        } )+
        $( impl From<Official<$official_body>> for Payload {
            fn from(official: Official<$official_body>) -> Self {
                Self::$official(official)
            }
        } )+
        $( impl From<Record<$recorded_body>> for Payload {
            fn from(record: Record<$recorded_body>) -> Self {
                Self::$recorded(record)
            }
        } )+
        $( impl From<Announcement<$public_body>> for Payload {
            fn from(announcement: Announcement<$public_body>) -> Self {
                Self::$public(announcement)
            }
        } )+
    };
}

pub(super) use statement_types;
