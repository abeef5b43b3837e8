//! A waterfall: the parts that lead from one time to another, as horizontal bars.

use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::number;

/// The CSS class of the first and the last bar.
const TOTAL_CLASS: &str = "p10";

/// Part of a waterfall.
pub(crate) struct WaterfallPart {
    /// Name.
    pub(crate) name: String,
    /// Number of its colour.
    pub(crate) colour: usize,
    /// Change of the value.
    pub(crate) change: f64,
}

/// Draws a waterfall from one named time to another, through parts that add up to the difference.
pub(crate) fn waterfall(
    (first_name, first_seconds): (&str, f64),
    (last_name, last_seconds): (&str, f64),
    parts: &[WaterfallPart],
) -> BarChart {
    let mut bars = vec![ValueBar::exact(first_name.to_owned(), TOTAL_CLASS.to_owned(), first_seconds)];
    let mut level = first_seconds;
    for WaterfallPart { name, colour, change } in parts {
        let sign = if *change < 0.0 { "-" } else { "+" };
        let text = Some(format!("{sign}{}", number::seconds(change.abs())));
        bars.push(ValueBar { start: level, text, ..ValueBar::exact(name.clone(), format!("p{colour}"), *change) });
        level += change;
    }
    bars.push(ValueBar::exact(last_name.to_owned(), TOTAL_CLASS.to_owned(), last_seconds));

    BarChart::new("Where the difference comes from", ChartAxis::time(""), bars)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::assert_well_formed;

    #[test]
    fn each_waterfall_bar_starts_where_the_previous_one_ends() {
        let part = |name: &str, change| WaterfallPart { name: name.to_owned(), colour: 0, change };
        let parts = [part("work <&>", -60.0), part("waiting", 30.0)];
        let svg = waterfall(("a", 120.0), ("b", 90.0), &parts).to_svg(false).expect("a chart");
        assert_well_formed(&svg);
        // The 440 pixels from x = 83 are 120 s, so the first part leads from 120 s to 60 s, and the second to 90 s.
        assert!(svg.contains("M523.0 81.0H303.0v16") && svg.contains("M303.0 107.0H413.0v16"), "{svg}");
    }
}
