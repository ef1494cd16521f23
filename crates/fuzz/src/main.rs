//! Runs the target that `ATTESTRY_FUZZ_TARGET` names: under libFuzzer, or in an ordinary build on the files given as arguments.

#![forbid(unsafe_code)]
#![cfg_attr(fuzzing, no_main)]

use std::sync::LazyLock;

static TARGET: LazyLock<fn(&[u8])> = LazyLock::new(|| {
    attestry_fuzz::target(&std::env::var("ATTESTRY_FUZZ_TARGET").unwrap_or_default())
});

#[cfg(fuzzing)]
libfuzzer_sys::fuzz_target!(|input: &[u8]| TARGET(input));

#[cfg(not(fuzzing))]
fn main() -> std::io::Result<()> {
    std::env::args_os().skip(1).try_for_each(|path| std::fs::read(path).map(|it| TARGET(&it)))
}
