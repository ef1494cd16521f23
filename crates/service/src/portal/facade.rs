//! The portal operations of [`Service`]. Each is documented where it is implemented.

use attestry_connectors::webhook::Reach;
use attestry_proof::hash::Hash;
use attestry_store::{ledger::KeyRecord, portal::AccountRecord};
use attestry_vault::FileStream;
use uuid::Uuid;

use super::{Actor, Credentials, Draft, Event, NewDraft, Onboarding, Put};
use crate::{Service, ServiceError, identity::profile::PersonProfile, kernel::access::Stated};
