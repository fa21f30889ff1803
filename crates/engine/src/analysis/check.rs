//! Searches the store for damage, and adds the findings on which the advice rests.

use super::Analysis;
use crate::operations;
use storescope_model::Progress;
use storescope_model::broker::BadRequest;
use storescope_model::result::check_report::CheckReport;
use storescope_view::text;

impl Analysis {
    /// Announces a check, so that the scans before it keep what it needs of each record.
    pub fn expect_check(&self) {
        let mut files = self.store().files();
        if let Some(memo) = files.find_map(|(_, file)| file.memo(&(0..0))) {
            memo.expect_replay();
        }
    }

    /// Reads the entire store and reports all damage, including damage that startup does not look
    /// for.
    pub fn damage(&self, progress: &mut dyn FnMut(Progress)) -> Result<&CheckReport, BadRequest> {
        let outcome = &self.startup(progress)?.outcome;
        let search =
            || operations::check_store_with_outcome(self.store(), &self.options, outcome, progress);
        self.answers
            .damage
            .get_or_init(search)
            .as_ref()
            .map_err(Clone::clone)
    }

    /// Returns the [`Self::damage`], after the findings from opening the store.
    pub(crate) fn findings_about_files(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest> {
        let mut report = self.damage(progress)?.clone();
        let from_opening = self.opened.findings.iter().cloned();
        report.findings.splice(0..0, from_opening);
        Ok(report)
    }

    /// Returns the [`Self::damage`] with the advice, the findings on which it rests, and those from
    /// opening the store. If the advice is to repair, configure or restore, there is at least one
    /// warning or error.
    pub fn check(&self, progress: &mut dyn FnMut(Progress)) -> Result<CheckReport, BadRequest> {
        let mut report = self.findings_about_files(progress)?;
        let outcome = self.outcome(progress)?;
        // The damage is reported even without plans. If a read failed for them, the outcome has a
        // finding that says so.
        let problems = self.with_diagnosis(&outcome, |diagnosed| {
            diagnosed
                .diagnosis
                .add_reasons_to(&outcome, diagnosed.plans, &mut report.findings);
            text::fill_finding_sentences(&mut report.findings);
            diagnosed.stated_problems(&report.findings)
        });
        Ok(CheckReport {
            losses: outcome.losses,
            advice: outcome.advice,
            problems: Some(problems),
            ..report
        })
    }
}
