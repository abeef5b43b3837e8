//! The answers that commands print. Each kind of answer has a file: a single run, teams of agents, a workflow, a
//! recorded session, votes, and a reproduced paper. `data.rs` builds the JSON that several of them share.

pub(crate) mod data;
mod paper;
mod run;
mod session;
mod teams;
mod unpredicted;
mod votes;
mod workflow;

use serde_json::Value;

use crate::experiment::assumptions::Assumption;
use crate::problem::Note;
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Headline};
use crate::report::recordings::workflow::WorkflowReport;
use crate::report::sweeps::rows::Series;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::{Provenance, SweepReport, missing};
use crate::report::wording::assumptions;

pub(crate) use data::Frame;
pub(crate) use paper::PaperAdvice;
pub(crate) use run::RunAdvice;
pub(crate) use session::SessionAdvice;
pub(crate) use teams::TeamsAdvice;
pub(crate) use unpredicted::UnpredictedAdvice;
pub(crate) use votes::VotesAdvice;
pub(crate) use workflow::{WorkflowAdvice, WorkflowView};

/// Who reads the printed answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audience {
    People,
    Json,
    Csv,
}

/// An answer whose page can have the explorer.
///
/// That page is not built by a method of [`Advice`], because all of those are linked into the playground's module,
/// which does not use the explorer.
pub(crate) enum Explored<'a> {
    Teams(SweepAnswer<'a>),
    Workflow(&'a WorkflowReport, SweepAnswer<'a>),
}

impl Explored<'_> {
    /// Adds lines to the headline of an answer about teams.
    pub(crate) fn with_additions(self, additions: &Headline) -> Self {
        match self {
            Explored::Teams(answer) => {
                let headline = answer.lines().merged(additions);
                Explored::Teams(answer.with_headline(headline))
            }
            workflow @ Explored::Workflow(..) => workflow,
        }
    }

    /// Builds the page with the `defaults` that matter. Returns `None` if the answer's ordinary page is to be shown.
    pub(crate) fn page(&self, origin: &Provenance, defaults: &[Assumption]) -> Option<Document> {
        match self {
            Explored::Teams(answer) => {
                Some(SweepReport { sweep: answer.sweep(), origin: origin.clone() }.page_of(answer, defaults))
            }
            // Only a sweep has planned its points, and only a finished one has all of them.
            Explored::Workflow(report, answer) if origin.points == answer.sweep().rows.len() => {
                let mut page = report.explorer_page(answer, origin.command.as_deref())?;
                assumptions::add_to_page(&mut page, defaults);
                Some(page)
            }
            Explored::Workflow(..) => None,
        }
    }
}

/// A report that advises.
pub(crate) trait Advice: Send + Sync {
    /// Returns the document for people.
    fn document(&self, detail: Detail) -> Document;

    /// Returns the JSON document, whose sentences come from the `frame`.
    fn json(&self, frame: &Frame) -> Value;

    fn csv(&self) -> String;

    /// Returns the advice, or the reason why none can be given, followed by any caveats.
    fn headline(&self) -> Headline;

    /// Returns the reasons to distrust the figures. The text for people already shows them below the advice. `Answer`
    /// adds them to the formats for programs.
    fn doubts(&self) -> Vec<Note>;

    /// Returns the rows with their decision, if the answer rests on a sweep.
    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        None
    }

    /// Returns the teams that the headline names, for the key `chosen` at the top of a sweep's JSON.
    fn chosen_json(&self) -> Value {
        self.sweep().map_or(Value::Array(Vec::new()), |answer| data::chosen(&answer))
    }

    /// Returns the seed behind the answer of a sweep.
    fn seed(&self) -> Option<u64> {
        self.sweep().map(|answer| answer.sweep().seed)
    }

    /// Returns the table of `sweep --brief`, if the answer does not rest on a sweep.
    fn brief_columns(&self) -> Vec<Series> {
        Vec::new()
    }

    /// Returns the verdicts of `sweep --brief`, if the answer does not rest on a sweep.
    #[cfg(feature = "cli")]
    fn brief_verdicts(&self) -> Vec<Series> {
        Vec::new()
    }

    /// Returns true if the documents and pictures already include the sweep's measurements. Otherwise the `Answer` adds
    /// them.
    fn shows_measurements(&self) -> bool {
        false
    }

    /// Returns the advised team size, concurrency or number of votes, if there is exactly one.
    fn advised_size(&self) -> Option<u32> {
        let answer = self.sweep()?;
        let decision = &answer.findings().decision;
        let only_advised_row = match answer.advised_slots[..] {
            [row] => Some(row),
            _ => answer.unless_open(decision.only),
        };
        decision.size(answer.sweep(), only_advised_row)
    }

    /// Returns the parts of the page, for a front end with its own layout. The first picture and the first table show
    /// the points, and the last table has the most detail. The `additions` join the headline.
    fn outline(&self, _is_narrow: bool, additions: &Headline) -> AnswerPage {
        let mut document = self.document(Detail::PAGE);
        document.extend_answer(additions);
        let mut outline = document.into_outline();

        // A page puts some caveats below its tables.
        let mut caveats = self.headline().into_lines();
        caveats.retain(|line| outline.method.contains(line));
        outline.method.retain(|line| !caveats.contains(line));
        outline.verdict.extend(caveats);
        outline
    }

    /// Returns notes with the information that this audience's format leaves out.
    fn notes(&self, _audience: Audience) -> Vec<String> {
        Vec::new()
    }

    /// Returns the warning that a stream is too short or overloads its team, which the text for people already shows.
    fn stream_warning(&self) -> Option<Note> {
        self.sweep()?.stream_warning()
    }

    /// Draws the main chart as a file.
    fn chart(&self) -> Option<String> {
        None
    }

    /// Draws the main chart with the defaults that matter, if its caption can name them.
    fn chart_with_defaults(&self, _: &[Assumption]) -> Option<String> {
        self.chart()
    }

    /// Returns what a page with the explorer is built from, if this kind of answer can have one.
    fn explored(&self) -> Option<Explored<'_>> {
        None
    }

    /// Returns the content of a page.
    fn page(&self, origin: &Provenance, is_verbose: bool) -> Document {
        let missing_points_warning = self.sweep().map_or_default(|answer| missing(answer.sweep(), origin));
        let mut page = self.document(Detail::PAGE.verbose(is_verbose));
        page.warn_first(&missing_points_warning);
        page
    }
}
