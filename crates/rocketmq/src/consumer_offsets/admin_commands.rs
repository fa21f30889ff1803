//! What the printed `mqadmin` commands depend on, apart from the fault that they correct.

use super::tables::DEFAULT_QUEUES;
use crate::format::{fastjson, layout};
use crate::options::SERVER_SIDE_RESET;
use crate::options::file::EffectiveSettings;
use crate::release::Release;
use crate::startup::metadata::config::LoadedConfig;
use serde_json::Value;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

/// Returns true if the broker applies the offset of `resetOffsetByTime -o` itself
/// (`AdminBrokerProcessor#resetOffset`). Otherwise that command moves the connected consumers to
/// the start of every queue. The setting exists since 5.1.0, and is on by default since 5.2.0.
pub(super) fn resets_offsets_on_server(release: &Release, settings: &EffectiveSettings) -> bool {
    if settings.get(SERVER_SIDE_RESET).is_some() {
        release.is_since("5.1.0") && settings.is_enabled(SERVER_SIDE_RESET)
    } else {
        release.is_since("5.2.0")
    }
}

/// Returns the values that `updateSubGroup` must repeat for a lost `group`, because it otherwise
/// turns ordering off. Since 5.0, the broker tracks the deliveries to each ordered group.
pub(super) fn group_options(config_files: &[LoadedConfig], group: &str) -> Facts {
    let file = config_files
        .iter()
        .find(|file| file.name == layout::ORDER_INFO);
    let table = file.and_then(|file| file.said.get("table")?.as_object());
    let is_own = |key: &String| key.split_once('@').is_some_and(|(_, name)| name == group);
    if table.is_some_and(|table| table.keys().any(is_own)) {
        facts! { ordered = Fact::word("true") }
    } else {
        Facts::new()
    }
}

/// The options that `updateTopic` must repeat. It sends a whole configuration, with defaults for
/// the options that are not given (`UpdateTopicSubCommand#execute`). The broker keeps only the
/// topic's attributes.
pub(super) struct TopicOptions {
    pub write_queues: i32,
    permission: i32,
    is_ordered: bool,
    /// The bits of `TopicSysFlag`.
    system_flags: i32,
}

impl TopicOptions {
    const READ_AND_WRITE: i32 = 6;
    const FLAG_UNIT: i32 = 1;
    const FLAG_UNIT_SUBSCRIPTION: i32 = 2;

    /// Reads the options of `topic` from the topic table, with the defaults of `TopicConfig`.
    pub fn of(config_files: &[LoadedConfig], topic: &str) -> Self {
        let file = config_files.iter().find(|file| file.name == layout::TOPICS);
        let field = |name| file?.said.get("topicConfigTable")?.get(topic)?.get(name);
        let number = |name| field(name).and_then(fastjson::int);
        Self {
            write_queues: number("writeQueueNums").unwrap_or(DEFAULT_QUEUES),
            permission: number("perm").unwrap_or(Self::READ_AND_WRITE),
            is_ordered: field("order").and_then(Value::as_bool).unwrap_or(false),
            system_flags: number("topicSysFlag").unwrap_or(0),
        }
    }

    /// Returns the values for the command's text.
    pub fn facts(&self) -> Facts {
        let switch = |is_on| Fact::word(if is_on { "true" } else { "false" });
        facts! {
            write = self.write_queues,
            perm = self.permission,
            order = switch(self.is_ordered),
            unit = switch(self.system_flags & Self::FLAG_UNIT != 0),
            unitSub = switch(self.system_flags & Self::FLAG_UNIT_SUBSCRIPTION != 0),
        }
    }
}
