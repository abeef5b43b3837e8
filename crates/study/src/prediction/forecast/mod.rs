//! Forecasts a job: how many agents to start, how to organise them, and what time and cost to expect.
//!
//! A forecast turns the plan into a scenario, simulates each team on the same random draws, and applies the advice rule
//! that all commands share. It does no IO. `report::forecast` renders it.
//!
//! ```
//! use brooks_study::experiment::advice::AdviceGoal;
//! use brooks_formats::plan::{Plan, ReadOptions};
//! use brooks_study::prediction::forecast::Forecast;
//! use brooks_study::scenario::PlanSettings;
//!
//! let text = "id,time,files\napi,30m,api.rs\nui,30m,ui.rs\n";
//! let plan = Plan::parse("plan.csv", text.as_bytes(), ReadOptions::default())?;
//! let forecast = Forecast::new(&plan, &PlanSettings::default(), AdviceGoal::default())?;
//! assert!(forecast.advice().time_s.mean < forecast.teams()[0].time_s.mean);
//! # Ok::<(), brooks_base::problem::Problems>(())
//! ```

mod handover;
mod result;
mod rows;
mod schedule;
mod stalls;
mod teams;

pub use handover::ScheduledTask;
pub use result::Forecast;
pub use rows::TeamRows;
pub use schedule::TaskSchedule;
pub use teams::COST_RATIOS;
pub use teams::{Outlook, TeamForecast};
