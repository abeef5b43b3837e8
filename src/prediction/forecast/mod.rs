//! Forecasts a job: how many agents to start, how to organise them, and what time and cost to expect.
//!
//! A forecast turns the plan into a scenario, simulates each team on the same random draws, and applies the advice rule
//! that all commands share. It does no IO. `report::forecast` renders it.
//!
//! ```
//! use brooks::experiment::advice::AdviceGoal;
//! use brooks::plan::{Plan, ReadOptions};
//! use brooks::prediction::forecast::Forecast;
//! use brooks::scenario::PlanSettings;
//!
//! let text = "id,time,files\napi,30m,api.rs\nui,30m,ui.rs\n";
//! let plan = Plan::parse("plan.csv", text.as_bytes(), ReadOptions::default())?;
//! let forecast = Forecast::new(&plan, &PlanSettings::default(), AdviceGoal::default())?;
//! assert!(forecast.advice().time_s.mean < forecast.teams()[0].time_s.mean);
//! # Ok::<(), brooks::problem::Problems>(())
//! ```

mod handover;
mod result;
mod schedule;
mod stalls;
mod teams;

pub(crate) use handover::ScheduledTask;
pub use result::Forecast;
pub(crate) use result::SHORT_REVIEW_MINUTES;
pub use schedule::TaskSchedule;
pub use teams::{Outlook, TeamForecast};
