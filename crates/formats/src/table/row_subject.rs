//! Distinguishes logs from lists of tasks by the names of their columns. Plans and recordings share this rule, so that
//! no command mistakes a log for a plan.
//!
//! Names are compared in *folded* form, which is in lower case and without separators: `latency_s` becomes `latencys`.
//! Each constant below lists folded names, separated by spaces.

use crate::problem::TimeUnit;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope, fold};
use crate::table::units;

/// Columns with the duration of a call, with or without a unit. Tasks do not use these names.
const LATENCIES: &str = "latency responsetime ttft timetofirsttoken";
/// Columns that hold the duration of a call if their unit is below a second.
const DURATIONS: &str = "duration elapsed";
/// Columns that say when something happened.
const MOMENTS: &str =
    "timestamp timestamputc ts datetime created createdat start started startedat starttime requesttime";
/// Columns that give a start in seconds or milliseconds.
const START_OFFSETS: &str = "starts startms";
/// Columns that only a list of whole traces has.
const TRACE_LISTS: &str = "bookmarked observationcount htmlpath";
/// Columns with the ids of traces and spans.
const TRACE_IDS: &str = "traceid spanid rootspanid parentspanid contexttraceid contextspanid operationid runtype";
/// Columns that place a row in a conversation.
const SESSIONS: &str = "sessionid userid requestid conversationid threadid";
/// Columns that order tasks. A table with one of them is a plan, whatever else it has.
const DEPENDENCIES: &str =
    "dependson depends dependencies deps blockedby blocks prerequisites predecessors requires needs after";
/// Columns that suggest tasks. In a table with one of them, neither timestamps nor a latency alone indicate a log.
const TASKS: &str =
    "title subject summary task description assignee estimate due duedate storypoints acceptancecriteria";

/// What the rows of a log are. Each variant holds the name of the column from which this was inferred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RowSubject {
    Calls(String),
    /// Traces or spans, without the calls inside them.
    Traces(String),
}

impl RowSubject {
    /// Returns `None` if the columns do not show that the table is a log. Nested keys have dots in their names.
    pub(crate) fn of(columns: &[String]) -> Option<RowSubject> {
        let titles = Titles { columns, keys: columns.iter().map(|name| fold(name)).collect() };
        if titles.find_named(DEPENDENCIES).is_some() {
            return None;
        }

        let has_model = titles.find_with_role(&[ColumnRole::Model]).is_some();
        if !has_model && let Some(column) = titles.find_named(TRACE_LISTS) {
            return Some(RowSubject::Traces(column));
        }
        if let Some(column) = titles.sign_of_calls() {
            return Some(RowSubject::Calls(column));
        }
        if let Some(column) = titles.sign_of_traces() {
            return Some(RowSubject::Traces(column));
        }

        // A latency alone is the weakest sign.
        if titles.find_named(TASKS).is_some() {
            return None;
        }
        titles.find_latency().map(RowSubject::Calls)
    }

    /// Returns true for a list of whole traces, even if its times and token counts make the rows look like calls.
    pub(crate) fn is_trace_list(&self) -> bool {
        matches!(self, RowSubject::Traces(column) if TRACE_LISTS.split(' ').any(|word| word == fold(column)))
    }

    /// Explains what the rows are, for a file that no importer reads, and what to do about it.
    pub(crate) fn refusal(&self) -> String {
        match self {
            RowSubject::Calls(column) => format!(
                "the rows look like model calls (column {column:?}), but no columns with their start and their end or \
                 duration were recognized\n  name them with --columns start=NAME,end=NAME or --columns \
                 start=NAME,duration=NAME\n  costs alone need no times, but a column with the model: --columns \
                 model=NAME,input_tokens=NAME,output_tokens=NAME"
            ),
            RowSubject::Traces(column) => format!(
                "the rows look like traces or requests (column {column:?}), without the model calls inside them\n  export \
                 the calls with their times and tokens instead: observations in Langfuse, all runs of each trace in \
                 LangSmith, all spans elsewhere\n  if each row is one call, name its times with --columns \
                 start=NAME,end=NAME"
            ),
        }
    }
}

/// The names of a table's columns. The methods return the name of the first column that matches.
struct Titles<'a> {
    columns: &'a [String],
    /// Each name as `fold` normalises it, so that `Trace ID` and `trace_id` are the same key.
    keys: Vec<String>,
}

impl Titles<'_> {
    fn find(&self, matches: impl Fn(&str) -> bool) -> Option<String> {
        self.keys.iter().position(|key| matches(key)).map(|index| self.columns[index].clone())
    }

    /// Finds a column whose folded name is one of the space-separated `words`.
    fn find_named(&self, words: &str) -> Option<String> {
        self.find(|key| words.split(' ').any(|word| word == key))
    }

    /// Finds a column with one of the roles that is not a limit or an estimate.
    fn find_with_role(&self, roles: &[ColumnRole]) -> Option<String> {
        self.find(|key| has_suffix(key, roles) && !is_limit_or_estimate(key))
    }

    /// Returns true if the rows have timestamps and do not look like tasks.
    fn has_events(&self) -> bool {
        self.find_named(MOMENTS).is_some() && self.find_named(TASKS).is_none()
    }

    /// Finds a column with the duration of a call.
    fn find_latency(&self) -> Option<String> {
        let is_latency = |key: &String| {
            let unit_after = |stem: &str| units::after_stem(key, stem);
            LATENCIES.split(' ').any(|stem| key == stem || unit_after(stem).is_some())
                || DURATIONS.split(' ').filter_map(unit_after).any(|unit| unit < TimeUnit::Second)
        };
        self.keys.iter().position(is_latency).map(|index| self.columns[index].clone())
    }

    /// Finds a column that shows that the rows are model calls.
    fn sign_of_calls(&self) -> Option<String> {
        if let Some(usage) = self.find_with_role(ColumnRole::USAGE) {
            return Some(usage);
        }

        let is_log = self.has_events() || self.find_latency().is_some() || self.find_named(TRACE_IDS).is_some();
        if is_log && let Some(model) = self.find_with_role(&[ColumnRole::Model]) {
            return Some(model);
        }

        // A plan has dates, whereas a log of agents has start times in seconds or milliseconds.
        self.find_named("agent")?;
        let start_offset = self.find_named(START_OFFSETS)?;
        // `start_s` folds to `starts`, but a column that is really called `starts` names no unit.
        if start_offset.eq_ignore_ascii_case("starts") { None } else { Some(start_offset) }
    }

    /// Finds a column that shows that the rows are traces or requests.
    fn sign_of_traces(&self) -> Option<String> {
        if let Some(id) = self.find_named(TRACE_IDS) {
            return Some(id);
        }
        if !self.has_events() {
            return None;
        }

        if let Some(session) = self.find_named(SESSIONS) {
            return Some(session);
        }
        let has_input = self.find_named("input inputs").is_some();
        if has_input { self.find_named("output outputs") } else { None }
    }
}

fn is_limit_or_estimate(key: &str) -> bool {
    ["max", "estimated", "expected", "budget"].iter().any(|word| key.contains(word))
}

/// Returns true if a folded name ends with a name of one of the roles.
fn has_suffix(key: &str, roles: &[ColumnRole]) -> bool {
    let mut suffixes = roles.iter().flat_map(|&role| column_vocabulary::names(role, NameScope::LogSuffix));
    suffixes.any(|&suffix| key.ends_with(suffix))
}
