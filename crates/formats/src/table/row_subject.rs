//! Tells logs from lists of tasks by the names of their columns. Plans and recordings share this rule, so that no command
//! takes a log for a plan.

use crate::table::column_vocabulary::{self, ColumnRole, NameScope, fold};

/// Columns that time a call, and no task.
const LATENCIES: &str = "latency latencyms latencys latencyseconds durationms durationus durationns durationmillis elapsedms \
    responsetime responsetimems ttft timetofirsttoken";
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
/// Columns that suggest tasks. They outweigh a model or a session, but not token counts.
const TASKS: &str =
    "title subject summary task description assignee estimate due duedate storypoints acceptancecriteria";

/// What the rows of a log are, with the column that shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RowSubject {
    Calls(String),
    /// Traces or spans, without the calls inside them.
    Traces(String),
}

impl RowSubject {
    /// Returns `None` if the columns do not show that the table is a log. Nested keys have dots in their names.
    pub(crate) fn of(columns: &[String]) -> Option<RowSubject> {
        let keys: Vec<String> = columns.iter().map(|name| fold(name)).collect();
        let find =
            |matches: &dyn Fn(&str) -> bool| keys.iter().position(|it| matches(it)).map(|at| columns[at].clone());
        let named = |words: &str| find(&|key| words.split(' ').any(|word| word == key));
        let is_limit = |key: &str| ["max", "estimated", "expected", "budget"].iter().any(|word| key.contains(word));
        let ending = |roles: &[ColumnRole]| find(&|key| has_suffix(key, roles) && !is_limit(key));
        if named(DEPENDENCIES).is_some() {
            return None;
        }
        let model = ending(&[ColumnRole::Model]);
        if let (Some(column), None) = (named(TRACE_LISTS), &model) {
            return Some(RowSubject::Traces(column));
        }
        let is_event = named(MOMENTS).is_some() && named(TASKS).is_none();
        let calls =
            ending(ColumnRole::USAGE).or(model.filter(|_| is_event || named(LATENCIES).or(named(TRACE_IDS)).is_some()));
        let exchange = named("input inputs").and(named("output outputs"));
        let traces = || named(TRACE_IDS).or(named(SESSIONS).or(exchange).filter(|_| is_event));
        let timed = || named(LATENCIES).filter(|_| named(TASKS).is_none()).map(RowSubject::Calls);
        // A plan has dates; only a log says in which second an agent started.
        let steps = || named("agent").and(named(START_OFFSETS)).filter(|name| !name.eq_ignore_ascii_case("starts"));
        calls.or_else(steps).map(RowSubject::Calls).or_else(|| traces().map(RowSubject::Traces)).or_else(timed)
    }

    /// Returns true for a list of whole traces, even if its times and token counts would pass for those of calls.
    pub(crate) fn is_trace_list(&self) -> bool {
        matches!(self, RowSubject::Traces(column) if TRACE_LISTS.split(' ').any(|word| word == fold(column)))
    }

    /// Says what the rows are, for a file that no importer reads, and what to do about it.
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

/// Returns true if a folded name ends with a name of one of the roles.
fn has_suffix(key: &str, roles: &[ColumnRole]) -> bool {
    let mut suffixes = roles.iter().flat_map(|&role| column_vocabulary::names(role, NameScope::LogSuffix));
    suffixes.any(|&suffix| key.ends_with(suffix))
}
