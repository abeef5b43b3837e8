//! The answer to a job, in every format.
//!
//! An [`Answer`] wraps the advice for one kind of input, and adds what all kinds share: notes, doubts about the
//! figures, the defaults that matter, and the comparison with measurements.
//!
//! A *finding* is something that the results show, such as a speedup that stops growing. To *study* the findings is to
//! search for their causes with further runs. This is expensive, so each format studies only what it shows.

use std::sync::Arc;

use serde_json::Value;

use crate::commands::grounds::Grounds;
use crate::experiment::SweepResult;
use crate::experiment::advice::{Focus, Subject, TimeMetric};
use crate::experiment::assumptions::Assumption;
use crate::experiment::doubts::{self, sentences};
use crate::experiment::measured::{MeasuredComparison, PaperGap, PaperReproduction};
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::VERSION;
use crate::report::answer::{Advice, Audience, PaperAdvice, TeamsAdvice, UnpredictedAdvice};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Report, notes};
use crate::report::measured::advice::MeasuredHeadline;
use crate::report::measured::{advice, errors, figure};
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::Provenance;
use crate::report::wording::assumptions;

/// Makes `Findings::study` explain the gap to the scaling laws at every team size.
const EVERY_TEAM_SIZE: bool = true;
/// Makes `Findings::study` explain the gap to the scaling laws only for the largest team.
const LARGEST_TEAM_ONLY: bool = false;

/// The answer to a [`Job`](crate::Job). All formats give the same advice, or the same refusal.
///
/// The advice is decided when the answer is created. Finding the causes behind it takes further runs. They run only
/// once, when the first format that shows causes is requested.
pub struct Answer<'a> {
    advice: Box<dyn Advice + 'a>,
    /// What the simulated results show; `None` if the answer has nothing to study.
    findings: Option<Arc<Findings>>,
    /// The gaps between the paper's teams, whose causes all formats but CSV show. It is empty for any other job.
    paper_gaps: Arc<[PaperGap]>,
    /// Which formats show the causes of the findings.
    causes_shown: CauseVisibility,
    /// Why no advice is given. The headline shows this reason.
    refusal: Option<Note>,
    /// The command line that repeats the answer; may be empty.
    command: String,
    /// What the answer rests on: the input and the simulated teams, from which the notes and assumptions are derived.
    grounds: Grounds,
}

/// Which formats of an answer show the causes of its findings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CauseVisibility {
    /// Every format shows the causes.
    Everywhere,
    /// Only JSON shows them.
    JsonOnly,
    /// JSON and the tables in a sweep's folder show them.
    JsonAndStoredTables,
    /// Every format shows the bottleneck. No format shows other causes, such as why a speedup differs from a scaling
    /// law.
    BottleneckOnly,
}

impl<'a> Answer<'a> {
    pub(super) fn new(advice: impl Advice + 'a, command: &str) -> Answer<'a> {
        Answer {
            advice: Box::new(advice),
            findings: None,
            paper_gaps: Arc::from(Vec::new()),
            causes_shown: CauseVisibility::JsonOnly,
            refusal: None,
            command: command.to_owned(),
            grounds: Grounds::default(),
        }
    }

    /// Sets the source of the answer's notes and assumptions.
    pub(super) fn with_grounds(self, grounds: Grounds) -> Answer<'a> {
        Answer { grounds, ..self }
    }

    /// Takes the notes and assumptions from the rows of a sweep, and from the scenario behind them if it is available.
    pub(super) fn with_grounds_from_rows(self) -> Answer<'a> {
        let grounds = match (self.advice.sweep(), &self.findings) {
            (Some(sweep_answer), Some(findings)) => Grounds::of_sweep(sweep_answer.sweep(), findings),
            _ => Grounds::default(),
        };
        self.with_grounds(grounds)
    }

    /// Sets the notes on the input. They are listed before the notes on the scenario.
    pub(super) fn with_input_notes(mut self, notes: Vec<Note>) -> Answer<'a> {
        self.grounds.input_notes = notes;
        self
    }

    /// Returns what the user should know about the input and the scenario, such as a key that has no effect.
    pub fn notes(&self) -> Vec<Note> {
        [self.grounds.notes(), self.measured_warnings()].concat()
    }

    /// Returns the warnings on the measurements that arise only from comparing them with the simulation.
    pub(crate) fn measured_warnings(&self) -> Vec<Note> {
        let measured = self.findings.as_ref().and_then(|findings| findings.measured.as_ref());
        measured.map(|measured| measured.warnings.clone()).unwrap_or_default()
    }

    /// Returns the default settings that change the time, the cost, the quality or the share of finished runs by at
    /// least 10 %, largest effect first. The first call repeats the runs of the advised and the largest team with each
    /// default changed.
    ///
    /// It is empty under `diagnosis.runs: 0`, and for a job that is too large for further runs.
    pub fn assumptions(&self) -> &[Assumption] {
        self.grounds.assumptions().unwrap_or_default()
    }

    /// Returns the key `assumed` of the JSON document, which is null if the defaults were not studied.
    #[doc(hidden)]
    pub fn assumed_json(&self) -> Value {
        assumptions::to_json(self.grounds.assumptions())
    }

    /// Attaches the findings. Their causes are searched for when a format that `causes_shown` names is requested.
    pub(super) fn with_findings(self, findings: Arc<Findings>, causes_shown: CauseVisibility) -> Answer<'a> {
        let subject = findings.focus.subject;
        Answer { findings: Some(findings), causes_shown, ..self.with_refusal_for(subject) }
    }

    /// Makes the answer refuse to advise if `subject` is a recording that the simulation does not reproduce.
    pub(super) fn with_refusal_for(self, subject: Subject) -> Answer<'a> {
        Answer { refusal: doubts::of_reproduction(subject), ..self }
    }

    /// Returns all reasons to distrust the figures.
    pub(crate) fn doubts(&self) -> Vec<Note> {
        self.refusal.iter().cloned().chain(self.advice.doubts()).collect()
    }

    /// Answers from the rows of a sweep and what was stored beside them.
    pub(crate) fn from_stored(result: SweepResult, focus: &Focus, command: &str) -> Answer<'a> {
        let findings = Findings::of_teams(&result, &focus.with_overloads(&result));
        let advice = TeamsAdvice { result, findings: findings.clone(), command: command.to_owned() };
        if let Some(run) = focus.subject.real_run().filter(|run| run.is_repeated) {
            let answer = Answer::new(UnpredictedAdvice { teams: advice, run }, command);
            return answer.with_findings(findings, CauseVisibility::JsonOnly).with_grounds_from_rows();
        }
        let paper = findings.measured.as_ref().and_then(|measured| PaperReproduction::new(&advice.result, measured));

        let answer = match paper {
            Some(paper) => {
                let gaps: Arc<[PaperGap]> = PaperGap::of_models(&paper, &advice.result.axes, &focus.source).into();
                let answer = Answer::new(PaperAdvice { teams: advice, paper, gaps: Arc::clone(&gaps) }, command);
                Answer { paper_gaps: gaps, ..answer }.with_findings(findings, CauseVisibility::JsonAndStoredTables)
            }
            None => Answer::new(advice, command).with_findings(findings, CauseVisibility::Everywhere),
        };
        answer.with_grounds_from_rows()
    }

    /// Returns the simulated rows and their comparison with measurements, if there are measurements.
    fn comparison(&self) -> Option<(&SweepResult, &MeasuredComparison)> {
        let comparison = self.findings.as_ref()?.measured.as_ref()?;
        let sweep_answer = self.advice.sweep()?;
        Some((sweep_answer.sweep(), comparison))
    }

    /// Returns the rows and their measurements, unless the advice shows them itself.
    fn comparison_to_add(&self) -> Option<(&SweepResult, &MeasuredComparison)> {
        let comparison = self.comparison()?;
        if self.advice.shows_measurements() { None } else { Some(comparison) }
    }

    /// Returns the lines that the measurements add to the headline.
    pub(crate) fn measured_headline(&self) -> MeasuredHeadline {
        match (self.comparison_to_add(), &self.findings) {
            (Some((sweep, _)), Some(findings)) => MeasuredHeadline::new(sweep, findings),
            _ => MeasuredHeadline::default(),
        }
    }

    /// Returns the key `measured` of the JSON document, if the sweep has measurements.
    #[doc(hidden)]
    pub fn measured_json(&self) -> Option<Value> {
        let (sweep, measured) = self.comparison()?;
        let mut document = errors::to_json(sweep, measured);
        document["advice"] = advice::to_json(sweep, self.findings.as_ref()?);
        Some(document)
    }

    /// Returns the sentences on the measurements, for a report with its own layout.
    pub(crate) fn measured_sentences(&self) -> Vec<String> {
        self.comparison_to_add().map(|(sweep, measured)| errors::sentences(sweep, measured)).unwrap_or_default()
    }

    /// Adds the measurements to a document that has the advice and its findings.
    pub(crate) fn add_measurements(&self, document: &mut Document, detail: Detail) {
        if let Some((sweep, measured)) = self.comparison_to_add() {
            self.measured_headline().add_to(document);
            errors::add(document, sweep, measured, detail);
        }
    }

    /// Returns an SVG chart of the measured figures on their simulated curves.
    pub(crate) fn measured_chart(&self) -> Option<String> {
        self.comparison_to_add().and_then(|(sweep, measured)| figure::to_svg(sweep, measured))
    }

    /// Returns the advice or the refusal, followed by its caveats, one line each.
    pub fn headline(&self) -> Vec<String> {
        self.measured_headline().around(self.advice.headline())
    }

    /// Returns the advised team size, concurrency or number of votes. It is `None` if nothing is advised, or if the
    /// sweep covers several conditions.
    pub fn advised_size(&self) -> Option<u32> {
        self.advice.advised_size()
    }

    /// Returns about one screen of text.
    pub fn to_text(&self) -> String {
        self.document(Detail::terminal(TERMINAL_WIDTH)).to_text(false, TERMINAL_WIDTH)
    }

    /// Returns what `--format markdown` prints.
    pub fn to_markdown(&self) -> String {
        self.document(Detail::MARKDOWN).notes(&self.notes()).to_markdown()
    }

    /// Returns a self-contained page.
    pub fn to_html(&self) -> String {
        let points = self.advice.sweep().map_or(0, |answer| answer.sweep().rows.len());
        let command = Some(self.command.clone()).filter(|command| !command.is_empty());
        let origin = Provenance { brooks: VERSION.to_owned(), points, command, ..Provenance::default() };
        let is_verbose = false;
        self.page(&origin, is_verbose).notes(&self.notes()).to_html()
    }

    /// Returns what `--format json` prints.
    pub fn to_json(&self) -> Value {
        notes::add_to_json(self.json(), &self.notes())
    }

    /// Returns what `--format csv` prints.
    pub fn to_csv(&self) -> String {
        self.csv()
    }

    /// Returns the headline, the main chart, the main table and the notes, for a front end with its own layout.
    #[doc(hidden)]
    pub fn outline(&self, is_narrow: bool) -> AnswerPage {
        self.study_for_text();
        let mut outline = self.advice.outline(is_narrow);
        outline.verdict = self.measured_headline().around(outline.verdict);
        // `method` holds the lines that explain how the figures were obtained.
        if let Some((sweep, measured)) = self.comparison_to_add() {
            outline.method.extend(errors::beside_finding(sweep, measured));
        }
        outline.method.extend(self.assumed_line());
        outline
    }

    /// Returns the line that names the largest assumptions, for a front end with its own layout.
    #[doc(hidden)]
    pub fn assumed_line(&self) -> Option<String> {
        assumptions::assumed_line(&self.assumptions_not_in_doubts())
    }

    /// Returns the assumptions that are not already mentioned in a doubt below the advice.
    fn assumptions_not_in_doubts(&self) -> Vec<Assumption> {
        let doubts = self.doubts();
        let keys_in_doubts: Vec<&str> = doubts.iter().filter_map(doubts::assumed_key).collect();
        self.assumptions().iter().filter(|assumption| !keys_in_doubts.contains(&assumption.key())).cloned().collect()
    }

    /// Returns the speedup curves with their scaling laws, if this kind of answer shows them.
    #[doc(hidden)]
    pub fn curves(&self) -> Option<SweepAnswer<'_>> {
        let sweep = self.advice.sweep()?;
        // Only the answer about plain teams shows curves, and it is the only one that shows causes in every format.
        (self.causes_shown == CauseVisibility::Everywhere).then_some(sweep)
    }

    /// Returns the rows of the sweep with the decision made from them.
    ///
    /// It first studies the findings, which may take further runs. With `for_json`, it finds all causes that JSON
    /// shows. Otherwise it finds only the causes that text and the tables in a sweep's folder show.
    pub(crate) fn sweep(&self, for_json: bool) -> Option<SweepAnswer<'_>> {
        if for_json {
            self.study_for_json();
        } else {
            self.study_for_stored_tables();
        }
        self.advice.sweep()
    }

    pub(crate) fn page(&self, origin: &Provenance, is_verbose: bool) -> Document {
        self.study_for_text();
        let with_explorer = self.advice.explored().and_then(|answer| answer.page(origin));
        let mut page = with_explorer.unwrap_or_else(|| self.advice.page(origin, is_verbose));
        if let Some((sweep, measured)) = self.comparison_to_add() {
            page.open_sections_with(figure::section(sweep, measured));
        }
        assumptions::add_to_page(&mut page, self.assumptions());
        page
    }

    /// Returns notes on whatever this audience's format leaves out.
    pub(crate) fn notes_for(&self, audience: Audience) -> Vec<String> {
        let doubts = if audience == Audience::Csv { sentences(&self.doubts()) } else { Vec::new() };
        [self.advice.notes(audience), doubts].concat()
    }

    /// Returns the warning that arriving work has not settled, or that a stream overloads its team. Finding that out takes further runs, so it
    /// is not among the [notes](Answer::notes).
    pub(crate) fn stream_warning(&self) -> Option<Note> {
        if let Some(findings) = &self.findings {
            if findings.focus.time() == TimeMetric::Makespan {
                return None;
            }
            findings.study_bottleneck();
        }
        self.advice.stream_warning()
    }

    /// Returns the main chart as SVG.
    pub(crate) fn chart(&self) -> Option<String> {
        self.study_for_text();
        self.advice.chart()
    }

    /// Finds the causes that a document shows. Only a page has figures, which need the speedup stacks.
    fn study_for_document(&self, detail: Detail) {
        match &self.findings {
            Some(findings) if self.causes_shown == CauseVisibility::Everywhere && !detail.is_page() => {
                findings.study_text();
            }
            _ => self.study_for_text(),
        }
    }

    /// Finds the causes that text, figures and pages show.
    fn study_for_text(&self) {
        let Some(findings) = &self.findings else { return };
        match self.causes_shown {
            CauseVisibility::Everywhere => findings.study(LARGEST_TEAM_ONLY),
            CauseVisibility::BottleneckOnly => findings.study_bottleneck(),
            CauseVisibility::JsonOnly => findings.summary.study_verdicts(),
            CauseVisibility::JsonAndStoredTables => self.study_paper_gaps(),
        }
    }

    fn study_paper_gaps(&self) {
        for gap in &*self.paper_gaps {
            gap.study();
        }
    }

    /// Finds the causes that text and the tables in a sweep's folder show.
    fn study_for_stored_tables(&self) {
        let Some(findings) = &self.findings else { return };
        if self.causes_shown == CauseVisibility::JsonAndStoredTables {
            findings.study(LARGEST_TEAM_ONLY);
        } else {
            self.study_for_text();
        }
    }

    /// Finds the causes that JSON shows.
    fn study_for_json(&self) {
        let Some(findings) = &self.findings else { return };
        if self.causes_shown == CauseVisibility::BottleneckOnly {
            findings.study_bottleneck();
        } else {
            findings.study(EVERY_TEAM_SIZE);
        }
    }
}

#[cfg(feature = "cli")]
impl crate::report::laws::fit_of_sweep::SweepJudgement for Answer<'_> {
    fn verdict(&self, detail: Detail) -> Option<Document> {
        self.study_for_document(detail);
        let is_verbose = false;
        let (laws, _) = self.advice.sweep()?.laws_and_findings(is_verbose);

        let mut document = Document::default();
        document.wrapped_headline(self.headline());
        laws?.add_to(&mut document, detail);
        Some(document)
    }

    fn judgement_json(&self) -> Value {
        self.study_for_stored_tables();
        let mut sweep = self.advice.json();
        serde_json::json!({ "laws": sweep["laws"].take(), "advice": sweep["advice"].take() })
    }
}

impl Report for Answer<'_> {
    fn document(&self, detail: Detail) -> Document {
        self.study_for_document(detail);
        let mut document = self.advice.document(detail);
        self.add_measurements(&mut document, detail);
        // A screen has little room, so it does not repeat the assumptions that a doubt already mentions.
        let shown = if detail.is_screen() { self.assumptions_not_in_doubts() } else { self.assumptions().to_vec() };
        assumptions::add(&mut document, &shown, detail);
        document
    }

    fn json(&self) -> Value {
        self.study_for_json();
        self.study_paper_gaps();
        let mut document = self.advice.json();
        document["doubts"] = self.doubts().iter().map(Note::doubt_json).collect();
        document["assumed"] = self.assumed_json();

        // A sweep and a comparison have this warning under `answer`.
        if self.advice.sweep().is_none()
            && let Some(warning) = self.advice.stream_warning()
        {
            document["stream_warning"] = warning.text().into();
        }
        if let Some(measured) = self.measured_json() {
            document["measured"] = measured;
        }
        // Measurements add lines to the headline, so they replace the headline that the advice has written, if any.
        if !self.measured_headline().is_empty() && document["answer"].is_object() {
            document["answer"]["headline"] = self.headline().into();
        }
        document
    }

    fn csv(&self) -> String {
        self.advice.csv()
    }
}
