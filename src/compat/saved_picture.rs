//! Draws a picture from the page's copy of an outcome, which does not say which values are user
//! data. A redacted one therefore names only the place of each problem.

use crate::evidence::aliases::Aliases;
use crate::evidence::redact::Redact;
use crate::facts;
use crate::language::{Sentence, keys};
use crate::model::result::advice::AdvisedAction;
use crate::model::result::basis::Basis;
use crate::model::result::plan::Plan;
use crate::report::{advice_caption, svg_file};
use crate::view_model::common::broker_terms::release_label;
use crate::view_model::diagram::DiagramInput;
use crate::view_model::diagram::caption::Caption;
use crate::view_model::diagram::data::DiagramData;
use crate::view_model::diagram::pin::Pins;
use crate::view_model::diagram::tracks::{self, TrackOptions};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::timeline::TimelineLayout;
use crate::view_model::results::startup_time::last_known_write;
use crate::view_model::summary::{consequence, edited_notice, summary};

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
    if picture.with_names {
        return draw(input, options, picture);
    }
    let aliases = &mut Aliases::for_picture();
    let mut outcome = input.outcome.clone();
    aliases.replace_in_outcome(&mut outcome);
    let losses = redacted(input.data.losses().clone(), aliases);
    let log = aliases.topic_alias(options.log);
    let records = redacted(options.records.cloned(), aliases);
    let chosen = redacted(options.chosen.cloned(), aliases);
    let groups = redacted(options.groups.cloned(), aliases);
    let plans = redacted(picture.plans.map(<[_]>::to_vec), aliases);
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let layout = TimelineLayout::new(&outcome, &last);
    let filter = options.filter.map(|filter| QueueRowFilter {
        sort: filter.sort,
        ..QueueRowFilter::default()
    });
    draw(
        &DiagramInput {
            outcome: &outcome,
            ground: &layout,
            last: &last,
            data: &DiagramData::new(&outcome, &layout, &last, losses),
            language: input.language,
        },
        // The tracks take only numbers from the state at a step, and all names from the input.
        &TrackOptions {
            log: &log,
            records: records.as_ref(),
            chosen: chosen.as_ref(),
            groups: groups.as_ref(),
            filter: filter.as_ref(),
            ..*options
        },
        &PictureOptions {
            plans: plans.as_deref(),
            ..*picture
        },
    )
}

/// Like [`saved_picture`], without a verdict.
pub fn timeline_svg(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    with_names: bool,
) -> String {
    let picture = PictureOptions {
        with_names,
        ..PictureOptions::default()
    };
    saved_picture(input, options, &picture)
}

fn redacted<T: Redact>(mut value: T, aliases: &mut Aliases) -> T {
    value.apply(aliases);
    value
}

fn draw(
    input: &DiagramInput<'_>,
    options: &TrackOptions<'_>,
    picture: &PictureOptions<'_>,
) -> String {
    let (outcome, language) = (input.outcome, input.language);
    let mut summary = summary(outcome, picture.plans, &[], language);
    if picture.plans.is_none() {
        summary.headline = consequence(outcome, language);
        summary.causes.clear();
        summary.pins.clear();
        summary.steps.clear();
        summary.other_costs = None;
    } else if picture.is_past {
        summary = summary.in_the_past(outcome, picture.plans, language);
    }
    if !picture.with_names {
        for (cause, pin) in summary.causes.iter_mut().zip(&summary.pins) {
            cause.sentence = Sentence::plain(pin.sites.first().map_or("", |site| &site.label));
        }
        // The advice to start after the steps would refer to steps that the picture lacks.
        if summary.action == AdvisedAction::Start && !summary.only_starts() && !picture.is_past {
            summary.headline = consequence(outcome, language);
        }
        summary.steps.clear();
    }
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
    let caption = Caption {
        title: language.plain(title, &facts),
        notice: edited_notice(outcome, language)
            .unwrap_or_default()
            .to_string(),
        details: vec![language.plain(keys::PICTURE_ABOUT, &facts)],
        ..advice_caption(&summary, language)
    };
    let pins = Pins {
        all: &summary.pins,
        selected: None,
    };
    let diagram = tracks::draw_with_pins(input, options, pins).diagram;
    svg_file(&caption.around(diagram.with_legend(language), language))
}
