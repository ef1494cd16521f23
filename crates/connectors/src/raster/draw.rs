//! What the process does: it gives up what it does not need, then measures pages or draws one.

use hayro::{
    RenderCache, RenderSettings,
    hayro_interpret::InterpreterSettings,
    hayro_syntax::{Pdf, page::Page},
    render,
    vello_cpu::color::palette::css::WHITE,
};
#[cfg(unix)]
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use super::{PAGES_MAX, Pages, Size};

/// Pixels of the largest page: together less than 4 million.
const WIDTH_MAX: f32 = 1100.0;
const HEIGHT_MAX: f32 = 3600.0;

/// What the process may use: bytes of memory, and seconds of a processor, should nobody be left to end
/// it. It opens no file, writes none, and leaves no copy of its memory when it dies.
#[cfg(unix)]
const LIMITS: [(Resource, u64); 5] = [
    (Resource::Data, 1 << 30),
    (Resource::Cpu, 30),
    (Resource::Nofile, 0),
    (Resource::Fsize, 0),
    (Resource::Core, 0),
];

/// Bounds this process for good. What it already has open stays open.
///
/// # Errors
/// What the system reports.
#[cfg(unix)]
pub fn confine() -> std::io::Result<()> {
    confine_and_report().map(drop)
}

/// The same, and returns what the kernel enforces.
///
/// # Errors
/// What the system reports.
#[cfg(unix)]
#[doc(hidden)]
pub fn confine_and_report() -> std::io::Result<attestry_sandbox::Confinement> {
    // A system that collects core dumps by itself ignores their limit.
    #[cfg(target_os = "linux")]
    rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;
    let (confinement, limited) = attestry_sandbox::confine_self_with(|| {
        LIMITS.into_iter().try_for_each(|(resource, most)| {
            let most = getrlimit(resource).maximum.map_or(most, |maximum| maximum.min(most));
            setrlimit(resource, Rlimit { current: Some(most), maximum: Some(most) })
        })
    });
    limited?;
    Ok(confinement)
}

/// A process that cannot be confined draws nothing.
///
/// # Errors
/// Always.
#[cfg(not(unix))]
pub fn confine() -> std::io::Result<()> {
    Err(std::io::ErrorKind::Unsupported.into())
}

/// One page of a file as PNG, counted from 1; without a number the sizes of all. `None` if there is no
/// such page or the file cannot be read.
#[must_use]
pub fn answer(pdf: Vec<u8>, page: Option<u32>) -> Option<Vec<u8>> {
    let pdf = Pdf::new(pdf).ok()?;
    let pages = pdf.pages();
    let Some(number) = page else {
        let sizes = pages.iter().take(PAGES_MAX).map(size_of).collect();
        let more = pages.len().saturating_sub(PAGES_MAX);
        return Some(Pages { sizes, more }.to_string().into_bytes());
    };
    let at = usize::try_from(number).ok()?.checked_sub(1)?;
    drawn(pages.get(at)?)
}

/// How large a page is drawn: as wide as there is room for, unless it would be too high.
fn size_of(page: &Page<'_>) -> Size {
    let (width, height) = page.render_dimensions();
    let scale = (WIDTH_MAX / width).min(HEIGHT_MAX / height);
    // Whatever the file says, the conversion ends in some number.
    let pixels = |points: f32| ((points * scale).round() as u16).max(1);
    Size { width: pixels(width), height: pixels(height) }
}

fn drawn<'p>(page: &'p Page<'p>) -> Option<Vec<u8>> {
    let (width, height) = page.render_dimensions();
    let size = size_of(page);
    let settings = RenderSettings {
        x_scale: f32::from(size.width) / width,
        y_scale: f32::from(size.height) / height,
        width: Some(size.width),
        height: Some(size.height),
        bg_color: WHITE,
    };
    let cache = RenderCache::new();
    render(page, &cache, &InterpreterSettings::default(), &settings).into_png().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(name: &str) -> Vec<u8> {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../crates/scrub/tests/files/pdf");
        std::fs::read(format!("{folder}/{name}.pdf")).unwrap()
    }

    /// The same page with another width and height, each written as long as before.
    fn resized(sides: &str) -> Vec<u8> {
        let (mut bytes, known) = (file("blank"), b"595.2756 841.8898");
        let at = bytes.windows(known.len()).position(|window| window == known).unwrap();
        bytes[at..at + known.len()].copy_from_slice(sides.as_bytes());
        bytes
    }

    fn told(pdf: Vec<u8>) -> String {
        String::from_utf8(answer(pdf, None).unwrap()).unwrap()
    }

    #[test]
    fn a_page_is_drawn_in_the_size_that_was_told() {
        assert_eq!(told(file("plain")), "0\n1100 1556\n");
        let png = answer(file("plain"), Some(1)).unwrap();
        // Width and height stand in the first chunk.
        assert_eq!(png[16..24], [1100_u32.to_be_bytes(), 1556_u32.to_be_bytes()].concat());
        // Other letters are another picture.
        assert_ne!(Some(png), answer(file("blank"), Some(1)));
    }

    #[test]
    fn no_page_is_larger_than_there_is_room_for() {
        assert_eq!(told(resized("1000000000 100000")), "0\n1100 1\n");
        assert_eq!(told(resized("1.00000 999999999")), "0\n1 3600\n");
        assert_eq!(told(resized("00000000 00000000")), told(file("blank")));
    }

    #[test]
    fn what_is_not_there_is_not_drawn() {
        for page in [Some(0), Some(2), Some(u32::MAX)] {
            assert_eq!(answer(file("plain"), page), None);
        }
        for torn in [&b""[..], b"%PDF-1.7\nnothing more", &file("plain")[..200]] {
            assert_eq!(answer(torn.to_vec(), None), None);
        }
        // Somebody else has the password.
        assert_eq!(answer(file("password"), None), None);
    }
}
