//! Converts between Unix time and dates in the proleptic Gregorian calendar, in UTC.
//!
//! A corrupt timestamp can lie far beyond the year 9999, where jiff's range ends. The calendar
//! repeats every 400 years, so a date is converted within the cycle that starts in 1970, and the
//! whole cycles are added afterwards.

use jiff::SignedDuration;
use jiff::civil::{Date, Time};

/// The length of a day in Unix time, which has no leap seconds.
pub const DAY_MS: i64 = 86_400_000;

const EPOCH: Date = Date::constant(1970, 1, 1);
const CYCLE_YEARS: i64 = 400;
const CYCLE_DAYS: i64 = 146_097;

/// Converts days since 1970-01-01 to year, month and day.
pub fn date_from_days(days: i64) -> (i64, i64, i64) {
    let hours = days.rem_euclid(CYCLE_DAYS).saturating_mul(24);
    let date = EPOCH.saturating_add(SignedDuration::from_hours(hours));
    let cycle_years = days.div_euclid(CYCLE_DAYS).saturating_mul(CYCLE_YEARS);
    let year = cycle_years.saturating_add(date.year().into());
    (year, date.month().into(), date.day().into())
}

/// Returns the days from 1970-01-01 to the first day of a month, or `None` if the month is invalid
/// or the result overflows.
pub fn epoch_days_at_month_start(year: i64, month: i64) -> Option<i64> {
    let years = year.checked_sub(EPOCH.year().into())?;
    let in_cycle = i16::try_from(years.rem_euclid(CYCLE_YEARS)).ok()?;
    let month = i8::try_from(month).ok()?;
    let date = Date::new(EPOCH.year().checked_add(in_cycle)?, month, 1).ok()?;
    let cycle_days = years.div_euclid(CYCLE_YEARS).checked_mul(CYCLE_DAYS)?;
    cycle_days.checked_add(date.duration_since(EPOCH).as_hours() / 24)
}

/// Returns the hour, minute, second and millisecond of a time in Unix milliseconds.
pub fn time_of_day(ms: i64) -> (i8, i8, i8, i16) {
    let time = Time::midnight().wrapping_add(SignedDuration::from_millis(ms.rem_euclid(DAY_MS)));
    (
        time.hour(),
        time.minute(),
        time.second(),
        time.millisecond(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_timestamp_has_a_date() {
        let date = |ms: i64| date_from_days(ms.div_euclid(DAY_MS));
        assert_eq!(date(-1), (1969, 12, 31));
        assert_eq!(date(1_709_164_800_000), (2024, 2, 29));
        assert_eq!(date(253_402_300_800_000), (10_000, 1, 1));
        assert_eq!(date(i64::MAX), (292_278_994, 8, 17));
        assert_eq!(date(i64::MIN), (-292_275_055, 5, 16));
        assert_eq!(time_of_day(-1), (23, 59, 59, 999));
        assert_eq!(time_of_day(i64::MAX), (7, 12, 55, 807));
    }

    #[test]
    fn a_month_converts_to_days_and_back() {
        for year in [0, 1900, 1969, 1970, 2000, 2369, 2370, 10_000, 292_278_994] {
            for month in 1..=12 {
                let days = epoch_days_at_month_start(year, month).unwrap();
                assert_eq!(date_from_days(days), (year, month, 1));
            }
        }
        assert_eq!(epoch_days_at_month_start(2024, 13), None);
        assert_eq!(epoch_days_at_month_start(i64::MAX, 1), None);
    }
}
