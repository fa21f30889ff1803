//! Finds what the survey shows to be wrong in the segments that a startup serves unchanged, where
//! no lost record shows it. `check` lists the same findings.

use crate::analysis::batch_limits::padding_finding;
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::check::check_batches;
use crate::format::layout::{self, DirSuffix, NO_SUFFIX};
use crate::ids;
use crate::survey::runs::SegmentSurvey;
use crate::survey::segments::InputSegment;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Finding;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::edit::Edit;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::check_report::CheckTotals;
use storescope_model::result::plan::Repair;

#[derive(Default)]
pub(super) struct KeptFaults {
    /// The first finding of each kind in each partition.
    findings: BTreeMap<(StorePath, String), Finding>,
    /// The files whose deletion makes startup rebuild the wrong indexes.
    to_rebuild: BTreeSet<StorePath>,
}

impl KeptFaults {
    /// The losses explain the damage in the `damaged` partitions. The `mismatched` offset indexes
    /// may be all that shows a segment to be short, so they are not rebuilt.
    pub fn find(
        trial: &SimulatedStartup<'_>,
        loaded: &LoadedBroker,
        damaged: &BTreeSet<StorePath>,
        mismatched: &BTreeSet<StorePath>,
    ) -> Result<Self, ReadError> {
        let mut faults = Self::default();
        let is_served = |log: &&ServedPartition| {
            !log.is_stray
                && log.name.mark == DirSuffix::None
                && !loaded.history.retired.contains(&log.dir)
        };
        let unedited = |path: &StorePath| {
            let (input, edited) = trial.examined.get(path).zip(trial.edited.get(path))?;
            Rc::ptr_eq(input, edited).then_some(input)
        };
        for log in loaded.partitions.iter().filter(is_served) {
            for (base, served) in &log.segments {
                let path = served.path();
                let Some(file) = unedited(&path).filter(|file| file.size() == served.size) else {
                    continue;
                };
                let segment = InputSegment::new(trial.examined, &path, file);
                let survey = segment.survey(loaded.policy.read_mode)?;
                let mut found = FindingCollector::default();
                if !is_in_order(&segment, &survey) && !damaged.contains(&log.dir) {
                    check_batches(&segment, &mut CheckTotals::default(), &mut found)?;
                }
                let index = layout::segment_file_path(&log.dir, *base, layout::INDEX, NO_SUFFIX);
                if is_in_order(&segment, &survey)
                    && !log.reindexed.contains(base)
                    && !mismatched.contains(&index)
                {
                    for entry in &survey.indexes.as_ref().map_err(Clone::clone)?.wrong {
                        let wrong = entry.path(&log.dir, *base);
                        if unedited(&wrong).is_some() && faults.to_rebuild.insert(wrong) {
                            entry.report(&path, *base, &mut found);
                        }
                    }
                }
                let padding =
                    padding_finding(trial.examined, &segment, trial.asked, &loaded.policy)?;
                faults.add(&log.dir, found.finish().into_iter().chain(padding));
            }
        }
        Ok(faults)
    }

    fn add(&mut self, dir: &StorePath, findings: impl Iterator<Item = Finding>) {
        // The plan has a note about outdated fillers.
        let is_own = |it: &Finding| it.place.is_some() && it.id != ids::K_OUTDATED_FILLER;
        for finding in findings.filter(is_own) {
            let key = (dir.clone(), finding.id.clone());
            self.findings.entry(key).or_insert(finding);
        }
    }

    /// Returns the repair that makes startup rebuild the wrong indexes. It does so only for a
    /// segment without an offset index.
    pub fn index_repair(&self) -> Option<Repair> {
        let with_offset_index = self.to_rebuild.iter().flat_map(|path| {
            let base = layout::offset_from_name(path.name()).unwrap_or(0);
            let index = layout::segment_file_path(&path.parent(), base, layout::INDEX, NO_SUFFIX);
            [index, path.clone()]
        });
        let paths = BTreeSet::from_iter(with_offset_index);
        let edits = Vec::from_iter(paths.into_iter().map(Edit::delete));
        (!edits.is_empty()).then(|| Repair::new(ids::REPAIR_WRONG_INDEXES, edits))
    }

    pub fn into_findings(self) -> impl Iterator<Item = Finding> {
        self.findings.into_values()
    }
}

/// Returns true if a segment has only intact batches, whose offsets ascend from its base offset.
fn is_in_order(segment: &InputSegment, survey: &SegmentSurvey) -> bool {
    let ascending = survey.runs().try_fold(segment.base, |next, run| {
        (next <= run.first.base).then_some(run.last.last.saturating_add(1))
    });
    ascending.is_some() && !survey.has_damage() && survey.end() == segment.file.size()
}
