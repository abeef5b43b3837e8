//! Renders an answer after its studies have run. Nothing in this file simulates.
//!
//! It adds what all kinds of advice share: doubts about the figures, the defaults that matter, and the comparison with
//! measurements.

use serde_json::Value;

use crate::experiment::SweepResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::assumptions::Assumption;
use crate::experiment::doubts::{self, sentences};
use crate::experiment::measured::MeasuredComparison;
use crate::prediction::answer::Findings;
use crate::problem::Note;
use crate::report::answer::{Advice, Audience, Frame};
use crate::report::answer_page::AnswerPage;
use crate::report::document::{Detail, Document, Headline, Report, Role};
use crate::report::measured::{advice, chart, errors};
use crate::report::recordings::rates;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::Provenance;
use crate::report::wording::assumptions;
use crate::report::wording::premise::Premise;
use crate::scenario::ScenarioFile;

/// The advice with the results of its studies, as `Answer::study` returns it. It shows only what has been studied.
pub(crate) struct Rendering<'a> {
    pub(super) advice: &'a dyn Advice,
    pub(super) findings: Option<&'a Findings>,
    /// The scenario, if it was learned from a recording of attempts.
    pub(super) learned: Option<&'a ScenarioFile>,
    /// Why no advice is given. The headline shows this reason.
    pub(super) refusal: Option<&'a Note>,
    /// The defaults that matter; `None` if they were not tested.
    pub(super) assumptions: Option<&'a [Assumption]>,
    /// The line of the headline on a default, if one deserves it.
    pub(super) premise: Option<Premise>,
}

impl<'a> Rendering<'a> {
    /// Returns the opening lines of the screen: any warnings, the advice or the refusal, and its caveats.
    pub(crate) fn headline(&self) -> Vec<String> {
        self.advice.headline().merged(&self.additions()).into_lines()
    }

    pub(crate) fn frame(&self) -> Frame {
        Frame { headline: self.headline(), additions: self.additions(), stream_warning: self.advice.stream_warning() }
    }

    /// Returns the lines that the studies and the measurements add to the headline of the advice.
    pub(crate) fn additions(&self) -> Headline {
        let measured = match (self.comparison_to_add(), self.findings) {
            (Some((sweep, _)), Some(findings)) => advice::headline(sweep, findings),
            _ => Headline::default(),
        };
        measured.with(Role::Premise, self.premise.as_ref().map(|premise| premise.text.clone()))
    }

    /// Returns all reasons to distrust the figures.
    pub(crate) fn doubts(&self) -> Vec<Note> {
        self.refusal.cloned().into_iter().chain(self.advice.doubts()).collect()
    }

    /// Returns the defaults that matter, largest effect first.
    pub(crate) fn assumptions(&self) -> &'a [Assumption] {
        self.assumptions.unwrap_or_default()
    }

    /// Returns the key `assumed` of the JSON document, which is null if the defaults were not tested.
    pub(crate) fn assumed_json(&self) -> Value {
        assumptions::to_json(self.assumptions)
    }

    /// Returns the line that names the largest assumptions.
    pub(crate) fn assumed_line(&self) -> Option<String> {
        assumptions::assumed_line(&self.assumptions_not_in_headline())
    }

    /// Ends a document with the assumptions, and adds any learned rates.
    pub(crate) fn add_assumptions(&self, document: &mut Document, detail: Detail) {
        if let Some(file) = self.learned {
            rates::words::add_to(document, file, detail);
        }
        // A screen has little room, so it does not repeat the assumptions that its headline mentions.
        let shown = if detail.is_screen() { self.assumptions_not_in_headline() } else { self.assumptions().to_vec() };
        assumptions::add(document, &shown, detail);
    }

    /// Returns the assumptions that no doubt mentions, nor the premise, nor the line on a paced client.
    fn assumptions_not_in_headline(&self) -> Vec<Assumption> {
        let doubts = self.doubts();
        let mut mentioned: Vec<&str> = doubts.iter().filter_map(doubts::assumed_key).collect();
        mentioned.extend(self.premise.iter().flat_map(|premise| &premise.keys).map(String::as_str));
        mentioned.extend(self.findings.iter().flat_map(|findings| findings.paced_keys()).map(String::as_str));
        self.assumptions().iter().filter(|assumption| !mentioned.contains(&assumption.key())).cloned().collect()
    }

    /// Returns the rows of the sweep with the decision made from them.
    pub(crate) fn sweep(&self) -> Option<SweepAnswer<'a>> {
        self.advice.sweep()
    }

    /// Returns the simulated rows and their comparison with measurements, if there are measurements.
    fn comparison(&self) -> Option<(&SweepResult, &MeasuredComparison)> {
        let comparison = self.findings?.measured.as_ref()?;
        let sweep_answer = self.advice.sweep()?;
        Some((sweep_answer.sweep(), comparison))
    }

    /// Returns the rows and their measurements, unless the advice shows them itself.
    fn comparison_to_add(&self) -> Option<(&SweepResult, &MeasuredComparison)> {
        let comparison = self.comparison()?;
        if self.advice.shows_measurements() { None } else { Some(comparison) }
    }

    /// Returns the key `measured` of the JSON document, if the sweep has measurements.
    pub(crate) fn measured_json(&self) -> Option<Value> {
        let (sweep, measured) = self.comparison()?;
        let mut document = errors::to_json(sweep, measured, self.findings?.search.added.as_deref().unwrap_or_default());
        document["advice"] = advice::to_json(sweep, self.findings?);
        Some(document)
    }

    /// Returns the sentences on the measurements, for a report with its own layout.
    pub(crate) fn measured_sentences(&self) -> Vec<String> {
        self.comparison_to_add().map_or_default(|(sweep, measured)| errors::sentences(sweep, measured))
    }

    /// Adds the measurements to a document that has the advice and its findings.
    pub(crate) fn add_measurements(&self, document: &mut Document, detail: Detail) {
        if let Some((sweep, measured)) = self.comparison_to_add() {
            errors::add(document, sweep, measured, detail);
        }
    }

    /// Returns an SVG chart of the measured figures on their simulated curves.
    pub(crate) fn measured_chart(&self) -> Option<String> {
        self.comparison_to_add().and_then(|(sweep, measured)| chart::to_svg(sweep, measured))
    }

    /// Returns the headline, the main chart, the main table and the notes, for a front end with its own layout.
    pub(crate) fn outline(&self, is_narrow: bool) -> AnswerPage {
        let mut outline = self.advice.outline(is_narrow, &self.additions());
        // `method` holds the lines that explain how the figures were obtained.
        if let Some((sweep, measured)) = self.comparison_to_add() {
            outline.method.extend(errors::beside_finding(sweep, measured));
        }
        if let Some(learned) = self.learned.and_then(ScenarioFile::rates) {
            outline.method.splice(0..0, rates::words::sentences(learned));
        }
        outline.method.extend(self.assumed_line());
        outline
    }

    /// Returns the content of the terminal's screen, for a front end with its own layout.
    pub(crate) fn screen_json(&self) -> Value {
        let detail = Detail::FRONT_END;
        let mut document = self.advice.document(detail);
        document.extend_answer(&self.additions());
        self.add_measurements(&mut document, detail);
        if let Some(file) = self.learned {
            rates::words::add_to(&mut document, file, detail);
        }

        let mut screen = document.to_front_end();
        screen["assumed"] = assumptions::to_front_end(&self.assumptions_not_in_headline());
        screen
    }

    pub(crate) fn page(&self, origin: &Provenance, is_verbose: bool) -> Document {
        let additions = self.additions();
        let explored = self.advice.explored().map(|answer| answer.with_additions(&additions));
        let with_explorer = explored.and_then(|answer| answer.page(origin, self.assumptions()));
        let mut page = with_explorer.unwrap_or_else(|| {
            let mut page = self.advice.page(origin, is_verbose);
            page.extend_answer(&additions);
            assumptions::add_to_page(&mut page, self.assumptions());
            page
        });
        if let Some((sweep, measured)) = self.comparison_to_add() {
            page.open_sections_with(chart::section(sweep, measured));
        }
        if let Some(file) = self.learned {
            rates::words::add_to_page(&mut page, file);
        }
        page
    }

    /// Returns notes on whatever this audience's format leaves out.
    pub(crate) fn notes_for(&self, audience: Audience) -> Vec<String> {
        let doubts = if audience == Audience::Csv { sentences(&self.doubts()) } else { Vec::new() };
        [self.advice.notes(audience), doubts].concat()
    }

    /// Returns the warning that arriving work has not settled, or that a stream overloads its team.
    pub(crate) fn stream_warning(&self) -> Option<Note> {
        let is_whole_job = self.findings.is_some_and(|findings| findings.focus.time() == TimeMetric::Makespan);
        if is_whole_job { None } else { self.advice.stream_warning() }
    }

    /// Returns the main chart as SVG.
    pub(crate) fn chart(&self) -> Option<String> {
        self.advice.chart_with_defaults(self.assumptions())
    }
}

#[cfg(feature = "cli")]
impl crate::report::laws::fit_of_sweep::SweepJudgement for Rendering<'_> {
    fn verdict(&self, detail: Detail) -> Option<Document> {
        let is_verbose = false;
        let (laws, _) = self.advice.sweep()?.laws_and_findings(is_verbose);

        let mut document = Document::default();
        document.wrapped_headline(self.headline());
        laws?.add_to(&mut document, detail);
        Some(document)
    }

    fn judgement_json(&self) -> Value {
        let mut sweep = self.advice.json(&self.frame());
        serde_json::json!({ "laws": sweep["laws"].take(), "advice": sweep["advice"].take(), "chosen": sweep["chosen"].take() })
    }
}

impl Report for Rendering<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = self.advice.document(detail);
        document.extend_answer(&self.additions());
        self.add_measurements(&mut document, detail);
        self.add_assumptions(&mut document, detail);
        document
    }

    fn json(&self) -> Value {
        let frame = self.frame();
        let mut document = self.advice.json(&frame);
        document["doubts"] = self.doubts().iter().map(Note::doubt_json).collect();
        document["assumed"] = self.assumed_json();
        if let Some(learned) = self.learned.and_then(ScenarioFile::rates) {
            rates::data::add_to_answer(&mut document, learned);
        }

        // A sweep and a comparison have this warning under `answer`.
        if self.advice.sweep().is_none()
            && let Some(warning) = &frame.stream_warning
        {
            document["stream_warning"] = warning.text().into();
        }
        if let Some(measured) = self.measured_json() {
            document["measured"] = measured;
        }
        document
    }

    fn csv(&self) -> String {
        self.advice.csv()
    }
}
