//! Formats numbers for users: with grouped digits, as sizes, as durations and as times.

use std::borrow::Cow;
use storescope_bytes::decode::calendar::{self, DAY_MS};

/// The separator between groups of three digits, a narrow no-break space.
const DIGIT_SEPARATOR: char = '\u{202f}';

/// Formats a number with its digits in groups of three: `163 577 344`.
pub fn grouped(number: i64) -> String {
    let digits = number.unsigned_abs().to_string();
    let mut text = String::with_capacity(digits.len().saturating_mul(2));
    if number < 0 {
        text.push('−');
    }
    for (at, digit) in digits.chars().enumerate() {
        let left = digits.len().saturating_sub(at);
        if at > 0 && left.is_multiple_of(3) {
            text.push(DIGIT_SEPARATOR);
        }
        text.push(digit);
    }
    text
}

/// Formats an offset without separators, so that it can be searched for and pasted into a command.
pub fn offset(number: i64) -> String {
    number.to_string()
}

/// Replaces the no-break spaces of formatted numbers with plain ones, for text that is searched
/// with tools such as grep. A no-break space elsewhere can belong to a user's name, and is kept.
pub fn with_plain_spaces(text: &str) -> Cow<'_, str> {
    const SPACES: [char; 2] = [DIGIT_SEPARATOR, '\u{a0}'];
    if text.is_ascii() || !text.contains(SPACES) {
        return Cow::Borrowed(text);
    }
    let previous = std::iter::once(' ').chain(text.chars());
    let plain = |(letter, previous): (char, char)| {
        let is_in_number = previous.is_ascii_digit() || previous == '<';
        if is_in_number && SPACES.contains(&letter) {
            ' '
        } else {
            letter
        }
    };
    text.chars().zip(previous).map(plain).collect()
}

/// Formats a size in bytes. It is exact below 10 KiB, and has three significant digits above that:
/// `1 188 B`, `4 KiB`, `28.0 MiB`, `128 MiB`.
pub fn bytes(number: i64) -> String {
    const KIB: u64 = 1024;
    let size = number.unsigned_abs();
    let is_multiple_of_kib = size != 0 && size.is_multiple_of(KIB);
    if size < 10 * KIB && !is_multiple_of_kib {
        return format!("{}\u{a0}B", grouped(number));
    }
    let mut divisor = KIB;
    let mut suffix = "KiB";
    for larger_suffix in ["MiB", "GiB", "TiB", "PiB", "EiB"] {
        let larger_divisor = divisor.saturating_mul(KIB);
        if size < larger_divisor {
            break;
        }
        divisor = larger_divisor;
        suffix = larger_suffix;
    }
    let sign = if number < 0 { "−" } else { "" };
    format!("{sign}{}\u{a0}{suffix}", format_quotient(size, divisor))
}

/// Formats `size / divisor` with three significant digits, rounded down. An exact quotient has no
/// decimals.
fn format_quotient(size: u64, divisor: u64) -> String {
    let integer_part = size.checked_div(divisor).unwrap_or(0);
    let remainder = size.checked_rem(divisor).unwrap_or(0);
    if remainder == 0 || integer_part >= 100 {
        return integer_part.to_string();
    }
    // The divisor is at most 2^60, so the scaled remainder fits in a u128.
    let fraction = |scale: u128| {
        u128::from(remainder)
            .saturating_mul(scale)
            .checked_div(u128::from(divisor))
            .unwrap_or(0)
    };
    if integer_part < 10 {
        format!("{integer_part}.{:02}", fraction(100))
    } else {
        format!("{integer_part}.{}", fraction(10))
    }
}

/// Formats the bits of a Java `int` as 8 hex digits, such as `5e0c11d7`. A number that does not fit
/// in 32 bits gets 16 digits.
pub fn hex(number: i64) -> String {
    let fits = i32::try_from(number).is_ok() || u32::try_from(number).is_ok();
    if fits {
        let bits = number.rem_euclid(1 << 32);
        format!("{bits:08x}")
    } else {
        format!("{:016x}", number.cast_unsigned())
    }
}

/// Formats a duration: `< 1 s`, `40 s`, `12 min`, `3 h 5 min`.
pub fn format_duration(seconds: i64) -> String {
    let minutes = seconds / 60;
    match (seconds, minutes) {
        (..1, _) => "<\u{a0}1\u{a0}s".to_owned(),
        (..120, _) => format!("{seconds}\u{a0}s"),
        (_, ..120) => format!("{minutes}\u{a0}min"),
        _ => format!("{}\u{a0}h {}\u{a0}min", grouped(minutes / 60), minutes % 60),
    }
}

/// Formats Unix milliseconds as a date and time: `2026-03-02 14:02:11.902 UTC`.
pub fn time(ms: i64) -> String {
    let (year, month, day) = calendar::date_from_days(ms.div_euclid(DAY_MS));
    format!("{year:04}-{month:02}-{day:02} {} UTC", time_of_day(ms))
}

/// Formats Unix milliseconds as a time of day in UTC: `14:02:11.902`.
pub fn time_of_day(ms: i64) -> String {
    let (hours, minutes, seconds, millis) = calendar::time_of_day(ms);
    format!("{hours:02}:{minutes:02}:{seconds:02}.{millis:03}")
}

/// Like [`time_of_day`], without the milliseconds.
pub fn time_of_day_in_seconds(ms: i64) -> String {
    let (hours, minutes, seconds, _) = calendar::time_of_day(ms);
    format!("{hours:02}:{minutes:02}:{seconds:02}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_spaces(text: &str) -> String {
        text.replace(['\u{202f}', '\u{a0}'], " ")
    }

    #[test]
    fn digits_are_grouped_without_rounding() {
        for (number, text) in [
            (0, "0"),
            (999, "999"),
            (1188, "1 188"),
            (163_577_344, "163 577 344"),
            (-20, "−20"),
            (i64::MAX, "9 223 372 036 854 775 807"),
            (i64::MIN, "−9 223 372 036 854 775 808"),
        ] {
            assert_eq!(with_spaces(&grouped(number)), text);
        }
    }

    #[test]
    fn only_the_spaces_of_numbers_become_plain() {
        let text = format!("{} in {} a\u{a0}b", bytes(1188), format_duration(0));
        assert_eq!(with_plain_spaces(&text), "1 188 B in < 1 s a\u{a0}b");
    }

    #[test]
    fn durations_use_seconds_minutes_or_hours() {
        for (seconds, text) in [
            (0, "< 1 s"),
            (119, "119 s"),
            (120, "2 min"),
            (7199, "119 min"),
            (11_100, "3 h 5 min"),
        ] {
            assert_eq!(with_spaces(&format_duration(seconds)), text);
        }
    }

    #[test]
    fn bytes_are_exact_while_small_and_three_digits_after() {
        for (number, text) in [
            (0, "0 B"),
            (1188, "1 188 B"),
            (4096, "4 KiB"),
            (10_240, "10 KiB"),
            (16_384, "16 KiB"),
            (29_359_616, "27.9 MiB"),
            (128 << 20, "128 MiB"),
            ((1 << 30) + 1, "1.00 GiB"),
            ((5 << 30) + (1 << 29), "5.50 GiB"),
            (1_048_575, "1023 KiB"),
            (i64::MAX, "7.99 EiB"),
        ] {
            assert_eq!(with_spaces(&bytes(number)), text, "{number}");
        }
    }

    #[test]
    fn hex_shows_the_bits_that_are_stored() {
        assert_eq!(hex(0x5e0c_11d7), "5e0c11d7");
        assert_eq!(hex(i64::from(-1i32)), "ffffffff");
        assert_eq!(hex(0xdaa3_20a7), "daa320a7");
        assert_eq!(hex(i64::MAX), "7fffffffffffffff");
    }

    #[test]
    fn times_are_right_around_leap_days_and_before_1970() {
        for (ms, text) in [
            (0, "1970-01-01 00:00:00.000 UTC"),
            (1_772_460_131_902, "2026-03-02 14:02:11.902 UTC"),
            (951_782_400_000, "2000-02-29 00:00:00.000 UTC"),
            (1_709_251_199_999, "2024-02-29 23:59:59.999 UTC"),
            (-1, "1969-12-31 23:59:59.999 UTC"),
            (4_107_542_400_000, "2100-03-01 00:00:00.000 UTC"),
            (i64::MAX, "292278994-08-17 07:12:55.807 UTC"),
        ] {
            assert_eq!(time(ms), text);
        }
        assert!(time(i64::MIN).ends_with("UTC"));
    }
}
