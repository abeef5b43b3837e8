//! Predictions from recorded runs, and their errors.
//!
//! | to | look in |
//! |---|---|
//! | decide what the rows of a sweep advise | `answer` |
//! | compare scenarios and recordings in one table | `designs` |
//! | forecast the team, time and cost of a plan | [`forecast`] |
//! | learn a profile from recordings | [`calibration`] |
//! | learn the three rates of the core model from attempts | `rates` |
//! | check that a learned policy repeats its own runs | `self_check` |
//! | compare the sizes at which a program was recorded | `series` |
//! | score a profile on recorded teams | [`validation`] |
//! | score a profile on the runs that it was learned from | [`cross_validation`] |
//! | give the work of a recorded run to another team | [`what_if`] |

pub mod answer;
pub mod calibration;
pub mod cross_validation;
pub mod designs;
pub mod forecast;
pub mod rates;
pub mod self_check;
pub mod series;
pub mod validation;
pub mod what_if;
