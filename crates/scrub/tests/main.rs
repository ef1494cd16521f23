//! Integration tests of the scanner, linked as one binary.

#![forbid(unsafe_code)]

mod covered;
mod escapes;
mod files;
mod fuzz;
mod git;
mod hostile;
mod html;
mod leftover;
mod legacy;
mod many;
mod msg;
mod odf_fix;
mod ooxml;
mod ooxml_fix;
mod ooxml_unseen;
mod page;
mod pdf;
mod pdf_fix;
mod people;
mod picture;
mod planted;
mod properties;
mod report;
mod rtf;
mod rules;
mod secrets;
mod stream;
mod support;
mod surplus;
