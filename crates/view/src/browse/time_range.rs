//! Parses the dates and times in a filter. A partial time stands for a range: `2026-03-02` means
//! that entire day.

use jiff::civil::Time;
use std::ops::RangeInclusive;
use storescope_bytes::decode::calendar::{DAY_MS, epoch_days_at_month_start};

const SECOND_MS: i64 = 1000;

/// Parses a UTC day, minute, second or millisecond, or a range of them, into Unix milliseconds.
/// Plain digits are Unix milliseconds. A time may also be written as the tables show it.
pub fn parse_time_range(text: &str) -> Option<RangeInclusive<i64>> {
    let text = &text.replace(" UTC", "").replace(' ', "T");
    let Some((from, to)) = text.split_once("..") else {
        return parse_time(text);
    };
    let start = if from.is_empty() {
        i64::MIN
    } else {
        *parse_time(from)?.start()
    };
    let end = if to.is_empty() {
        i64::MAX
    } else if let Some(moment) = parse_time(to) {
        *moment.end()
    } else {
        // An end without a date is on the same day as the start.
        let (day, _) = from.split_once('T')?;
        *parse_time(&format!("{day}T{to}"))?.end()
    };
    Some(start..=end)
}

/// Parses one time into the range that it covers. A date covers its entire day, and `14:02` its
/// entire minute.
fn parse_time(text: &str) -> Option<RangeInclusive<i64>> {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        let ms = text.parse().ok()?;
        return Some(ms..=ms);
    }
    let text = text.strip_suffix('Z').unwrap_or(text);
    let (date, (since_midnight, precision)) = match text.split_once('T') {
        Some((date, clock)) => (date, parse_time_of_day(clock)?),
        None => (text, (0, DAY_MS)),
    };
    let start = parse_date(date)?.checked_add(since_midnight)?;
    Some(start..=start.checked_add(precision)?.checked_sub(1)?)
}

/// Parses a date such as `2026-03-02` into the Unix milliseconds of its midnight.
fn parse_date(text: &str) -> Option<i64> {
    let mut parts = text.split('-').map(|part| part.parse::<i64>().ok());
    let year = parts.next()??;
    let month = parts.next()??;
    let day = parts.next()??;
    if parts.next().is_some() || !(1..=31).contains(&day) {
        return None;
    }
    // A day past the end of a short month counts into the next month.
    let days = epoch_days_at_month_start(year, month)?.checked_add(day.checked_sub(1)?)?;
    days.checked_mul(DAY_MS)
}

/// Parses `HH:MM`, `HH:MM:SS` or `HH:MM:SS.mmm`. Returns the milliseconds since midnight, and the
/// precision in milliseconds.
fn parse_time_of_day(text: &str) -> Option<(i64, i64)> {
    // `parse` would accept a sign.
    if text.contains(['+', '-']) {
        return None;
    }
    let (clock, fraction) = match text.split_once('.') {
        Some((clock, fraction)) => (clock, Some(fraction)),
        None => (text, None),
    };
    let parts: Vec<&str> = clock.split(':').collect();
    let (hour, minute, second, precision) = match (parts.as_slice(), fraction) {
        (&[hour, minute, second], Some(digits)) if digits.len() == 3 => (hour, minute, second, 1),
        (&[hour, minute, second], None) => (hour, minute, second, SECOND_MS),
        (&[hour, minute], None) => (hour, minute, "0", 60 * SECOND_MS),
        _ => return None,
    };
    let millis: i64 = fraction.unwrap_or("0").parse().ok()?;
    let number = |digits: &str| digits.parse::<i8>().ok();
    let time = Time::new(number(hour)?, number(minute)?, number(second)?, 0).ok()?;
    let seconds = time.duration_since(Time::midnight()).as_secs();
    let time_ms = seconds.checked_mul(SECOND_MS)?.checked_add(millis)?;
    Some((time_ms, precision))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_with_extra_parts_or_signs_is_rejected() {
        for text in ["14:02:03:junk", "14:02:03.-12", "14:02:03.+12", "14:+2"] {
            assert_eq!(parse_time_of_day(text), None, "{text}");
        }
    }

    #[test]
    fn a_time_covers_the_range_of_its_precision() {
        assert_eq!(
            parse_time_range("1970-01-02"),
            Some(86_400_000..=172_799_999)
        );
        let minute = 1_700_000_000_000i64 / 60_000 * 60_000;
        assert_eq!(
            parse_time_range("2023-11-14T22:13"),
            Some(minute..=minute + 59_999),
            "1 700 000 000 s is 2023-11-14 22:13:20"
        );
        assert_eq!(
            parse_time_range("2023-11-14T22:13:20Z"),
            Some(1_700_000_000_000..=1_700_000_000_999)
        );
        assert_eq!(
            parse_time_range("2023-11-14T22:13:20.000..22:14"),
            Some(1_700_000_000_000..=minute + 119_999)
        );
        assert_eq!(
            parse_time_range("1700000000000.."),
            Some(1_700_000_000_000..=i64::MAX)
        );
        assert_eq!(
            parse_time_range("2024-02-29"),
            parse_time_range("1709164800000..1709251199999")
        );
        assert_eq!(parse_time_range("2024-13-01"), None);
    }
}
