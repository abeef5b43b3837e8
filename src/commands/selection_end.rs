//! How the selection of the best team ended, which decides a command's exit code.

use crate::experiment::optimal::OptimalResult;
use crate::report::selection::optimal::runs_to_be_sure;

#[derive(Clone)]
pub(crate) enum SelectionEnd {
    /// A team was selected.
    Chosen,
    /// The limit on runs came before the choice was certain.
    RanOut,
    /// No team is both reliable and within the limits. Holds the headline that reports this.
    NoTeamQualifies(String),
    /// No team has qualified yet, but more runs may show that one does. Holds the headline that reports this.
    NoTeamQualifiesYet(String),
}

impl SelectionEnd {
    /// Describes a selection that has found no team.
    pub(super) fn without_team(result: &OptimalResult, headline: String) -> SelectionEnd {
        let more_runs_may_help = runs_to_be_sure(result).is_some();
        if more_runs_may_help {
            SelectionEnd::NoTeamQualifiesYet(headline)
        } else {
            SelectionEnd::NoTeamQualifies(headline)
        }
    }
}
