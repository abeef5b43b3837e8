//! The answer to a sweep that repeats a published experiment ("the paper"). Instead of advice, it compares the
//! simulated results with the paper's findings.

use std::sync::Arc;

use serde_json::Value;

use crate::experiment::measured::{PaperGap, PaperReproduction};
use crate::problem::Note;
use crate::report::answer::teams::TeamsAdvice;
use crate::report::answer::{Advice, Frame};
use crate::report::document::{Detail, Document, Headline, Role, TableFit};
use crate::report::footer;
use crate::report::measured::paper_words::{self, CAPTION, FITTED, HEADLINE_CAPTION, METHOD, TITLE};
use crate::report::measured::{errors, paper_charts, paper_gap};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::{self, Provenance};

const NEXT_STEPS: [&str; 2] = [
    "Errors and method: -v. Charts: --html FILE. To go beyond the paper, pick a model and a job:",
    "brooks sweep paper --set team.profile=claude-sonnet-4.6 --set parallel_fraction=0.5 -a centralized -n 16",
];
const MISSES_NOT_LISTED: &str = "† Missed in these runs; -v says how.";
const FEW_RUNS: &str = "With fewer than 50 runs per point, chance decides some of these results; use --reps 200.";

pub(crate) struct PaperAdvice {
    pub(crate) teams: TeamsAdvice,
    pub(crate) paper: PaperReproduction,
    /// The gap between the two kinds of team, for each model.
    pub(crate) gaps: Arc<[PaperGap]>,
}

impl PaperAdvice {
    fn answer(&self) -> SweepAnswer<'_> {
        self.teams.answer().with_headline(self.headline())
    }
}

impl Advice for PaperAdvice {
    fn document(&self, detail: Detail) -> Document {
        let paper = &self.paper;
        let mut document = Document::titled(format!("{TITLE}, reproduced"));
        document.answer(&self.headline()).gap();
        if let Some(table) = paper_words::headline_table(paper, detail.is_screen()) {
            document.captioned_table(HEADLINE_CAPTION, table, TableFit::Whole).gap();
        }
        document
            .captioned_table(paper_gap::CAPTION, paper_gap::table(&paper.models, &self.gaps), TableFit::Whole)
            .gap();

        if detail.is_page() {
            document.figure("Speedups", &paper_charts::speedups_for_page(paper)).heading("Findings");
        }
        document.captioned_table(CAPTION, paper_words::table(paper), TableFit::Whole).gap();
        // With few runs, chance makes the list of misses long.
        let is_list_skipped = detail.is_screen() && paper.has_few_runs();
        let misses = if is_list_skipped { MISSES_NOT_LISTED.to_owned() } else { paper_words::misses(paper) };
        document.paragraphs([misses.as_str(), FITTED]);
        if detail.is_page() {
            for (heading, picture) in paper_charts::other_findings(paper) {
                document.figure(heading, &picture);
            }
        }

        if detail.is_screen() {
            document.lines(NEXT_STEPS);
        } else {
            document.gap().heading("Errors of single points");
            document.captioned_table(errors::CAPTION, errors::table(&paper.measured), TableFit::Whole);
            document.gap().heading("Method").paragraphs([paper_gap::METHOD]).paragraphs(METHOD);
        }

        document.footer(&footer(self.teams.result.seed, &self.teams.command));
        document
    }

    fn json(&self, frame: &Frame) -> Value {
        let mut document = self.teams.json_of(&self.answer(), frame);
        document["findings"] = paper_words::to_json(&self.paper);
        document["headline_figures"] = paper_words::headline_json(&self.paper);
        document["team_gaps"] = paper_gap::to_json(&self.paper.models, &self.gaps);
        document
    }

    fn csv(&self) -> String {
        self.teams.csv()
    }

    fn headline(&self) -> Headline {
        let few_runs = self.paper.has_few_runs().then(|| FEW_RUNS.to_owned());
        Headline::new(paper_words::headline(&self.paper)).with(Role::Warning, few_runs)
    }

    fn doubts(&self) -> Vec<Note> {
        self.teams.doubts()
    }

    fn sweep(&self) -> Option<SweepAnswer<'_>> {
        Some(self.answer())
    }

    fn shows_measurements(&self) -> bool {
        true
    }

    fn chart(&self) -> Option<String> {
        Some(paper_charts::speedups(&self.paper))
    }

    fn page(&self, origin: &Provenance, _: bool) -> Document {
        let mut page = self.document(Detail::PAGE);
        if let Some(command) = &origin.command {
            page.footer(&footer(self.teams.result.seed, command));
        }
        page.warn_first(&sweep_page::missing(&self.teams.result, origin));
        page
    }
}
