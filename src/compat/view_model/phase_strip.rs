//! Lays out the progress bar (strip) above the store diagram. The bar has one section for each
//! phase of startup, and phases with more steps are wider.

use crate::model::replay::rule::Phase;
use crate::model::{Step, Trace};
use crate::view_model::common::scale::{to_float, to_int};
use serde::{Deserialize, Serialize};

/// The section of the progress bar for one phase of startup, with its position in pixels.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PhaseSection {
    pub phase: Phase,
    pub x: f64,
    pub width: f64,
    /// The number of the section's first step.
    pub first: u32,
    /// The number of the section's last step.
    pub last: u32,
}

/// Returns the sections as [`phases`] does, but lets `phase_of` choose the phase of each step.
pub(super) fn phases_by(trace: &Trace, phase_of: impl Fn(&Step) -> Phase) -> Vec<PhaseSection> {
    let mut all_sections: Vec<PhaseSection> = Vec::new();
    for step in &trace.steps {
        let phase = phase_of(step);
        match all_sections.last_mut() {
            Some(last) if last.phase == phase => last.last = step.number,
            _ => all_sections.push(PhaseSection {
                phase,
                x: 0.0,
                width: 0.0,
                first: step.number,
                last: step.number,
            }),
        }
    }
    merge_to_fit(&all_sections, MAX_STRIP_WIDTH)
}

const GAP: f64 = 2.0;

/// The minimum width in pixels at which a section can be seen and clicked.
const MIN_SECTION_WIDTH: f64 = 8.0;

/// The greatest width in pixels that the progress bar can have on any screen.
const MAX_STRIP_WIDTH: f64 = 8192.0;

/// Merges adjacent sections until they fit in `width`. There can be thousands of sections, because
/// each Kafka partition can go through its own phases. A merged section takes the phase of its
/// longest part.
fn merge_to_fit(all_sections: &[PhaseSection], width: f64) -> Vec<PhaseSection> {
    let max_sections = usize::try_from(to_int(width / MIN_SECTION_WIDTH))
        .unwrap_or(1)
        .max(1);
    let together = all_sections.len().div_ceil(max_sections).max(1);
    let as_one = |some: &[PhaseSection]| {
        let steps = |section: &&PhaseSection| section.last.saturating_sub(section.first);
        let longest = some.iter().max_by_key(steps)?;
        Some(PhaseSection {
            first: some.first()?.first,
            last: some.last()?.last,
            ..longest.clone()
        })
    };
    all_sections.chunks(together).filter_map(as_one).collect()
}

/// Returns the sections in the order of the steps, without positions. A phase that is entered twice
/// gets two sections.
pub fn phases(trace: &Trace) -> Vec<PhaseSection> {
    phases_by(trace, |step| step.phase)
}

/// Positions the sections from [`phases`] on a progress bar that is `width` pixels wide.
pub fn lay_out_sections(phases: &[PhaseSection], width: f64) -> Vec<PhaseSection> {
    let mut all_sections = merge_to_fit(phases, width);
    let weights: Vec<f64> = all_sections.iter().map(relative_width).collect();
    let sum: f64 = weights.iter().sum();
    let gaps = to_float(crate::decode::num::long_len(
        all_sections.len().saturating_sub(1),
    )) * GAP;
    let available = (width - gaps).max(1.0);
    let mut x = 0.0;
    for (section, weight) in all_sections.iter_mut().zip(weights) {
        section.x = x;
        section.width = available * weight / sum;
        x += section.width + GAP;
    }
    all_sections
}

/// Returns the relative width of a section, which grows with the logarithm of its number of steps.
fn relative_width(section: &PhaseSection) -> f64 {
    let steps = to_float(i64::from(section.last.saturating_sub(section.first))) + 1.0;
    let extra = if matches!(section.phase, Phase::Scan | Phase::Check) {
        1.5
    } else {
        0.0
    };
    1.6 + extra + steps.ln()
}

/// Returns the x coordinate of a recovery step on the progress bar.
pub fn step_x(sections: &[PhaseSection], number: u32) -> f64 {
    let section = sections
        .iter()
        .find(|section| section.first <= number && number <= section.last);
    section.map_or(0.0, |section| {
        let steps = to_float(i64::from(section.last.saturating_sub(section.first))) + 1.0;
        let at = to_float(i64::from(number.saturating_sub(section.first))) + 0.5;
        section.x + section.width * at / steps
    })
}

/// Returns the recovery step at an x coordinate of the progress bar.
pub fn step_at(sections: &[PhaseSection], x: f64) -> Option<u32> {
    let section = sections
        .iter()
        .find(|section| x <= section.x + section.width + GAP)
        .or(sections.last())?;
    let steps = to_float(i64::from(section.last.saturating_sub(section.first))) + 1.0;
    let part = ((x - section.x) / section.width).clamp(0.0, 1.0);
    let at = u32::try_from(to_int(part * steps)).unwrap_or(0);
    Some(section.first.saturating_add(at).min(section.last))
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_phase_strip::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::fixture;

    #[test]
    fn sections_of_thousands_of_partitions_are_merged_to_fit() {
        let mut trace = Trace::clone(&fixture::crashed_outcome().trace);
        let once = trace.steps.clone();
        let steps = (0..5000).flat_map(|_| once.clone());
        trace.steps = (1..)
            .zip(steps)
            .map(|(number, step)| Step { number, ..step })
            .collect();
        let sections = lay_out_sections(&phases(&trace), 800.0);
        assert!(sections.len() <= 100 && sections.iter().all(|section| section.width > 1.0));
        let last = trace.steps.last().unwrap().number;
        for number in [1, last / 2, last] {
            let x = step_x(&sections, number);
            assert_eq!(step_at(&sections, x), Some(number));
        }
    }

    #[test]
    fn every_step_maps_to_a_position_and_back() {
        let trace = fixture::crashed_outcome().trace;
        let sections = lay_out_sections(&phases(&trace), 800.0);
        let end = sections.last().unwrap();
        assert!(
            (end.x + end.width - 800.0).abs() < 0.001,
            "the strip is filled"
        );
        assert!(
            sections.iter().all(|section| section.width > 30.0),
            "a word fits"
        );
        for step in &trace.steps {
            let x = step_x(&sections, step.number);
            assert_eq!(step_at(&sections, x), Some(step.number));
        }
        assert_eq!(step_at(&sections, -5.0), Some(1));
        assert_eq!(
            step_at(&sections, 9999.0),
            trace.steps.last().map(|step| step.number)
        );
        assert_eq!(step_at(&[], 1.0), None);
    }
}
