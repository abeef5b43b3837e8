//! Space-time diagram: a vertical line per agent, a row per event, and an arrow from each send to its arrival.
//!
//! Rows are evenly spaced and labelled with their time. On a linear axis, messages of milliseconds would vanish
//! between calls of minutes.
//!
//! The log of a counterexample is *untimed*: it only numbers its events, so its rows are labelled with those numbers.

mod events;
mod history;
mod layout;
mod log_grid;
mod routes;

use crate::problem::plural;
use crate::record::{Facts, Log};
use crate::report::diagrams::space_time::events::{Events, Kind};
use crate::report::diagrams::space_time::history::HistoryPanel;
use crate::report::diagrams::space_time::layout::{Layout, ROW_HEIGHT, TOP};
use crate::report::diagrams::space_time::log_grid::LogGrid;
use crate::report::narrative::phrases::format_moment;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::simulation::Scenario;
use crate::team::AgentId;

const STYLE: &str = "text{font:12px Helvetica,Arial,sans-serif;fill:#1f2937}.paper{fill:#fff}.back{opacity:.85}\
.title{font-size:16px}.title,.name,.alert{font-weight:600}.faint{fill:#5b6472}.mid{text-anchor:middle}\
.end{text-anchor:end}.lane{stroke:#9ca3af;stroke-width:2}.dot{fill:#5b6472}.sent{fill:#0072b2}.alert{fill:#b3261e}\
.arrow,.lost{fill:none;stroke-width:1.3}.arrow{stroke:#0072b2}.lost{stroke:#b3261e}.dashed{stroke-dasharray:4 4}\
.partition{fill:#e69f00;opacity:.18}\
@media screen and (prefers-color-scheme:dark){text{fill:#e5e7eb}.paper{fill:#14181f}.faint,.dot{fill:#a3acb9}\
.lane{stroke:#5b6472}.sent{fill:#5aa9e6}.arrow{stroke:#5aa9e6}.alert{fill:#ff6b5e}.lost{stroke:#ff6b5e}}";

const MAX_ROWS: usize = 400;
/// The maximum length of a row's label, in characters.
const MAX_LABEL: usize = 64;
/// The maximum length of a line below the diagram, in characters.
const MAX_NOTE: usize = 160;
const MARGIN: f64 = 16.0;
/// The width of a diagram without its margins is at least this.
const MIN_WIDTH: f64 = 570.0;
/// How much wider the title is than ordinary text.
const TITLE_SCALE: f64 = 1.4;
/// The approximate width of a character in an agent's name.
const NAME_CHARACTER: f64 = 7.5;

/// A space-time diagram of a run or a counterexample.
#[derive(Clone, Copy)]
pub struct SpaceTime<'a> {
    scenario: &'a Scenario,
    facts: &'a Facts,
    log: &'a Log,
    has_clocks: bool,
    verdict: Option<&'a str>,
    title: Option<&'a str>,
}

impl<'a> SpaceTime<'a> {
    /// Prepares the diagram of a run of `scenario`.
    pub fn new(scenario: &'a Scenario, facts: &'a Facts, log: &'a Log) -> SpaceTime<'a> {
        SpaceTime { scenario, facts, log, has_clocks: false, verdict: log.protocol_violation(), title: None }
    }

    /// Shows or hides the vector clock of every event.
    pub fn with_clocks(self, has_clocks: bool) -> SpaceTime<'a> {
        SpaceTime { has_clocks, ..self }
    }

    /// Adds a line below the diagram that states what went wrong.
    pub fn with_verdict(self, verdict: &'a str) -> SpaceTime<'a> {
        SpaceTime { verdict: Some(verdict), ..self }
    }

    /// Replaces the title, which otherwise names the scenario.
    pub fn with_title(self, title: &'a str) -> SpaceTime<'a> {
        SpaceTime { title: Some(title), ..self }
    }

    /// Draws the first 400 events.
    pub fn to_svg(&self) -> String {
        let events = Events::new(self.facts, self.log, MAX_ROWS);
        let lane_count = self.lane_count(&events);
        let labels = self.row_labels(&events, lane_count);

        let layout = Layout::new(&events, &labels, lane_count);
        let title = self.title.map_or_else(|| self.default_title(), str::to_owned);
        let key = &reading_key(&events);
        let notes = self.notes(&events);
        let history = HistoryPanel::new(self.log);
        let grid = LogGrid::new(self.log);

        let history_width = history.as_ref().map_or(0.0, HistoryPanel::width);
        let grid_width = grid.as_ref().map_or(0.0, LogGrid::width);
        let drawn_width = layout.width().max(history_width).max(grid_width).max(svg::width(key));
        let width = content_width(&title, drawn_width, &notes) + 2.0 * MARGIN;

        let bottom = layout.bottom();
        let grid_top = bottom + history.as_ref().map_or(0.0, HistoryPanel::height);
        let notes_top = grid_top + grid.as_ref().map_or(0.0, LogGrid::height);

        let mut svg = Svg::new(width, notes_top + ROW_HEIGHT * notes.len() as f64 + MARGIN, &title, key, Some(STYLE));
        svg.text("title", MARGIN, 28.0, &title);
        svg.text("faint", MARGIN, 48.0, key);

        self.draw_events(&mut svg, &layout);

        if let Some(history) = &history {
            history.draw(&mut svg, self.facts, MARGIN, bottom);
        }
        if let Some(grid) = &grid {
            grid.draw(&mut svg, self.facts, MARGIN, grid_top);
        }
        for (index, note) in notes.iter().enumerate() {
            svg.text(note.class, MARGIN, notes_top + ROW_HEIGHT * (index + 1) as f64, &note.text);
        }
        svg.finish()
    }

    fn default_title(&self) -> String {
        let Scenario { name, architecture_name, .. } = self.scenario;
        if self.log.workflow_lanes().is_some() {
            return name.clone();
        }
        format!("A run of \"{name}\" with {} ({architecture_name})", plural(self.log.agents(), "agent"))
    }

    /// Draws the diagram itself from back to front: the outages, the lanes, the messages and the rows.
    fn draw_events(&self, svg: &mut Svg, layout: &Layout<'_>) {
        for outage in self.log.outages() {
            layout.draw_outage(svg, outage, self.log.agents());
        }

        let bottom = layout.bottom();
        for agent in AgentId::all(layout.lane_count) {
            let name = cut(self.facts.agent(agent), (layout.pitch / NAME_CHARACTER) as usize);
            svg.text("name mid", layout.x(agent), TOP - 24.0, &name);
            svg.path("lane", &format!("M{:.0} {}V{bottom}", layout.x(agent), TOP - 16.0));
        }

        layout.draw_events(svg, self.log);
    }

    /// Returns the number of lanes: one for each agent, and more if an event names another member, such as the harness.
    fn lane_count(&self, events: &Events) -> usize {
        let actors = events.rows.iter().map(|row| row.agent);
        let recipients = events.arrows.iter().map(|arrow| arrow.flight.to);
        // Requests that arrive after the last row need no lane.
        let fewest_lanes = if self.log.workflow_lanes().is_some() { 1 } else { self.log.agents().max(1) };
        actors.chain(recipients).map(|agent| agent.index() + 1).fold(fewest_lanes, usize::max)
    }

    /// Returns the label of each row, preceded by the row's vector clock if clocks are shown.
    fn row_labels(&self, events: &Events, lane_count: usize) -> Vec<String> {
        let mut labels: Vec<String> = events.rows.iter().map(|row| cut(&row.label, MAX_LABEL)).collect();
        if self.has_clocks {
            for (label, clock) in labels.iter_mut().zip(events.clocks(lane_count)) {
                *label = format!("{clock:?} {label}");
            }
        }
        labels
    }

    /// Returns the lines below the diagram.
    fn notes(&self, events: &Events) -> Vec<Note> {
        let mut notes = Vec::new();
        for outage in self.log.outages() {
            let start = format_moment(self.log, outage.from);
            // The note reads `from 2 s to 5 s`, or `from 2 s on` if the outage never ends.
            let end = outage.to.map_or("on".to_owned(), |to| format!("to {}", format_moment(self.log, to)));
            notes.push(Note::faint(format!("Shaded: {} from {start} {end}", outage.name(self.facts))));
        }

        if events.rows.iter().any(|row| matches!(row.kind, Kind::WaitsFor(_))) {
            notes.push(Note::faint("Red arrows lead from a waiting agent to the holder of the lock".to_owned()));
        }
        if events.omitted > 0 {
            notes.push(Note::faint(format!("Not shown: {}", plural(events.omitted, "later event"))));
        }

        if self.log.is_untimed() {
            let states = self.final_states();
            if !states.is_empty() {
                notes.push(Note::faint("State at the end:".to_owned()));
            }
            notes.extend(states.into_iter().map(|text| Note { class: "", text }));
        }
        if let Some(verdict) = self.verdict {
            notes.push(Note { class: "alert", text: cut(verdict, MAX_NOTE) });
        }
        notes
    }

    /// Returns a line for each agent whose protocol describes its state, such as its log.
    fn final_states(&self) -> Vec<String> {
        let statuses = self.log.statuses_before(usize::MAX);
        let mut lines = Vec::new();

        for (agent, status) in AgentId::all(statuses.len()).zip(&statuses) {
            let fields: Vec<String> = status.protocol.iter().map(|(name, value)| format!("{name}: {value}")).collect();
            if !fields.is_empty() {
                lines.push(cut(&format!("{} – {}", self.facts.agent(agent), fields.join("; ")), MAX_NOTE));
            }
        }
        lines
    }
}

/// Says how to read the diagram. Only the marks that occur are explained.
fn reading_key(events: &Events) -> String {
    let mut sentences = vec!["Time runs from top to bottom."];
    if events.rows.iter().any(|row| row.kind == Kind::Receive) {
        sentences.push("Blue arrows are messages.");
    }
    if events.arrows.iter().any(|arrow| arrow.end.is_none()) {
        sentences.push("A dashed line is a message still in flight.");
    }
    if events.rows.iter().any(|row| row.kind == Kind::Loss) {
        sentences.push("A cross is a lost message.");
    }
    sentences.join(" ")
}

/// A line of text below the diagram.
struct Note {
    /// The CSS class of the text.
    class: &'static str,
    text: String,
}

impl Note {
    fn faint(text: String) -> Note {
        Note { class: "faint", text }
    }
}

/// Returns the width of the widest part of a diagram, without the margins.
fn content_width(title: &str, drawn_width: f64, notes: &[Note]) -> f64 {
    let mut width = MIN_WIDTH.max(svg::width(title) * TITLE_SCALE).max(drawn_width);
    for note in notes {
        width = width.max(svg::width(&note.text));
    }
    width
}
