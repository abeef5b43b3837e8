//! The commands for teaching and learning.

pub(super) mod anomalies;
pub(super) mod diagram;
pub(super) mod explain;
pub(super) mod explore;
pub(super) mod lesson;
pub(super) mod list;
pub(super) mod run;
pub(super) mod step;
