//! Numbers, tables, charts and pages: the drawing that all reports share. Values in, text out.

mod canvas;
pub(crate) mod chart;
pub(crate) mod fold;
pub(crate) mod html;
pub(crate) mod lane_chart;
pub(crate) mod script;
pub mod shell;
pub(crate) mod split;
pub mod table;
pub(crate) mod terminal_plot;
pub(crate) mod waterfall;
pub(crate) mod wrap;
pub(crate) mod xml;

pub use crate::engine::number;
