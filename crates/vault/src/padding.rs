//! Hiding the sizes of files: Padmé (Nikitin et al., PETS 2019), with a least and a largest step.

/// Small files would otherwise keep their exact size.
const STEP_MIN: u64 = 256;

/// Bounds the time that padding adds to an upload.
const STEP_MAX: u64 = 1 << 20;

/// The power of two that a size is rounded to. It depends only on the size's highest bit.
pub(super) fn step(size: u64) -> u64 {
    let exponent = size.max(STEP_MIN).ilog2();
    (1_u64 << (exponent - exponent.ilog2() - 1)).clamp(STEP_MIN, STEP_MAX)
}

/// The bytes that are stored for a file of this size.
pub(super) fn padded(size: u64) -> u64 {
    size.checked_next_multiple_of(step(size)).unwrap_or(size)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_rounded_up_to_their_step() {
        let known =
            [(0, 0), (1, 256), (256, 256), (1000, 1024), (65_000, 65_536), (65_536, 65_536)];
        for (size, stored) in known.into_iter().chain([(200_000, 200_704)]) {
            assert_eq!(padded(size), stored, "{size}");
        }
        assert_eq!(padded((64 << 30) - 1), 64 << 30);
        assert_eq!(padded((1 << 30) + 1), (1 << 30) + STEP_MAX);
    }

    #[test]
    fn padding_adds_at_most_a_sixteenth_or_the_least_step() {
        for size in (0..40).flat_map(|bit| [1_u64 << bit, (1 << bit) + 1, (3 << bit) + 1]) {
            assert!(padded(size) - size <= (size / 16).max(STEP_MIN), "{size}");
            assert_eq!(step(size ^ (step(size) - 1)), step(size), "{size}");
        }
    }
}
