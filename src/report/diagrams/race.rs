//! Draws a *race* for slides: one run of each of several teams on a shared time axis. Each agent has a horizontal lane,
//! and a caption gives each team's time, tokens and waste.

use crate::engine::Time;
use crate::experiment::LoggedRun;
use crate::problem::{one_line, plural};
use crate::record::{IncidentKind, Metrics, SpanClass};
use crate::report::diagrams::lane_paint::Palette;
use crate::report::diagrams::lanes::{DrawnRun, LaneArea};
use crate::report::diagrams::timeline::ending;
use crate::report::diagrams::timeline_legend::{Legend, Meaning};
use crate::report::render::chart::axis::{AxisRange, AxisScale};
use crate::report::render::chart::style::STYLE;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::report::render::number;
use crate::report::wording::team_names;

const WIDTH: f64 = 960.0;
const MARGIN: f64 = 16.0;
const LEGEND_TOP: f64 = 62.0;
/// Space between the names of the agents and their lanes.
const NAME_GAP: f64 = 10.0;
/// Room for the time axis below the lanes.
const AXIS_HEIGHT: f64 = 46.0;
/// The shortest time axis. It keeps the range from being empty if no run takes any time.
const MIN_SECONDS: f64 = 1e-6;
/// Height of the two lines above the lanes of a team.
const CAPTION: f64 = 54.0;
/// The vertical distance between two lanes.
const PITCH: f64 = 28.0;
/// The distance between two lanes in a picture with more than [`MOST_TALL_LANES`] lanes.
const DENSE_PITCH: f64 = 14.0;
const MOST_TALL_LANES: usize = 24;
/// The maximum number of lanes per team.
const MOST_LANES: usize = 32;
/// The maximum width of an agent's name, in characters.
const NAME_COLUMNS: usize = 16;
/// The maximum width of a line of text, in characters.
const LINE_COLUMNS: usize = 130;
const PALETTE: Palette = Palette { name: "r" };

/// One run of a team.
pub(crate) struct RacedTeam {
    pub(crate) label: String,
    pub(crate) run: LoggedRun,
    pub(crate) metrics: Metrics,
    /// The number of agents, or the concurrency of a workflow.
    pub(crate) size: u32,
    pub(crate) is_workflow: bool,
    /// True for a workflow with many requests.
    pub(crate) has_load: bool,
    pub(crate) is_overloaded: bool,
}

/// The same replication of several teams.
pub(crate) struct RacePicture {
    pub(crate) scenario: String,
    pub(crate) teams: Vec<RacedTeam>,
    pub(crate) replication: u64,
    /// The number of runs from which the replication was chosen.
    pub(crate) runs: u64,
    pub(crate) is_stream: bool,
}

impl RacePicture {
    pub(crate) fn to_svg(&self) -> String {
        let runs: Vec<DrawnRun<'_>> =
            self.teams.iter().map(|team| DrawnRun::new(&team.run.facts, &team.run.log).without_causes()).collect();
        let names: Vec<Vec<String>> = runs.iter().map(lane_names).collect();
        let lanes: usize = names.iter().map(Vec::len).sum();
        let pitch = if lanes <= MOST_TALL_LANES { PITCH } else { DENSE_PITCH };

        // All teams share one time axis, which starts right of the widest name and ends with the slowest run.
        let widest_name = names.iter().flatten().map(|name| svg::width(name)).fold(0.0, f64::max);
        let end = runs.iter().map(|run| run.lanes.end).max().unwrap_or_default();
        let range = AxisRange { low: 0.0, high: end.as_secs().max(MIN_SECONDS), is_log: false };
        let left = MARGIN + NAME_GAP + widest_name;
        let lanes_at = |top| LaneArea {
            x: AxisScale { range, from: left, to: WIDTH - 2.0 * MARGIN },
            top,
            pitch,
            palette: PALETTE,
        };

        let fills = Meaning::fills(&runs.iter().collect::<Vec<_>>());
        let legend = Legend::new(fills.into_iter().map(Meaning::without_cause).collect(), MARGIN, WIDTH - MARGIN);
        let mut top = LEGEND_TOP + legend.height();
        let bottom = top + CAPTION * runs.len() as f64 + pitch * lanes as f64;

        let noun = self.noun();
        let title = cut(&format!("{}: {} on one clock", self.scenario, plural(runs.len(), noun)), LINE_COLUMNS / 2);
        let member = if self.has_only_workflows() { "role or request" } else { "agent" };
        let description = format!("The lanes of each {noun}, one for each {member}");
        let mut svg = Svg::new(WIDTH, bottom + AXIS_HEIGHT, &title, &description, Some(STYLE));
        svg.text("title", MARGIN, 28.0, &title);
        svg.text("faint", MARGIN, 47.0, &self.subtitle());
        legend.draw(&mut svg, PALETTE, LEGEND_TOP);
        lanes_at(top + CAPTION).axis(&mut svg, bottom);

        for ((team, run), names) in self.teams.iter().zip(&runs).zip(&names) {
            self.draw_caption(&mut svg, team, run, top);
            lanes_at(top + CAPTION).draw(&mut svg, run, names);
            top += CAPTION + pitch * names.len() as f64;
        }
        svg.finish()
    }

    fn has_only_workflows(&self) -> bool {
        self.teams.iter().all(|team| team.is_workflow)
    }

    fn noun(&self) -> &'static str {
        if self.has_only_workflows() { "workflow" } else { "team" }
    }

    /// Names a team. The concurrency of a workflow is named only if it tells the workflows apart.
    fn heading(&self, team: &RacedTeam) -> String {
        if !team.is_workflow {
            team_names::in_words(team.metrics.agents, &team.label)
        } else if self.teams.iter().all(|other| other.size == team.size) {
            one_line(&team.label).into_owned()
        } else {
            format!("{}, concurrency {}", one_line(&team.label), team.size)
        }
    }

    /// Draws the name and the figures of a team above its lanes.
    fn draw_caption(&self, svg: &mut Svg, team: &RacedTeam, run: &DrawnRun<'_>, top: f64) {
        // Hide the grid lines of the axis behind the caption.
        svg.path("paper", &format!("M0 {top:.0}h{WIDTH}v{CAPTION}H0z"));
        let heading = self.heading(team);
        svg.text("small", MARGIN, top + 26.0, &cut(&heading, LINE_COLUMNS));
        svg.text("", MARGIN, top + 44.0, &self.figures(team, run));
    }

    /// Returns the subtitle, which explains how the run was chosen.
    fn subtitle(&self) -> String {
        let noun = self.noun();
        if self.runs <= 1 {
            return format!("One run of each {noun}, with the same random draws.");
        }
        format!(
            "Same random draws. Of {} runs, replication {} is closest to each {noun}'s median time and median waste.",
            self.runs, self.replication
        )
    }

    /// Returns the line of figures in a team's caption.
    fn figures(&self, team: &RacedTeam, run: &DrawnRun<'_>) -> String {
        let metrics = &team.metrics;
        let mut figures = vec![ending(run)];
        if team.is_overloaded {
            figures.push("overloaded, so the waits keep growing".to_owned());
        } else if team.has_load {
            figures.push(format!("a request takes {} on average in this run", number::seconds(metrics.response_s)));
        } else if self.is_stream && !team.is_workflow && metrics.response_s > 0.0 {
            figures.push(format!("mean response time {}", number::seconds(metrics.response_s)));
        }
        figures.push(format!("{} tokens", number::tokens((metrics.input_tokens + metrics.output_tokens) as f64)));

        let totals = run.lanes.totals();
        let busy = totals.total() - totals.get(SpanClass::Waiting);
        if busy > Time::ZERO {
            let wasted = totals.waste().as_secs() / busy.as_secs();
            figures.push(format!("{} of its working time wasted", number::percent(wasted)));
        }

        // The second copy of a call takes none of an agent's time, so no bar shows this waste.
        let billed_twice = metrics.incidents.of(IncidentKind::DuplicateSpawn);
        if billed_twice > 0 {
            figures.push(format!("{} billed twice (not drawn)", plural(billed_twice, "call")));
        }
        if metrics.quality < 1.0 {
            figures.push(format!("{} of the tasks done and right", number::percent(metrics.quality)));
        }
        if run.lanes.lanes.len() > MOST_LANES {
            let lanes = if team.is_workflow { "lanes" } else { "agents" };
            figures.push(format!("the first {MOST_LANES} {lanes} are drawn"));
        }
        figures.join(" · ")
    }
}

fn lane_names(run: &DrawnRun<'_>) -> Vec<String> {
    let agents = run.facts.agents.iter().take(run.lanes.lanes.len().min(MOST_LANES));
    agents.map(|agent| cut(&agent.name, NAME_COLUMNS)).collect()
}
