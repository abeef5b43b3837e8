//! Why the paper's decentralized teams take longer than its centralized ones.
//!
//! The ratios of times come from the recorded means and the rows of the sweep. Their causes come from reruns.

use std::sync::OnceLock;

use crate::engine::math;
use crate::experiment::causes::{SweepSource, TeamGap};
use crate::experiment::measured::metrics::TIME;
use crate::experiment::measured::paper::{
    CENTRALIZED, DECENTRALIZED, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SideBySide,
};
use crate::experiment::result::PointResult;

/// The team size whose gap is divided.
const AGENTS: u32 = 4;
/// The causes are sought on the middle one of the paper's jobs, which has this parallel fraction in percent.
const RERUN_FRACTION: u32 = 50;
/// The most runs of each variant.
const MOST_RERUNS: usize = 100;

/// The time of one model's decentralized teams, divided by that of its centralized teams.
pub struct PaperGap {
    /// The ratio with one agent, as a geometric mean over the parallel fractions.
    pub alone: SideBySide,
    /// The same ratio with four agents.
    pub team: SideBySide,
    source: SweepSource,
    axes: Vec<String>,
    /// The labels of the decentralized and the centralized team that are run again. It is empty if the sweep has too
    /// few runs.
    labels: Vec<Vec<String>>,
    /// The runs of each variant.
    runs: u64,
    reruns: OnceLock<Option<TeamGap>>,
}

impl PaperGap {
    /// Returns the gap of each model. `axes` and `source` belong to the sweep.
    pub fn of_models(paper: &PaperReproduction, axes: &[String], source: &SweepSource) -> Vec<PaperGap> {
        let mut gaps = Vec::new();
        for model in 0..paper.models.len() {
            let rows = [DECENTRALIZED, CENTRALIZED].map(|name| paper.row(model, name, RERUN_FRACTION, AGENTS));
            // With few runs, reruns would rarely show a cause.
            let rows: Vec<&PointResult> =
                if paper.has_few_runs() { Vec::new() } else { rows.into_iter().flatten().collect() };
            gaps.push(PaperGap {
                alone: time_ratio(paper, model, 1),
                team: time_ratio(paper, model, AGENTS),
                source: source.clone(),
                axes: axes.to_vec(),
                labels: rows.iter().map(|row| row.axes.clone()).collect(),
                runs: rows.first().map_or(0, |row| row.runs.min(MOST_RERUNS)) as u64,
                reruns: OnceLock::new(),
            });
        }
        gaps
    }

    /// Returns the factor that the team adds to the ratio with one agent.
    pub fn added(&self) -> SideBySide {
        self.team.divided_by(self.alone)
    }

    /// Makes the reruns, unless that has been done.
    pub fn study(&self) {
        self.reruns.get_or_init(|| {
            let runs_of_sweep = 0;
            self.source.study_teams((&self.axes, &self.labels), runs_of_sweep, |teams| {
                let [decentralized, centralized] = teams else { return None };
                decentralized.divide_gap(*centralized, self.runs).filter(|gap| gap.slower == 0)
            })
        });
    }

    /// Returns the result of the reruns, if they were made and found the decentralized team slower.
    pub fn reruns(&self) -> Option<&TeamGap> {
        self.reruns.get()?.as_ref()
    }
}

fn time_ratio(paper: &PaperReproduction, model: usize, agents: u32) -> SideBySide {
    let mut recorded = 1.0;
    let mut simulated = 1.0;
    for &fraction in PAPER_FRACTIONS {
        let [decentralized, centralized] = [DECENTRALIZED, CENTRALIZED].map(|architecture| {
            paper.mean(model, TIME, PaperTeams { architecture, fractions: &[fraction], sizes: &[agents] })
        });
        let ratio = decentralized.divided_by(centralized);
        recorded *= ratio.recorded;
        simulated *= ratio.simulated;
    }

    let exponent = 1.0 / PAPER_FRACTIONS.len() as f64;
    SideBySide { recorded: math::pow(recorded, exponent), simulated: math::pow(simulated, exponent) }
}
