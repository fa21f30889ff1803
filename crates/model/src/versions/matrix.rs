//! Parses each broker's `releases.tsv`, in which `cargo xtask matrix` records how each published
//! release was tested.

use serde::{Deserialize, Serialize};

/// One published broker release, with the release whose recovery behaviour is simulated for it and
/// the result of testing that simulation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestedRelease {
    pub release: String,
    pub rules_of: String,
    pub proof: ReleaseTestResult,
}

/// The result of comparing the simulation with a real release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReleaseTestResult {
    Run {
        cases: u32,
        differences: u32,
        date: String,
    },
    /// The release cannot be run, because the named module was never published.
    Lacks(String),
}

/// Parses a tab-separated table that has a header line and lists the oldest release first.
pub fn parse_release_test_table(table: &str) -> Vec<TestedRelease> {
    table
        .lines()
        .skip(1)
        .filter_map(parse_release_test_row)
        .collect()
}

fn parse_release_test_row(text: &str) -> Option<TestedRelease> {
    let fields: Vec<&str> = text.split('\t').collect();
    let (release, rules_of, proof) = match *fields.as_slice() {
        [release, rules_of, cases, differences, date] => {
            let run = ReleaseTestResult::Run {
                cases: cases.parse().ok()?,
                differences: differences.parse().ok()?,
                date: date.to_owned(),
            };
            (release, rules_of, run)
        }
        [release, rules_of, "", "", "", module] => (
            release,
            rules_of,
            ReleaseTestResult::Lacks(module.to_owned()),
        ),
        _ => return None,
    };
    Some(TestedRelease {
        release: release.to_owned(),
        rules_of: rules_of.to_owned(),
        proof,
    })
}
