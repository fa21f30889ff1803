//! The tracks as a file of its own, with the words that let it stand alone.

use super::outcomes::draw_outcomes;
use super::picture::svg_file;
use crate::contents::repaired::RepairedStartup;
use crate::evidence::PictureEvidence;
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::Outcome;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::basis::Basis;
use crate::model::result::plan::Plan;
use crate::view_model::common::broker_terms::release_label;
use crate::view_model::diagram::DiagramInput;
use crate::view_model::diagram::data::DiagramData;
use crate::view_model::diagram::pin::Pins;
use crate::view_model::diagram::tracks::{self, TrackOptions};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::timeline::TimelineLayout;
use crate::view_model::results::startup_time::last_known_write;
use crate::view_model::summary::{CostLabels, Summary, consequence, edited_notice, summary};

/// What a saved picture shows besides the tracks.
#[derive(Clone, Copy, Default)]
pub struct PictureOptions<'p> {
    /// If this is false, the picture is drawn from redacted evidence, and is not filtered by name.
    pub with_names: bool,
    /// Without plans, the picture says what the startup would do instead of giving the verdict.
    pub plans: Option<&'p [Plan]>,
    /// True if the user has moved the startup into the past.
    pub is_past: bool,
    /// The creation time in Unix milliseconds.
    pub made_ms: Option<i64>,
}

/// Returns the tracks with a heading, the problems' pins and the legend as a complete SVG file.
pub fn saved_picture(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    picture: &PictureOptions<'_>,
) -> String {
    saved_outcomes(input, None, options, picture)
}

/// Like [`saved_picture`], with the `repaired` startup below the other.
pub fn saved_outcomes(
    input: &DiagramInput<'_>,
    repaired: Option<RepairedStartup>,
    options: &TrackOptions<'_>,
    picture: &PictureOptions<'_>,
) -> String {
    if picture.with_names {
        return draw(input, repaired.as_ref(), options, picture);
    }
    let evidence = PictureEvidence {
        outcome: input.outcome.clone(),
        losses: input.data.losses().clone(),
        log: options.log.to_owned(),
        records: options.records.cloned(),
        chosen: options.chosen.cloned(),
        groups: options.groups.cloned(),
        plans: picture.plans.map(<[_]>::to_vec),
        repaired,
    }
    .redacted();
    let outcome = &evidence.outcome;
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let layout = TimelineLayout::new(outcome, &last);
    let filter = options.filter.map(|filter| QueueRowFilter {
        sort: filter.sort,
        ..QueueRowFilter::default()
    });
    draw(
        &DiagramInput {
            outcome,
            ground: &layout,
            last: &last,
            data: &DiagramData::new(outcome, &layout, &last, evidence.losses),
            language: input.language,
        },
        evidence.repaired.as_ref(),
        // The tracks take only numbers from the state at a step, and all names from the input.
        &TrackOptions {
            log: &evidence.log,
            records: evidence.records.as_ref(),
            chosen: evidence.chosen.as_ref(),
            groups: evidence.groups.as_ref(),
            filter: filter.as_ref(),
            ..*options
        },
        &PictureOptions {
            plans: evidence.plans.as_deref(),
            ..*picture
        },
    )
}

fn draw(
    input: &DiagramInput<'_>,
    repaired: Option<&RepairedStartup>,
    options: &TrackOptions<'_>,
    picture: &PictureOptions<'_>,
) -> String {
    let (outcome, language) = (input.outcome, input.language);
    let mut summary = summary(outcome, picture.plans, &[], language);
    let repaired = repaired.filter(|_| summary.has_repair_command());
    if picture.plans.is_none() {
        summary.headline = consequence(outcome, language);
        summary.pins.clear();
        summary.steps.clear();
        summary.other_costs = None;
    } else if picture.is_past {
        summary = summary.in_the_past(outcome, picture.plans, language);
    }
    // The page's copy of a cause does not say which values are user data, so only its place stays.
    if !picture.with_names {
        for (cause, pin) in summary.causes.iter_mut().zip(&summary.pins) {
            cause.brief = Sentence::plain(pin.sites.first().map_or("", |site| &site.label));
        }
        // The same holds for the steps, to which the advice to start after them would refer.
        if summary.action == AdvisedAction::Start && !summary.only_starts() && !picture.is_past {
            summary.headline = consequence(outcome, language);
        }
        summary.steps.clear();
    }
    let pins = Pins {
        all: &summary.pins,
        selected: None,
    };
    let diagram = draw_outcomes(tracks::draw_with_pins, input, options, pins, repaired);
    svg_file(
        &diagram,
        &heading_lines(outcome, &summary, picture, language),
    )
}

/// Returns the title, the verdict, the version and the key to the pins, each with its class.
pub(super) fn heading_lines(
    outcome: &Outcome,
    summary: &Summary,
    picture: &PictureOptions<'_>,
    language: Language,
) -> Vec<(&'static str, String)> {
    let title = match outcome.follows_crash() {
        true => keys::PICTURE_TITLE_CRASH,
        false => keys::PICTURE_TITLE,
    };
    let written = last_known_write(outcome, &Basis::of(outcome, picture.plans));
    let facts = facts! {
        written = written.map(|ms| language.time_in_seconds(ms)).unwrap_or_default(),
        family = &outcome.broker.family,
        release = release_label(&outcome.broker, language),
        made = picture.made_ms.map(|ms| language.day(ms, true)).unwrap_or_default(),
        startup = outcome.options.at.map(|ms| language.time_in_seconds(ms)).unwrap_or_default(),
    };
    let edited = edited_notice(outcome, language).map(|it| ("name", it.to_string()));
    let lines = [
        ("title", language.plain(title, &facts)),
        ("name", summary.headline.to_string()),
        ("count", language.plain(keys::PICTURE_ABOUT, &facts)),
    ];
    let key = key_lines(summary, summary.pins.len(), language);
    edited.into_iter().chain(lines).chain(key).collect()
}

/// Returns the lines below the heading: the first `pinned` problems with both their costs, what the
/// startup costs apart from them, and the steps.
pub(super) fn key_lines(
    summary: &Summary,
    pinned: usize,
    language: Language,
) -> Vec<(&'static str, String)> {
    let costs = |key, costs: &CostLabels| {
        let [cost, after] = costs.joined(language);
        (
            "count",
            language.plain(key, &facts! { cost = cost, after = after }),
        )
    };
    let mut lines = Vec::new();
    for (number, cause) in (1usize..).zip(&summary.causes).take(pinned) {
        let facts = facts! { n = number, cause = cause.short(language).to_string() };
        lines.push(("key", language.plain(keys::PICTURE_KEY, &facts)));
        lines.push(costs(keys::PICTURE_COSTS, &cause.costs));
    }
    let others = summary.other_costs.iter();
    lines.extend(others.map(|others| costs(keys::PICTURE_OTHER_COSTS, others)));
    if !summary.only_starts() {
        let numbered = (1..).zip(&summary.steps).map(|(n, step): (usize, _)| {
            language
                .sentence(keys::OPTION_NUMBER, &facts! { n = n })
                .then(match step.commands.len() {
                    0 | 1 => step.title.clone(),
                    // The order names only the subject of the first command.
                    _ => step.sentence.clone(),
                })
        });
        let steps = numbered
            .fold(Sentence::default(), Sentence::then)
            .to_string();
        lines.push((
            "key",
            language.plain(keys::PICTURE_STEPS, &facts! { steps = steps }),
        ));
    }
    lines
}
