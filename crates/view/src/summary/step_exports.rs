//! Resolves the exports of a list of steps, so that the page saves the files that their commands
//! would.

use super::command_effect::{CommandEffect, FileExport};
use super::step::DescribedStep;
use crate::browse::message_export::{ExportRequest, MessageExport};
use crate::browse::message_filter::FilterFields;

/// The file that a command of a step writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepExport {
    pub file: String,
    /// The index of the node that has the messages, if the steps are for a cluster.
    pub node: Option<usize>,
    pub export: MessageExport,
    /// The exports of earlier steps whose messages it leaves out.
    pub earlier: Vec<StepExport>,
}

/// Returns the exports of all `steps`, apart from those that only the command line can make.
pub fn step_exports(steps: &[DescribedStep], fields: FilterFields) -> Vec<StepExport> {
    let mut exports = Vec::new();
    let mut is_repaired = false;
    for command in steps.iter().flat_map(|step| &step.commands) {
        match &command.effect {
            // After a repair in place, the same path is the repaired store.
            Some(CommandEffect::Repair { .. }) => is_repaired = true,
            Some(CommandEffect::Export(export)) => {
                exports.extend(resolve(export, is_repaired, &exports, fields));
            }
            Some(CommandEffect::Znodes { .. }) | None => {}
        }
    }
    exports
}

fn resolve(
    export: &FileExport,
    is_repaired: bool,
    before: &[StepExport],
    fields: FilterFields,
) -> Option<StepExport> {
    let request = ExportRequest {
        is_after_repair: is_repaired || export.request.is_after_repair,
        ..export.request.clone()
    };
    let earlier = |file: &String| before.iter().find(|step| step.file == *file).cloned();
    Some(StepExport {
        file: export.file.clone(),
        node: export.node,
        export: request.parse(fields).ok()?.0,
        earlier: export.except.iter().map(earlier).collect::<Option<_>>()?,
    })
}

#[cfg(test)]
mod tests {
    use super::super::{Invocation, ShellCommand, step};
    use super::*;
    use crate::browse::message_filter::{RECORD_FIELDS, parse};
    use storescope_language::Sentence;

    #[test]
    fn an_export_follows_its_filters_the_repair_and_the_earlier_files() {
        let (invocation, filter) = (Invocation::default(), "topic:it's offset:24..");
        let export = |request, file, except: &[&str]| {
            let mut command = invocation.export_command(request, file);
            command.leave_out(&Vec::from_iter(except.iter().map(ToString::to_string)));
            command
        };
        let filtered = ExportRequest::matching([filter.to_owned()]);
        let commands = [
            export(ExportRequest::lost(), "stray.jsonl", &[]),
            invocation.znodes_command("znodes.sh"),
            export(ExportRequest::default(), "other.jsonl", &["unknown.jsonl"]),
            ShellCommand {
                effect: Some(CommandEffect::Repair { plan: 0 }),
                ..invocation.repair_command(None, &[])
            },
            export(filtered, "aborted.jsonl", &["stray.jsonl"]),
        ];
        assert_eq!(
            commands[4].to_string(),
            r"storescope export STORE --filter 'topic:it'\''s offset:24..' --except stray.jsonl -o aborted.jsonl"
        );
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
        assert_eq!(aborted.earlier, std::slice::from_ref(stray));
    }
}
