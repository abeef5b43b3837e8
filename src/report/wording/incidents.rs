//! Incidents, such as lost messages and failovers, in words: for the report of a run, for tables of points and for
//! help. The names come from the table `INCIDENTS`, and a `kind` is an index into it.

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::experiment::PointResult;
use crate::problem::plural;
use crate::record::{Facts, INCIDENTS, Incident, IncidentCounts, IncidentKind, IncidentRow, Metrics};
use crate::report::json_number;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column};
use crate::report::render::wrap::fill;

/// Width at which a list of incidents continues on a new line.
const MAX_WIDTH: usize = 100;
/// A printed table has columns for at most this many kinds. Files have all of them.
const MOST_COLUMNS: usize = 3;

/// Returns the plural name of a kind: `messages lost`.
pub fn plural_name(row: &IncidentRow) -> String {
    row.name.replace('_', " ")
}

/// Returns the singular name of a kind: `message lost`. The first word that ends in `s` is the noun.
pub fn singular_name(row: &IncidentRow) -> String {
    let name = plural_name(row);
    let Some(noun) = name.split(' ').find(|word| word.ends_with('s') && !word.ends_with("ss")) else { return name };
    let singular = if let Some(stem) = noun.strip_suffix("ies") {
        format!("{stem}y")
    } else {
        let ends_in_es = ["sses", "ches", "shes", "xes"].iter().any(|end| noun.ends_with(end));
        let suffix = if ends_in_es { "es" } else { "s" };
        noun[..noun.len() - suffix.len()].to_owned()
    };
    name.replacen(noun, &singular, 1)
}

/// Fills in the sentence that narrates an incident. In a narrative, the sentence follows the name of the agent.
pub(in crate::report) fn told(facts: &Facts, incident: &Incident) -> String {
    let task = incident.task.map_or(String::new(), |task| format!("\"{}\"", facts.task(task)));
    let story = incident.kind.row().story.replace("{seconds}", &Time::from_secs(incident.number.into()).to_string());
    let story = story.replace("{task}", &task);
    let story = story.replace("{other}", incident.other.map_or("", |id| facts.agent(id)));
    story.replace("{number}", &incident.number.to_string())
}

/// Returns the incidents of a run, such as `3 messages lost, 1 failover`, in lines of limited width; `None` without
/// any.
pub fn of_run(run: &Metrics) -> Option<String> {
    let phrases = phrases(run, &[]);
    if phrases.is_empty() {
        return None;
    }

    let items = phrases.iter().map(|phrase| format!("{phrase},"));
    let lines = fill(std::iter::once("incidents:".to_owned()).chain(items), MAX_WIDTH, MAX_WIDTH - 3);

    // The last item needs no comma.
    lines.join("\n     ").strip_suffix(',').map(str::to_owned)
}

/// Returns a phrase for everything that occurred in a run, except the `omitted` kinds.
pub(in crate::report) fn phrases(run: &Metrics, omitted: &[IncidentKind]) -> Vec<String> {
    [escalation_and_quota_phrases(run), count_phrases(&run.incidents, omitted)].concat()
}

/// Returns a phrase such as `3 messages lost` for each kind of incident that occurred.
fn count_phrases(counts: &IncidentCounts, omitted: &[IncidentKind]) -> Vec<String> {
    let mut phrases = Vec::new();
    for (row, &count) in INCIDENTS.iter().zip(counts.all()) {
        if count > 0 && !omitted.contains(&row.kind) {
            let name = if count == 1 { singular_name(row) } else { plural_name(row) };
            phrases.push(format!("{} {name}", number::count(u64::from(count))));
        }
    }
    phrases
}

/// Returns phrases on the figures that are not in `INCIDENTS`: escalations, and the time spent waiting for quota.
fn escalation_and_quota_phrases(run: &Metrics) -> Vec<String> {
    let escalated_tasks = run.incidents.of(IncidentKind::Escalation);
    let person_tasks = run.incidents.of(IncidentKind::PersonStep);

    let mut phrases = Vec::new();
    if escalated_tasks > 0 {
        phrases.push(format!("{} escalated", plural(escalated_tasks, "task")));
    }
    if person_tasks > 0 {
        phrases.push(format!("{person_tasks} done by a person"));
    }
    if run.quota_wait_s > 0 {
        phrases.push(format!("{} without quota", number::seconds(run.quota_wait_s.into())));
    }
    phrases
}

/// Returns the indices of the kinds with a column in a table of points: the most frequent ones.
pub(in crate::report) fn frequent<'p>(points: impl Iterator<Item = &'p PointResult>) -> Vec<usize> {
    let mut sums = vec![0.0; INCIDENTS.len()];
    for point in points.filter(|point| point.completed > 0) {
        for (sum, mean) in sums.iter_mut().zip(&point.incidents) {
            *sum += mean;
        }
    }

    let mut kinds: Vec<usize> = (0..sums.len()).filter(|&kind| sums[kind] > 0.0).collect();
    kinds.sort_by(|&a, &b| sums[b].total_cmp(&sums[a]));
    kinds.truncate(MOST_COLUMNS);
    kinds.sort_unstable();
    kinds
}

/// Returns the columns of these kinds.
pub(in crate::report) fn columns(kinds: &[usize]) -> impl Iterator<Item = Column> {
    kinds.iter().map(|&kind| Column::number(&format!("{}.mean", INCIDENTS[kind].name), &plural_name(&INCIDENTS[kind])))
}

/// Returns the mean numbers of these kinds at a point.
pub(in crate::report) fn cells(kinds: &[usize], point: &PointResult) -> impl Iterator<Item = Cell> {
    kinds.iter().map(|&kind| Cell::shown(point.incident(kind), number::mean_count))
}

/// Returns the mean numbers of all kinds at a point; null if no run completed.
pub(in crate::report) fn to_json(point: &PointResult) -> Value {
    let mut means = Map::new();
    for (kind, row) in INCIDENTS.iter().enumerate() {
        means.insert(row.name.to_owned(), point.incident(kind).map(json_number).into());
    }
    means.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incident_names_have_singular_and_plural_forms() {
        for (name, one, many) in [
            ("messages_lost", "message lost", "messages lost"),
            ("false_suspicions", "false suspicion", "false suspicions"),
            ("retries_exhausted", "retry exhausted", "retries exhausted"),
            ("branches_merged", "branch merged", "branches merged"),
            ("losses", "loss", "losses"),
        ] {
            let row = IncidentRow { kind: IncidentKind::Hedge, name, story: "", about: "" };
            assert_eq!((singular_name(&row), plural_name(&row)), (one.to_owned(), many.to_owned()));
        }
        for row in INCIDENTS {
            assert_ne!(singular_name(row), plural_name(row), "{}: a name is a plural", row.name);
        }
    }

    #[test]
    fn incident_counts_are_listed_and_wrapped_to_the_line_width() {
        let mut run = Metrics::default();
        assert_eq!(of_run(&run), None);

        for _ in 0..3 {
            run.incidents.add(IncidentKind::MessageLost);
        }
        run.incidents.add(IncidentKind::Failover);
        assert_eq!(of_run(&run).as_deref(), Some("incidents: 3 messages lost, 1 failover"));

        for row in INCIDENTS {
            run.incidents.add(row.kind);
        }
        let all = of_run(&run).expect("some");
        assert!(all.lines().count() > 1 && all.lines().all(|line| line.len() <= MAX_WIDTH + 2), "{all}");
    }
}
