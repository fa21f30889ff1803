//! Replaces user data in an outcome with aliases: topics, groups, folders, and any message text
//! that a step quotes.
//!
//! Each fact (a value that fills a slot in a text) has a type that says whether it is user data:
//! see [`crate::replay::fact`]. For the components of a path,
//! [`crate::replay::reserved_names`] decides that. A name gets the same alias everywhere,
//! so that a reader can trace a queue through a report. Equal checksums get the same alias too,
//! such as `number-1`. The [`AliasTable`] reverses the redaction.

use super::redact::Redact;
use crate::edit::HexBytes;
use crate::replay::fact::{Fact, Facts, UserDataKind};
use crate::replay::lane::internal_prefix;
use crate::replay::map::{Lane, LaneKind};
use crate::replay::reserved_names::{self, NameOrigin};
use crate::replay::trace::{LogLine, Mark, RedactableName};
use crate::result::claim::ClaimSubject;
use crate::result::plan::Plan;
use crate::{Outcome, ids};
use std::collections::{BTreeMap, HashMap};
use storescope_bytes::decode::hex;
use storescope_bytes::store::{ReadError, StorePath};

/// The placeholder for the operating system's error message in a redacted result. The original
/// message cannot be restored.
const REDACTED_ERROR_MESSAGE: &str = "…";

/// The prefix of the placeholder that replaces a sensitive number in a redacted report, as in
/// `number-1`.
const NUMBER_PREFIX: &str = "number-";

/// Returns true if `name` has the form of an alias for a folder, such as `name-1`.
pub fn is_name_alias(name: &str) -> bool {
    (name.strip_prefix("name-")).is_some_and(|number| number.parse::<u32>().is_ok())
}

/// Maps each placeholder in a redacted report, such as `topic-1`, to the real name. The table is
/// needed to undo a redaction.
pub type AliasTable = BTreeMap<String, String>;

/// Redacts a report by replacing real names with aliases such as `topic-1`. An instance from
/// [`Aliases::for_restoring_real_names`] does the reverse.
#[derive(Default)]
pub struct Aliases {
    /// The replacement for each name.
    names: HashMap<String, String>,
    /// The placeholder for each number that could reveal user data. A checksum, for example, lets a
    /// short text be found by brute force.
    numbers: HashMap<i64, String>,
    /// The original bytes, in hex, of each write in a redacted repair plan. The keys are `bytes-1`,
    /// `bytes-2` and so on, in write order.
    written: AliasTable,
    topics: u32,
    groups: u32,
    others: u32,
    writes: u32,
    /// True when undoing a redaction. No new placeholders are then assigned, and a name that is not
    /// in the table stays unchanged.
    is_restoring: bool,
    omits_names: bool,
}

impl Aliases {
    /// Creates an instance that undoes a redaction, by replacing the placeholders in `table` with
    /// the real names.
    pub fn for_restoring_real_names(table: &AliasTable) -> Self {
        let pairs = table.iter();
        Self {
            names: pairs
                .map(|(alias, name)| (alias.clone(), name.clone()))
                .collect(),
            written: table.clone(),
            is_restoring: true,
            ..Self::default()
        }
    }

    /// Returns the real name for each placeholder, such as `topic-1`, that has been assigned so
    /// far.
    pub fn table(&self) -> AliasTable {
        let mut table = self.written.clone();
        let names = self.names.iter();
        table.extend(names.map(|(name, alias)| (alias.clone(), name.clone())));
        let numbers = self.numbers.iter();
        table.extend(numbers.map(|(number, alias)| (alias.clone(), number.to_string())));
        table
    }

    /// Redacts or restores every name in a recovery result. Its rendered sentences, its advice and
    /// the broker's state contain names too, so they are removed.
    pub fn replace_in_outcome(&mut self, outcome: &mut Outcome) {
        for partition in &outcome.partitions {
            self.assign_partition_folder_alias(&partition.name);
        }
        outcome.apply(self);
    }

    /// Names each partition after its topic, also one that has no folder and only a finding.
    pub(super) fn assign_partition_aliases(&mut self, outcome: &Outcome, plans: &[Plan]) {
        let problems = plans.iter().flat_map(|plan| plan.problems.iter().flatten());
        let findings = problems
            .flat_map(|it| &it.findings)
            .chain(&outcome.findings);
        let absent = findings.filter(|it| ids::subject(&it.id) == Some(ClaimSubject::Partitions));
        let absent = absent.filter_map(|it| Some(it.place.as_ref()?.file.as_str()));
        let present = outcome.partitions.iter().map(|it| it.name.as_str());
        for name in present.chain(absent) {
            self.assign_partition_folder_alias(name);
        }
    }

    /// Returns a copy with an ellipsis for each name. That suits a part of a report that is
    /// redacted on another host, where numbered aliases would stand for other names.
    pub fn omit_names<T: Redact + Clone>(value: &T) -> T {
        let mut copy = value.clone();
        copy.apply(&mut Self {
            omits_names: true,
            ..Self::default()
        });
        copy
    }

    /// Returns the name that replaces a topic in a redacted report, such as `topic-1`. The broker's
    /// internal topics keep their names, or the prefix by which views and counts recognise them.
    pub fn topic_alias(&mut self, name: &str) -> String {
        // An empty name is that of a message whose topic is destroyed.
        if name.is_empty() || reserved_names::is_reserved_topic(name) {
            return name.to_owned();
        }
        self.get_or_assign(name, |aliases| {
            aliases.topics = aliases.topics.saturating_add(1);
            let prefix = internal_prefix(name);
            format!("{}topic-{}", prefix.unwrap_or_default(), aliases.topics)
        })
    }

    /// Assigns a partition folder its redacted name, which is built from the redacted topic name:
    /// `Pay-0` becomes `topic-1-0`.
    fn assign_partition_folder_alias(&mut self, name: &str) {
        /// The allowed number of digits in a partition number. A longer number may be user data,
        /// such as a phone number.
        const DIGITS: std::ops::RangeInclusive<usize> = 1..=5;
        let folder = name.rsplit('/').next().unwrap_or(name);
        if let Some((topic, number)) = folder.rsplit_once('-')
            && DIGITS.contains(&number.len())
            && number.bytes().all(|byte| byte.is_ascii_digit())
        {
            self.get_or_assign(folder, |aliases| {
                format!("{}-{number}", aliases.topic_alias(topic))
            });
        }
    }

    /// Returns the name that replaces a consumer group in a redacted report, such as `group-1`. The
    /// broker's own groups keep the prefix by which views recognise them.
    pub fn group_alias(&mut self, name: &str) -> String {
        self.get_or_assign(name, |aliases| {
            aliases.groups = aliases.groups.saturating_add(1);
            let prefix = reserved_names::built_in_group_prefix(name);
            format!("{}group-{}", prefix.unwrap_or_default(), aliases.groups)
        })
    }

    /// Returns the placeholder, such as `name-1`, that a redacted report uses for any name other
    /// than a topic or a group.
    pub(crate) fn name_alias(&mut self, name: &str) -> String {
        self.get_or_assign(name, |aliases| {
            aliases.others = aliases.others.saturating_add(1);
            format!("name-{}", aliases.others)
        })
    }

    /// Returns the placeholder that replaces `name` in a redacted report. If there is none yet,
    /// `new` creates one.
    fn get_or_assign(&mut self, name: &str, new: impl FnOnce(&mut Self) -> String) -> String {
        if let Some(alias) = self.names.get(name) {
            return alias.clone();
        }
        if self.is_restoring {
            return name.to_owned();
        }
        if self.omits_names {
            return "…".to_owned();
        }
        let alias = new(self);
        self.names.insert(name.to_owned(), alias.clone());
        alias
    }

    /// Redacts or restores the topic in a queue label: `TopicA/0 #17` becomes `topic-1/0 #17`.
    pub(super) fn queue_alias(&mut self, label: &str) -> String {
        let Some((topic, number)) = label.rsplit_once('/') else {
            return self.topic_alias(label);
        };
        let is_number = |text: &str| text.parse::<i32>().is_ok_and(|id| id.to_string() == text);
        let topic = self.topic_alias(topic);
        let (id, offset) = number.split_once(" #").unwrap_or((number, "0"));
        if is_number(id) && offset.parse::<i64>().is_ok() {
            format!("{topic}/{number}")
        } else {
            format!("{topic}/{}", self.name_alias(number))
        }
    }

    /// Redacts or restores each component of a path, except for the fixed names that the broker
    /// defines, such as `commitlog`.
    pub fn replace_in_path(&mut self, path: &mut StorePath) {
        // `join` keeps the text unchanged, whereas `StorePath::new` would strip the leading slash
        // that a corrupt topic name may have.
        *path = StorePath::new("").join(&self.path_alias(path.as_str()));
    }

    fn path_alias(&mut self, path: &str) -> String {
        let parts: Vec<String> = reserved_names::classify_path_components(path)
            .map(|(part, origin)| match origin {
                NameOrigin::Brokers => part.to_owned(),
                NameOrigin::Topics => self.topic_alias(part),
                NameOrigin::Somebodys if reserved_names::is_reserved_topic(part) => part.to_owned(),
                NameOrigin::Somebodys => self.name_alias(part),
            })
            .collect();
        parts.join("/")
    }

    fn text_alias(&mut self, text: &str) -> Fact {
        let replacement = self.name_alias(text);
        let was_number =
            self.is_restoring && text.starts_with(NUMBER_PREFIX) && replacement != text;
        let number = replacement.parse().ok().filter(|_| was_number);
        number.map_or_else(|| Fact::text(replacement), Fact::Content)
    }

    fn number_alias(&mut self, number: i64) -> Fact {
        if self.is_restoring {
            return Fact::Content(number);
        }
        let next = self.numbers.len().saturating_add(1);
        let alias = self.numbers.entry(number);
        Fact::text(
            alias
                .or_insert_with(|| format!("{NUMBER_PREFIX}{next}"))
                .as_str(),
        )
    }
}

impl Redact for StorePath {
    fn apply(&mut self, aliases: &mut Aliases) {
        aliases.replace_in_path(self);
    }
}

impl Redact for Lane {
    fn apply(&mut self, aliases: &mut Aliases) {
        let Self {
            kind,
            name,
            log_start: _,
        } = self;
        *name = match kind {
            LaneKind::Queue => aliases.queue_alias(name),
            LaneKind::Log | LaneKind::Index => aliases.path_alias(name),
        };
    }
}

/// Replaces the partition in the name of an offset, such as `Pay-0 logEndOffset`. A name without a
/// partition, such as `processOffset`, is unchanged.
impl Redact for Mark {
    fn apply(&mut self, aliases: &mut Aliases) {
        let (of, word) = self.0.rsplit_once(' ').unwrap_or(("", &self.0));
        let is_word = word.bytes().all(|byte| byte.is_ascii_alphabetic());
        if of.is_empty() && is_word {
            return;
        }
        let word = if is_word {
            word.to_owned()
        } else {
            aliases.name_alias(word)
        };
        let of = aliases.name_alias(of);
        *self = Self(format!("{of} {word}").into());
    }
}

/// Replaces the names in the line, and updates their recorded positions.
impl Redact for LogLine {
    fn apply(&mut self, aliases: &mut Aliases) {
        let Self {
            text,
            names,
            level: _,
            file: _,
            more: _,
        } = self;
        let original = std::mem::take(text);
        let mut copied_to = 0;
        for RedactableName { at, name } in names {
            text.push_str(original.get(copied_to..*at).unwrap_or_default());
            copied_to = at.saturating_add(name.to_string().len());
            *at = text.len();
            name.apply(aliases);
            text.push_str(&name.to_string());
        }
        text.push_str(original.get(copied_to..).unwrap_or_default());
    }
}

/// Zeroes the bytes that a repair writes, because they may contain a message, or puts them back.
impl Redact for HexBytes {
    fn apply(&mut self, aliases: &mut Aliases) {
        aliases.writes = aliases.writes.saturating_add(1);
        let alias = format!("bytes-{}", aliases.writes);
        if aliases.is_restoring {
            let stored = aliases.written.get(&alias).and_then(|hex| Self::read(hex));
            *self = stored.unwrap_or_else(|| std::mem::take(self));
        } else {
            aliases.written.insert(alias, hex(&self.0));
            self.0.fill(0);
        }
    }
}

/// The operating system's message may contain local paths, so it is removed.
impl Redact for ReadError {
    fn apply(&mut self, aliases: &mut Aliases) {
        *self = Self {
            file: aliases.path_alias(&self.file),
            why: REDACTED_ERROR_MESSAGE.to_owned(),
            offset: self.offset,
            len: self.len,
        };
    }
}

impl Redact for Facts {
    fn apply(&mut self, aliases: &mut Aliases) {
        self.iter_mut().for_each(|(_, fact)| fact.apply(aliases));
    }
}

impl Redact for Fact {
    fn apply(&mut self, aliases: &mut Aliases) {
        *self = match self {
            Self::Int(_) | Self::Word(_) => return,
            // A fact can list several paths.
            Self::Name(UserDataKind::Path, paths) => {
                let paths = paths.split(", ").map(|path| aliases.path_alias(path));
                Self::path(Vec::from_iter(paths).join(", "))
            }
            Self::Name(UserDataKind::Topic, topic) => Self::topic(aliases.topic_alias(topic)),
            Self::Name(UserDataKind::Queue, label) => Self::queue(aliases.queue_alias(label)),
            Self::Name(UserDataKind::Group, group) => Self::group(aliases.group_alias(group)),
            Self::Name(UserDataKind::Text, text) => aliases.text_alias(text),
            Self::Content(number) => aliases.number_alias(*number),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::facts;
    use crate::replay::trace::LogLevel;
    use crate::server_log::fill_template;

    #[test]
    fn a_topic_has_one_alias_in_paths_lanes_and_facts() {
        let mut aliases = Aliases::default();
        assert_eq!(aliases.queue_alias("Pay/7"), "topic-1/7");
        assert_eq!(
            aliases.path_alias("consumequeue/Pay/7/00000000000000000000"),
            "consumequeue/topic-1/7/00000000000000000000"
        );
        assert_eq!(aliases.queue_alias("a/b/0 #17"), "topic-2/0 #17");
        let mut facts =
            facts! { queue = Fact::queue("Pay/7"), text = Fact::text("4111 1111"), found = 5i64 };
        facts.apply(&mut aliases);
        assert_eq!(
            facts,
            facts! { queue = "topic-1/7", text = "name-1", found = 5i64 }
        );
    }

    #[test]
    fn a_log_line_is_redacted_and_restored() {
        let row = "load $STORE/{path} of {group}, {stored} is not {computed}";
        let path = Fact::path("consumequeue/Pay/0");
        let sums = [Fact::content(4711), Fact::content(-1)];
        let [stored, computed] = sums;
        let values = facts! { path = path, group = Fact::text("load"), stored = stored, computed = computed };
        let (text, names) = fill_template(row, &values);
        let was = LogLine {
            level: LogLevel::Warn,
            file: "store.log".into(),
            text,
            more: 0,
            names,
        };
        let mut line = was.clone();
        let mut aliases = Aliases::default();
        line.apply(&mut aliases);
        assert_eq!(
            line.text,
            "load $STORE/consumequeue/topic-1/0 of name-1, number-1 is not number-2"
        );
        line.apply(&mut Aliases::for_restoring_real_names(&aliases.table()));
        assert_eq!(line, was);
    }

    #[test]
    fn the_partition_in_a_mark_is_redacted() {
        let mut aliases = Aliases::default();
        let mut marked = |name: &'static str| {
            let mut mark = Mark::new(name);
            mark.apply(&mut aliases);
            mark.0.into_owned()
        };
        assert_eq!(marked("processOffset"), "processOffset");
        assert_eq!(marked("Pay-0 logEndOffset"), "name-1 logEndOffset");
        assert_eq!(marked("Pay-0 recoveryPoint"), "name-1 recoveryPoint");
    }

    #[test]
    fn a_partition_uses_its_topic_alias_and_is_restored() {
        let mut aliases = Aliases::default();
        aliases.assign_partition_folder_alias("Pay-0");
        // This number is too long to be a partition number.
        aliases.assign_partition_folder_alias("Pay-13800138000");
        assert_eq!(aliases.topic_alias("Pay"), "topic-1");
        assert_eq!(aliases.path_alias("Pay-0/1.log"), "topic-1-0/name-1");
        assert_eq!(aliases.path_alias("Pay-13800138000"), "name-2");
        let mut names = Aliases::for_restoring_real_names(&aliases.table());
        assert_eq!(names.path_alias("topic-1-0/1.log"), "Pay-0/1.log");
    }

    #[test]
    fn unknown_path_components_are_redacted() {
        let mut aliases = Aliases::default();
        assert_eq!(aliases.path_alias("host-7.example/readme"), "name-1/name-2");
        assert_eq!(aliases.path_alias("commitlog/<script>"), "commitlog/name-3");
    }
}
