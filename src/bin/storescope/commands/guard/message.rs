//! The lines in which `guard` states its decision. They are not wrapped, because they go to a log.

use super::args::{ACCEPT_VARIABLE, GuardedStore};
use super::checker::text_of;
use super::replica_check::AwaitedLog;
use super::{AwaitedLeader, Hold};
use crate::store_options::names_the_store;
use std::path::Path;
use std::slice;
use storescope_advice::{GuardDecision, GuardVerdict, OtherCopy, UnseenCause, UnseenLoss};
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::{Facts, Outcome};
use storescope_view::summary::{Invocation, ShellCommand, Summary, summary};

/// A line names this many logs.
const MAX_NAMED_LOGS: usize = 5;

/// Words the verdict on one store.
pub struct Wording<'w> {
    pub args: &'w GuardedStore,
    pub outcome: &'w Outcome,
    pub verdict: &'w GuardVerdict,
    /// The logs that another node must lead, by the names that the other nodes know.
    pub awaited_logs: Vec<AwaitedLog>,
    pub unseen: Option<UnseenLoss>,
}

impl Wording<'_> {
    fn plain(&self, key: &str, facts: &Facts) -> String {
        self.args.common.language.plain(key, facts)
    }

    /// Returns the text `key`, followed by what was checked and under which version.
    fn first_line(&self, key: &str, mut facts: Facts) -> String {
        let broker = &self.outcome.broker;
        facts.extend(facts! {
            what = self.destroyed(),
            hidden = self.verdict.destruction.hidden_messages(),
            logs = self.named_logs(),
            paths = paths_of(self.args).join(", "),
            release = format!("{} {}", broker.family, broker.release),
        });
        facts.extend(
            (self.outcome.installed_jar()).map_or(facts! {}, |jar| facts! { jar = jar.to_owned() }),
        );
        let checked = match self.args.common.options.release {
            Some(_) => keys::GUARD_CHECKED,
            None => keys::GUARD_CHECKED_AS_INFERRED,
        };
        let sentence = |key| self.args.common.language.sentence(key, &facts);
        let mut line = sentence(key);
        if self.verdict.destruction.hidden_messages() > 0 && !self.verdict.only_hides() {
            line = line.then(sentence(keys::GUARD_ALSO_HIDES));
        }
        for (key, n) in self.further_losses() {
            line = line.then(self.args.common.language.sentence(key, &facts! { n = n }));
        }
        line = line.then(sentence(checked));
        if let Some(tested) = broker.stand_in() {
            let facts = facts! { rules = tested };
            line = line.then(
                self.args
                    .common
                    .language
                    .sentence(keys::GUARD_UNTESTED, &facts),
            );
        }
        line.to_string()
    }

    /// Returns the text and the count of each loss for which nothing is destroyed.
    fn further_losses(&self) -> Vec<(&'static str, u64)> {
        let verdict = self.verdict;
        let mut losses = vec![
            (keys::GUARD_EXPIRES, verdict.expired_messages()),
            (
                keys::GUARD_EXPIRES_AS_LEADER,
                verdict.expired_messages_as_leader(),
            ),
        ];
        losses.retain(|(_, count)| *count > 0);
        losses.extend(verdict.unreadable_messages().map(|count| match count {
            0 => (keys::GUARD_UNREADABLE_UNCOUNTED, 0),
            _ => (keys::GUARD_UNREADABLE, count),
        }));
        losses
    }

    /// Returns the reasons why the startup may destroy more than was counted.
    pub fn doubts(&self) -> Vec<String> {
        let findings = self.verdict.doubts.iter();
        let mut doubts =
            Vec::from_iter(findings.map(|it| self.args.common.language.finding(it).to_string()));
        if self.verdict.lost_on_master.is_some_and(|it| !it.has_slave) {
            doubts.push(self.plain(keys::GUARD_MAY_HAVE_SLAVE, &facts! {}));
        }
        doubts
    }

    /// Fails with the reasons if a check for destroyed data was given up.
    pub fn require_all_checks(&self) -> Result<(), String> {
        let findings = self.verdict.unfinished_checks();
        let reasons =
            findings.map(|finding| self.args.common.language.finding(finding).to_string());
        reasons
            .reduce(|all, reason| format!("{all} {reason}"))
            .map_or(Ok(()), Err)
    }

    /// Returns the one line before the broker starts. It calls the startup harmless only if there
    /// is no warning. `expires` is true if retention will delete files.
    pub fn start(&self, decision: GuardDecision, has_warnings: bool, expires: bool) -> String {
        let (outcome, verdict) = (self.outcome, self.verdict);
        let key = match decision {
            GuardDecision::Accepted if verdict.keeps_data() => keys::GUARD_ACCEPTED_OTHER,
            GuardDecision::Accepted if verdict.only_hides() => keys::GUARD_ACCEPTED_HIDDEN,
            GuardDecision::Accepted if verdict.destruction.is_empty() => keys::GUARD_ACCEPTED_TAIL,
            GuardDecision::Accepted if verdict.destruction.sets_partitions_aside() => {
                keys::GUARD_ACCEPTED_STRAYS
            }
            GuardDecision::Accepted => keys::GUARD_ACCEPTED,
            _ if has_warnings => keys::GUARD_DOUBTFUL,
            _ if verdict.lacks_log_data() && !verdict.awaited_logs.is_empty() => {
                keys::GUARD_REFETCHES
            }
            _ if expires => keys::GUARD_RETENTION,
            _ if outcome.is_limited() => keys::GUARD_LIMITED,
            _ if outcome.end.fails() => keys::GUARD_FAILS,
            _ if outcome.ledger.cut_readable.bytes > 0 => keys::GUARD_EXPENDABLE,
            _ => keys::GUARD_HARMLESS,
        };
        self.first_line(key, facts! {})
    }

    /// Returns the reasons why the broker will hang, or cannot write.
    pub fn outages(&self) -> Vec<String> {
        let findings = self.verdict.outages();
        findings
            .map(|finding| self.args.common.language.finding(finding).to_string())
            .collect()
    }

    /// Returns the warning that `recover` advises a step before the startup, or that the store is
    /// not ready although it may be started.
    pub fn objection(&self, analysis: &Analysis) -> Result<Option<String>, String> {
        let summary = self.assess(analysis)?;
        if matches!(
            summary.action,
            AdvisedAction::Start | AdvisedAction::Unknown
        ) {
            let causes = summary.causes.iter().map(|it| it.sentence.to_string());
            let causes = causes.filter(|_| self.verdict.stops_reader());
            return Ok(causes.reduce(|all, cause| format!("{all} {cause}")));
        }
        let reason = summary.reason().to_string();
        let facts =
            facts! { action = summary.action.as_str(), advice = reason.trim_start().to_owned() };
        let mut parts = vec![self.plain(keys::GUARD_ADVICE, &facts)];
        parts.extend(self.causes(&summary));
        Ok(Some(parts.join(" ")))
    }

    pub fn has_unseen(&self, cause: UnseenCause) -> bool {
        self.unseen.as_ref().is_some_and(|it| it.cause == cause)
    }

    /// Returns what a startup assumes if it does not wait for a leader.
    pub fn condition(&self) -> Option<String> {
        let key = match self.unseen.as_ref()?.cause {
            UnseenCause::HostWentDown => keys::GUARD_HOST_DOWN,
            UnseenCause::VolumeMayHaveMoved => keys::GUARD_HOST_UP,
            _ => return None,
        };
        Some(self.plain(key, &facts! {}))
    }

    /// Returns what a held startup would lose, and how to accept that.
    pub fn hold(&self) -> Hold {
        let lost = self.verdict.lost_on_master.map_or(0, |it| it.messages);
        let key = match (self.verdict.destruction.is_empty(), lost) {
            _ if self.verdict.keeps_data() => keys::GUARD_HELD_OTHER,
            _ if self.verdict.destruction.sets_partitions_aside() => keys::GUARD_HELD_STRAYS,
            _ if self.verdict.only_hides() => keys::GUARD_HELD_HIDDEN,
            (false, _) => keys::GUARD_HELD,
            (true, 0) => keys::GUARD_HELD_MASTER_UNCOUNTED,
            (true, _) => keys::GUARD_HELD_MASTER,
        };
        let mut accept = self.accept(&self.verdict.token());
        if matches!(
            key,
            keys::GUARD_HELD_MASTER | keys::GUARD_HELD_MASTER_UNCOUNTED
        ) {
            let language = self.args.common.language;
            accept = format!("{} {accept}", language.text(keys::GUARD_ACCEPT_IF_REPAIRED));
        }
        Hold {
            lines: vec![self.first_line(key, facts! { n = lost })],
            accept,
        }
    }

    /// Returns what to ask the other nodes, and the hold if none of them leads.
    pub fn awaited_leader(&self, node: String) -> AwaitedLeader {
        let mut confirmation =
            self.plain(keys::GUARD_CONFIRMED, &facts! { logs = self.named_logs() });
        // A leader with a fixed role has not waited for anything, even if its host went down too.
        if self.has_unseen(UnseenCause::HostWentDown) && !self.verdict.awaited_logs.is_empty() {
            let doubt = self.plain(keys::GUARD_LEADER_MAY_LACK, &facts! {});
            confirmation = format!("{confirmation} {doubt}");
        }
        AwaitedLeader {
            node,
            logs: self.awaited_logs.clone(),
            confirmation,
            hold: self.hold_without_leader(),
        }
    }

    /// What the files show comes first, so that its token stays the same after a reboot.
    pub fn hold_without_leader(&self) -> Hold {
        let (verdict, language) = (self.verdict, self.args.common.language);
        let unseen = self
            .unseen
            .as_ref()
            .filter(|_| verdict.awaited_logs.is_empty());
        let has_check = self.args.guard.replica_check.is_some();
        let (key, token) = match unseen {
            Some(unseen) if unseen.cause == UnseenCause::MetadataGone => {
                (keys::GUARD_HELD_METADATA, unseen.token.clone())
            }
            Some(unseen) if has_check => (keys::GUARD_HELD_HOST_DOWN, unseen.token.clone()),
            Some(unseen) => (keys::GUARD_HELD_HOST_DOWN_UNASKED, unseen.token.clone()),
            None => (
                match (verdict.lacks_log_data(), has_check) {
                    (true, true) => keys::GUARD_HELD_LEADER,
                    (true, false) => keys::GUARD_HELD_LEADER_UNASKED,
                    (false, _) => keys::GUARD_HELD_FOLLOWER,
                },
                verdict.token_without_leader(self.outcome),
            ),
        };
        let seconds = self.args.guard.wait_seconds();
        let mut lines = vec![self.first_line(key, facts! { seconds = seconds })];
        let plans = slice::from_ref(&verdict.plan);
        lines.extend(self.causes(&summary(self.outcome, Some(plans), &[], language)));
        if !has_check {
            lines.push(self.plain(keys::GUARD_ADD_REPLICA_CHECK, &facts! {}));
        }
        let invocation = self.invocation(&token);
        // Copying between the nodes stops no expiry.
        lines.extend(match key {
            keys::GUARD_HELD_FOLLOWER => {
                self.step(keys::GUARD_ALL_STEPS, &invocation.command("recover", &[]))
            }
            _ => self.step(
                keys::GUARD_REPAIR_WITHOUT_LEADER,
                &invocation.repair_command_for_all_nodes(),
            ),
        });
        let accept = self.accept(&token);
        Hold { lines, accept }
    }

    fn accept(&self, token: &str) -> String {
        let facts = facts! { token = token.to_owned(), variable = ACCEPT_VARIABLE };
        self.plain(keys::GUARD_ACCEPT, &facts)
    }

    fn destroyed(&self) -> String {
        let destruction = &self.verdict.destruction;
        let kinds = [
            (keys::GUARD_MESSAGES, destruction.user_messages),
            (keys::GUARD_OFFSETS, destruction.committed_offsets),
            (keys::GUARD_METADATA, destruction.metadata_records),
        ];
        let present = kinds.into_iter().filter(|(_, count)| *count > 0);
        let parts = present.map(|(key, count)| self.plain(key, &facts! { n = count }));
        let internal = destruction.internal_records.iter().map(|(topic, count)| {
            self.plain(keys::GUARD_INTERNAL, &facts! { n = *count, topic = topic })
        });
        // They do not decide a hold, and are many, where one log has all topics.
        let is_listed = self.outcome.broker.has_partitions() || destruction.user_messages == 0;
        Vec::from_iter(parts.chain(internal.filter(|_| is_listed)))
            .join(self.args.common.language.text(keys::GUARD_SEPARATOR))
    }

    fn named_logs(&self) -> String {
        let logs = self.awaited_logs.iter();
        let names: Vec<_> = logs.map(|log| log.name.as_str()).collect();
        let (named, more) = names.split_at(names.len().min(MAX_NAMED_LOGS));
        match more.len() {
            0 => named.join(", "),
            n => self.plain(
                keys::REPLICAS_MORE_LOGS,
                &facts! { names = named.join(", "), n = n },
            ),
        }
    }

    /// Searches the plans, and returns the summary that `recover` would print.
    fn assess(&self, analysis: &Analysis) -> Result<Summary, String> {
        let outcome = analysis.outcome(&mut drop).map_err(text_of)?;
        analysis.plans(&mut drop).map_err(text_of)?;
        let invocation = self.invocation(&self.verdict.token());
        let language = self.args.common.language;
        Ok(analysis.with_diagnosis(&outcome, |diagnosed| {
            diagnosed.summary(&[], language, &invocation)
        }))
    }

    fn causes(&self, summary: &Summary) -> Vec<String> {
        let label = self.args.common.language.text(keys::SCREEN_CAUSE);
        let causes = summary.causes.iter();
        Vec::from_iter(causes.map(|cause| format!("{label}: {}", cause.sentence)))
    }

    /// Returns the causes of a held startup, and the commands for this node's role.
    pub fn causes_and_commands(&self, analysis: &Analysis) -> Result<Vec<String>, String> {
        let summary = self.assess(analysis)?;
        let steps = summary.steps.iter().chain(&summary.steps_without_copy);
        let mut commands = steps.flat_map(|step| &step.commands);
        let alone = commands.find(|it| it.subcommand == Some("repair"));
        let alone = alone.filter(|_| summary.action == AdvisedAction::Repair);
        let token = self.verdict.token();
        let from_others = &self.invocation(&token).repair_command_for_all_nodes();
        let from_others = Some(from_others);
        let steps = match self.verdict.other_copy {
            OtherCopy::Exists => vec![
                (keys::GUARD_REPAIR_FROM_OTHERS, from_others),
                (keys::GUARD_REPAIR_WITHOUT_OTHERS, alone),
            ],
            OtherCopy::Possible => vec![
                (keys::GUARD_REPAIR_ONLY_COPY, alone),
                (keys::GUARD_REPAIR_IF_OTHERS, from_others),
            ],
            _ => vec![(keys::GUARD_REPAIR, alone)],
        };
        let mut lines = self.causes(&summary);
        for (key, command) in steps {
            lines.extend(command.into_iter().flat_map(|it| self.step(key, it)));
        }
        if alone.is_none() {
            let recover = self.invocation(&token).command("recover", &[]);
            lines.extend(self.step(keys::GUARD_ALL_STEPS, &recover));
        }
        Ok(lines)
    }

    fn step(&self, key: &str, command: &ShellCommand) -> [String; 2] {
        [self.plain(key, &facts! {}), format!("  {command}")]
    }

    /// Names the same store and options. The paths are absolute, because the operator does not work
    /// in the supervisor's directory.
    fn invocation(&self, token: &str) -> Invocation {
        let option = |[option, value]: &[String; 2]| {
            let value = match option == "--conf" {
                true => absolute(Path::new(value)),
                false => value.clone(),
            };
            (option.clone(), value)
        };
        let options = self.args.common.store_options.as_chunks().0.iter();
        Invocation {
            paths: paths_of(self.args),
            options: options.map(option).collect(),
            is_named_by_settings: names_the_store(
                &self.args.common.store_options,
                &self.args.common.paths,
            ),
            undo_file: format!("undo-{token}.zip"),
            ..Invocation::default()
        }
    }
}

pub fn paths_of(args: &GuardedStore) -> Vec<String> {
    args.common
        .paths
        .iter()
        .map(|path| absolute(path))
        .collect()
}

fn absolute(path: &Path) -> String {
    let absolute = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    absolute.to_string_lossy().into_owned()
}
