//! The structure of every answer, for one store and for a cluster. It says each sentence once.

use super::{DescribedStep, ListedCause, Summary, join_sentences};
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::result::advice::AdvisedAction;
use crate::view_model::Tone;
use std::collections::BTreeSet;
use std::mem::take;

/// The parts of an answer, each worded without regard to the others.
pub(crate) struct Answer {
    pub action: AdvisedAction,
    pub tone: Tone,
    pub headline: Sentence,
    pub causes: Vec<ListedCause>,
    /// The most important comes first, and is the one that is asked.
    pub questions: Vec<DescribedStep>,
    pub steps: Vec<DescribedStep>,
    pub notes: Vec<Sentence>,
}

impl Answer {
    /// Leaves out what an earlier part has said. The other questions, and the cases in which a step
    /// does not apply, become notes.
    pub fn into_summary(mut self, language: Language) -> Summary {
        let mut said = Said::default();
        said.only_new(self.headline.clone());
        self.causes.sort_by_key(|cause| cause.is_downtime);
        for cause in &mut self.causes {
            let (own, rest) = take(&mut cause.sentence).split_first_sentence();
            said.only_new(own.clone());
            cause.sentence = own.then(said.only_new(rest));
        }
        let question = self.questions.first().map(|first| first.in_prose.clone());
        let further = self.questions.iter().skip(1);
        let further = further.map(|other| other.in_prose.clone().split_first_sentence().1);
        let exceptions: Vec<_> = self.steps.iter().map(|it| it.otherwise.clone()).collect();
        let steps = said.only_new_steps(self.steps);
        let notes = further.chain(exceptions).chain(self.notes);
        let notes = notes.map(|note| said.only_new(note));
        Summary {
            action: self.action,
            tone: self.tone,
            headline: self.headline,
            lead: "",
            branches: question,
            cause: join_causes(&self.causes, language),
            causes: self.causes,
            pins: Vec::new(),
            other_costs: None,
            further_costs: None,
            conditions: notes.filter(|note| !note.is_empty()).collect(),
            questions: self.questions,
            fix: join_sentences(steps.iter().map(|step| step.in_prose.clone())),
            steps,
            steps_without_copy: Vec::new(),
            is_fix_export: false,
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
pub(super) struct Said(BTreeSet<String>);

impl Said {
    /// Returns the sentences of `text` that have not been said, and remembers them.
    pub fn only_new(&mut self, text: Sentence) -> Sentence {
        let sentences = text.sentences();
        let new = sentences.filter(|sentence| self.0.insert(sentence.to_string().trim().into()));
        new.fold(Sentence::default(), Sentence::then)
    }

    /// Joins the steps that give the same order, and gives each reason once.
    pub fn only_new_steps(&mut self, steps: Vec<DescribedStep>) -> Vec<DescribedStep> {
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
