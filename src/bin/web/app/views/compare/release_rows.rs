//! The rows of the Compare table: one for each distinct result.

use crate::app::views::ViewProps;
use crate::app::views::widgets::grouped_table::{Column, Row, Rows};
use crate::app::views::widgets::legend::fill_for_tone;
use storescope_bytes::decode::num::long_of;
use storescope_language::{Sentence, keys, numbers};
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_view::Tone;
use storescope_view::compare::release_groups::is_simulated_with_any_release;
use storescope_view::compare::side_by_side::failure_label;
use storescope_view::compare::versions::{self, VersionResult};
use storescope_view::results::amounts::{Amounts, amounts};
use yew::prelude::*;

/// The groups of versions that recover alike, with the results that have arrived.
pub struct ReleaseResults<'v> {
    view: &'v ViewProps,
    /// In ascending order.
    groups: Vec<Vec<String>>,
}

impl<'v> ReleaseResults<'v> {
    /// `chosen` is the full name of a version that is listed even if it is in no known group.
    pub fn new(view: &'v ViewProps, chosen: Option<&str>) -> Self {
        let mut groups = view.background.release_groups.clone();
        let chosen = chosen.and_then(|release| Some(release.split_once('-')?.1));
        let shown = view.loaded.outcome.broker.release.as_str();
        for release in [shown].into_iter().chain(chosen) {
            if !groups.iter().flatten().any(|known| known == release) {
                groups.push(vec![release.to_owned()]);
            }
        }
        groups.sort_by_cached_key(|group| {
            let numbers = group
                .first()
                .into_iter()
                .flat_map(|release| release.split('.'));
            Vec::from_iter(numbers.map(|number| number.parse::<u32>().ok()))
        });
        Self { view, groups }
    }

    fn full_name(&self, release: &str) -> String {
        self.view.loaded.outcome.broker.release_option(release)
    }

    fn results(&self) -> Vec<VersionResult<'_>> {
        let outcome = &self.view.loaded.outcome;
        let simulated = self.groups.iter().filter_map(|group| {
            if group.contains(&outcome.broker.release)
                || is_simulated_with_any_release(outcome, group)
            {
                return Some((&group[..], None));
            }
            let by_release = &self.view.background.by_release;
            let comparison = (group.iter())
                .find_map(|release| by_release.get(&self.full_name(release))?.as_deref().ok())?;
            Some((&group[..], Some(comparison)))
        });
        versions::distinct_results(simulated, &Vec::from_iter(self.groups.iter().flatten()))
    }

    /// Says for each version that could not be simulated why it has no row.
    pub fn failures(&self) -> impl Iterator<Item = String> {
        let by_release = self.view.background.by_release.iter();
        by_release.filter_map(|(release, result)| {
            let name = self.view.loaded.outcome.broker.display_name(release);
            let facts = facts! { release = name, why = result.as_ref().err()? };
            Some(self.view.language.plain(keys::BESIDE_FAILED, &facts))
        })
    }

    /// Returns true once every group has been simulated.
    pub fn is_complete(&self) -> bool {
        (self.view.background)
            .all_release_differences(&self.view.loaded)
            .is_some()
    }

    pub fn headline(&self) -> Sentence {
        versions::headline(&self.results(), self.is_complete(), self.view.language)
    }

    /// Returns the version that a row selects, which is the first one that is not the shown one.
    fn key(&self, result: &VersionResult<'_>) -> String {
        let shown = &self.view.loaded.outcome.broker.release;
        let other = result.releases.iter().find(|release| **release != shown);
        self.full_name(other.unwrap_or(&shown))
    }

    pub fn key_of_row_with(&self, full_name: Option<&str>) -> String {
        let is_wanted = |release: &&String| Some(self.full_name(release).as_str()) == full_name;
        let results = self.results();
        let row = results.iter().find(|it| it.releases.iter().any(is_wanted));
        row.map(|result| self.key(result)).unwrap_or_default()
    }

    fn has_process_offset(&self) -> bool {
        !self.view.loaded.outcome.broker.has_partitions()
    }

    pub fn columns(&self) -> Vec<Column> {
        let language = self.view.language;
        let mut columns = vec![
            Column(language.text(keys::VERSIONS_COLUMN_VERSIONS), ""),
            Column(language.text(keys::VERSIONS_COLUMN_LOG), "quarter"),
            Column(
                language.text(keys::VERSIONS_COLUMN_TRUNCATED),
                "number long",
            ),
            Column(
                language.text(keys::VERSIONS_COLUMN_REBUILT),
                "number long wide-only",
            ),
        ];
        if self.has_process_offset() {
            columns.push(Column("processOffset", "number long wide-only"));
        }
        columns
    }

    pub fn add_rows(&self, rows: &mut Rows<'_>) {
        let (loaded, language) = (&self.view.loaded, self.view.language);
        let shown_amounts = amounts(&loaded.outcome, &loaded.replay.last);
        let shown_values = self.values(&loaded.outcome, &shown_amounts);
        for result in self.results() {
            let is_shown = result.comparison.is_none();
            let (outcome, amounts) = (result.comparison)
                .map_or((&loaded.outcome, &shown_amounts), |it| {
                    (&it.outcome, &it.amounts)
                });
            let log = match failure_label(outcome, language) {
                Some(failure) => html! { <b class="tone-lost">{ failure }</b> },
                None => render_log(amounts),
            };
            let values = self.values(outcome, amounts).into_iter().zip(&shown_values);
            let values = values.map(|(value, shown)| match value {
                None => "–".into(),
                Some(value) if is_shown => value.into(),
                _ if value == *shown => {
                    html! { <span class="quiet">{ language.text(keys::VERSIONS_SAME) }</span> }
                }
                Some(value) => html! { <b>{ value }</b> },
            });
            let mark = is_shown.then(|| format!(" {}", language.text(keys::VERSIONS_SHOWN)));
            rows.row(Row {
                key: self.key(&result),
                name: html! { <><b>{ &result.label }</b><span class="quiet">{ mark }</span></> },
                cells: [log].into_iter().chain(values).collect(),
                ..Row::default()
            });
        }
    }

    /// Returns the numbers of a row. A startup that does not complete has none to compare.
    fn values(&self, outcome: &Outcome, amounts: &Amounts) -> Vec<Option<String>> {
        let mut values = vec![
            Some(numbers::bytes(amounts.dropped)),
            Some(numbers::grouped(long_of(outcome.counts.rebuilt()))),
        ];
        if self.has_process_offset() {
            values.push(amounts.process_offset.map(numbers::offset));
        }
        if failure_label(outcome, self.view.language).is_some() {
            values.fill(None);
        }
        values
    }
}

/// Draws the shares of the log that recovery does not read, verifies and truncates.
fn render_log(amounts: &Amounts) -> Html {
    /// The least share of a part that exists, in percent, so that it is visible.
    const MIN_SHARE: f64 = 1.0;
    let parts = [
        (Tone::Trusted, amounts.unread),
        (Tone::Verified, amounts.verified),
        (Tone::Lost, amounts.dropped),
    ];
    let total: i64 = parts.iter().map(|(_, bytes)| bytes).sum();
    let mut start = 0.0;
    let bars = parts
        .into_iter()
        .filter(|(_, bytes)| *bytes > 0)
        .map(|(tone, bytes)| {
            let share = (bytes as f64 / total as f64 * 100.0).max(MIN_SHARE);
            let x = f64::min(start, 100.0 - share);
            start += share;
            html! {
                <rect x={format!("{x:.1}%")} width={format!("{share:.1}%")} height="100%"
                      fill={fill_for_tone(tone)} />
            }
        });
    html! { <svg class="ruler" aria-hidden="true">{ for bars }</svg> }
}
