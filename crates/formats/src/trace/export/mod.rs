//! Exporters: runs in the formats of other programs.

pub mod chrome;
mod chrome_events;
pub mod otlp;
