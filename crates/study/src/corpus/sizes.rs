//! Treats recorded runs as a scaling experiment: finds the size of each run, and whether all sizes did the same work.
//!
//! The size of a team is its number of agents.
//!
//! A recording of an application holds many requests, and each request is one run. The width of a request is the
//! largest number of tasks that the request had under way at once. The size of the application is its concurrency, as
//! `replay` reports it: the largest width in the recording.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use crate::corpus::group::define_same_groups;
use crate::corpus::{Grouping, RecordedRun, SIZES};
use crate::trace::Trace;
use crate::trace::workflow::{StepOrdering, Workflow, is_workflow, role_stem};

/// Requests whose mean numbers of calls differ by more than this factor did different work.
const MAX_CALL_RATIO: f64 = 1.2;
/// A change of concurrency within one recording counts only if each width lasts for at least this many requests.
const MIN_REQUESTS_PER_WIDTH: usize = 2;

/// The concurrency and the work of one recorded request of an application.
struct Request {
    /// Index of the request among the runs.
    run: usize,
    /// The largest number of tasks that the request had under way at once.
    width: u32,
    /// The number of calls that the request made.
    calls: usize,
    roles: BTreeSet<String>,
}

/// Collects runs, together with the facts from their traces that are needed to determine their sizes.
#[derive(Default)]
pub struct SizeCollector {
    runs: Vec<RecordedRun>,
    /// The requests of each recording, by the checksum of its first file and the size that it states.
    recordings: BTreeMap<(String, Option<u32>), Vec<Request>>,
}

/// Runs whose label `agents` holds their size.
pub struct SizedRuns {
    pub runs: Vec<RecordedRun>,
    /// True if any run is a request of an application, so that its size is a concurrency.
    pub are_requests: bool,
}

impl SizeCollector {
    /// Adds a run. Its trace must have the checksums of its files.
    pub fn add(&mut self, trace: &Trace, mut run: RecordedRun) {
        run.wall_clock_s += trace.seconds_outside_calls().unwrap_or(0.0);

        let states_size = SIZES.iter().any(|name| trace.label(name).is_some());
        // A size that a label states takes precedence. Otherwise, a request gets its size from its graph of tasks.
        if !states_size
            && is_workflow(trace)
            && let Some(graph) = Workflow::of(trace, StepOrdering::Likely)
        {
            let recording = trace.header.source.files.first().map_or_default(|(_, checksum)| checksum.clone());
            // One file of `brooks record` may hold runs at several sizes.
            let stated_size = trace.header.launch().size;
            self.recordings.entry((recording, stated_size)).or_default().push(Request {
                run: self.runs.len(),
                width: stated_size.unwrap_or(graph.width.max(1) as u32),
                calls: graph.calls().count(),
                roles: graph.roles.iter().map(|role| role_stem(role).to_owned()).collect(),
            });
        }
        self.runs.push(run);
    }

    /// Returns the runs, with each request's size set to its concurrency. If the sizes did different work, each size
    /// gets its own work fingerprint, so that no speedup is computed between them.
    pub fn finish(mut self) -> SizedRuns {
        let by_size = group_by_size(&self.recordings);

        let works: Vec<Work<'_>> = by_size.values().filter_map(|requests| Work::new(requests, &self.runs)).collect();
        let is_same_work = works.iter().all(|work| work.is_like(&works[0]));
        for (size, requests) in &by_size {
            for request in requests {
                let run = &mut self.runs[request.run];
                set_size(run, *size);
                if !is_same_work {
                    run.work = Some(format!("concurrency {size}"));
                }
            }
        }

        SizedRuns { are_requests: !by_size.is_empty(), runs: self.runs }
    }
}

/// Groups the requests by their size. This is the largest width in a request's recording, or the request's own width if
/// the concurrency changed during the recording.
fn group_by_size(recordings: &BTreeMap<(String, Option<u32>), Vec<Request>>) -> BTreeMap<u32, Vec<&Request>> {
    let mut by_size = BTreeMap::<u32, Vec<&Request>>::default();
    for requests in recordings.values() {
        let largest_width = requests.iter().map(|request| request.width).max().unwrap_or(1);
        let concurrency_changes = has_changing_concurrency(requests);
        for request in requests {
            let size = if concurrency_changes { request.width } else { largest_width };
            by_size.entry(size).or_default().push(request);
        }
    }
    by_size
}

/// Returns true if one recording holds the same work at one width after the other, such as 2, 2, 4, 4. Widths that
/// alternate are treated as random variation. The result may also be true for a single width, where it has no effect.
fn has_changing_concurrency(requests: &[Request]) -> bool {
    // A stretch is a series of consecutive requests of equal width.
    let stretches: Vec<&[Request]> = requests.chunk_by(|a, b| a.width == b.width).collect();
    let widths: BTreeSet<u32> = stretches.iter().map(|stretch| stretch[0].width).collect();
    let calls: Vec<f64> = stretches.iter().map(|stretch| mean_calls(stretch.iter())).collect();

    let has_one_stretch_per_width = widths.len() == stretches.len();
    let are_long_enough = stretches.iter().all(|stretch| stretch.len() >= MIN_REQUESTS_PER_WIDTH);
    let is_same_work = calls.iter().all(|mean| have_similar_calls(*mean, calls[0]));
    has_one_stretch_per_width && are_long_enough && is_same_work
}

fn mean_calls<'a>(requests: impl ExactSizeIterator<Item = &'a Request>) -> f64 {
    let count = requests.len() as f64;
    requests.map(|request| request.calls as f64).sum::<f64>() / count
}

fn have_similar_calls(calls: f64, other: f64) -> bool {
    calls.max(other) <= MAX_CALL_RATIO * calls.min(other)
}

/// The work of the completed requests of one size.
struct Work<'a> {
    /// The mean number of calls per request.
    calls: f64,
    roles: BTreeSet<&'a str>,
}

impl<'a> Work<'a> {
    fn new(requests: &[&'a Request], runs: &[RecordedRun]) -> Option<Work<'a>> {
        let completed: Vec<&Request> =
            requests.iter().copied().filter(|request| runs[request.run].is_completed()).collect();
        let roles = completed.iter().copied().flat_map(|request| request.roles.iter()).map(String::as_str).collect();

        if completed.is_empty() {
            return None;
        }
        Some(Work { calls: mean_calls(completed.iter().copied()), roles })
    }

    /// Returns true if both did similar work. A rare branch may be missing at one size, so sharing most roles is
    /// enough.
    fn is_like(&self, other: &Work<'a>) -> bool {
        let shared = self.roles.iter().filter(|role| other.roles.contains(*role)).count();
        let larger_role_count = self.roles.len().max(other.roles.len());
        let share_most_roles = shared > larger_role_count / 2;
        have_similar_calls(self.calls, other.calls) && share_most_roles
    }
}

fn set_size(run: &mut RecordedRun, size: u32) {
    run.agents = size;
    for (_, value) in run.labels.iter_mut().filter(|(name, _)| name == "agents") {
        *value = size.to_string();
    }
}

/// Returns the size that the labels of a run state, or else its number of agents.
fn size_of(run: &RecordedRun) -> u32 {
    SIZES.iter().find_map(|name| run.label(name).parse().ok()).unwrap_or(run.agents)
}

impl SizedRuns {
    /// Returns the different sizes, ascending.
    pub fn sizes(&self) -> Vec<u32> {
        self.runs.iter().map(size_of).collect::<BTreeSet<u32>>().into_iter().collect()
    }

    /// Returns true if the sizes are known to have done different work, so that their times give no speedups.
    pub fn did_other_work(&self) -> bool {
        let mut fingerprints_by_size = BTreeMap::<u32, BTreeSet<&Option<String>>>::default();
        for run in &self.runs {
            fingerprints_by_size.entry(size_of(run)).or_default().insert(&run.work);
        }
        let fingerprints: Vec<_> = fingerprints_by_size.values().collect();
        fingerprints.windows(2).any(|pair| pair[0] != pair[1])
    }

    /// Returns the labels other than the size that tell setups apart.
    pub fn conditions(&self) -> Vec<String> {
        let mut labels = Grouping::by_what_differs(&self.runs);
        labels.retain(|name| !SIZES.contains(&name.as_str()) && !self.is_determined_by_size(name));
        labels
    }

    /// Returns the [conditions](Self::conditions), and all other labels that divide the runs in the same way. Any of
    /// them may match an axis of a sweep.
    pub fn varying_labels(&self) -> Vec<String> {
        let conditions = self.conditions();
        let names: BTreeSet<&String> = self.runs.iter().flat_map(|run| &run.labels).map(|(name, _)| name).collect();
        let varying =
            names.into_iter().filter(|name| conditions.iter().any(|other| define_same_groups(&self.runs, name, other)));
        varying.cloned().collect()
    }

    /// Returns true if a label has only one value at each size, as `deployment` may have.
    fn is_determined_by_size(&self, name: &str) -> bool {
        let pairs: BTreeSet<(u32, &str)> = self.runs.iter().map(|run| (size_of(run), run.label(name))).collect();
        pairs.len() == self.sizes().len()
    }

    /// Returns a table in JSON Lines with a row for each run: the values of `labels`, the run's size in the column that
    /// `size` names, and the figures.
    pub fn to_table(&self, labels: &[String], size: &str) -> Vec<u8> {
        let mut table = String::new();
        for run in &self.runs {
            let mut row: Map<String, Value> =
                labels.iter().map(|name| (name.clone(), run.label(name).into())).collect();
            row.insert(size.to_owned(), size_of(run).into());
            row.insert("seconds".to_owned(), run.wall_clock_s.into());
            row.insert("completed".to_owned(), run.is_completed().into());
            if run.has_tokens {
                row.insert("tokens".to_owned(), run.tokens().into());
            }
            if run.metrics.cost.is_finite() {
                row.insert("cost".to_owned(), run.metrics.cost.into());
            }

            table.push_str(&Value::Object(row).to_string());
            table.push('\n');
        }
        table.into_bytes()
    }
}
