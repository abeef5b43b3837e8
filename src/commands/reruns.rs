//! The step between a sweep and its rendering: further runs that explain the results.
//!
//! To *study* the results is to simulate some teams again with one thing changed. That finds the causes of lost time,
//! and the defaults that matter. It can cost more than the sweep, so each output asks only for the [`Studies`] that it
//! shows. A study that has run is not repeated.

use std::sync::Arc;

use crate::commands::caveats::Caveats;
use crate::experiment::advice::TimeMetric;
use crate::experiment::measured::PaperGap;
use crate::prediction::answer::Findings;

/// Makes `Findings::study` explain the gap to the scaling laws at every team size.
const EVERY_TEAM_SIZE: bool = true;
/// Makes `Findings::study` explain the gap to the scaling laws only for the largest team.
const LARGEST_TEAM_ONLY: bool = false;

/// The studies that an output needs.
#[derive(Clone, Copy)]
pub(crate) struct Studies {
    causes: Causes,
    /// True if the output names the defaults that matter.
    pub(super) tests_defaults: bool,
    /// True if the output has the headline, which mentions rate limits and constant task times.
    pub(super) has_headline: bool,
}

/// The causes to search for, by the output that shows them.
#[derive(Clone, Copy)]
enum Causes {
    None,
    /// The warning that arriving work overloads its team, or has not settled.
    StreamWarning,
    /// A screen or Markdown, which have no speedup stacks.
    Text,
    /// A chart or a page.
    Figures,
    /// The tables in a sweep's folder.
    StoredTables,
    Json,
}

impl Studies {
    /// For CSV and measurements, which follow from the rows alone.
    pub(crate) const NONE: Studies = Studies { causes: Causes::None, tests_defaults: false, has_headline: false };
    pub(crate) const HEADLINE: Studies = Studies::DEFAULTS.without_defaults();
    pub(crate) const DEFAULTS: Studies = Studies::new(Causes::None);
    pub(crate) const NOTES_BESIDE_CSV: Studies = Studies { has_headline: false, ..Studies::new(Causes::StreamWarning) };
    pub(crate) const TEXT: Studies = Studies::new(Causes::Text);
    pub(crate) const CHART: Studies = Studies::PAGE.without_defaults();
    pub(crate) const PAGE: Studies = Studies::new(Causes::Figures);
    pub(crate) const FOLDER: Studies = Studies::new(Causes::StoredTables);
    pub(crate) const VERDICTS: Studies = Studies::FOLDER.without_defaults();
    pub(crate) const JSON: Studies = Studies::new(Causes::Json);

    const fn new(causes: Causes) -> Studies {
        Studies { causes, tests_defaults: true, has_headline: true }
    }

    /// Returns the same studies for an output that names no defaults.
    pub(crate) const fn without_defaults(self) -> Studies {
        Studies { tests_defaults: false, ..self }
    }
}

/// Which formats of an answer show the causes of its findings.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum CauseVisibility {
    /// Every format shows the causes.
    Everywhere,
    /// Only JSON shows them.
    #[default]
    JsonOnly,
    /// JSON and the tables in a sweep's folder show them.
    JsonAndStoredTables,
    /// Every format shows the bottleneck, and those for people also show what delays the other teams.
    BottleneckOnly,
}

/// Everything about an answer that further runs can explain. Each part keeps what its study has found.
#[derive(Default)]
pub(super) struct Reruns {
    /// What the simulated results show; `None` if the answer has nothing to study.
    pub(super) findings: Option<Arc<Findings>>,
    pub(super) causes_shown: CauseVisibility,
    /// The gaps between the paper's teams, whose causes all formats but CSV show. It is empty for any other job.
    pub(super) paper_gaps: Arc<[PaperGap]>,
    /// The input and the simulated teams, from which the notes and assumptions are derived.
    pub(super) caveats: Caveats,
}

impl Reruns {
    /// Runs those of the `studies` that have not run yet.
    pub(super) fn run(&self, studies: Studies) {
        if let Some(findings) = &self.findings {
            self.find_causes(findings, studies.causes);
        }
        if studies.tests_defaults {
            self.caveats.study_defaults();
        }
    }

    fn find_causes(&self, findings: &Findings, causes: Causes) {
        match (causes, self.causes_shown) {
            (Causes::None, _) => {}
            (Causes::StreamWarning, _) => {
                if findings.focus.time() != TimeMetric::Makespan {
                    findings.study_bottleneck();
                }
            }
            (Causes::Text | Causes::Figures, CauseVisibility::BottleneckOnly) => {
                findings.study_bottleneck();
                findings.summary.rank_teams_of_one_size(findings.diagnosis());
            }
            (_, CauseVisibility::BottleneckOnly) => findings.study_bottleneck(),
            (Causes::Json, _) => {
                findings.study(EVERY_TEAM_SIZE);
                self.study_paper_gaps();
            }
            (Causes::Text, CauseVisibility::Everywhere) => findings.study_text(),
            (_, CauseVisibility::Everywhere) => findings.study(LARGEST_TEAM_ONLY),
            (_, CauseVisibility::JsonOnly) => findings.summary.study_verdicts(),
            (Causes::StoredTables, CauseVisibility::JsonAndStoredTables) => {
                self.study_paper_gaps();
                findings.study(LARGEST_TEAM_ONLY);
            }
            (_, CauseVisibility::JsonAndStoredTables) => self.study_paper_gaps(),
        }
    }

    fn study_paper_gaps(&self) {
        for gap in &*self.paper_gaps {
            gap.study();
        }
    }
}
