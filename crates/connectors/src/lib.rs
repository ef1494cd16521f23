//! Clients for outside systems: mail server, webhooks, timestamp authority, witnesses, OCR and page rendering.

#![forbid(unsafe_code)]

pub mod mail;
pub mod ocr;
pub mod raster;
pub mod timestamp;
pub mod webhook;
pub mod witness;
