//! Text in images, read by confined `tesseract` processes.

mod process;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use attestry_scrub::ocr::{Gray, Line, LineWithWords, Ocr, OcrError};

use self::process::Processes;

/// How long one picture may take.
const TIME_MAX: Duration = Duration::from_secs(60);

/// Most languages that are asked for at once; each makes the engine slower.
const LANGUAGES_MAX: usize = 4;

/// A picture with this many words, few of them read with this confidence, is also read upside down.
const WORDS_MIN: usize = 2;
const CONFIDENCE_SURE: f32 = 80.0;

/// Columns of the engine's table: kind of row, block, paragraph, line, place, confidence, word.
const COLUMNS: usize = 12;

/// The engine of this machine, looked for once; `None` if there is none.
#[must_use]
pub fn engine() -> Option<Arc<dyn Ocr>> {
    installed().cloned().map(|engine| Arc::new(engine) as Arc<dyn Ocr>)
}

/// The same as [`engine`], as its own type.
#[doc(hidden)]
#[must_use]
pub fn installed() -> Option<&'static Tesseract> {
    static FOUND: OnceLock<Option<Tesseract>> = OnceLock::new();
    FOUND.get_or_init(|| Tesseract::find().ok()).as_ref()
}

/// The engine, if it is installed.
#[derive(Clone, Debug)]
pub struct Tesseract {
    processes: Arc<Processes>,
    version: String,
    languages: String,
    time_max: Duration,
}

impl Tesseract {
    /// The engine of this machine.
    ///
    /// # Errors
    /// [`OcrError::Unavailable`], if it is not installed or has no language.
    pub fn find() -> Result<Self, OcrError> {
        Self::at(Path::new("tesseract"))
    }

    /// The engine at a path.
    ///
    /// # Errors
    /// [`OcrError::Unavailable`], if it does not start or has no language.
    pub fn at(program: &Path) -> Result<Self, OcrError> {
        let ask = |argument: &str| {
            let answer = Command::new(program).arg(argument).stdin(Stdio::null()).output();
            let answer = answer.map_err(|_| OcrError::Unavailable)?;
            // Older versions answer on the other channel.
            Ok([answer.stdout, answer.stderr].concat())
        };
        let version = String::from_utf8_lossy(&ask("--version")?).into_owned();
        let version = version.lines().next().unwrap_or_default().trim().to_owned();
        let listed = String::from_utf8_lossy(&ask("--list-langs")?).into_owned();
        let languages = languages(&listed);
        if !version.starts_with("tesseract") || languages.is_empty() {
            return Err(OcrError::Unavailable);
        }
        // The first line names the folder of the languages.
        let data = listed.split('"').nth(1).map(PathBuf::from);
        let processes = Arc::new(Processes::new(program, data, languages.clone()));
        Ok(Self { processes, version, languages, time_max: TIME_MAX })
    }

    /// Whether its processes start under confinement, as far as the kernel offers it.
    #[doc(hidden)]
    #[must_use]
    pub fn is_confined(&self) -> bool {
        self.processes.is_confined()
    }

    /// The same with another bound on the time of one picture.
    #[must_use]
    pub const fn with_time_max(mut self, time_max: Duration) -> Self {
        self.time_max = time_max;
        self
    }
}

impl Ocr for Tesseract {
    fn name_and_version(&self) -> String {
        format!("{} ({})", self.version, self.languages)
    }

    fn lines(&self, picture: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(picture)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, picture: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let read = |image: &Gray| self.processes.read(&to_png(image)?, self.time_max);
        let table = read(picture)?;
        // The engine reads text that is upright or turned to the right, and makes nonsense of the other two ways.
        let (sure, all) = sure_words(&table);
        if all >= WORDS_MIN && 4 * sure < all {
            let turned =
                Gray { pixels: picture.pixels.iter().rev().copied().collect(), ..*picture };
            if let Some(table) = read(&turned).ok().filter(|it| sure_words(it).0 > 2 * sure + 1) {
                return Ok(lines(&table).into_iter().map(|it| turned_back(it, picture)).collect());
            }
        }
        Ok(lines(&table))
    }
}

/// How many words of the engine's table have three letters and a high confidence, and how many it has in all.
fn sure_words(table: &str) -> (usize, usize) {
    let words = table.lines().filter_map(|row| {
        let (rest, word) = row.strip_prefix("5\t")?.rsplit_once('\t')?;
        let is_sure = rest.rsplit('\t').next()?.parse::<f32>().ok()? >= CONFIDENCE_SURE;
        (!word.trim().is_empty()).then(|| is_sure && word.chars().count() > 2)
    });
    words.fold((0, 0), |(sure, all), is_sure| (sure + usize::from(is_sure), all + 1))
}

/// A line that was read upside down, at its place in the picture.
fn turned_back(mut read: LineWithWords, picture: &Gray) -> LineWithWords {
    for [left, top, width, height] in read.words.iter_mut().chain([&mut read.line.place]) {
        *left = picture.width.saturating_sub(left.saturating_add(*width));
        *top = picture.height.saturating_sub(top.saturating_add(*height));
    }
    read
}

/// The engine reads its standard input one byte at a time, which takes far longer than compressing the image.
fn to_png(image: &Gray) -> Result<Vec<u8>, OcrError> {
    encode(image).map_err(|_| OcrError::Failed)
}

fn encode(image: &Gray) -> Result<Vec<u8>, png::EncodingError> {
    let mut bytes = Vec::new();
    let mut encoder = png::Encoder::new(&mut bytes, image.width, image.height);
    encoder.set_color(png::ColorType::Grayscale);
    encoder.set_compression(png::Compression::Fastest);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(&image.pixels)?;
    writer.finish()?;
    Ok(bytes)
}

/// English first, then what else is installed, joined as the engine wants it.
fn languages(listed: &str) -> String {
    let is_name = |name: &&str| {
        !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "_/".contains(c))
    };
    let mut names: Vec<&str> = listed.lines().skip(1).map(str::trim).filter(is_name).collect();
    names.retain(|name| !matches!(*name, "osd" | "equ" | "snum"));
    names.sort_by_key(|name| (*name != "eng", *name));
    names.truncate(LANGUAGES_MAX);
    names.join("+")
}

/// Lines of the engine's table of words.
fn lines(table: &str) -> Vec<LineWithWords> {
    let mut found: Vec<(Vec<&str>, LineWithWords)> = Vec::new();
    for row in table.lines().skip(1) {
        let cells: Vec<&str> = row.split('\t').collect();
        let [kind, _, block, paragraph, line, _, left, top, width, height, confidence, word] =
            cells[..]
        else {
            continue;
        };
        if cells.len() != COLUMNS || kind != "5" || word.trim().is_empty() {
            continue;
        }
        let number = |text: &str| text.parse::<u32>().unwrap_or(0);
        let place = [number(left), number(top), number(width), number(height)];
        // Confidences are fractions of 100.
        let confidence = confidence.split('.').next().and_then(|text| text.parse().ok());
        let confidence = confidence.unwrap_or(0_u8).min(100);
        let key = vec![block, paragraph, line];
        match found.last_mut().filter(|(last, _)| *last == key) {
            Some((_, LineWithWords { line, words })) => {
                words.push(place);
                line.text.push(' ');
                line.text.push_str(word);
                line.place = around(line.place, place);
                line.confidence = line.confidence.min(confidence);
            }
            None => {
                let line = Line { text: word.to_owned(), place, confidence };
                found.push((key, LineWithWords { line, words: vec![place] }));
            }
        }
    }
    found.into_iter().map(|(_, line)| line).collect()
}

/// The smallest box around two.
fn around(one: [u32; 4], other: [u32; 4]) -> [u32; 4] {
    let (left, top) = (one[0].min(other[0]), one[1].min(other[1]));
    let end = |at: usize| {
        one[at].saturating_add(one[at + 2]).max(other[at].saturating_add(other[at + 2]))
    };
    [left, top, end(0) - left, end(1) - top]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_of_the_table_become_lines() {
        let head = "level\tpage_num\tblock_num\tpar_num\tline_num\tword_num\tleft\ttop\twidth\theight\tconf\ttext";
        let rows = [
            "1\t1\t0\t0\t0\t0\t0\t0\t100\t50\t-1\t",
            "5\t1\t1\t1\t1\t1\t10\t5\t20\t8\t96.5\tanna",
            "5\t1\t1\t1\t1\t2\t40\t4\t20\t8\t80\tberg",
            "5\t1\t1\t1\t2\t1\t10\t20\t20\t8\t91\tend",
        ];
        let found = lines(&format!("{head}\n{}\n", rows.join("\n")));
        assert_eq!(found.len(), 2);
        let line = Line { text: "anna berg".into(), place: [10, 4, 50, 9], confidence: 80 };
        assert_eq!(found[0], LineWithWords { line, words: vec![[10, 5, 20, 8], [40, 4, 20, 8]] });
    }

    #[test]
    fn english_comes_first_and_helpers_are_left_out() {
        let listed = "List of available languages in \"/usr\" (4):\ndeu\neng\nosd\nfra\n";
        assert_eq!(languages(listed), "eng+deu+fra");
        assert_eq!(languages("List\nosd\n"), "");
    }
}
