//! The test results of a broker's releases. Each has a line in `crates/BROKER/releases.tsv`, which
//! the page shows.

use crate::{Result, oracle::Broker, workspace};
use std::{fs, path::PathBuf};

/// The column names. `lacks` is not generated: it names a missing Maven module without which the
/// release cannot be run.
const COLUMNS: [&str; 6] = [
    "release",
    "rules of",
    "cases",
    "differences",
    "date",
    "lacks",
];
/// The fields of one release, in the order of the columns.
pub type Line = [String; COLUMNS.len()];

/// The lines of one broker, with the oldest release first.
pub struct Table {
    broker: Broker,
    lines: Vec<Line>,
}

impl Table {
    /// Reads a broker's table from its TSV file.
    pub fn read(broker: Broker) -> Result<Self> {
        let text = fs::read_to_string(path(broker))?;
        let lines = text.lines().skip(1).map(|line| {
            let mut fields = line.split('\t').map(str::to_owned);
            std::array::from_fn(|_| fields.next().unwrap_or_default())
        });
        let lines = lines.collect();
        Ok(Self { broker, lines })
    }

    /// Returns the releases that can be run.
    pub fn releases(&self) -> impl Iterator<Item = &str> {
        let runnable = self.lines.iter().filter(|[.., lacks]| lacks.is_empty());
        runnable.map(|[release, ..]| release.as_str())
    }

    /// Returns those of the `published` releases that have no line, except any that are older than
    /// the first line.
    pub fn unlisted(&self, mut published: Vec<String>) -> Vec<String> {
        let listed: Vec<_> = self.lines.iter().map(|line| number(&line[0])).collect();
        published.retain(|release| {
            let release = number(release);
            !listed.contains(&release) && listed.first() < Some(&release)
        });
        published
    }

    /// Adds a release's line, or replaces the existing one.
    pub fn put(&mut self, line: Line) {
        self.lines.retain(|[release, ..]| *release != line[0]);
        self.lines.push(line);
        self.lines.sort_by_key(|[release, ..]| number(release));
    }

    /// Writes the table to its TSV file.
    pub fn write(&self) -> Result<()> {
        let head = COLUMNS.map(str::to_owned);
        let lines = std::iter::once(&head).chain(&self.lines);
        let lines = lines.map(|line| line.join("\t").trim_end().to_owned() + "\n");
        fs::write(path(self.broker), lines.collect::<String>())?;
        Ok(())
    }
}

fn path(broker: Broker) -> PathBuf {
    workspace::root().join(format!("crates/{}/releases.tsv", broker.name()))
}

fn number(release: &str) -> Vec<u32> {
    let parts = release.split('.');
    parts.map(|part| part.parse().unwrap_or(0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_has_one_line_in_version_order() {
        let line = |release: &str, cases: &str| {
            [release, "5.1.4", cases, "0", "2026-12-22", ""].map(str::to_owned)
        };
        let mut table = Table {
            broker: Broker::RocketMq,
            lines: vec![line("5.9.0", "1"), line("5.10.0", "1")],
        };
        table.put(line("5.10.0", "2"));
        table.put(line("5.9.1", "1"));
        let releases: Vec<&str> = table.releases().collect();
        assert_eq!(releases, ["5.9.0", "5.9.1", "5.10.0"]);
        assert_eq!(table.lines[2][2], "2");
        let published = ["5.8.0", "5.9.1", "5.9.2", "5.11.0"].map(str::to_owned);
        assert_eq!(table.unlisted(published.into()), ["5.9.2", "5.11.0"]);
    }
}
