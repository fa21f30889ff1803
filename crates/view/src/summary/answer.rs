//! The structure of every answer, for one store and for a cluster. It says each sentence once.

use super::{DescribedStep, ListedCause, Summary, join_sentences, step};
use crate::Tone;
use crate::diagram::pin::tone_among;
use crate::navigation::route::Route;
use std::collections::BTreeSet;
use std::mem::take;
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// The parts of an answer, each worded without regard to the others.
pub struct Answer {
    pub action: AdvisedAction,
    pub tone: Tone,
    pub headline: Sentence,
    pub causes: Vec<ListedCause>,
    /// The most important comes first, and is the one that is asked.
    pub questions: Vec<OpenQuestion>,
    pub steps: Vec<DescribedStep>,
    /// What to do without the copy on which the steps rely.
    pub steps_without_copy: Vec<DescribedStep>,
    pub notes: Vec<Sentence>,
}

/// A premise of the steps that only the operator can settle.
pub struct OpenQuestion {
    pub id: String,
    /// One sentence with the assumption, and then what to do otherwise.
    pub text: DescribedStep,
    /// The premise as a question for yes or no.
    pub ask: Sentence,
    pub assumes_yes: bool,
    pub other_answer: OtherAnswer,
    pub other_premise: Option<OtherPremise>,
}

/// The premise under which to analyse again if an assumption is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OtherPremise {
    /// The data has this many copies.
    Replicas(u32),
    /// The node with this ID will never return.
    Gone(String),
    HostsStayedUp,
    /// There is no backup, as with `--backup none`.
    NoBackup,
}

/// What becomes of the steps if an assumption is wrong.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OtherAnswer {
    Replaces,
    Amends,
    /// The steps without a copy apply.
    LacksCopy,
}

/// The question of an answer, for a view that can show the steps for either reply.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    id: String,
    other_premise: Option<OtherPremise>,
    pub question: Sentence,
    /// The reply that [`Summary::steps`] assume.
    pub assumes_yes: bool,
    pub other_steps: Vec<DescribedStep>,
}

impl Choice {
    /// Returns true if [`Self::other_steps`] apply.
    pub fn is_denied_in(&self, route: &Route) -> bool {
        route.answers.denied.contains(&self.id)
    }

    /// Returns `route` with the reply. If the analysis can be repeated under the other premise, the
    /// reply sets that, so that every view and export follows it.
    pub fn route_with_reply(&self, route: &Route, is_yes: bool, can_analyse_again: bool) -> Route {
        let mut next = route.clone();
        next.answers.denied.remove(&self.id);
        // The question stays if the broker cannot serve without a backup, so it is denied as well.
        if self.other_premise == Some(OtherPremise::NoBackup) && can_analyse_again {
            next.asked.has_no_backup = !is_yes;
        }
        match &self.other_premise {
            _ if is_yes == self.assumes_yes => {}
            Some(OtherPremise::HostsStayedUp) => next.answers.cluster.hosts_stayed_up = true,
            Some(OtherPremise::Gone(id)) if can_analyse_again => {
                next.answers.cluster.gone.insert(id.clone());
            }
            Some(OtherPremise::Replicas(copies)) if can_analyse_again => {
                next.asked.replicas = Some(*copies);
            }
            _ => next.answers.denied.extend([self.id.clone()]),
        }
        next
    }
}

impl OpenQuestion {
    fn choice(&self, steps: &[DescribedStep], without_copy: &[DescribedStep]) -> Choice {
        let (_, otherwise) = self.text.sentence.clone().split_first_sentence();
        let otherwise = step(otherwise, Vec::new(), self.text.commands.clone());
        Choice {
            id: self.id.clone(),
            other_premise: self.other_premise.clone(),
            question: self.ask.clone(),
            assumes_yes: self.assumes_yes,
            other_steps: match self.other_answer {
                OtherAnswer::LacksCopy if !without_copy.is_empty() => without_copy.to_vec(),
                OtherAnswer::LacksCopy | OtherAnswer::Replaces => vec![otherwise],
                OtherAnswer::Amends => [&[otherwise], steps].concat(),
            },
        }
    }
}

impl Answer {
    /// Leaves out what an earlier part has said. The other questions, and the cases in which a step
    /// does not apply, become notes.
    pub(crate) fn into_summary(mut self, language: Language) -> Summary {
        let mut said = Said::default();
        said.only_new(self.headline.clone());
        self.causes.sort_by_key(|cause| cause.is_downtime);
        let own = |cause: &ListedCause| (cause.costs.tone, cause.is_downtime);
        let all: Vec<_> = self.causes.iter().map(own).collect();
        for cause in &mut self.causes {
            cause.costs.tone = tone_among(own(cause), all.iter().copied());
            let (own, rest) = take(&mut cause.sentence).split_first_sentence();
            said.only_new(own.clone());
            cause.sentence = own.then(said.only_new(rest));
        }
        let asked = self.questions.first();
        let question = asked.map(|first| first.text.in_prose.clone());
        said.only_new(question.clone().unwrap_or_default());
        let further = self.questions.iter().skip(1);
        let further = further.map(|other| other.text.in_prose.clone().split_first_sentence().1);
        let exceptions: Vec<_> = self.steps.iter().map(|it| it.otherwise.clone()).collect();
        let steps = said.only_new_steps(self.steps);
        let steps_without_copy = Said::default().only_new_steps(self.steps_without_copy);
        let notes = exceptions.into_iter().chain(further).chain(self.notes);
        let notes = notes.map(|note| said.only_new(note));
        Summary {
            action: self.action,
            tone: self.tone,
            headline: self.headline,
            lead: "",
            branches: question,
            choice: asked.map(|first| first.choice(&steps, &steps_without_copy)),
            cause: join_causes(&self.causes, language),
            causes: self.causes,
            pins: Vec::new(),
            other_costs: None,
            further_costs: None,
            conditions: notes.filter(|note| !note.is_empty()).collect(),
            questions: self.questions.into_iter().map(|it| it.text).collect(),
            fix: join_sentences(steps.iter().map(|step| step.in_prose.clone())),
            steps,
            steps_without_copy,
            is_fix_export: false,
            is_past: false,
            is_hypothetical: false,
            options: Vec::new(),
            lost: 0,
            is_lower_bound: false,
            numbers: Vec::new(),
            warnings: Vec::new(),
            basis: Sentence::default(),
        }
    }
}

/// The sentences that an answer already has.
#[derive(Default)]
struct Said(BTreeSet<String>);

impl Said {
    /// Returns the sentences of `text` that have not been said, and remembers them.
    fn only_new(&mut self, text: Sentence) -> Sentence {
        let sentences = text.sentences();
        let new = sentences.filter(|sentence| self.0.insert(sentence.to_string().trim().into()));
        new.fold(Sentence::default(), Sentence::then)
    }

    /// Joins the steps that give the same order, and gives each reason once.
    fn only_new_steps(&mut self, steps: Vec<DescribedStep>) -> Vec<DescribedStep> {
        let mut kept: Vec<DescribedStep> = Vec::new();
        for step in steps {
            let (order, reason) = step.sentence.clone().split_first_sentence();
            self.only_new(order.clone());
            let reason = self.only_new(reason);
            if let Some(same) = kept.iter_mut().find(|known| known.title == step.title) {
                same.absorb(step, reason);
                continue;
            }
            let in_prose = step.in_prose.clone().first_sentence();
            let in_prose = if reason == step.detail {
                step.in_prose
            } else {
                in_prose.then(reason.clone())
            };
            kept.push(DescribedStep {
                sentence: order.then(reason.clone()),
                in_prose,
                detail: reason,
                ..step
            });
        }
        kept
    }
}

impl DescribedStep {
    fn absorb(&mut self, other: Self, reason: Sentence) {
        *self = take(self).with_reason(reason);
        self.problems.extend(other.problems);
        self.problems.sort_unstable();
        self.problems.dedup();
        for command in other.commands {
            if !self.commands.contains(&command) {
                self.commands.push(command);
            }
        }
    }
}

/// Joins the causes, with numbers if there are several.
fn join_causes(causes: &[ListedCause], language: Language) -> Option<Sentence> {
    let numbered = |(n, cause): (usize, &ListedCause)| {
        let number = language.sentence(keys::OPTION_NUMBER, &facts! { n = n });
        let number = Some(number).filter(|_| causes.len() > 1);
        number.unwrap_or_default().then(cause.sentence.clone())
    };
    join_sentences((1..).zip(causes).map(numbered))
}
