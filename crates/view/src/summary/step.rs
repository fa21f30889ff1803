//! One step of an answer in words, and the steps that findings call for.

use super::commands::{broker_commands, has_command};
use super::invocation::{AS_ONLY_COPY, ShellCommand};
use super::names::{name_the_others, subject_of};
use std::collections::BTreeSet;
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::Finding;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::advice::AdvisedAction;

/// This many findings of one kind get a step of their own. The last step names the others.
const MAX_STEPS_OF_A_KIND: usize = 3;

/// One order, with its reason and its commands.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DescribedStep {
    pub sentence: Sentence,
    /// The form for a paragraph without commands. It is empty if the only step starts the broker.
    pub in_prose: Sentence,
    /// The order.
    pub title: Sentence,
    /// The reason.
    pub detail: Sentence,
    /// When the order does not apply, and what to do then. An answer has it among its notes.
    pub otherwise: Sentence,
    pub starts_broker: bool,
    pub purpose: StepPurpose,
    pub commands: Vec<ShellCommand>,
    /// The indexes of the problems that it is for.
    pub problems: Vec<usize>,
}

/// The steps that an incident folder completes or replaces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StepPurpose {
    /// It lists or exports the lost messages.
    SaveLosses,
    Repair,
    Resend,
    #[default]
    Other,
}

impl DescribedStep {
    /// Returns true if the step compares this node with its replicas.
    pub fn compares_nodes(&self) -> bool {
        let mut commands = self.commands.iter();
        commands.any(|command| command.subcommand == Some("replicas"))
    }

    /// Returns true if the step repeats the analysis without any replica.
    pub fn analyses_as_only_copy(&self) -> bool {
        self.commands.iter().any(|command| {
            command.subcommand == Some("recover") && command.to_string().ends_with(AS_ONLY_COPY)
        })
    }

    /// Returns the step for a text that has no commands, and what it says about their placeholders.
    pub(crate) fn split_off_placeholders(&self) -> (Sentence, Sentence) {
        let has_placeholder = self.commands.iter().any(ShellCommand::lacks_version);
        let explains = |it: &Sentence| has_placeholder && it.to_string().contains("VERSION");
        let (explanation, order): (Vec<_>, Vec<_>) =
            self.sentence.clone().sentences().partition(explains);
        let join =
            |parts: Vec<Sentence>| parts.into_iter().fold(Sentence::default(), Sentence::then);
        (join(order), join(explanation))
    }

    pub(super) fn with_reason(self, reason: Sentence) -> Self {
        Self {
            sentence: self.sentence.then(reason.clone()),
            in_prose: self.in_prose.then(reason.clone()),
            detail: self.detail.then(reason),
            ..self
        }
    }
}

/// Returns a step whose order is its first sentence.
pub fn step(
    sentence: Sentence,
    problems: Vec<usize>,
    commands: impl IntoIterator<Item = ShellCommand>,
) -> DescribedStep {
    let (title, detail) = sentence.clone().split_first_sentence();
    DescribedStep {
        title,
        detail,
        in_prose: sentence.clone(),
        sentence,
        problems,
        commands: commands.into_iter().collect(),
        ..DescribedStep::default()
    }
}

/// Returns the steps for each kind of the `findings` of several nodes. A command that two nodes
/// need appears once, and one command covers all partitions of a group.
pub(crate) fn steps_for_findings(findings: &[&Finding], language: Language) -> Vec<DescribedStep> {
    let kind_of = |finding: &Finding| {
        let joint = Language::English.find(&FindingText::JointCommand.key(&finding.id));
        joint.map_or_else(|| finding.id.clone(), str::to_owned)
    };
    let mut kinds: Vec<(String, Vec<&Finding>)> = Vec::new();
    for finding in findings {
        let own = kind_of(finding);
        match kinds.iter_mut().find(|(kind, _)| *kind == own) {
            Some((_, known)) => known.push(finding),
            None => kinds.push((own, vec![finding])),
        }
    }
    let kinds = kinds.into_iter();
    kinds
        .flat_map(|(_, findings)| steps_for_kind(&findings, language))
        .collect()
}

/// Returns the steps for `findings` of one kind. One is enough if its commands have the values of
/// all.
pub(super) fn steps_for_kind(findings: &[&Finding], language: Language) -> Vec<DescribedStep> {
    let has_own_text = findings.iter().any(|finding| !finding.is_item());
    let mut worded: Vec<_> = findings.to_vec();
    worded.retain(|finding| !has_own_text || !finding.is_item());
    // The steps follow the repair, so its counts are the ones that hold.
    let is_recounted = |finding: &Finding| {
        let mut recounts = findings.iter().filter(|other| other.is_after_repair());
        !finding.is_after_repair() && recounts.any(|it| subject_of(it) == subject_of(finding))
    };
    worded.retain(|finding| !is_recounted(finding));
    let has_commands = findings.iter().any(|finding| has_command(finding));
    let is_of_past = findings
        .iter()
        .any(|finding| finding.is(FindingRole::EarlierTruncation));
    let most = if has_commands || is_of_past {
        1
    } else {
        MAX_STEPS_OF_A_KIND
    };
    // An internal topic has no step.
    worded.retain(|it| !is_of_past || !step_for(it, language).sentence.is_empty());
    let widened = is_of_past.then(|| with_common_period(&worded));
    let worded = widened.as_ref().map_or(worded, |all| all.iter().collect());
    let (mut steps, mut others) = (Vec::<DescribedStep>::new(), Vec::new());
    let mut wordings = BTreeSet::new();
    for finding in worded {
        let own = step_for(finding, language);
        if own.sentence.is_empty() || steps.iter().any(|known| known.sentence == own.sentence) {
            continue;
        }
        let subject = subject_of(finding).unwrap_or_default();
        wordings.insert(own.title.to_string().replace(subject, ""));
        if steps.len() < most {
            steps.push(own);
        } else {
            others.extend(subject_of(finding));
        }
    }
    let last = steps.pop().map(|last| {
        // The values in the first order, such as a number of queues, would harm the others.
        let same = match has_commands && wordings.len() > 1 {
            true => keys::FIX_SAME_WITH_OWN_VALUES,
            false => keys::FIX_SAME,
        };
        let others = name_the_others(same, &last.sentence, others.into_iter(), language);
        let subjects = BTreeSet::from_iter(findings.iter().map(|it| subject_of(it)));
        let commanded = findings
            .iter()
            .filter(|it| has_command(it) && !it.is_after_repair());
        let has_more = BTreeSet::from_iter(commanded.map(|it| &it.scopes)).len() > subjects.len();
        let scope = has_more.then(|| language.sentence(keys::FIX_COMMANDS_COVER, &facts! {}));
        DescribedStep {
            commands: broker_commands(findings.iter().copied()),
            ..last.with_reason(others.then(scope.unwrap_or_default()))
        }
    });
    steps.extend(last);
    steps
}

/// Gives each of the `findings` the period that covers those of all, because one step names them
/// together. A side that one of them lacks is open.
fn with_common_period(findings: &[&Finding]) -> Vec<Finding> {
    let times = |name| {
        findings
            .iter()
            .map(move |it| it.facts.get(name)?.as_number())
    };
    let since = times("since").min().flatten();
    let until = times("restarted").try_fold(i64::MIN, |last, time| Some(last.max(time?)));
    let widen = |finding: &&Finding| {
        let mut finding = (*finding).clone();
        for (name, time) in [("since", since), ("restarted", until)] {
            finding.facts.remove(name);
            (finding.facts).extend(time.map(|time| (name.into(), time.into())));
        }
        finding
    };
    findings.iter().map(widen).collect()
}

fn step_for(finding: &Finding, language: Language) -> DescribedStep {
    let kinds = [FindingText::Restore, FindingText::Next, FindingText::Fix];
    // The full text of such a finding says what to do. That of any other would only repeat it.
    let says_what_to_do = AdvisedAction::for_finding(finding).is_some() || finding.blocks_startup();
    let own = [FindingText::Full].into_iter().filter(|_| says_what_to_do);
    let kinds: Vec<_> = kinds.into_iter().chain(own).collect();
    let text = |kinds| language.finding_text(kinds, finding).unwrap_or_default();
    DescribedStep {
        otherwise: text(&[FindingText::Otherwise]),
        ..step(without_referral(text(&kinds)), Vec::new(), [])
    }
}

/// Leaves out where a cure that `explain` shares sends the reader to this very answer.
fn without_referral(text: Sentence) -> Sentence {
    let refers = |sentence: &Sentence| sentence.to_string().contains("storescope recover PATH");
    let own = text.sentences().filter(|sentence| !refers(sentence));
    own.fold(Sentence::default(), Sentence::then)
}
