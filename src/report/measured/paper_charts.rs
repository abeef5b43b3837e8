//! The charts of the paper: recorded dots on simulated lines.
//!
//! The paper is "Language Model Teams as Distributed Systems", whose recorded runs brooks reproduces. Each model gets
//! its own panels. A `fraction` is the parallel share of a job, in percent.

use crate::experiment::measured::{
    CENTRALIZED, COMPLETION, DECENTRALIZED, PAPER_FRACTIONS, PaperReproduction, PaperTeams, SPEEDUP, SideBySide, TIME,
    TOKEN_MULTIPLIER,
};
use crate::report::measured::chart::{for_page, line_and_dots, y_axis};
use crate::report::measured::paper_words::{FITTED, TITLE, precise, recorded_runs, team_name};
use crate::report::render::chart::axis::{AxisRange, AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style::for_architecture;
use crate::report::sweeps::charts::caption;
use crate::scaling::amdahl;

const SIZES: [u32; 5] = [1, 2, 3, 4, 5];
/// The factor by which the vertical axis extends above the highest point.
const HEADROOM: f64 = 1.05;
/// The symbols of the three fractions are moved apart by these pixels, so that their whiskers do not hide each other.
const OFFSETS: [f64; 3] = [-5.0, 0.0, 5.0];

/// For each further finding: the heading, the key of the plotted quantity, and the title of the vertical axis.
const OTHER_FINDINGS: [(&str, &str, &str); 10] = [
    ("Time to finish the job", TIME, "time"),
    ("Conflicts: two agents write one file in the same round", "concurrent_writes", "concurrent writes"),
    ("Conflicts: a file is written again in a later round", "rewrites_any", "rewrites"),
    ("Conflicts: a task is claimed before its dependencies are done", "temporal_violations", "claims out of order"),
    ("Failed tests", "failed_tests", "failed test runs"),
    ("Messages", "llm_calls", "replies"),
    ("Idle rounds, in which no task is completed", "idle_rounds", "idle rounds"),
    ("Stragglers: the slowest reply of a round, less the mean", "straggler_gap_s", "gap"),
    ("Tokens", TOKEN_MULTIPLIER, "times one agent's tokens"),
    ("Finished runs", COMPLETION, "finished"),
];

/// Draws the main chart as a file: speedup by team size, for each model and architecture.
pub(crate) fn speedups(paper: &PaperReproduction) -> String {
    speedup_chart(paper).to_svg(true).unwrap_or_default()
}

pub(crate) fn speedups_for_page(paper: &PaperReproduction) -> String {
    format!("<figure>{}</figure>", for_page(&speedup_chart(paper)))
}

/// Returns the heading and the picture of each further finding, for a page.
pub(crate) fn other_findings(paper: &PaperReproduction) -> Vec<(&'static str, String)> {
    let mut pictures = Vec::new();
    for (heading, metric, axis) in OTHER_FINDINGS {
        let mut panels = Vec::new();
        for (model, name) in paper.models.iter().enumerate() {
            let mut panel = empty_panel(name.clone(), y_axis(metric, axis));
            for architecture in [CENTRALIZED, DECENTRALIZED] {
                let style = for_architecture(architecture);
                let points = by_size(paper, model, metric, architecture, PAPER_FRACTIONS);
                panel.lines.extend(line_and_dots(team_name(architecture).to_owned(), style, points));
            }
            panels.push(panel);
        }

        let caption = "Lines are simulated, and symbols recorded: means of a run, over the three parallel fractions.";
        let chart =
            PanelChart { title: String::new(), panels: on_one_scale(panels), caption: caption.to_owned().into() };
        pictures.push((heading, for_page(&chart)));
    }
    pictures
}

fn speedup_chart(paper: &PaperReproduction) -> PanelChart {
    let mut panels = Vec::new();
    for model in 0..paper.models.len() {
        panels.extend([CENTRALIZED, DECENTRALIZED].map(|architecture| speedup_panel(paper, model, architecture)));
    }

    let [centralized, decentralized] = [CENTRALIZED, DECENTRALIZED].map(|architecture| {
        let best = best_speedup(paper, architecture);
        format!("{} (simulated: {})", precise(best.recorded), precise(best.simulated))
    });
    let panels = on_one_scale(panels);
    let mut sentences = vec![
        format!("Symbols are means of the {} of \"{TITLE}\" (arXiv 2603.12229).", recorded_runs(paper)),
        "Solid lines are simulated by brooks, and dashes are Amdahl's law.".to_owned(),
    ];
    sentences.extend(caption::intervals(&panels));
    sentences.push(FITTED.to_owned());
    PanelChart {
        title: format!(
            "On 90 % parallel work, five agents reached a speedup of up to {centralized} with assigned tasks, and \
             {decentralized} if they claimed them"
        ),
        panels,
        caption: sentences.join(" ").into(),
    }
}

/// Returns the highest mean speedup of any model for five agents on 90 % parallel work.
fn best_speedup(paper: &PaperReproduction, architecture: &str) -> SideBySide {
    let teams = PaperTeams { architecture, fractions: &[90], sizes: &[5] };
    let means: Vec<SideBySide> = (0..paper.models.len()).map(|model| paper.mean(model, SPEEDUP, teams)).collect();
    SideBySide {
        recorded: means.iter().map(|mean| mean.recorded).fold(0.0, f64::max),
        simulated: means.iter().map(|mean| mean.simulated).fold(0.0, f64::max),
    }
}

fn speedup_panel(paper: &PaperReproduction, model: usize, architecture: &str) -> ChartPanel {
    let title = format!("{}, {}", paper.models[model], team_name(architecture));
    let mut panel = empty_panel(title, ChartAxis::speedup("speedup over one agent"));
    panel.subtitle =
        if architecture == CENTRALIZED { "tasks are assigned up front" } else { "agents claim tasks" }.into();

    for (colour, &percent) in PAPER_FRACTIONS.iter().enumerate() {
        let amdahl_points = SIZES.map(f64::from).map(|n| (n, amdahl::speedup(f64::from(percent) / 100.0, n)));
        // Only the first dashed line has a label, so that the law is named once.
        let label = if colour == 0 { "Amdahl's law" } else { "" };
        panel.lines.push(ChartLine::new(label, Stroke::Dashed, amdahl_points.into()).coloured(colour));

        let points = by_size(paper, model, SPEEDUP, architecture, &[percent]);
        let [mut line, mut dots] = line_and_dots(format!("{percent} % parallel"), colour, points);
        for size in SIZES {
            let interval = paper.simulated_interval(model, architecture, percent, size);
            line.ribbon.extend(interval.map(|(low, high)| (f64::from(size), high, low)));
        }
        for mark in &mut dots.marks {
            mark.interval = paper.recorded_interval(model, architecture, percent, mark.x as u32);
        }
        dots.offset = OFFSETS[colour];
        panel.lines.extend([line, dots]);
    }
    panel
}

fn empty_panel(title: String, y: ChartAxis) -> ChartPanel {
    ChartPanel { title, x: ChartAxis::chosen("agents", AxisUnit::Whole), y, ..ChartPanel::default() }
}

/// Returns the simulated and the recorded mean at each team size.
fn by_size(
    paper: &PaperReproduction,
    model: usize,
    metric: &str,
    architecture: &str,
    fractions: &[u32],
) -> [Vec<(f64, f64)>; 2] {
    let mut simulated = Vec::new();
    let mut recorded = Vec::new();
    for size in SIZES {
        let mean = paper.mean(model, metric, PaperTeams { architecture, fractions, sizes: &[size] });
        simulated.push((f64::from(size), mean.simulated));
        recorded.push((f64::from(size), mean.recorded));
    }
    [simulated, recorded]
}

/// Gives all panels the same vertical range, which starts at 0 and includes 1.
fn on_one_scale(mut panels: Vec<ChartPanel>) -> Vec<ChartPanel> {
    let marks = panels.iter().flat_map(|panel| &panel.lines).flat_map(|line| &line.marks);
    let high = HEADROOM * marks.map(|mark| mark.interval.map_or(mark.y, |(_, high)| high)).fold(1.0, f64::max);
    for panel in &mut panels {
        panel.y.range = Some(AxisRange { low: 0.0, high, is_log: false });
    }
    panels
}
