//! Prints the results of trials as a Markdown table.

use super::layout::Setup;
use crate::Result;
use std::path::{Path, PathBuf};

/// The result of one trial.
pub struct Row {
    release: String,
    seed: u32,
    folder: PathBuf,
    pub cells: Vec<String>,
    pub failures: Vec<String>,
}

impl Row {
    /// Runs a trial that fills in its row. An error fails this trial and leaves the others running.
    pub fn of(
        setup: &Setup,
        seed: u32,
        folder: &Path,
        trial: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Self {
        let mut row = Self {
            release: setup.release_name(),
            seed,
            folder: folder.to_owned(),
            cells: Vec::new(),
            failures: Vec::new(),
        };
        if let Err(error) = trial(&mut row) {
            row.failures.push(format!("error: {error}"));
        }
        eprintln!("{}", row.describe());
        row
    }

    fn describe(&self) -> String {
        let cells = self.cells.join("; ");
        let mut lines = vec![format!("{} seed {}: {cells}", self.release, self.seed)];
        if !self.failures.is_empty() {
            lines.extend(self.failures.iter().map(|text| format!("FAIL: {text}")));
            lines.push(format!("stores and logs: {}", self.folder.display()));
        }
        lines.join("\n    ")
    }
}

/// Prints the failures, the table and the totals, and returns true if every trial has passed.
pub fn report(header: &[&str], rows: &[Row]) -> bool {
    let failed: Vec<&Row> = rows.iter().filter(|row| !row.failures.is_empty()).collect();
    for row in &failed {
        println!("{}\n", row.describe());
    }
    let cells = |row: &Row| {
        let mut cells = vec![row.release.clone(), row.seed.to_string()];
        cells.extend(row.cells.iter().cloned());
        cells.resize(2 + header.len(), "-".into());
        cells.push(
            if row.failures.is_empty() {
                "ok"
            } else {
                "FAIL"
            }
            .into(),
        );
        cells
    };
    print(
        &[&["release", "seed"], header, &["result"]].concat(),
        rows.iter().map(cells).collect(),
    );
    let passed = rows.len() - failed.len();
    println!("\nTrials: {passed} passed, {} failed.", failed.len());
    failed.is_empty()
}

/// Prints the rows in sorted order. Each must have as many cells as the header.
pub fn print(header: &[&str], mut rows: Vec<Vec<String>>) {
    rows.sort();
    rows.insert(0, header.iter().map(|&title| title.into()).collect());
    let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..header.len()).map(width).collect();
    rows.insert(1, widths.iter().map(|&width| "-".repeat(width)).collect());
    for row in rows {
        let cells = row
            .iter()
            .zip(&widths)
            .map(|(cell, &width)| format!("{cell:width$}"));
        println!("| {} |", cells.collect::<Vec<_>>().join(" | "));
    }
}
