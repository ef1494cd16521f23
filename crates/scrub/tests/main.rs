//! Integration tests of the scanner, linked as one binary.

#![forbid(unsafe_code)]

mod anonymize;
mod columns;
mod covered;
mod escapes;
mod files;
mod fuzz;
mod git;
mod hostile;
mod html;
mod leftover;
mod legacy;
mod limits;
mod many;
mod model;
mod msg;
mod odf_fix;
mod office;
mod ooxml;
mod ooxml_fix;
mod ooxml_unseen;
mod page;
mod pdf;
mod pdf_anonymize;
mod pdf_fix;
mod people;
mod picture;
mod picture_anonymize;
mod planted;
mod properties;
mod redactions;
mod repeats;
mod report;
mod rtf;
mod rules;
mod secrets;
mod spans;
mod stream;
mod support;
mod surplus;
mod view;
