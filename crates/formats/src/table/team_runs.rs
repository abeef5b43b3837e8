//! Recognises the results of an experiment, with a row for each run of a team. Such a table may have scores, like a
//! table of graded answers, and token counts, like a log of calls. It must not be mistaken for either.

use crate::table::column_name::ColumnName;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope, fold};
use crate::table::format;
use crate::table::source::{ImportContext, SourceFile};
use crate::table::survey::{Survey, SurveyedColumn};

/// Advice for the user that names the commands which accept such a table.
pub(crate) const COMMANDS: &str = "brooks fit FILE finds the scaling law of such results, and brooks sweep SCENARIO \
                                   --measured FILE compares them with a simulation";
/// The `size_rank` of a column name that plainly means a number of workers.
const WORKER_COUNT_RANK: u8 = 4;

/// Returns a sentence that says why the rows are runs of teams, if they are.
pub fn evidence(file: &SourceFile) -> Option<String> {
    // Problems of the file are not reported here.
    let mut discarded = ImportContext::default();
    let titles = format::names(file, &mut discarded)?;
    let names: Vec<ColumnName> = titles.iter().map(|title| ColumnName::new(title)).collect();
    if !names_suggest_team_runs(&names) {
        return None;
    }

    let survey = Survey::read(file, &titles, None, &mut discarded);
    if has_rows_within_runs(&survey) {
        return None;
    }
    let column = find_evidence_column(&survey, &names)?;
    Some(format!("each row looks like a whole run of a team (column {:?})", column.title))
}

/// Returns true if the column names mention a team size or a wall time, and do not belong to a plan of tasks.
fn names_suggest_team_runs(names: &[ColumnName]) -> bool {
    let is_plan = names.iter().any(|name| name.has("depends dependencies estimate title"));
    let mentions_teams = names.iter().any(|name| name.counts_agents() || name.has("workers makespan wall"));
    mentions_teams && !is_plan
}

/// Returns the column that shows that the rows are runs of teams. This is the team size, or else the wall time in a
/// table that compares the outcomes of named teams.
fn find_evidence_column<'a>(survey: &'a Survey, names: &[ColumnName]) -> Option<&'a SurveyedColumn> {
    let columns = mostly_filled_columns(survey);
    let wall_time = columns.iter().copied().find(|column| column.name.has("makespan wall"));
    let has_outcome = names.iter().any(|name| name.is_accuracy() || name.has("success passed resolved solved score"));
    // A column called `time` may hold durations instead of start times.
    let has_start = column_with_role(survey, ColumnRole::Start).is_some_and(|column| fold(&column.title) != "time");

    // A log of calls may be labelled with the size of its team, so this check comes first.
    let is_call_log = has_start && wall_time.is_none() && !has_outcome;
    if is_call_log {
        return None;
    }
    if let Some(size_column) = columns.iter().copied().find(|column| is_team_size(column)) {
        return Some(size_column);
    }

    let has_team_column = names.iter().any(|name| name.has("architecture topology team"));
    let compares_teams = has_outcome && has_team_column && !has_start;
    if compares_teams { wall_time } else { None }
}

/// Returns the columns with a value in at least half of the rows. The others may belong to a few rows that summarise
/// the runs in a log of calls.
fn mostly_filled_columns(survey: &Survey) -> Vec<&SurveyedColumn> {
    let mut columns = Vec::new();
    for (index, column) in survey.columns.iter().enumerate() {
        let filled = survey.table.column(index).iter().filter(|cell| !cell.is_nothing()).count();
        if 2 * filled >= survey.table.rows() {
            columns.push(column);
        }
    }
    columns
}

/// Returns the first column whose title is a known name for this role in a log of calls.
fn column_with_role(survey: &Survey, role: ColumnRole) -> Option<&SurveyedColumn> {
    let known = column_vocabulary::names(role, NameScope::CallTable);
    survey.columns.iter().find(|column| known.contains(&fold(&column.title).as_str()))
}

/// Returns true if a row is only a part of a run: rows name an agent or a step, or they have start times and share the
/// id of a run.
fn has_rows_within_runs(survey: &Survey) -> bool {
    let step_roles = [ColumnRole::Agent, ColumnRole::Parent, ColumnRole::Round, ColumnRole::Tool];
    let describes_steps = step_roles.into_iter().any(|role| column_with_role(survey, role).is_some());
    let repeats_run_ids =
        column_with_role(survey, ColumnRole::Run).is_some_and(|run| run.values.count < survey.table.rows());
    let has_start = column_with_role(survey, ColumnRole::Start).is_some();
    describes_steps || (repeats_run_ids && has_start)
}

/// Returns true if a column holds team sizes. A constant number of workers does not count: it is more often a setting
/// of the test harness.
fn is_team_size(column: &SurveyedColumn) -> bool {
    if column.is_label() {
        return false;
    }
    let Some(distinct_sizes) = column.sizes() else { return false };
    let varies = distinct_sizes > 1;

    if column.name.counts_agents() {
        varies || column.least() > 1.0
    } else {
        varies && column.name.has("workers") && column.name.size_rank() == Some(WORKER_COUNT_RANK)
    }
}
