//! The legend of a timeline or a race: the fills and marks that occur, on as many lines as they need.

use crate::record::{SpanClass, WaitCause};
use crate::report::diagrams::lane_paint::{Paint, Palette, bar};
use crate::report::diagrams::lanes::{DrawnRun, QUOTA};
use crate::report::diagrams::{timeline_faults, timeline_marks};
use crate::report::render::chart::svg::{self, Svg};
use crate::report::render::number;
use crate::report::wording::time_uses::{SERVICE, UNKNOWN, of_cause};

/// Distance between two lines.
const PITCH: f64 = 20.0;
/// Width of a sample with the gap after it.
pub(super) const SAMPLE: f64 = 17.0;
/// Gap between two entries.
const GAP: f64 = 20.0;

/// Meaning of an entry of the legend.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    Fill(Paint),
    /// Waits for a quota, which share the colour of back-offs.
    Quota {
        has_other_backoffs: bool,
    },
    /// All waiting, in a picture that does not tell its causes apart.
    AnyWait,
    Barrier,
    CriticalPath,
    Crash,
    ProviderOutage,
    /// The incidents, with their name.
    Incident(&'static str),
    Message,
    Outage,
    WaitsFor,
    /// Number of messages, none of which is drawn.
    TooManyMessages(usize),
}

impl Meaning {
    /// Returns the meanings of the fills in some runs.
    pub(super) fn fills(runs: &[&DrawnRun<'_>]) -> Vec<Meaning> {
        let mut paints = Paint::occurring(&runs.iter().map(|run| &run.lanes).collect::<Vec<_>>());
        if !paints.contains(&Paint::Use(SERVICE)) && runs.iter().any(|run| run.side_services().next().is_some()) {
            paints.push(Paint::Use(SERVICE));
        }

        let mut meanings: Vec<Meaning> = paints.into_iter().map(Meaning::Fill).collect();
        if has_wait(runs, WaitCause::Quota) {
            // Waits for a quota have the fill of back-offs, so their entry replaces the entry for back-offs.
            let quota = Meaning::Quota { has_other_backoffs: has_wait(runs, WaitCause::Backoff) };
            for meaning in &mut meanings {
                if *meaning == Meaning::Fill(backoff()) {
                    *meaning = quota;
                }
            }
        }
        meanings
    }

    /// Returns the meaning in a picture without the causes of waiting.
    pub(super) fn without_cause(self) -> Meaning {
        if self == Meaning::Fill(Paint::Use(UNKNOWN)) { Meaning::AnyWait } else { self }
    }

    fn name(self) -> String {
        match self {
            Meaning::Fill(paint) => paint.label(),
            Meaning::Quota { has_other_backoffs: true } => format!("{QUOTA} or back-off"),
            Meaning::Quota { has_other_backoffs: false } => QUOTA.to_owned(),
            Meaning::AnyWait => SpanClass::Waiting.name().to_owned(),
            Meaning::Barrier => "barrier".to_owned(),
            Meaning::CriticalPath => "steps that set the finishing time".to_owned(),
            Meaning::Crash => "crash".to_owned(),
            Meaning::ProviderOutage => "provider outage begins".to_owned(),
            Meaning::Incident(name) => name.to_owned(),
            Meaning::Message => "message".to_owned(),
            Meaning::Outage => "partition".to_owned(),
            Meaning::WaitsFor => "waits for the lock of".to_owned(),
            Meaning::TooManyMessages(count) => format!("{} messages are not drawn", number::count(count as u64)),
        }
    }

    /// Draws the sample, whose top left corner is at `x` and `y`.
    fn sample(self, svg: &mut Svg, palette: Palette, x: f64, y: f64) {
        match self {
            Meaning::Fill(paint) => palette.sample(svg, paint, x, y),
            Meaning::Quota { .. } => palette.sample(svg, backoff(), x, y),
            Meaning::AnyWait => palette.sample(svg, Paint::Use(UNKNOWN), x, y),
            Meaning::Barrier => svg.path("barrier", &format!("M{:.0} {:.0}v14", x + 4.0, y - 1.0)),
            Meaning::CriticalPath => svg.path("critical", &bar(x, x + 12.0, y, 12.0)),
            Meaning::Crash => timeline_faults::draw_crash(svg, x + 6.0, y + 6.0),
            Meaning::ProviderOutage => timeline_faults::draw_outage(svg, x + 6.0, y - 1.0, y + 13.0),
            Meaning::Incident(_) => svg.path("event", &timeline_marks::mark(x + 6.0, y + 2.0, 4.5, 8)),
            Meaning::Message => {
                svg.path("message", &format!("M{:.1} {y:.0}v11", x + 6.0));
                svg.path("message heard", &format!("M{:.1} {:.0}h0", x + 6.0, y + 11.0));
            }
            Meaning::Outage => svg.path("outage", &format!("M{x:.0} {:.0}h13", y + 6.0)),
            Meaning::WaitsFor => svg.path("waits", &format!("M{x:.0} {:.0}h12m-5 -3l5 3l-5 3", y + 6.0)),
            Meaning::TooManyMessages(_) => {}
        }
    }
}

fn backoff() -> Paint {
    Paint::Use(of_cause(WaitCause::Backoff))
}

/// Returns true if any of the runs has a wait with this cause.
fn has_wait(runs: &[&DrawnRun<'_>], cause: WaitCause) -> bool {
    runs.iter().any(|run| run.lanes.lanes.iter().flatten().any(|span| span.cause == Some(cause)))
}

/// Arranges entries with these names in lines between `left` and `right`. Returns the left edge of each, and its distance
/// from the first line.
pub(super) fn arrange(names: &[String], left: f64, right: f64) -> Vec<(f64, f64)> {
    let mut places = Vec::new();
    let mut x = left;
    let mut y = 0.0;
    for name in names {
        let width = SAMPLE + svg::width(name);
        if x > left && x + width > right {
            x = left;
            y += PITCH;
        }
        places.push((x, y));
        x += width + GAP;
    }
    places
}

/// An entry of the legend, with its position.
struct LegendEntry {
    meaning: Meaning,
    /// The left edge.
    x: f64,
    /// The distance from the first line of the legend.
    y: f64,
}

/// A legend whose entries have been arranged in lines.
pub(super) struct Legend {
    entries: Vec<LegendEntry>,
}

impl Legend {
    /// Arranges the entries in lines between `left` and `right`.
    pub(super) fn new(meanings: Vec<Meaning>, left: f64, right: f64) -> Legend {
        let names: Vec<String> = meanings.iter().map(|meaning| meaning.name()).collect();
        let entries = meanings.into_iter().zip(arrange(&names, left, right));
        Legend { entries: entries.map(|(meaning, (x, y))| LegendEntry { meaning, x, y }).collect() }
    }

    pub(super) fn has(&self, meaning: Meaning) -> bool {
        self.entries.iter().any(|entry| entry.meaning == meaning)
    }

    pub(super) fn height(&self) -> f64 {
        PITCH + self.entries.last().map_or(0.0, |entry| entry.y)
    }

    /// Draws the legend, and defines the patterns of its fills for the whole picture.
    pub(super) fn draw(&self, svg: &mut Svg, palette: Palette, top: f64) {
        let mut paints = Vec::new();
        for entry in &self.entries {
            if let Meaning::Fill(paint) = entry.meaning {
                paints.push(paint);
            }
        }
        palette.define(svg, &paints);

        for &LegendEntry { meaning, x, y } in &self.entries {
            meaning.sample(svg, palette, x, top + y);
            svg.text("", x + SAMPLE, top + y + 10.0, &meaning.name());
        }
        svg.push("\n");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    #[test]
    fn legend_wraps_its_entries_to_fit_the_picture() {
        let right = 420.0;
        let facts = fixture::facts();
        let log = fixture::log();

        let Legend { entries } = Legend::new(Meaning::fills(&[&DrawnRun::new(&facts, &log)]), 16.0, right);

        assert!(entries.last().is_some_and(|entry| entry.y > 0.0), "this legend takes more than one line");
        for pair in entries.windows(2) {
            let LegendEntry { meaning, x, y } = pair[0];
            let end = x + SAMPLE + svg::width(&meaning.name());
            assert!(end <= right && (pair[1].y > y || pair[1].x > end), "{}", meaning.name());
        }
    }
}
