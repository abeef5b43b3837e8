//! A forecast as text, tables, JSON, charts and a page.

mod bottleneck;
mod documents;
mod figures;
mod handover;
mod reason;
mod words;

pub(crate) use documents::{ForecastReport, page};
pub use documents::{to_html, to_json, to_markdown, to_text};
pub use figures::{charts, full_table, short_table};
pub(crate) use handover::to_schedule;
pub use reason::headline;
pub use words::findings;
pub(crate) use words::missed_limits;
