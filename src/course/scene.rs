//! The state of one figure, and its form in a link: `message:5,letter:4`.

use super::control::{Control, SECONDS_PER_MESSAGE, store_time};
use super::essay::{Essay, Section};
use crate::model::lab_action::Xorshift;
use std::collections::BTreeMap;

/// A figure with the values of its controls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    pub section: &'static Section,
    /// The values that the reader has changed.
    changes: BTreeMap<Control, u32>,
}

impl Scene {
    /// Parses a figure's state. Unknown and invalid parts are ignored, so that any link opens.
    pub fn parse(section: &'static Section, state: &str) -> Self {
        let mut scene = Self {
            section,
            changes: BTreeMap::new(),
        };
        for (id, value) in state.split(',').filter_map(|part| part.split_once(':')) {
            let mut controls = section.controls.iter().chain([&Control::Step]);
            if let (Some(control), Ok(value)) = (controls.find(|it| it.id() == id), value.parse()) {
                scene.set(*control, value);
            }
        }
        scene.with_synchronous_flush()
    }

    /// Returns the state for a link. It is empty until the reader changes something.
    pub fn state(&self) -> String {
        self.format(|_| true)
    }

    /// Returns the part of the state that a simulation needs.
    pub fn store_state(&self) -> String {
        self.format(Control::affects_recovery)
    }

    fn format(&self, is_wanted: impl Fn(Control) -> bool) -> String {
        let changes = self.changes.iter().filter(|(it, _)| is_wanted(**it));
        let parts = changes.map(|(control, value)| format!("{}:{value}", control.id()));
        Vec::from_iter(parts).join(",")
    }

    /// Returns the value of any control, also of one that the figure does not show.
    pub fn value(&self, control: Control) -> u32 {
        let changed = self.changes.get(&control).copied();
        changed.unwrap_or_else(|| self.initial_value(control))
    }

    /// Returns true if a switch is on.
    pub fn is_on(&self, control: Control) -> bool {
        self.value(control) > 0
    }

    /// Returns the broker version, such as `4.9.3`.
    pub fn version(&self) -> &'static str {
        let mut versions = (0..).zip(self.section.essay.versions());
        let chosen = versions.find(|(index, _)| *index == self.value(Control::Version));
        chosen.map_or("", |(_, version)| version)
    }

    fn initial_value(&self, control: Control) -> u32 {
        let essay = self.section.essay;
        let is_drawn = self.section.is_exercise() && !self.section.controls.contains(&control);
        let preset = match is_drawn {
            true => random_crash(essay, self.value(Control::Seed)),
            false => self.section.preset.to_vec(),
        };
        let found = preset.into_iter().find(|(it, _)| *it == control);
        found.map_or(control.default(essay), |(_, value)| value)
    }

    fn set(&mut self, control: Control, value: u32) {
        let range = control.range(self.section.essay);
        let value = value.clamp(*range.start(), *range.end());
        match value == self.initial_value(control) {
            true => self.changes.remove(&control),
            false => self.changes.insert(control, value),
        };
    }

    /// Returns the scene after the reader has operated a control.
    pub fn with(&self, control: Control, value: u32) -> Self {
        let mut next = self.clone();
        match control {
            Control::Seed => next.changes.clear(),
            _ => next.set(Control::Step, 0),
        }
        next.set(control, value);
        next.with_synchronous_flush()
    }

    /// A synchronous flush comes before each acknowledgement.
    fn with_synchronous_flush(mut self) -> Self {
        if self.is_on(Control::Synchronous) {
            self.set(Control::Flushed, self.value(Control::Sent));
        }
        self
    }
}

/// Draws a store that a real failure could leave: a checkpoint never claims more than is on the
/// disk. Links contain only the seed, so the draws and their order must not change.
fn random_crash(essay: Essay, seed: u32) -> Vec<(Control, u32)> {
    let mut random = Xorshift::of(seed);
    let mut between = |low: u32, high: u32| {
        let count = high.saturating_sub(low).saturating_add(1);
        low.saturating_add(u32::from(random.draw()).checked_rem(count).unwrap_or(0))
    };
    let all = essay.messages();
    let is_crash = between(0, 3) > 0;
    let on_disk = match is_crash && between(0, 1) == 1 {
        true => between(all.saturating_sub(3), all.saturating_sub(1)),
        false => all,
    };
    let is_damaged = !is_crash || between(0, 3) > 0;
    let mut values = vec![
        (Control::Crash, is_crash.into()),
        (Control::OnDisk, on_disk),
        (Control::Message, between(0, on_disk.saturating_sub(1))),
        (Control::Letter, is_damaged.into()),
    ];
    let mut time_before = |index| between(store_time(0), store_time(index).saturating_sub(1));
    match (essay, is_crash) {
        (Essay::RocketMq, true) => {
            let (log_time, queue_time) = (time_before(on_disk), time_before(all));
            values.extend([
                (Control::LogTime, log_time),
                (Control::QueueTime, queue_time),
                (
                    Control::Queued,
                    between(queue_time / SECONDS_PER_MESSAGE, all),
                ),
                (Control::Version, between(0, 1)),
            ]);
        }
        (Essay::RocketMq, false) => {
            let last = store_time(all.saturating_sub(1));
            values.extend([
                (Control::LogTime, last),
                (Control::QueueTime, last),
                (Control::Version, between(0, 1)),
            ]);
        }
        (Essay::Kafka, true) => values.extend([
            (
                Control::RecoveryPoint,
                between(0, on_disk.saturating_sub(1)),
            ),
            (Control::Watermark, between(1, all)),
        ]),
        (Essay::Kafka, false) => values.push((Control::RecoveryPoint, all)),
    }
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scene(id: &str, state: &str) -> Scene {
        Scene::parse(Section::find(id).unwrap(), state)
    }

    #[test]
    fn a_link_keeps_only_valid_changes() {
        let parsed = scene("scan", "letter:99,message:5,sent:2,step:3,x,message");
        assert_eq!(parsed.state(), "letter:7,step:3");
        assert_eq!(parsed.store_state(), "letter:7");
        assert_eq!(parsed.with(Control::Letter, 4).state(), "");
    }

    #[test]
    fn a_synchronous_flush_follows_each_message() {
        let synchronous = scene("flush", "synchronous:1");
        assert_eq!(synchronous.value(Control::Flushed), 4);
        assert_eq!(
            synchronous.with(Control::Sent, 5).value(Control::Flushed),
            5
        );
    }

    #[test]
    fn a_new_seed_clears_the_predictions() {
        let answered = scene("kafka-exercise", "seed:4,guess-lost:2,checked:1");
        assert_eq!(answered.with(Control::Seed, 5).state(), "seed:5");
    }
}
