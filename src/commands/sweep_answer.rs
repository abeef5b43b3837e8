//! The methods of [`SweepAnswer`] that decide or run further simulations, which `report` must not do.

use serde_json::Value;

use crate::experiment::SweepResult;
use crate::experiment::advice::Focus;
use crate::prediction::answer::Findings;
use crate::report::answer::data;
use crate::report::document::Detail;
use crate::report::footer;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::wording::causes;

impl<'a> SweepAnswer<'a> {
    /// Computes the advice on teams of agents. `focus` comes from [`Sweep::focus`](crate::Sweep::focus). For advice on workflows, sessions
    /// or pilots, use [`Job`](crate::Job) instead.
    pub fn new(sweep: &'a SweepResult, focus: &Focus) -> SweepAnswer<'a> {
        SweepAnswer::of(sweep, &Findings::of_teams(sweep, &focus.with_overloads(sweep)))
    }

    /// Returns the bottleneck, the verdicts on the curves, the predictions of the scaling laws, and warnings.
    pub fn notes(&self) -> Vec<String> {
        self.findings().study_text();
        self.all_notes()
    }

    /// Returns the causes of the bottleneck as JSON, largest first. Returns null if the scenario is not available or
    /// too large.
    pub fn causes_json(&self) -> Value {
        self.findings().study_bottleneck();
        causes::to_json(self.findings().diagnosis().map(|(_, diagnosis)| diagnosis))
    }

    /// Returns about one screen of text, with tables that are at most `width` wide.
    pub fn to_text(&self, command: &str, color: bool, width: usize) -> String {
        self.findings().study_text();
        let detail = Detail::terminal(width);
        self.parts(detail).document(detail).footer(&footer(self.sweep().seed, command)).to_text(color, width)
    }

    /// Returns the summary as JSON: the best team under each condition, and each architecture beside the scaling laws.
    pub fn summary_json(&self) -> Value {
        let covers_every_size = true;
        self.summary().study_gaps(covers_every_size);
        data::summary(self)
    }
}
