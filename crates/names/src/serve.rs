//! The protocol between the scanner and this program, in lines of UTF-8.
//!
//! The program prints [`READY`] once the model is loaded. A request is one passage per line,
//! followed by an empty line. The answer is one line per passage, with `START,END,KIND` for each
//! name, separated by spaces; offsets count bytes. Any other line is an error message, after which
//! the program exits. It also exits at the end of its input.

use std::io::{BufRead, Write};
use std::path::Path;

use crate::Result;
use crate::layout::READY;
use crate::tagger::{Span, Tagger};

pub fn serve(folder: &Path, input: impl BufRead, mut output: impl Write) -> Result<()> {
    let result = Tagger::load(folder)
        .map_err(|error| format!("cannot load the model in {}: {error}", folder.display()).into())
        .and_then(|tagger| answer(&tagger, input, &mut output));
    if let Err(error) = &result {
        writeln!(output, "{}", error.to_string().replace('\n', " "))?;
    }
    result
}

fn answer(tagger: &Tagger, input: impl BufRead, output: &mut impl Write) -> Result<()> {
    writeln!(output, "{READY}")?;
    output.flush()?;
    let mut passages = Vec::new();
    for line in input.split(b'\n') {
        let line = String::from_utf8(line?)?;
        if !line.is_empty() {
            passages.push(line);
            continue;
        }
        let text = |Span { bytes, kind }: &Span| format!("{},{},{kind}", bytes.start, bytes.end);
        for names in tagger.names(&passages)? {
            writeln!(output, "{}", names.iter().map(text).collect::<Vec<_>>().join(" "))?;
        }
        output.flush()?;
        passages.clear();
    }
    Ok(())
}
