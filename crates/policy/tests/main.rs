//! Integration tests of the policy engine, linked as one binary.

#![forbid(unsafe_code)]

mod access;
mod clearance;
mod loading;
mod memory;
mod support;
