//! A timeline in characters: one row for each agent, a time axis, and a legend with the shares of time.

use anstyle::{AnsiColor, Style};
use unicode_width::UnicodeWidthStr;

use crate::engine::Time;
use crate::problem::one_line;
use crate::report::render::chart::svg::cut;
use crate::report::render::number;
use crate::report::render::table::broken;

const MAX_CELLS: usize = 54;
/// This leaves room for both labels of the axis.
const MIN_CELLS: usize = 20;
const MAX_NAME_WIDTH: usize = 22;
/// The indent of the chart, and the gap between its columns.
const GAP: &str = "  ";

/// What a cell shows. Where an agent does several things at once, the earlier variant wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LaneSymbol {
    Useful,
    /// Useful too; it sets a task apart from its neighbours.
    Shaded,
    Wasted,
    Coordination,
    Service,
    Waiting,
    /// The agent has not started, has left, or has crashed.
    Absent,
}

impl LaneSymbol {
    fn repeated(self, count: usize, color: bool) -> String {
        let (character, style) = match self {
            LaneSymbol::Useful => ("█", AnsiColor::Blue.on_default()),
            LaneSymbol::Shaded => ("▓", AnsiColor::Blue.on_default()),
            LaneSymbol::Wasted => ("x", AnsiColor::Red.on_default()),
            LaneSymbol::Coordination => ("c", AnsiColor::Yellow.on_default()),
            LaneSymbol::Service => ("s", AnsiColor::Cyan.on_default()),
            LaneSymbol::Waiting => ("·", Style::new().dimmed()),
            LaneSymbol::Absent => return " ".repeat(count),
        };
        let text = character.repeat(count);
        if color { format!("{style}{text}{style:#}") } else { text }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct ChartLane {
    pub(crate) name: String,
    /// The start, end and symbol of each span.
    pub(crate) spans: Vec<(Time, Time, LaneSymbol)>,
}

impl ChartLane {
    /// Divides `length` into `count` cells, and returns the symbol at the middle of each. Showing the majority of a
    /// cell instead would hide short waste in a long run.
    fn cells(&self, length: Time, count: usize) -> Vec<LaneSymbol> {
        let cell_seconds = length.as_secs() / count as f64;
        let middles: Vec<Time> = (0..count).map(|cell| Time::from_secs((cell as f64 + 0.5) * cell_seconds)).collect();

        let mut cells = vec![LaneSymbol::Absent; count];
        for &(start, end, symbol) in &self.spans {
            let first = middles.partition_point(|&middle| middle < start);
            let after_last = middles.partition_point(|&middle| middle < end);
            for cell in cells.iter_mut().take(after_last).skip(first) {
                *cell = symbol.min(*cell);
            }
        }

        // An agent that comes and goes between two middles still gets one cell.
        if cells.iter().all(|&cell| cell == LaneSymbol::Absent)
            && let Some(&(start, _, symbol)) = self.spans.iter().max_by_key(|&&(start, end, _)| end - start)
        {
            let cell = (start.as_secs() / cell_seconds) as usize;
            cells[cell.min(count - 1)] = symbol;
        }
        cells
    }
}

/// A row of the legend.
#[derive(Clone, Debug)]
pub(crate) struct LaneShare {
    pub(crate) symbol: LaneSymbol,
    pub(crate) name: &'static str,
    pub(crate) share: f64,
    /// How the share divides, such as "10 % on conflicts, 5 % on errors". It may be empty.
    pub(crate) causes: String,
}

#[derive(Clone, Debug)]
pub(crate) struct LaneChart {
    /// Without lanes, only the shares are shown.
    pub(crate) lanes: Vec<ChartLane>,
    /// The time that the lanes cover. It is less than `end` if pauses were shortened.
    pub(crate) length: Time,
    /// The label at the end of the axis.
    pub(crate) end: Time,
    /// Sentences on what the lanes leave out.
    pub(crate) notes: Vec<String>,
    pub(crate) caption: &'static str,
    pub(crate) shares: Vec<LaneShare>,
}

impl LaneChart {
    /// Returns the chart in lines of at most `width` columns.
    pub(crate) fn to_text(&self, color: bool, width: usize) -> String {
        let room = width.saturating_sub(GAP.len());
        let mut lines = Vec::new();
        if !self.lanes.is_empty() {
            lines.extend(self.lane_lines(color, room));
            lines.extend(self.notes.iter().flat_map(|note| broken(note, room)));
            lines.push(String::new());
        }
        lines.extend(broken(self.caption, room));
        lines.extend(self.legend_lines(color, room));

        let mut text = String::new();
        for line in lines {
            text.push_str([GAP, &line].concat().trim_end());
            text.push('\n');
        }
        text
    }

    /// Returns the legend without its symbols, for a page that has its own picture.
    pub(crate) fn share_items(&self) -> Vec<String> {
        let items =
            self.shares.iter().map(|row| format!("{} {}{GAP}{}", row.name, number::percent(row.share), row.causes));
        items.collect()
    }

    fn names(&self) -> Vec<String> {
        self.lanes.iter().map(|lane| cut(&one_line(&lane.name), MAX_NAME_WIDTH)).collect()
    }

    /// Returns the column at which the lanes start, and their number of cells.
    fn layout(&self, room: usize) -> (usize, usize) {
        let indent = self.names().iter().map(|name| name.width()).max().unwrap_or(0) + GAP.len();
        (indent, room.saturating_sub(indent).clamp(MIN_CELLS, MAX_CELLS))
    }

    fn lane_lines(&self, color: bool, room: usize) -> Vec<String> {
        let (indent, count) = self.layout(room);

        let mut lines = Vec::new();
        for (lane, mut line) in self.lanes.iter().zip(self.names()) {
            line.push_str(&" ".repeat(indent - line.width()));
            for stretch in lane.cells(self.length, count).chunk_by(PartialEq::eq) {
                line.push_str(&stretch[0].repeated(stretch.len(), color));
            }
            lines.push(line);
        }

        let end = self.end.to_string();
        lines.push(format!("{:indent$}0{end:>rest$}", "", rest = count - 1));
        lines
    }

    fn legend_lines(&self, color: bool, room: usize) -> Vec<String> {
        let name_width = self.shares.iter().map(|row| row.name.len()).max().unwrap_or(0);
        let has_symbols = !self.lanes.is_empty();
        let (_, count) = self.layout(room);
        let drawn: Vec<LaneSymbol> = self.lanes.iter().flat_map(|lane| lane.cells(self.length, count)).collect();

        let mut lines = Vec::new();
        for row in &self.shares {
            let figure = format!(" {:name_width$} {:>5}   ", row.name, number::percent(row.share));
            let indent = 1 + figure.width();
            let symbol = if has_symbols { row.symbol } else { LaneSymbol::Absent };
            let mut start = symbol.repeated(1, color) + &figure;
            let remark = if has_symbols && !drawn.contains(&symbol) { " (not visible at this scale)" } else { "" };
            let causes = format!("{}{remark}", row.causes);
            for part in broken(causes.trim_start(), room.saturating_sub(indent)) {
                lines.push(start + &part);
                start = " ".repeat(indent);
            }
        }
        lines
    }
}
