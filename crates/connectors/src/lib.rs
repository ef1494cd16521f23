//! Clients for outside systems: mail server, webhooks, timestamp authority, witnesses, OCR, the name model and page rendering.

#![forbid(unsafe_code)]

pub mod mail;
pub mod names;
pub mod ocr;
pub mod raster;
pub mod timestamp;
pub mod webhook;
pub mod witness;
