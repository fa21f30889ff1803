//! Builds the commands of the broker's own tools that a step needs.

use super::invocation::ShellCommand;
use std::collections::{BTreeMap, BTreeSet};
use storescope_language::escape::shell_word;
use storescope_language::{FindingText, Language, sentence};
use storescope_model::{Facts, Finding};

/// The word of a [`FindingText::JointCommand`] that the parts replace.
const PARTS: &str = "{parts}";

type Words = Vec<String>;

/// Returns the commands for `findings`, each once and in their order. Findings that share a joint
/// command, such as those of one group, get only that.
pub(super) fn broker_commands<'f>(
    findings: impl Iterator<Item = &'f Finding>,
) -> Vec<ShellCommand> {
    let mut seen = BTreeSet::new();
    let mut commands: Vec<Gathered> = Vec::new();
    let mut index_of_joint: BTreeMap<Words, usize> = BTreeMap::new();
    for finding in findings {
        let Some(single) = command_for(finding).filter(|words| seen.insert(words.clone())) else {
            continue;
        };
        let prior = fill_command(FindingText::PriorCommand, finding);
        if let Some(single) = prior.filter(|words| seen.insert(words.clone())) {
            commands.push(Gathered {
                single,
                joint: Words::new(),
                parts: Vec::new(),
            });
        }
        let joint = fill_command(FindingText::JointCommand, finding).unwrap_or_default();
        let part = fill_command(FindingText::CommandPart, finding).filter(|_| !joint.is_empty());
        let index = match part {
            Some(_) => *index_of_joint
                .entry(joint.clone())
                .or_insert(commands.len()),
            None => commands.len(),
        };
        match commands.get_mut(index) {
            Some(known) => known.parts.extend(part),
            None => commands.push(Gathered {
                single,
                joint,
                parts: part.into_iter().collect(),
            }),
        }
    }
    commands.into_iter().map(Gathered::into_command).collect()
}

/// Returns true if the broker has a command for `finding`, and the finding has all its values.
pub(super) fn has_command(finding: &Finding) -> bool {
    command_for(finding).is_some()
}

/// The findings that one command is for.
struct Gathered {
    /// The command for the first finding alone.
    single: Words,
    joint: Words,
    parts: Vec<Words>,
}

impl Gathered {
    fn into_command(self) -> ShellCommand {
        let words = if self.parts.len() > 1 {
            let around_parts: Vec<&[String]> = self.joint.split(|word| word == PARTS).collect();
            around_parts.join(self.parts.concat().as_slice())
        } else {
            self.single
        };
        ShellCommand::of_tool(words)
    }
}

fn command_for(finding: &Finding) -> Option<Words> {
    fill_command(FindingText::Command, finding)
        .or_else(|| fill_command(FindingText::OlderCommand, finding))
}

/// Returns the words of the finding's text of this `kind`, with its values quoted for a shell. No
/// argument can hold a NUL, and without it the command would name something else.
fn fill_command(kind: FindingText, finding: &Finding) -> Option<Words> {
    let template = Language::English.find(&kind.key(&finding.id))?;
    let template = sentence::resolve_optional_parts(template, &finding.facts);
    let fill = |word: &str| {
        if word == PARTS {
            return Some(word.to_owned());
        }
        let mut values = Facts::new();
        for slot in sentence::slots(word) {
            let value = finding.facts.get(slot)?.to_string();
            if value.contains('\0') {
                return None;
            }
            values.insert(slot.to_owned().into(), shell_word(&value).into());
        }
        Some(sentence::fill(word, &values, Language::English).to_string())
    };
    template.split(' ').map(fill).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::Severity;
    use storescope_model::facts;

    #[test]
    fn a_finding_gets_the_command_whose_values_it_has() {
        let command = |own: Facts| {
            let mut facts = facts! { group = "g", topic = "t", queueId = 1 };
            facts.extend(own);
            let finding = Finding::new("positions-beyond", Severity::Warning, None, facts);
            command_for(&finding).map(|words| words.join(" "))
        };
        let newer = command(facts! { resetTo = 7 }).unwrap();
        assert!(newer.ends_with("-g g -t t -q 1 -s now -o 7"), "{newer}");
        let older = command(facts! { force = "false" }).unwrap();
        assert!(older.ends_with("-g g -t t -s now -f false"), "{older}");
        assert_eq!(command(facts! {}), None);
        assert_eq!(command(facts! { resetTo = 7, group = "g\0" }), None);
    }

    #[test]
    fn a_broker_that_cannot_describe_its_producers_is_told_which_to_abort() {
        let command = |own: Facts| {
            let mut facts = facts! { topic = "t", partition = 0, offset = 7, producer = 9 };
            facts.extend(own);
            let finding = Finding::new("k-marker-lost", Severity::Warning, None, facts);
            command_for(&finding).unwrap().join(" ")
        };
        assert!(command(facts! {}).ends_with("--partition 0 --start-offset 7"));
        let older = command(facts! { producerEpoch = 2, coordinatorEpoch = 3 });
        let expected = "--partition 0 --producer-id 9 --producer-epoch 2 --coordinator-epoch 3";
        assert!(older.ends_with(expected), "{older}");
    }
}
