//! Charts as SVG, for a page or a file. The same values give the same bytes. Nothing is drawn outside the frame, and
//! labels do not overlap.
//!
//! Every chart over two axes is a `PanelChart`, and every chart of horizontal bars is a `BarChart`. In SVG, y
//! grows downwards, so a higher value has a smaller pixel coordinate.

pub(crate) mod axis;
pub(crate) mod bars;
pub(crate) mod caption;
pub(crate) mod heat_map;
mod labels;
mod line;
mod mark_labels;
mod panel;
pub(crate) mod panel_chart;
mod plot;
pub(crate) mod scaling;
pub(crate) mod shares;
pub(crate) mod style;
pub(crate) mod svg;
mod text;

#[cfg(test)]
pub(in crate::report) mod tests;
