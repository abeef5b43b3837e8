//! Presents the tasks of a stream as requests, for the table and the sentences that workflows under load have too.

use crate::experiment::advice::TimeMetric;
use crate::experiment::requests::{Load, RequestMetric};
use crate::problem::{Note, plural};
use crate::report::sweeps::request_sentences;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::sweeps::sweep_answer::view::SweepView;

const NOUN: &str = "task";

fn is_stream(view: &SweepView<'_>) -> bool {
    view.findings.focus.time() == TimeMetric::Response
}

/// Describes the tasks of each row as requests. Returns `None` unless the teams are judged by their response time.
pub(super) fn request_rows(view: &SweepView<'_>) -> Option<Vec<RequestRow>> {
    is_stream(view).then(|| (0..view.sweep.rows.len()).map(|row| request_row(view, row)).collect())
}

/// Returns true if the rows compare settings of a workflow under load.
fn is_compared_load(view: &SweepView<'_>) -> bool {
    view.is_comparison && view.findings.focus.time() == TimeMetric::RequestP95
}

/// Like [`request_rows`], and also for the table of a comparison under load.
pub(super) fn table_rows(view: &SweepView<'_>) -> Option<Vec<RequestRow>> {
    if !is_compared_load(view) {
        return request_rows(view);
    }
    let rows = view.sweep.rows.iter().enumerate().map(|(row, point)| RequestRow {
        judged: RequestMetric::P95,
        success: point.request_metric(RequestMetric::Success).map(|share| share.value),
        ..request_row(view, row)
    });
    has_task_figures(view).then(|| rows.collect())
}

fn request_row(view: &SweepView<'_>, row: usize) -> RequestRow {
    let point = &view.sweep.rows[row];
    let team = view.advice.outcomes[row];
    let load = view.findings.focus.load(point);
    let mut requests = RequestRow {
        rate: load.and_then(Load::rate),
        load,
        resource: plural(point.agents, "agent"),
        is_overloaded: view.is_overloaded(row),
        // Runs that do not finish have a column of their own.
        success: team.map(|team| team.quality.mean),
        ..RequestRow::new(point, RequestMetric::Mean)
    };

    if view.hides_tokens {
        requests.tokens = None;
    }
    if team.is_some_and(|team| team.cost.is_some()) {
        requests.cost = point.request_metric(RequestMetric::Cost).map(|cost| cost.value);
    }
    // Rows of earlier models, and tasks that do not arrive over time, have only these two times.
    if !point.has_requests() {
        let mean = team.map(|team| team.judged().1.mean);
        requests.times = [mean, None, team.and_then(|team| team.response_p95), None];
    }
    requests
}

/// Returns true if the rows have the cost of one task or request. Those of earlier models have only the total.
pub(super) fn has_task_figures(view: &SweepView<'_>) -> bool {
    (is_stream(view) || is_compared_load(view))
        && view.sweep.rows.iter().all(|point| point.completed == 0 || point.has_requests())
}

/// Returns the time and the cost of a task, or of a workflow's request under load, at one point, for a headline.
pub(super) fn figures(view: &SweepView<'_>, row: usize) -> Option<String> {
    let point = &view.sweep.rows[row];
    if view.findings.focus.time() == TimeMetric::RequestP95 && point.has_requests() {
        let success = point.request_metric(RequestMetric::Success).map(|share| share.value);
        return Some(request_sentences::figures(&RequestRow { success, ..request_row(view, row) }, "request"));
    }
    has_task_figures(view).then(|| request_sentences::figures(&request_row(view, row), NOUN))
}

/// States the load, as far as it is the same at all points. The cost and the success follow, unless the headline
/// describes a single team.
pub(super) fn describe_load(view: &SweepView<'_>) -> Vec<String> {
    let Some(rows) = request_rows(view) else { return Vec::new() };
    let mut sentences = Vec::from_iter(request_sentences::describe_load(&rows, NOUN));
    if view.advice.groups.len() > 1 {
        sentences.extend(request_sentences::describe_common_figures(&rows, NOUN));
    }
    sentences
}

/// Describes the mildest overload if all points are overloaded. It then opens the answer.
pub(super) fn overload_alarm(view: &SweepView<'_>) -> Option<String> {
    let rows = request_rows(view).filter(|rows| request_sentences::are_all_beyond_capacity(rows))?;
    describe_overload(view, &rows)
}

/// Describes the mildest overload if only some points are overloaded.
pub(super) fn overload_warning(view: &SweepView<'_>) -> Option<String> {
    let rows = request_rows(view).filter(|rows| !request_sentences::are_all_beyond_capacity(rows))?;
    describe_overload(view, &rows)
}

fn describe_overload(view: &SweepView<'_>, rows: &[RequestRow]) -> Option<String> {
    let axes = view.axes_without_size();
    let condition =
        |row: usize| if axes.is_empty() { String::new() } else { format!(" with {}", view.label(row, &axes)) };
    request_sentences::describe_overload(rows, NOUN, &condition)
}

/// Warns of the points whose times have not settled.
pub(super) fn unsettled_warning(view: &SweepView<'_>) -> Option<Note> {
    let axes = view.axes_without_size();
    let rows = &view.sweep.rows;
    request_sentences::describe_unsettled(rows, &|row| {
        let team = plural(rows[row].agents, "agent");
        if axes.is_empty() { format!(" with {team}") } else { format!(" with {team} and {}", view.label(row, &axes)) }
    })
}

/// Gives the interval of the advised team's mean or p95, if it is wide.
pub(super) fn describe_noise(view: &SweepView<'_>) -> Option<String> {
    let row = view.overall_choice()?.team;
    if !is_stream(view) || view.is_overloaded(row) {
        return None;
    }
    request_sentences::describe_noise(std::iter::once(&view.sweep.rows[row]))
}
