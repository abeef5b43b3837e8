//! Exporters: runs in the formats of other programs.

pub mod chrome;
mod chrome_events;
mod chrome_tracks;
pub mod otlp;
