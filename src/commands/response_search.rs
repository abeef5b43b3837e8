//! Builds the answer of `optimal --response-time` for a load, or for a stream whose tasks keep coming.

use crate::commands::answer::Answer;
use crate::commands::job::Job;
use crate::commands::selection_end::SelectionEnd;
use crate::experiment::requests::{ResponseGoal, ResponseSearch, SearchedSizes, SizeOutcome};
use crate::experiment::{Sweep, Variant};
use crate::problem::Problems;
use crate::report::selection::response_search::ResponseSearchReport;
use crate::scenario::ArrivalKind;

impl Job {
    /// Searches for the fewest workers or agents that meet a response time. `done` receives numbers of finished runs.
    pub(crate) fn search_response_time(
        &self,
        kind: ArrivalKind,
        goal: ResponseGoal,
        variants: Vec<Variant>,
        sizes: &SearchedSizes,
        done: &(dyn Fn(u64) + Sync),
    ) -> Result<(Answer<'_>, SelectionEnd), Problems> {
        let file = &self.file;
        let search = ResponseSearch::run(file, kind, goal, variants, sizes, done)?;
        let is_found = search.advised.is_some();
        let may_be_met = search.tried.iter().any(|tried| tried.outcome == SizeOutcome::Undecided);

        let report = ResponseSearchReport {
            search,
            scenario: file.name().to_owned(),
            seed: file.seed(),
            command: self.command.clone(),
            doubts: self.doubts_before_running(&Sweep::new(file, 1)),
        };
        let end = if is_found {
            SelectionEnd::Chosen
        } else if may_be_met {
            SelectionEnd::NoTeamQualifiesYet(report.verdict())
        } else {
            SelectionEnd::NoTeamQualifies(report.verdict())
        };
        Ok((Answer::new(report, &self.command), end))
    }
}
