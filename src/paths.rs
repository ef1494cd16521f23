//! The public `attestry::` paths of the workspace crates. They stay put when code moves between crates or domains;
//! `tests/compat` compiles a program against them.

pub use attestry_app::config;
pub use attestry_assets as assets;
pub use attestry_connectors::{mail, ocr, raster, timestamp, webhook, witness};
pub use attestry_export as export;
pub use attestry_platform::{clock, disk, entropy, keys, settings};
pub use attestry_vault as vault;
pub use attestry_web as web;

pub mod app {
    pub use attestry_app::{Application, Listening, StartError, reload, start};

    pub mod backends {
        pub use attestry_app::backends::Backends;
    }

    pub mod database {
        pub use attestry_app::database::{DatabaseError, Migrated, connect, migrate};
    }

    pub mod fsck {
        pub use attestry_app::fsck::{FsckError, Report, fsck, fsck_on};
    }
}

pub mod http {
    pub use attestry_http::*;

    pub mod problem {
        pub use attestry_api::problem::{ConciseProblem, DecidedBy, Mend, Problem};
    }

    pub mod auth {
        pub use attestry_api::token::{Claims, TOKEN_LIFETIME_S_MAX, TOKEN_TYPE, content_digest};
        pub use attestry_http::auth::*;
    }

    pub mod routes {
        pub use attestry_http::routes::{
            audit::{operations, packs},
            intake::beforehand,
            legal::attached,
            registration::scrapi,
            transparency::tlog,
        };

        pub mod agreements {
            pub use attestry_api::releases::agreements::{
                AgreementInfo, AgreementRequest, AgreementSet,
            };
            pub use attestry_http::routes::releases::agreements::*;
        }

        pub mod cases {
            pub use attestry_api::legal::cases::{
                AlikeInfo, AnswerInfo, CaseDetails, CaseInfo, CaseOpenedInfo, CaseShown, ClockInfo,
                ExtensionInfo, ListInfo, OpenCaseRequest, SubmittersNoticeInfo,
            };
            pub use attestry_http::routes::legal::cases::*;
        }

        pub mod clearance {
            pub use attestry_api::clearance::{ClearAnswer, ClearRequest};
            pub use attestry_http::routes::clearance::*;
        }

        pub mod cosignatures {
            pub use attestry_api::transparency::cosignatures::{
                CosignatureInfo, CosignedCheckpoint,
            };
            pub use attestry_http::routes::transparency::cosignatures::*;
        }

        pub mod entries {
            pub use attestry_api::transparency::entries::EntryInfo;
            pub use attestry_http::routes::transparency::entries::*;
        }

        pub mod files {
            pub use attestry_api::intake::files::{FilesMissing, FilesQuestion};
            pub use attestry_http::routes::intake::files::*;
        }

        pub mod holds {
            pub use attestry_api::legal::holds::{CustodianInfo, HoldInfo};
            pub use attestry_http::routes::legal::holds::*;
        }

        pub mod key_changes {
            pub use attestry_api::identity::key_changes::{
                ReplaceRequest, RevokeRequest, RotateRequest,
            };
            pub use attestry_http::routes::identity::key_changes::*;
        }

        pub mod keys {
            pub use attestry_api::identity::keys::{
                EnrollAnswer, EnrollRequest, InvitationInfo, InviteAnswer, InviteRequest, KeyInfo,
                PersonRequest,
            };
            pub use attestry_http::routes::identity::keys::*;
        }

        pub mod links {
            pub use attestry_api::releases::links::{LinkInfo, LinkRequest};
            pub use attestry_http::routes::releases::links::*;
        }

        pub mod log {
            pub use attestry_api::transparency::log::{About, ClauseSetInfo, Consistency};
            pub use attestry_http::routes::transparency::log::*;
        }

        pub mod messages {
            pub use attestry_api::notifications::messages::MessageInfo;
            pub use attestry_http::routes::notifications::messages::*;
        }

        pub mod notices {
            pub use attestry_api::legal::notices::{
                AffectedRelease, CaseStateInfo, NoticeAnswer, NoticeRequest, PublicCaseInfo,
            };
            pub use attestry_http::routes::legal::notices::*;
        }

        pub mod oidc {
            pub use attestry_api::identity::oidc::{SignInAnswer, SignInInvitation};
            pub use attestry_http::routes::identity::oidc::*;
        }

        pub mod parties {
            pub use attestry_api::legal::parties::{
                AnswerRequest, AskedFieldInfo, CounterFormInfo, CounterNoticeInfo,
                FollowedCaseInfo, OwnCaseInfo, QuestionInfo, ReasonsInfo, SaidInfo,
            };
            pub use attestry_http::routes::legal::parties::*;
        }

        pub mod policies {
            pub use attestry_api::policies::{
                ClauseInfo, ExplainRequest, PolicyFileInfo, PolicyVersionInfo, ResignInfo,
                explained::{
                    ExplainAnswer, HolderInfo, RequestInfo, RuleInfo, TargetInfo, WorkInfo,
                },
            };
            pub use attestry_http::routes::policies::*;
        }

        pub mod programs {
            pub use attestry_api::identity::programs::{MemberInfo, OpenRequest, ProgramInfo};
            pub use attestry_http::routes::identity::programs::*;
        }

        pub mod recipients {
            pub use attestry_api::legal::recipients::{
                AskedInfo, EscalateRequest, EscalationInfo, RecipientInfo, RemovalInfo,
            };
            pub use attestry_http::routes::legal::recipients::*;
        }

        pub mod register {
            pub use attestry_api::legal::register::{FormFieldInfo, NoticeFormInfo, YearInfo};
            pub use attestry_http::routes::legal::register::*;
        }

        pub mod releases {
            pub use attestry_api::releases::{ReleaseInfo, ReleaseRequest};
            pub use attestry_http::routes::releases::*;
        }

        pub mod retention {
            pub use attestry_api::legal::retention::{
                DueInfo, RetentionInfo, RetentionRequest, RetentionSet,
            };
            pub use attestry_http::routes::legal::retention::*;
        }

        pub mod searches {
            pub use attestry_api::legal::searches::{FoundInfo, SearchAnswer, SearchRequest};
            pub use attestry_http::routes::legal::searches::*;
        }

        pub mod sessions {
            pub use attestry_api::identity::sessions::{
                ChallengeAnswer, ChallengeRequest, SessionAnswer, SessionInfo,
            };
            pub use attestry_http::routes::identity::sessions::*;
        }

        pub mod statements {
            pub use attestry_api::registration::statements::{BulkResult, Registered};
            pub use attestry_http::routes::registration::statements::*;
        }

        pub mod submissions {
            pub use attestry_api::intake::submissions::{
                CustodyInfo, ManifestInfo, ManifestRequest, SubmissionInfo,
            };
            pub use attestry_http::routes::intake::submissions::*;
        }

        pub mod timestamps {
            pub use attestry_api::transparency::timestamps::TimeStampInfo;
            pub use attestry_http::routes::transparency::timestamps::*;
        }

        pub mod uses {
            pub use attestry_api::releases::uses::{
                ArrivalInfo, LineageInfo, ReleaseLineage, ReleaseName, RunQuestion, UseInfo,
            };
            pub use attestry_http::routes::releases::uses::*;
        }

        pub mod webhooks {
            pub use attestry_api::notifications::webhooks::{WebhookInfo, WebhookRequest};
            pub use attestry_http::routes::notifications::webhooks::*;
        }

        pub mod withdrawals {
            pub use attestry_api::releases::withdrawals::{WithdrawalInfo, WithdrawalsInfo};
            pub use attestry_http::routes::releases::withdrawals::*;
        }
    }
}

pub mod log {
    pub use attestry_log::*;
    pub use attestry_platform::keys::fingerprint;
}

pub mod service {
    pub mod rotate {
        pub use attestry_platform::keys::possession_message;
    }

    pub use attestry_service::jobs;
    pub use attestry_service::{Service, ServiceError};
    pub use attestry_service::{
        audit::{export, fsck, growth, storage},
        clearance::{clear, compare, review, show},
        error,
        identity::{enroll, members, programs, revoke, sessions, sign_in, tickets},
        intake::{beforehand, drafts, manifests},
        kernel::{
            access, archive, authorize, explain, genesis, own_ids, policies, read, sealing, state,
        },
        legal::{cases, custodians, erase, holds, recipients, retention},
        registration::{envelopes, interview, judge},
        releases::{self, agreements, withdrawals},
    };

    pub mod custody {
        pub use attestry_platform::limits::CUSTODY_EVENTS_MAX;
        pub use attestry_service::audit::custody::*;
    }

    pub mod outbox {
        pub use attestry_service::{jobs::keep_sending, notifications::outbox::*};
    }

    pub mod register {
        pub use attestry_platform::limits::ISSUED_AT_AHEAD_MAX_S;
        pub use attestry_service::registration::register::*;
    }

    pub mod scan {
        pub use attestry_service::{intake::scan::*, jobs::keep_scanning};
    }

    pub mod search {
        pub use attestry_service::{jobs::keep_finding, legal::search::*};
    }

    pub mod status {
        pub use attestry_service::jobs::keep_up;
    }

    pub mod timestamps {
        pub use attestry_service::{jobs::keep_stamping, transparency::timestamps::*};
    }

    pub mod uses {
        pub use attestry_platform::limits::USES_MAX;
        pub use attestry_service::releases::uses::*;
    }

    pub mod webhooks {
        pub use attestry_service::{jobs::keep_calling, notifications::webhooks::*};
    }

    pub mod witnesses {
        pub use attestry_service::{jobs::keep_cosigning, transparency::witnesses::*};
    }
}

pub mod store {
    pub use attestry_store::{
        audit,
        clearance::duplicates,
        effects, files,
        identity::{people, sessions},
        keyring, ledger,
        legal::{self, custodians, parties, recipients, retention, search},
        notifications::{outbox, webhooks},
        postgres, records,
        releases::{self, agreements, notices, uses},
        sqlite,
        transparency::{cosignatures, timestamps},
    };
}
