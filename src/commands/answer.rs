//! The answer to a job, in every format.
//!
//! Every output takes two steps. `Answer::study` runs the further simulations that the output needs (`reruns.rs`), and
//! returns a `Rendering`, which turns the results into text or data (`rendering.rs`).

use std::sync::Arc;

use serde_json::Value;

use crate::commands::caveats::Caveats;
use crate::commands::chosen::ChosenTeam;
use crate::commands::curve_laws::CurveLaws;
use crate::commands::rendering::Rendering;
use crate::commands::reruns::{CauseVisibility, Reruns, Studies};
use crate::commands::selection_end::SelectionEnd;
use crate::experiment::advice::{Focus, Subject};
use crate::experiment::assumptions::Assumption;
use crate::experiment::doubts;
use crate::experiment::measured::{PaperGap, PaperReproduction};
use crate::experiment::scenario_notes::is_last_attempt_note;
use crate::experiment::size_search::SearchedSweep;
use crate::experiment::{PointResult, SweepResult};
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::VERSION;
use crate::report::answer::{Advice, PaperAdvice, TeamsAdvice, UnpredictedAdvice};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Report, notes};
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::Provenance;
use crate::scenario::ScenarioFile;

/// The answer to a [`Job`](crate::Job). All formats give the same advice, or the same refusal.
///
/// Its rows are final, and its team is chosen once, when it is created. Finding the causes behind the advice takes further
/// runs. They run only once, when the first format that shows them is requested.
pub struct Answer<'a> {
    advice: Box<dyn Advice + 'a>,
    /// Why no advice is given. The headline shows this reason.
    refusal: Option<Note>,
    /// The command line that repeats the answer; may be empty.
    pub(super) command: String,
    reruns: Reruns,
    /// The scenario, if it was learned from a recording of attempts.
    learned: Option<ScenarioFile>,
    /// How the choice of a workflow's concurrency ended, if there is a deadline or a budget.
    pub(super) end_of_workflow: Option<SelectionEnd>,
}

impl<'a> Answer<'a> {
    pub(super) fn new(advice: impl Advice + 'a, command: &str) -> Answer<'a> {
        Answer {
            advice: Box::new(advice),
            refusal: None,
            command: command.to_owned(),
            reruns: Reruns::default(),

            learned: None,
            end_of_workflow: None,
        }
    }

    /// Answers from the planned rows of a sweep and what was stored beside them. `searched` has the teams that an earlier
    /// search has added to those rows.
    #[doc(hidden)]
    pub fn from_stored(
        planned: SweepResult,
        searched: Option<Vec<PointResult>>,
        focus: &Focus,
        command: &str,
    ) -> Answer<'a> {
        let SearchedSweep { table: result, focus, outcome } = SearchedSweep::new(planned, focus, searched);
        let findings = Findings::after_search(&result, &focus.with_overloads(&result), outcome);
        let advice = TeamsAdvice { result, findings: findings.clone(), command: command.to_owned() };
        if let Some(run) = focus.subject.real_run().filter(|run| run.is_repeated) {
            let answer = Answer::new(UnpredictedAdvice { teams: advice, run }, command);
            return answer.with_findings(findings, CauseVisibility::JsonOnly).with_caveats_from_rows();
        }
        let paper = findings.measured.as_ref().and_then(|measured| PaperReproduction::new(&advice.result, measured));

        let answer = match paper {
            Some(paper) => {
                let gaps: Arc<[PaperGap]> = PaperGap::of_models(&paper, &advice.result.axes, &focus.source).into();
                let mut answer = Answer::new(PaperAdvice { teams: advice, paper, gaps: Arc::clone(&gaps) }, command);
                answer.reruns.paper_gaps = gaps;
                answer.with_findings(findings, CauseVisibility::JsonAndStoredTables)
            }
            None => Answer::new(advice, command).with_findings(findings, CauseVisibility::Everywhere),
        };
        answer.with_caveats_from_rows()
    }

    /// Sets the source of the answer's notes and assumptions.
    pub(super) fn with_caveats(mut self, caveats: Caveats) -> Answer<'a> {
        self.reruns.caveats = caveats;
        self
    }

    /// Takes the notes and assumptions from the rows of a sweep, and from the scenario behind them if it is available.
    pub(super) fn with_caveats_from_rows(self) -> Answer<'a> {
        let caveats = match (self.advice.sweep(), &self.reruns.findings) {
            (Some(sweep_answer), Some(findings)) => Caveats::of_sweep(sweep_answer.sweep(), findings),
            _ => Caveats::default(),
        };
        self.with_caveats(caveats)
    }

    /// Sets the notes on the input. They are listed before the notes on the scenario.
    pub(super) fn with_input_notes(mut self, notes: Vec<Note>) -> Answer<'a> {
        self.reruns.caveats.input_notes = notes;
        self
    }

    /// Attaches the findings. `causes_shown` names the formats whose studies include their causes.
    pub(super) fn with_findings(mut self, findings: Arc<Findings>, causes_shown: CauseVisibility) -> Answer<'a> {
        let subject = findings.focus.subject;
        if let Some(file) = findings.focus.source.scenario() {
            self = self.with_rates_of(file);
        }
        self.reruns.findings = Some(findings);
        self.reruns.causes_shown = causes_shown;
        self.with_refusal_for(subject)
    }

    /// Makes the answer show the learned rates, if `file` is the scenario of a recording of attempts.
    pub(super) fn with_rates_of(self, file: &ScenarioFile) -> Answer<'a> {
        Answer { learned: file.rates().is_some().then(|| file.clone()), ..self }
    }

    /// Makes the answer refuse to advise if `subject` is a recording that the simulation does not reproduce.
    pub(super) fn with_refusal_for(self, subject: Subject) -> Answer<'a> {
        Answer { refusal: doubts::of_reproduction(subject), ..self }
    }

    /// Runs the further simulations that an output needs, and returns the answer ready for rendering.
    pub(crate) fn study(&self, studies: Studies) -> Rendering<'_> {
        self.reruns.run(studies);
        let mut premise = None;
        if studies.has_headline {
            self.study_limits();
            premise = self
                .reruns
                .caveats
                .study_premise(self.reruns.findings.as_ref().map_or(&[], |found| found.paced_keys()));
        }

        Rendering {
            advice: &*self.advice,
            findings: self.reruns.findings.as_deref(),
            refusal: self.refusal.as_ref(),
            assumptions: self.reruns.caveats.assumptions(),
            premise,
            learned: self.learned.as_ref(),
        }
    }

    /// Finds out what a quota or a rate limit means for the teams that the headline names.
    fn study_limits(&self) {
        if let Some(teams) = self.plain_teams() {
            let findings = teams.findings();
            findings.study_limits(teams.sweep());
            // If no team meets the deadline, the headline names the bottleneck.
            if findings.focus.limits.deadline.is_some() && findings.decision.advised.is_empty() {
                findings.study_bottleneck();
            }
        }
    }

    /// Returns the indices of the rows that the search for the best size has added, or `None` if there was no search.
    #[doc(hidden)]
    pub fn searched_rows(&self) -> Option<&[usize]> {
        self.reruns.findings.as_ref()?.search.added.as_deref()
    }

    /// Returns what the user should know about the input and the scenario, such as a key that has no effect.
    pub fn notes(&self) -> Vec<Note> {
        [self.reruns.caveats.notes(), self.notes_on_advice(), self.measured_warnings()].concat()
    }

    /// Returns the notes that depend on which team is advised.
    pub(crate) fn notes_on_advice(&self) -> Vec<Note> {
        Vec::from_iter(self.advice.sweep().and_then(|sweep| sweep.best_minute_note()))
    }

    /// Returns the warnings on the measurements that arise only from comparing them with the simulation.
    pub(crate) fn measured_warnings(&self) -> Vec<Note> {
        let measured = self.reruns.findings.as_ref().and_then(|findings| findings.measured.as_ref());
        measured.map_or_default(|measured| measured.warnings.clone())
    }

    /// Returns the default settings that change the time, the cost, the quality or the share of finished runs by at
    /// least 10 %, largest effect first. The first call repeats the runs of a few teams, among them the advised and the
    /// largest, with each default changed.
    ///
    /// It is empty under `diagnosis.runs: 0`, and for a job that is too large for further runs.
    pub fn assumptions(&self) -> &[Assumption] {
        self.study(Studies::DEFAULTS).assumptions()
    }

    /// Returns the key `measured` of the JSON document, if the sweep has measurements.
    #[doc(hidden)]
    pub fn measured_json(&self) -> Option<Value> {
        self.study(Studies::NONE).measured_json()
    }

    /// Returns the opening lines of the screen: the advice or the refusal, followed by its caveats. A warning that
    /// puts the advice in doubt comes first.
    pub fn headline(&self) -> Vec<String> {
        self.study(Studies::HEADLINE).headline()
    }

    /// Returns the team that the headline names, or one for each condition of the sweep. There is none if nothing is
    /// advised, as when more agents keep helping, or if the answer has no rows.
    pub fn chosen(&self) -> Vec<ChosenTeam> {
        self.advice.sweep().map_or_default(|rows| ChosenTeam::all(&rows))
    }

    /// Returns how the choice within a deadline or a budget ended. Of several conditions, the worst counts.
    #[cfg(feature = "cli")]
    pub(crate) fn end_within_limits(&self) -> SelectionEnd {
        if let Some(end) = &self.end_of_workflow {
            return end.clone();
        }
        let has_limits = self.reruns.findings.as_ref().is_some_and(|findings| !findings.focus.limits.is_empty());
        let Some(curves) = has_limits.then(|| self.curves()).flatten() else { return SelectionEnd::Chosen };

        let ends = curves.missed_limits().into_iter().map(|(result, why)| SelectionEnd::without_team(result, why));
        ends.min_by_key(|end| !matches!(end, SelectionEnd::NoTeamQualifies(_))).unwrap_or(SelectionEnd::Chosen)
    }

    /// Returns the key `chosen` of the JSON document.
    #[doc(hidden)]
    pub fn chosen_json(&self) -> Value {
        self.study(Studies::HEADLINE).advice.chosen_json()
    }

    /// Returns the advised team size, concurrency or number of votes. It is `None` if nothing is advised, or if the sweep
    /// covers several conditions.
    pub fn advised_size(&self) -> Option<u32> {
        self.advice.advised_size()
    }

    /// Returns one row for each team of the table, including those that the search for the best size has added. There are
    /// none if the answer needed no sweep, as for most pilots.
    pub fn rows(&self) -> &[PointResult] {
        self.advice.sweep().map_or(&[], |answer| &answer.sweep().rows)
    }

    /// Returns how each curve compares with the scaling laws. There are no curves for a single team size, for sampled
    /// points, or for work that keeps arriving.
    pub fn laws(&self) -> Vec<CurveLaws> {
        let Some(answer) = self.advice.sweep() else { return Vec::new() };
        answer.summary().verdicts.curves.iter().map(CurveLaws::new).collect()
    }

    /// Returns about one screen of text.
    pub fn to_text(&self) -> String {
        self.study(Studies::TEXT).document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH)
    }

    /// Returns what `--format markdown` prints.
    pub fn to_markdown(&self) -> String {
        self.study(Studies::TEXT).document(Detail::MARKDOWN).notes(&self.notes()).to_markdown()
    }

    /// Returns a self-contained page.
    pub fn to_html(&self) -> String {
        let points = self.advice.sweep().map_or(0, |answer| answer.sweep().rows.len());
        let command = Some(self.command.clone()).filter(|command| !command.is_empty());
        let origin = Provenance { brooks: VERSION.to_owned(), points, command, ..Provenance::default() };
        let is_verbose = false;
        self.study(Studies::PAGE).page(&origin, is_verbose).notes(&self.notes()).to_html()
    }

    /// Returns what `--format json` prints.
    pub fn to_json(&self) -> Value {
        notes::add_to_json(self.study(Studies::JSON).json(), &self.notes())
    }

    /// Returns what `--format csv` prints.
    pub fn to_csv(&self) -> String {
        self.study(Studies::NONE).csv()
    }

    /// Returns the headline, the main chart, the main table and the notes, for a front end with its own layout.
    #[doc(hidden)]
    pub fn outline(&self, is_narrow: bool) -> AnswerPage {
        self.study(Studies::PAGE).outline(is_narrow)
    }

    /// Returns what [`Answer::to_text`] says as data, for a front end with its own layout.
    #[doc(hidden)]
    pub fn screen_json(&self) -> Value {
        self.study(Studies::TEXT).screen_json()
    }

    /// Returns the one among the pictures of [`Answer::outline`] that a page shows first, if that is specified.
    #[doc(hidden)]
    pub fn main_picture(&self) -> Option<String> {
        self.study(Studies::PAGE).advice.document(Detail::PAGE).main_picture().map(str::to_owned)
    }

    /// Returns the notes that a terminal prints beside the screen.
    #[doc(hidden)]
    pub fn notes_beside_screen(&self) -> Vec<Note> {
        let mut notes = self.notes();
        if self.curves().is_some_and(|curves| curves.covers_retries()) {
            notes.retain(|note| !is_last_attempt_note(note));
        }
        notes
    }

    /// Returns the line that names the largest assumptions, for a front end with its own layout.
    #[doc(hidden)]
    pub fn assumed_line(&self) -> Option<String> {
        self.study(Studies::DEFAULTS).assumed_line()
    }

    /// Returns the speedup curves with their scaling laws, if this kind of answer shows them.
    #[doc(hidden)]
    pub fn curves(&self) -> Option<SweepAnswer<'_>> {
        self.study_limits();
        self.plain_teams()
    }

    /// Returns the sentences with which the screen opens, if this kind of answer shows curves.
    #[doc(hidden)]
    pub fn opening(&self) -> Option<Vec<String>> {
        let curves = self.curves()?;
        Some(curves.opening(&self.study(Studies::DEFAULTS).additions()))
    }

    /// Returns the key `summary` of the JSON document.
    #[doc(hidden)]
    pub fn summary_json(&self) -> Value {
        match self.curves() {
            // The rows of a large sweep of teams would not fit into memory as JSON.
            Some(curves) => curves.summary_json(),
            None => self.to_json()["summary"].take(),
        }
    }

    /// Draws the main chart of the rows as a self-contained SVG.
    #[doc(hidden)]
    pub fn chart_of_rows(&self) -> Option<String> {
        self.advice.sweep()?.chart()
    }

    fn plain_teams(&self) -> Option<SweepAnswer<'_>> {
        let sweep = self.advice.sweep()?;
        // Only the answer about plain teams shows curves, and it is the only one that shows causes in every format.
        (self.reruns.causes_shown == CauseVisibility::Everywhere).then_some(sweep)
    }
}
