//! Keeps the released names in `planner` working; see `docs/development/library.md`.

pub(crate) mod plans {
    use crate::broker::RecoveryOptions;
    use crate::input;
    use crate::model::result::plan::Plan;
    use crate::store::{Store, StorePath};

    /// The data directory that the shell script for a repair plan copies and edits.
    pub struct RepairScriptDirectory<'s> {
        /// The directory's folder in the input, if the store was joined from several directories.
        pub folder: Option<&'s StorePath>,
        pub files: &'s Store,
        /// The plan, with the settings that point into a copy of this directory.
        pub plan: Plan,
    }

    /// Returns the directory that a plan changes. It is an error if the store was joined from
    /// several directories and the plan's edits do not single out one; `operations::copy_layout`
    /// covers that.
    pub fn repair_script_directory<'s>(
        store: &'s Store,
        options: &RecoveryOptions,
        plan: &Plan,
    ) -> Result<RepairScriptDirectory<'s>, String> {
        let mut plan = plan.clone();
        match changed_directories(store, &plan).as_slice() {
            [] => Ok(RepairScriptDirectory {
                folder: None,
                files: store,
                plan,
            }),
            [(folder, files)] => {
                let analyzer = input::model_for(store, options).impact_analyzer();
                plan.paths = analyzer
                    .map_or_else(Vec::new, |analyzer| analyzer.path_settings(files, options));
                Ok(RepairScriptDirectory {
                    folder: Some(folder),
                    files,
                    plan,
                })
            }
            several => {
                let folders: Vec<&str> =
                    several.iter().map(|(folder, _)| folder.as_str()).collect();
                Err(format!(
                    "this plan changes several log directories: {}",
                    folders.join(", ")
                ))
            }
        }
    }

    /// Returns the directories of a joined store in which `plan` edits a folder, or all of them if
    /// there is no such directory. The list is empty if the store was not joined.
    fn changed_directories<'s>(store: &'s Store, plan: &Plan) -> Vec<&'s (StorePath, Store)> {
        let edited_folders: Vec<StorePath> = plan
            .steps()
            .filter_map(|step| step.path()?.as_str().split('/').next())
            .map(StorePath::new)
            .collect();
        let changed: Vec<_> = store
            .directories
            .iter()
            .filter(|(_, files)| edited_folders.iter().any(|folder| files.is_dir(folder)))
            .collect();
        if changed.is_empty() {
            store.directories.iter().collect()
        } else {
            changed
        }
    }
}

pub(crate) mod assessment {
    use crate::broker::{RecoveryOptions, RecoveryResult};
    use crate::lab::{OtherVersions, SimulationError};
    use crate::model::Progress;
    use crate::model::result::losses::Loss;
    use crate::model::result::plan::Plan;
    use crate::planner::assessment::{AssessmentScope, assess};
    use crate::store::Store;

    pub fn evaluate_repair_plans(
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        scope: AssessmentScope,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, SimulationError> {
        let other_versions = OtherVersions::without_startups(&started.outcome.candidates);
        assess(
            store,
            started,
            options,
            scope,
            other_versions,
            visit,
            progress,
        )
    }

    /// Returns the plans worth offering, best first, after reading the entire log. They always
    /// include starting the store unchanged.
    pub fn find_plans(
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, SimulationError> {
        let scope = AssessmentScope {
            whole_log: true,
            faster_plans: true,
            ..AssessmentScope::default()
        };
        evaluate_repair_plans(store, started, options, scope, &mut drop, progress)
    }
}
