//! The state of one figure, and its form in a link: `message:5,letter:4`.

use super::control::{Control, store_time};
use super::essay::{Essay, Section};
use super::traps;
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
        let implied: &[_] = if section.is_exercise() {
            &[Control::Step]
        } else {
            &[Control::Step, Control::Guess, Control::Unplugged]
        };
        for (id, value) in state.split(',').filter_map(|part| part.split_once(':')) {
            let mut controls = section.controls.iter().chain(implied);
            if let (Some(control), Ok(value)) = (controls.find(|it| it.id() == id), value.parse()) {
                scene.set(*control, value);
            }
        }
        scene.with_background_work()
    }

    /// Returns the figure as the reader first sees it: a healthy broker, or an easy exercise.
    pub fn opening(section: &'static Section) -> Self {
        Self::parse(section, "unplugged:0,letter:0,level:1")
    }

    /// Returns the state for a link, which is its difference from the section's preset.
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
        let all = self.section.essay.messages();
        match control {
            Control::Letter | Control::WithoutQueues | Control::Leader | Control::Equalized
                if self.is_running() =>
            {
                0
            }
            // Each day fills one file.
            Control::Sent if self.section.has(Control::Days) => self
                .value(Control::Days)
                .saturating_add(1)
                .saturating_mul(2),
            Control::LogTime | Control::QueueTime if self.is_set_by_shutdown(control) => {
                store_time(all.saturating_sub(1))
            }
            _ if self.is_set_by_shutdown(control) => all,
            _ => {
                let changed = self.changes.get(&control).copied();
                changed.unwrap_or_else(|| self.initial_value(control))
            }
        }
    }

    /// Returns true until the reader has stopped the broker.
    pub fn is_running(&self) -> bool {
        !self.is_on(Control::Unplugged)
    }

    /// Returns true if the control has no effect, because a clean shutdown flushes everything.
    pub(crate) fn is_set_by_shutdown(&self, control: Control) -> bool {
        use Control::{LogTime, OnDisk, QueueTime, Queued, RecoveryPoint};
        matches!(
            control,
            LogTime | QueueTime | OnDisk | Queued | RecoveryPoint
        ) && !self.is_running()
            && !self.is_on(Control::Crash)
    }

    /// Returns the committed offset of `billing`. In RocketMQ's log, every other message is its
    /// own.
    pub fn committed_offset(&self) -> i64 {
        let messages = self.value(Control::Committed);
        i64::from(match self.section.essay {
            Essay::RocketMq => messages.div_ceil(2),
            Essay::Kafka => messages,
        })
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
            true => traps::draw(essay, self.value(Control::Level), self.value(Control::Seed)),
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
            Control::Seed => next.changes.retain(|kept, _| *kept == Control::Level),
            Control::Step => {}
            _ => next
                .changes
                .retain(|kept, _| !matches!(kept, Control::Step | Control::Guess)),
        }
        // These faults take effect at a startup.
        if matches!(
            control,
            Control::Crash | Control::Letter | Control::WithoutQueues
        ) {
            next.set(Control::Unplugged, 1);
        }
        next.set(control, value);
        next.with_background_work()
    }

    /// A synchronous flush comes before each acknowledgement, and a running dispatcher keeps up.
    fn with_background_work(mut self) -> Self {
        if self.is_on(Control::Synchronous) {
            self.set(Control::Flushed, self.value(Control::Sent));
        }
        if self.section.has(Control::Stalled) && !self.is_on(Control::Stalled) {
            self.set(Control::Queued, self.value(Control::Sent));
        }
        self
    }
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
