//! The recorded requests of an application as a whole: their merged graph, their times, and the slowest one.
//!
//! A request is one recorded run of a workflow. The merged graph combines the steps of all requests into one graph,
//! with branches where they differ.

mod graph;
mod text;
mod times;

use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::report::render::html::by_width;
use crate::report::render::xml::escaped;
use crate::scenario::ResolvedWorkflow;
use crate::trace::workflow::{MergedGraph, Workflow, WorkflowStep};

/// The width of the pictures on a large screen, and on a phone.
const WIDTHS: [f64; 2] = [900.0, 360.0];

/// One recorded run of a workflow.
#[derive(Clone, Copy)]
pub(crate) struct RecordedRequest<'a> {
    pub(crate) id: Option<&'a str>,
    pub(crate) run: &'a Workflow,
}

impl RecordedRequest<'_> {
    fn id_in_brackets(self) -> String {
        self.id.map_or_default(|id| format!(" ({})", one_line(id)))
    }
}

/// Returns the [figures](Application::figures) of the recording behind a workflow, if there is one.
pub(crate) fn recorded_figures(workflow: &ResolvedWorkflow) -> Vec<(String, String)> {
    let runs = workflow.recording().into_iter().flat_map(|runs| runs.all());
    let requests: Vec<_> = runs.map(|run| RecordedRequest { id: None, run }).collect();
    let application = Application::new(&requests, &|index, call| workflow.recorded_cost(requests[index].run, call));
    application.map_or_default(|application| application.figures())
}

pub(crate) struct Application<'a> {
    requests: &'a [RecordedRequest<'a>],
    graph: MergedGraph,
}

impl<'a> Application<'a> {
    /// Returns `None` if there are no requests. `cost` takes the index of a request and one of its calls.
    pub(crate) fn new(
        requests: &'a [RecordedRequest<'a>],
        cost: &dyn Fn(usize, &WorkflowStep) -> Option<f64>,
    ) -> Option<Application<'a>> {
        let runs: Vec<&Workflow> = requests.iter().map(|request| request.run).collect();
        (!runs.is_empty()).then(|| Application { requests, graph: MergedGraph::of(&runs, cost) })
    }

    /// Returns the first of the requests that took longest, failed or not.
    fn slowest(&self) -> RecordedRequest<'a> {
        // `max_by_key` returns the last of equal maxima, so reversing selects the first.
        *self.requests.iter().rev().max_by_key(|request| request.run.recorded).expect("there is a request")
    }

    /// Returns the times of the completed or of the failed requests, ascending.
    fn times(&self, failed: bool) -> Vec<Time> {
        let runs = self.requests.iter().map(|request| request.run).filter(|run| run.failed == failed);
        let mut times: Vec<Time> = runs.map(|run| run.recorded).collect();
        times.sort_unstable();
        times
    }

    /// Returns the graph with all its branches, and the slowest request, as lines for a terminal.
    pub(crate) fn lines(&self) -> Vec<String> {
        let mut lines = text::lines(&self.graph, self.requests.len());
        let slowest = self.slowest();
        lines.push(format!(
            "The slowest took {}{}. To see it alone, add #slowest to the file name.",
            slowest.run.recorded,
            slowest.id_in_brackets()
        ));
        lines
    }

    /// Returns the timeline of the slowest request, for a phone.
    pub(crate) fn narrow_timeline(&self) -> String {
        times::timeline(self.slowest().run, WIDTHS[1])
    }

    /// Returns the figures of a page with their headings. A single request has only its graph.
    pub(crate) fn figures(&self) -> Vec<(String, String)> {
        let caption = format!(
            "As recorded in {}. Each step shows its mean time and cost; its bar compares its total time with the others. \
             Shaded steps are model calls, the others tools.",
            plural(self.requests.len(), "request")
        );
        let mut figures = vec![figure("Graph", &|width| graph::to_svg(&self.graph, width), &caption)];

        if self.requests.len() > 1 {
            let completed = self.times(false);
            let failed = self.times(true);
            let slowest = self.slowest();

            let caption = match failed.len() {
                0 => "As recorded.".to_owned(),
                count => {
                    format!("As recorded. Orange: {}, which p50 and p95 leave out.", plural(count, "failed request"))
                }
            };
            figures.push(figure("Request times", &|width| times::histogram(&completed, &failed, width), &caption));

            let ending = if slowest.run.failed { "failed after" } else { "took" };
            let caption = format!(
                "This request{} {ending} {}. Blue: model calls. Green: tools. Orange: errors. \
                 To see more of it, run: brooks replay 'FILE#slowest'",
                slowest.id_in_brackets(),
                slowest.run.recorded
            );
            figures.push(figure("The slowest request", &|width| times::timeline(slowest.run, width), &caption));
        }
        figures
    }
}

/// Returns a heading and the markup of a captioned picture. `draw` draws the picture at a given width.
fn figure(heading: &str, draw: &dyn Fn(f64) -> String, caption: &str) -> (String, String) {
    let [wide, narrow] = WIDTHS.map(draw);
    let picture = if wide == narrow { wide } else { by_width(&wide, &narrow) };
    (heading.to_owned(), format!("{picture}<figcaption class=\"faint\">{}</figcaption>", escaped(caption)))
}
