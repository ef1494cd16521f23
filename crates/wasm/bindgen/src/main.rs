//! `attestry-bindgen MODULE DIRECTORY`: `wasm-bindgen` with fixed options and locked dependencies, so that its output is
//! reproducible. It also compresses the module, which would take a service too long.

#![forbid(unsafe_code)]

use std::{fs, path::Path};

use brotli::enc::BrotliEncoderParams;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, module, directory] = &Vec::from_iter(std::env::args_os())[..] else {
        return Err("usage: attestry-bindgen MODULE DIRECTORY".into());
    };
    let mut bindgen = Bindgen::new();
    bindgen.input_path(module).out_name("anonymizer").no_modules(true)?;
    bindgen.remove_name_section(true).remove_producers_section(true).generate(directory)?;
    let (bound, mut packed) = (Path::new(directory).join("anonymizer_bg.wasm"), Vec::new());
    let best = BrotliEncoderParams { quality: 11, lgwin: 24, ..BrotliEncoderParams::default() };
    brotli::BrotliCompress(&mut &fs::read(&bound)?[..], &mut packed, &best)?;
    Ok(fs::write(bound.with_added_extension("br"), packed)?)
}
