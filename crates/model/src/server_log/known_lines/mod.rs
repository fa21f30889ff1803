//! Reads the TOML tables of known lines, and holds those that are the same for all brokers.
//!
//! A table is a sequence of `[[line]]` entries, whose keys are the fields of `Row`. Of several
//! causes that match a log entry, the first one explains it, so the order matters.
//!
//! ```toml
//! [lists]
//! corrupt = ["CorruptRecordException", "is corrupt (stored crc"]
//!
//! [[line]]
//! impact = "harms"
//! text = "k-corrupt-cleaner"
//! cure = "check"
//! match = ["@corrupt && LogCleaner", "Found # invalid messages during compaction"]
//! ```
//!
//! In `match` and `needs`, `@name` stands for each item of a list of this table or an earlier one,
//! or for each wording that the simulation prints under that name. ` && ` separates fragments that
//! may be anywhere in the entry. [`search`](super::search) describes the slots of a fragment.

use super::catalog::{
    Blame, Condition, DataChange, Impact, KnownLine, KnownLines, LineContext, OTHER, text_key,
};
use super::search::Fragment;
use serde::Deserialize;
use std::collections::BTreeMap;

pub const LAUNCH: &str = include_str!("launch.toml");
pub const HOST: &str = include_str!("host.toml");
pub const PROCESS: &str = include_str!("process.toml");
pub const NETWORK_CAUSES: &str = include_str!("network_causes.toml");
pub const NETWORK: &str = include_str!("network.toml");

/// The id of the lines that say that the process was killed from outside.
pub(super) const KILLED: &str = "killed";
/// The id of the lines about a settings file that cannot be opened.
pub const SETTINGS_MISSING: &str = "settings-missing";

const AND: &str = " && ";

/// The conditions that any table can name.
const CONDITIONS: &[(&str, Condition)] = &[
    ("had-data", |line| line.had_data),
    ("may-be-damage", may_be_damage),
    ("no-exception", |line| !line.has_exception),
    ("no-host-error", |line| !line.is_after_host_error),
];

/// A broker's tables, and the code that they name.
pub struct Tables {
    /// The TOML texts, in order. One of them has the list `terms`.
    pub files: &'static [&'static str],
    /// Each id of a shared line that the broker replaces, with its own id.
    pub own_ids: &'static [(&'static str, &'static str)],
    /// Returns the wordings that the simulation prints under a name, in all releases.
    pub simulated: fn(&str) -> Vec<&'static str>,
    /// Returns the wordings with which clients print an error code of the protocol.
    pub code_wordings: fn(&str) -> Vec<String>,
    pub conditions: &'static [(&'static str, Condition)],
    pub data_changes: &'static [(&'static str, DataChange)],
}

/// The contents of a broker's tables, ready for searching.
pub struct ParsedTables {
    pub lines: KnownLines,
    pub terms: KnownLines,
}

type Lists = BTreeMap<String, Vec<String>>;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Table {
    lists: Lists,
    line: Vec<Row>,
}

/// One `[[line]]` of a table. Only `impact` is required.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    impact: Impact,
    /// True for an error of the host, which outranks a claim that a file is damaged.
    #[serde(default)]
    host_error: bool,
    /// True if healthy brokers log the line too.
    #[serde(default)]
    note: bool,
    /// The id of the finding that `recover` gives for the same thing. The default is `rule`, else
    /// `text`, else `other`.
    id: Option<String>,
    /// The id of the rule whose condition and effect follow the text.
    rule: Option<String>,
    /// The `NAME` of the text `explain.NAME`.
    text: Option<String>,
    /// The full key of a last text.
    detail: Option<String>,
    /// The name of the text that replaces the others if the startup also has an error of the host.
    text_with_host_error: Option<String>,
    /// The `NAME` of the text `explain.cure.NAME`.
    cure: Option<String>,
    /// The files to bring, besides the one that the line names.
    #[serde(default)]
    needs: Vec<String>,
    /// The sample or lesson that shows the same thing.
    sample: Option<String>,
    blames: Option<Blame>,
    /// Whether only this broker logs these words. By default an error of the host is not
    /// distinctive, and any other wording is if it is long.
    distinctive: Option<bool>,
    /// The name of a condition, in [`CONDITIONS`] or in the broker's.
    when: Option<String>,
    /// The id that the previous known line about the same partition or directory must have.
    after: Option<String>,
    /// The id that an earlier line of the same startup must have.
    seen: Option<String>,
    /// The name of the change that the line makes to the amount of data in the store.
    data: Option<String>,
    /// The protocol's error codes. Their wordings precede those of `match`.
    #[serde(default)]
    codes: Vec<String>,
    #[serde(default, rename = "match")]
    wordings: Vec<String>,
}

impl Tables {
    /// Parses the tables. An error is a mistake in them, which the broker's tests report.
    pub fn parse(&self) -> Result<ParsedTables, String> {
        let (mut lists, mut lines) = (Lists::new(), Vec::new());
        for file in self.files {
            let table: Table = toml::from_str(file).map_err(|error| error.to_string())?;
            lists.extend(table.lists);
            for row in table.line {
                lines.push(self.known_line(row, &lists)?);
            }
        }
        let terms = toml::from_str("impact = 'name'\nmatch = ['@terms']");
        let terms = self.known_line(terms.map_err(|error| error.to_string())?, &lists)?;
        Ok(ParsedTables {
            lines: KnownLines::new(lines),
            terms: KnownLines::new(vec![terms]),
        })
    }

    fn known_line(&self, row: Row, lists: &Lists) -> Result<KnownLine, String> {
        let id = row.id.as_ref().or(row.rule.as_ref()).or(row.text.as_ref());
        let id = id.map_or(OTHER, String::as_str);
        let id = named(self.own_ids, id).unwrap_or(id).to_owned();

        let mut texts: Vec<String> = row.text.iter().map(|name| text_key(name)).collect();
        if let Some(rule) = &row.rule {
            texts.extend([format!("rule.{rule}.when"), format!("rule.{rule}.then")]);
        }
        texts.extend(row.detail);

        let condition = row.when.map(|name| {
            let condition = named(self.conditions, &name).or_else(|| named(CONDITIONS, &name));
            condition.ok_or_else(|| format!("no condition is named {name}"))
        });
        let data_after = row.data.map(|name| {
            let change = named(self.data_changes, &name);
            change.ok_or_else(|| format!("no change of data is named {name}"))
        });

        let codes = row.codes.iter().flat_map(|code| (self.code_wordings)(code));
        let wordings = codes.chain(self.expand(row.wordings, lists)?);
        let wordings = wordings.map(|wording| wording.split(AND).map(Fragment::parse).collect());
        Ok(KnownLine {
            id,
            impact: row.impact,
            texts,
            cure: row.cure.map(|name| text_key(&format!("cure.{name}"))),
            needs: self.expand(row.needs, lists)?,
            sample: row.sample,
            blames: row.blames,
            text_with_host_error: row.text_with_host_error,
            condition: condition.transpose()?,
            after: row.after,
            seen: row.seen,
            data_after: data_after.transpose()?,
            is_host_error: row.host_error,
            is_note: row.note,
            is_rule: row.rule.is_some(),
            is_distinctive: row.distinctive.or(row.host_error.then_some(false)),
            wordings: wordings.collect(),
        })
    }

    /// Replaces each `@name` with the items of its list, each of which gets the further fragments.
    fn expand(&self, items: Vec<String>, lists: &Lists) -> Result<Vec<String>, String> {
        let mut expanded = Vec::new();
        for item in items {
            let Some(reference) = item.strip_prefix('@') else {
                expanded.push(item);
                continue;
            };
            let end = reference.find(AND).unwrap_or(reference.len());
            let (name, fragments) = reference.split_at_checked(end).unwrap_or_default();
            let list = match lists.get(name) {
                Some(list) => list.iter().map(String::as_str).collect(),
                None => (self.simulated)(name),
            };
            if list.is_empty() {
                return Err(format!("no list is named {name}"));
            }
            expanded.extend(list.iter().map(|item| format!("{item}{fragments}")));
        }
        Ok(expanded)
    }
}

fn named<T: Copy>(table: &[(&str, T)], name: &str) -> Option<T> {
    let row = table.iter().find(|(known, _)| *known == name);
    row.map(|(_, value)| *value)
}

/// Returns false if the exception shows that a read failed whatever the file contains. That
/// disproves a line which infers damage from the failure.
fn may_be_damage(line: &LineContext<'_>) -> bool {
    const OTHER_REASONS: &[&str] = &[
        "NoSuchFileException",
        "FileNotFoundException",
        "ClosedChannelException",
        "Interrupt",
        "NoClassDefFoundError",
        "ClassNotFoundException",
        "NoSuchMethodError",
    ];
    let exception = line.root_exception.unwrap_or_default();
    !OTHER_REASONS
        .iter()
        .any(|reason| exception.contains(reason))
}
