//! What happens when something breaks: stores, guard, signers and processes that fail, and bytes that change on disk.

mod damage;
mod detection;
mod failing;
mod failover;
mod fixture;
mod guards;
mod kill;
mod limits;
mod observer;
mod outages;
mod people;
mod refusals;
mod replica;
mod restore;
mod schedules;
mod site;
mod stores;

use crate::support;
