//! A replicated log below a space-time diagram: a row per agent, and a cell per entry in the colour of its term.

use crate::record::{Facts, Log};
use crate::report::diagrams::lane_paint::bar;
use crate::report::render::chart::svg::{self, Svg, cut};
use crate::team::{AgentId, ReplicaEntry};

const KEY: &str = "The logs at the end, coloured by term. A solid box with ✓ is an entry that a lead treats as final.";
/// The fills are translucent, so they suit both light and dark paper.
const TERM_COLOURS: [&str; 6] = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00"];
const STYLE: &str = "<style>.entry{fill-opacity:.3;stroke-dasharray:4 3}\
.entry.committed{stroke-width:2.5;stroke-dasharray:none}</style>";

const LEFT: f64 = 110.0;
const HEADER: f64 = 56.0;
const CELL_WIDTH: f64 = 124.0;
const CELL_HEIGHT: f64 = 36.0;
const GAP: f64 = 6.0;
const MAX_LABEL: usize = 18;
const MAX_NAME: usize = 12;
/// Later entries are left out, because the picture grows sideways.
const MAX_ENTRIES: usize = 16;

pub(super) struct LogGrid<'a> {
    log: &'a Log,
    rows: Vec<(AgentId, Vec<ReplicaEntry>)>,
    /// The length of the longest copy.
    length: usize,
}

impl<'a> LogGrid<'a> {
    /// Returns the grid of the agents' last copies, unless they have no entries.
    pub(super) fn new(log: &'a Log) -> Option<LogGrid<'a>> {
        let statuses = log.statuses_before(usize::MAX);
        let mut rows = Vec::new();
        for (agent, status) in AgentId::all(statuses.len()).zip(statuses) {
            if let Some(copy) = status.replica_log {
                rows.push((agent, copy.entries));
            }
        }

        let length = rows.iter().map(|(_, entries)| entries.len()).max().unwrap_or(0);
        (length > 0).then_some(LogGrid { log, rows, length })
    }

    pub(super) fn width(&self) -> f64 {
        x(self.length.min(MAX_ENTRIES)).max(svg::width(&self.key()))
    }

    pub(super) fn height(&self) -> f64 {
        HEADER + (CELL_HEIGHT + GAP) * self.rows.len() as f64
    }

    fn key(&self) -> String {
        let is_cut = self.length > MAX_ENTRIES || self.rows.len() < self.log.agents();
        if is_cut { format!("{KEY} Further entries or agents are not shown.") } else { KEY.to_owned() }
    }

    pub(super) fn draw(&self, svg: &mut Svg, facts: &Facts, margin: f64, top: f64) {
        svg.push(&format!("\n{STYLE}"));
        svg.text("faint", margin, top + 28.0, &self.key());
        for position in 0..self.length.min(MAX_ENTRIES) {
            let heading = format!("entry {}", position + 1);
            svg.text("faint mid", x(position) + CELL_WIDTH / 2.0, top + HEADER - GAP, &heading);
        }

        for (row, (agent, entries)) in self.rows.iter().enumerate() {
            let y = top + HEADER + (CELL_HEIGHT + GAP) * row as f64;
            svg.push("\n");
            svg.text("name", margin, y + 22.0, &cut(facts.agent(*agent), MAX_NAME));
            if entries.is_empty() {
                svg.text("faint", LEFT, y + 22.0, "empty");
            }
            for (position, entry) in entries.iter().enumerate().take(MAX_ENTRIES) {
                self.draw_cell(svg, entry, position, y);
            }
        }
    }

    fn draw_cell(&self, svg: &mut Svg, entry: &ReplicaEntry, position: usize, y: f64) {
        let is_committed = self.log.commit_time(position, entry.term).is_some();
        let class = if is_committed { "entry committed" } else { "entry" };
        let colour = TERM_COLOURS[entry.term.saturating_sub(1) as usize % TERM_COLOURS.len()];
        let left = x(position);
        let outline = bar(left, left + CELL_WIDTH, y, CELL_HEIGHT);
        svg.push(&format!("<path class=\"{class}\" fill=\"{colour}\" stroke=\"{colour}\" d=\"{outline}\"/>"));

        let middle = left + CELL_WIDTH / 2.0;
        let mark = if is_committed { " ✓" } else { "" };
        svg.text("name mid", middle, y + 15.0, &format!("term {}{mark}", entry.term));
        svg.text("mid", middle, y + 29.0, &cut(&entry.text, MAX_LABEL));
    }
}

fn x(position: usize) -> f64 {
    LEFT + (CELL_WIDTH + GAP) * position as f64
}
