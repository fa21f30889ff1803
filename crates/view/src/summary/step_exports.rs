//! Reads the `export` commands of the steps, so that the page saves the files that they would.

use super::invocation::ShellCommand;
use super::step::DescribedStep;
use crate::browse::message_export::{ExportRequest, MessageExport};
use crate::browse::message_filter::FilterFields;
use storescope_language::escape::shell_word;

/// The file that a command of a step writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepExport {
    pub command: ShellCommand,
    pub file: String,
    pub export: MessageExport,
    /// The exports of earlier steps whose messages it leaves out.
    pub earlier: Vec<MessageExport>,
}

/// Returns the exports of all `steps`, apart from those that only the command line can make.
pub fn step_exports(steps: &[DescribedStep], fields: FilterFields) -> Vec<StepExport> {
    let mut exports = Vec::new();
    let mut is_repaired = false;
    for command in steps.iter().flat_map(|step| &step.commands) {
        // After a repair in place, the same path is the repaired store.
        is_repaired |= command.subcommand == Some("repair");
        exports.extend(read_export(command, is_repaired, &exports, fields));
    }
    exports
}

fn read_export(
    command: &ShellCommand,
    is_repaired: bool,
    before: &[StepExport],
    fields: FilterFields,
) -> Option<StepExport> {
    let file = command.exported_file()?.to_owned();
    let values = |option| (command.words.iter()).filter_map(move |word| word.strip_prefix(option));
    let request = ExportRequest {
        filters: values("--filter ").map(unquoted).collect::<Option<_>>()?,
        only_lost: values("--lost").next().is_some(),
        is_after_repair: is_repaired || command.is_after_repair(),
    };
    let earlier = values("--except ").map(|file| {
        let step = before.iter().find(|step| step.file == file)?;
        Some(step.export.clone())
    });
    Some(StepExport {
        command: command.clone(),
        export: request.parse(fields).ok()?.0,
        earlier: earlier.collect::<Option<_>>()?,
        file,
    })
}

/// Reverses [`shell_word`], unless the shell would have to run a command for that.
fn unquoted(word: &str) -> Option<String> {
    let inner = word.strip_prefix('\'').and_then(|it| it.strip_suffix('\''));
    let text = inner.unwrap_or(word).replace(r"'\''", "'");
    (shell_word(&text) == word).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::super::{Invocation, step};
    use super::*;
    use crate::browse::message_filter::{RECORD_FIELDS, parse};
    use storescope_language::Sentence;

    #[test]
    fn an_export_follows_its_filters_the_repair_and_the_earlier_files() {
        let filter = "topic:it's offset:24..";
        let option = format!("--filter {}", shell_word(filter));
        let commands = [
            ("export", &["--lost -o stray.jsonl"][..]),
            ("export", &["--znodes -o znodes.sh"]),
            ("export", &["--except unknown.jsonl", "-o other.jsonl"]),
            ("repair", &[]),
            (
                "export",
                &[&option, "--except stray.jsonl", "-o aborted.jsonl"],
            ),
        ];
        let commands = commands.map(|(name, options)| Invocation::default().command(name, options));
        let steps = [step(Sentence::default(), Vec::new(), commands)];
        let [stray, aborted] = &step_exports(&steps, RECORD_FIELDS)[..] else {
            panic!("not two exports");
        };
        assert_eq!(
            [&stray.file, &aborted.file],
            ["stray.jsonl", "aborted.jsonl"]
        );
        assert!(stray.export.selections[0].only_lost && !stray.export.is_after_repair);
        let selection = &aborted.export.selections[0];
        assert!(!selection.only_lost && aborted.export.is_after_repair);
        assert_eq!(selection.filter, parse(filter, RECORD_FIELDS).filter);
        assert_eq!(aborted.earlier, std::slice::from_ref(&stray.export));
    }
}
