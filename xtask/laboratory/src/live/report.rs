//! Collects the judgements of each trial and prints them as one table.

use super::{
    explanation::Relevance, faults::Applied, judge::Rescue, layout::Setup, prediction::Advice,
    table,
};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};

/// The violations that a judgement found, or `None` if it could not be made.
type Findings = Option<Vec<String>>;

const HEADER: [&str; 19] = [
    "release",
    "topology",
    "history",
    "node",
    "seed",
    "faults",
    "advice",
    "followed",
    "plans",
    "lost as is",
    "lost as advised",
    "(a) harm",
    "(b) original",
    "(c) saved",
    "(d) list",
    "(e) effects",
    "(f) best",
    "(g) cause",
    "time",
];

pub struct Verdict {
    setup: Setup,
    seed: u32,
    node: usize,
    folder: PathBuf,
    /// These are the options that repeat this trial.
    pub repeat: String,
    pub faults: Applied,
    pub command: String,
    pub advice: Option<Advice>,
    /// This is the label of the plan that following the advice led to.
    pub followed: Option<String>,
    pub repaired_in_place: bool,
    /// This says which files came from a replica, and what was advised then.
    pub restored: Option<String>,
    pub plans: Vec<String>,
    pub lost_as_it_is: Option<usize>,
    pub lost_as_advised: Option<usize>,
    pub harm: Findings,
    pub original_changed: Findings,
    pub rescue: Option<Rescue>,
    /// These are examples of intact messages that the first plan does not save.
    pub unsaved: String,
    pub loss_list: Findings,
    pub unnamed_effects: Findings,
    pub better_plans: Findings,
    /// This is judged only on aged stores.
    pub relevance: Option<Relevance>,
    pub error: Option<String>,
    pub duration: Duration,
}

impl Verdict {
    pub fn new(setup: &Setup, seed: u32, node: usize, folder: &Path) -> Self {
        Self {
            setup: setup.clone(),
            seed,
            node,
            folder: folder.to_owned(),
            repeat: String::new(),
            faults: Applied::default(),
            command: String::new(),
            advice: None,
            followed: None,
            repaired_in_place: false,
            restored: None,
            plans: Vec::new(),
            lost_as_it_is: None,
            lost_as_advised: None,
            harm: None,
            original_changed: None,
            rescue: None,
            unsaved: String::new(),
            loss_list: None,
            unnamed_effects: None,
            better_plans: None,
            relevance: None,
            error: None,
            duration: Duration::ZERO,
        }
    }

    fn failures(&self) -> Vec<String> {
        let wrong_cause = self.relevance.map(|it| Vec::from_iter(it.failure()));
        let judgements = [
            ('a', &self.harm),
            ('b', &self.original_changed),
            ('d', &self.loss_list),
            ('e', &self.unnamed_effects),
            ('f', &self.better_plans),
            ('g', &wrong_cause),
        ];
        let mut failures: Vec<_> = self
            .error
            .iter()
            .map(|error| format!("error: {error}"))
            .collect();
        for (letter, findings) in judgements {
            failures.extend(
                findings
                    .iter()
                    .flatten()
                    .map(|finding| format!("({letter}) {finding}")),
            );
        }
        failures
    }

    /// A low share of saved messages fails only the total, but is worth a look in any trial.
    pub fn needs_attention(&self) -> bool {
        !self.failures().is_empty() || self.rescue.is_some_and(|rescue| !rescue.is_enough())
    }

    /// Describes the trial in one line, and in enough detail to debug it if it needs attention.
    pub fn describe(&self) -> String {
        let title = format!("{} seed {}", self.setup.name(), self.seed);
        if !self.needs_attention() {
            return format!("{title}: passed");
        }
        let mut lines = vec![format!(
            "{title} (node {}): {}",
            self.node,
            self.faults.details.join("; ")
        )];
        lines.extend(self.failures());
        if let Some(rescue) = self.rescue.filter(|rescue| !rescue.is_enough()) {
            lines.push(format!(
                "(c) saved {}, but not {}",
                share(rescue),
                self.unsaved
            ));
        }
        lines.push(self.command.clone());
        lines.extend(
            self.advice
                .iter()
                .map(|it| format!("{}: {}", it.action, it.sentence)),
        );
        lines.extend(self.plans.iter().cloned());
        lines.extend(self.restored.iter().map(|it| format!("restore: {it}")));
        lines.extend(self.followed.iter().map(|it| format!("followed: {it}")));
        lines.push(format!(
            "store, answers and logs: {}",
            self.folder.display()
        ));
        lines.push(format!("repeat with: {}", self.repeat));
        lines.join("\n    ")
    }

    fn row(&self) -> [String; 19] {
        let or_dash = |cell: Option<String>| cell.unwrap_or_else(|| "-".into());
        let count = |count: Option<usize>| or_dash(count.map(|count| count.to_string()));
        let mark = |findings: &Findings| match findings {
            Some(found) if !found.is_empty() => "FAIL".into(),
            _ if self.error.is_some() => "ERROR".into(),
            Some(_) => "ok".into(),
            None => "-".to_owned(),
        };
        [
            self.setup.release_name(),
            self.setup.topology.name().into(),
            or_dash(self.setup.history_name()),
            self.node.to_string(),
            self.seed.to_string(),
            self.faults.names.join(", "),
            or_dash(self.advice.as_ref().map(|advice| advice.action.clone())),
            or_dash(
                self.followed
                    .as_ref()
                    .map(|label| match self.repaired_in_place {
                        true => format!("{label} in place"),
                        false => label.clone(),
                    }),
            ),
            self.plans.len().to_string(),
            count(self.lost_as_it_is),
            count(self.lost_as_advised),
            mark(&self.harm),
            mark(&self.original_changed),
            or_dash(self.rescue.map(share)),
            mark(&self.loss_list),
            mark(&self.unnamed_effects),
            mark(&self.better_plans),
            or_dash(self.relevance.map(|it| it.name().into())),
            format!("{} s", self.duration.as_secs()),
        ]
    }
}

fn share(rescue: Rescue) -> String {
    format!("{} of {}", rescue.saved, rescue.at_risk)
}

/// Prints the details, the table and the totals, and returns true if the run has passed.
pub fn print(verdicts: &[Verdict]) -> bool {
    for verdict in verdicts.iter().filter(|verdict| verdict.needs_attention()) {
        println!("{}\n", verdict.describe());
    }
    let rows = verdicts.iter().map(|verdict| verdict.row().to_vec());
    table::print(&HEADER, rows.collect());
    let mut total = Rescue::default();
    for rescue in verdicts.iter().filter_map(|verdict| verdict.rescue) {
        total.at_risk += rescue.at_risk;
        total.saved += rescue.saved;
    }
    let failed = verdicts
        .iter()
        .filter(|verdict| !verdict.failures().is_empty())
        .count();
    println!(
        "\nTrials: {} passed, {failed} failed.",
        verdicts.len() - failed
    );
    let found = |findings: &Findings| findings.as_ref().is_some_and(|all| !all.is_empty());
    let count = |test: &dyn Fn(&Verdict) -> bool| verdicts.iter().filter(|it| test(it)).count();
    println!(
        "The advice was worse than starting as it is in {}, and worse than another plan in {}. Errors: {}.",
        count(&|verdict| found(&verdict.harm)),
        count(&|verdict| found(&verdict.better_plans)),
        count(&|verdict| verdict.error.is_some()),
    );
    println!(
        "Repaired in place: {}, of which {} had faults in several directories.",
        count(&|verdict| verdict.repaired_in_place),
        count(&|verdict| verdict.repaired_in_place && verdict.faults.directories > 1),
    );
    println!(
        "Intact messages saved on single nodes: {} (95% are required).",
        share(total)
    );
    failed == 0 && total.is_enough()
}
