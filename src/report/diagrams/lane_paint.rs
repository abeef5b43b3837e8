//! The fills of the bars in a timeline. A *lane* is one agent's row, and a *span* is one stretch of its time. Wasted
//! time is hatched, with a different pattern for each class of waste, so that the classes can be told apart without
//! colour.

use std::fmt::Write as _;

use crate::record::{ConflictEffect, RunLanes, RunSpan, SpanClass};
use crate::report::render::chart::svg::Svg;
use crate::report::wording::time_uses::{COORDINATION, SERVICE, UNKNOWN, WORK, of_cause, use_label};

/// Keeps the name of a task legible on a hatched bar.
const HALO: &str = "<style>text.halo{stroke:#fff;stroke-width:3;stroke-linejoin:round;paint-order:stroke}</style>\n";

/// The fill of a slowdown. It is close to that of useful time, because the call is running.
const SLOWDOWN_COLOUR: &str = "#8a93e0";

/// A fill, with its entry in the legend.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Paint {
    /// A use of time that is not waste, by its index in `time_uses::USES`.
    Use(usize),
    /// Waste of any class but that of conflicts.
    Waste(SpanClass),
    Conflict(ConflictEffect),
    /// Useful time whose result was overwritten and never repeated.
    LostUpdate,
    /// The time that other calls on a model server have added to a call.
    Slowdown,
}

/// A pattern of stripes on a square of 7 pixels.
struct Hatch {
    paint: Paint,
    /// The colour of the background.
    ground: &'static str,
    /// The colour of the stripes.
    ink: &'static str,
    /// The stripes as an SVG path.
    stripes: &'static str,
}

const RISING: &str = "M-1 1l2-2M0 7l7-7M6 8l2-2";
const FALLING: &str = "M-1 6l2 2M0 0l7 7M6-1l2 2";

const HATCHES: [Hatch; 7] = [
    Hatch { paint: Paint::Waste(SpanClass::Duplicated), ground: "#fbdcc2", ink: "#d55e00", stripes: RISING },
    Hatch { paint: Paint::Conflict(ConflictEffect::Overwritten), ground: "#f6dbea", ink: "#b0397f", stripes: FALLING },
    Hatch { paint: Paint::Waste(SpanClass::Wrong), ground: "#fbdadb", ink: "#cc2936", stripes: "M0 7l7-7M0 0l7 7" },
    Hatch { paint: Paint::Waste(SpanClass::Interrupted), ground: "#f3e6c4", ink: "#8a6100", stripes: "M0 3.5h7" },
    Hatch { paint: Paint::LostUpdate, ground: "#0072b2", ink: "#f6dbea", stripes: FALLING },
    Hatch { paint: Paint::Conflict(ConflictEffect::Refused), ground: "#f6dbea", ink: "#b0397f", stripes: "M3.5 0v7" },
    Hatch { paint: Paint::Conflict(ConflictEffect::Adapted), ground: "#f6dbea", ink: "#b0397f", stripes: "M2 3.5h2" },
];

impl Paint {
    pub(super) fn new(lanes: &RunLanes, span: &RunSpan) -> Paint {
        match span.class {
            SpanClass::Useful if lanes.is_lost_unnoticed(span) => Paint::LostUpdate,
            SpanClass::Useful => Paint::Use(WORK),
            SpanClass::Service => Paint::Use(SERVICE),
            SpanClass::Coordination => Paint::Use(COORDINATION),
            SpanClass::Waiting if span.step.is_some() => Paint::Slowdown,
            SpanClass::Waiting => Paint::Use(span.cause.map_or(UNKNOWN, of_cause)),
            waste => lanes.conflict(span).map_or(Paint::Waste(waste), Paint::Conflict),
        }
    }

    /// Returns the paints that occur in any of `runs`, in the order of a legend.
    pub(super) fn occurring(runs: &[&RunLanes]) -> Vec<Paint> {
        let mut found = Vec::new();
        for lanes in runs {
            for paint in lanes.lanes.iter().flatten().map(|span| Paint::new(lanes, span)) {
                if !found.contains(&paint) {
                    found.push(paint);
                }
            }
        }

        let hatched = HATCHES.iter().map(|hatch| hatch.paint);
        let all =
            [Paint::Use(WORK), Paint::Slowdown].into_iter().chain(hatched).chain((SERVICE..=UNKNOWN).map(Paint::Use));
        all.filter(|paint| found.contains(paint)).collect()
    }

    pub(super) fn label(self) -> String {
        match self {
            Paint::Use(WORK) => SpanClass::Useful.name().to_owned(),
            Paint::Use(index) => use_label(index),
            Paint::Waste(SpanClass::Wrong) => "wasted: errors".to_owned(),
            Paint::Waste(class) => format!("wasted: {}", class.name()),
            Paint::Conflict(effect) => format!("wasted: {}", effect.name()),
            Paint::LostUpdate => "overwritten and not repeated".to_owned(),
            Paint::Slowdown => "slowed by other calls".to_owned(),
        }
    }

    /// Returns the CSS class for a task's name on this fill.
    pub(super) fn text_class(self) -> &'static str {
        match self {
            Paint::Use(WORK) => "task light",
            Paint::Use(_) | Paint::Slowdown => "task",
            Paint::Waste(_) | Paint::Conflict(_) | Paint::LostUpdate => "task halo",
        }
    }
}

/// The hatch patterns of one picture. `name` is the prefix of their SVG ids, so two pictures in one page need different
/// names.
#[derive(Clone, Copy)]
pub(super) struct Palette {
    pub(super) name: &'static str,
}

impl Palette {
    /// Adds the patterns that `paints` need to a picture.
    pub(super) fn define(self, svg: &mut Svg, paints: &[Paint]) {
        let mut patterns = String::new();
        for (number, hatch) in HATCHES.iter().enumerate().filter(|(_, hatch)| paints.contains(&hatch.paint)) {
            let Hatch { ground, ink, stripes, .. } = hatch;
            let _ = write!(
                patterns,
                "<pattern id=\"{}{number}\" width=\"7\" height=\"7\" patternUnits=\"userSpaceOnUse\">\
                 <path d=\"M0 0h7v7H0z\" fill=\"{ground}\"/>\
                 <path d=\"{stripes}\" stroke=\"{ink}\" stroke-width=\"1.7\"/></pattern>",
                self.name
            );
        }

        if !patterns.is_empty() {
            svg.push(&format!("<defs>{patterns}</defs>\n{HALO}"));
        }
    }

    /// Returns the `<path` tag of a bar, left open so that the caller can add a tooltip or close it.
    pub(super) fn open_bar(self, paint: Paint, outline: &str) -> String {
        if let Paint::Use(index) = paint {
            return format!("<path class=\"p{index} step\" d=\"{outline}\"");
        }
        if paint == Paint::Slowdown {
            return format!("<path class=\"step\" fill=\"{SLOWDOWN_COLOUR}\" d=\"{outline}\"");
        }

        let number = HATCHES.iter().position(|hatch| hatch.paint == paint).unwrap_or_default();
        format!("<path class=\"step\" fill=\"url(#{}{number})\" d=\"{outline}\"", self.name)
    }

    /// Draws the sample of a paint in a legend.
    pub(super) fn sample(self, svg: &mut Svg, paint: Paint, x: f64, y: f64) {
        let outline = bar(x, x + 12.0, y, 12.0);
        match paint {
            Paint::Use(index) => svg.path(&format!("p{index}"), &outline),
            other => svg.push(&format!("{}/>", self.open_bar(other, &outline))),
        }
    }
}

/// Returns a rectangle as a path, which takes fewer bytes than a `<rect>`.
pub(super) fn bar(from: f64, to: f64, y: f64, height: f64) -> String {
    let width = to - from;
    format!("M{from:.1} {y:.0}h{width:.1}v{height:.0}h-{width:.1}z")
}
