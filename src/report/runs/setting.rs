//! What the screen of a run knows about its scenario.

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::demand::RequestPace;
use crate::report::wording::job::{agents_line, job_line_without_team, unusual_baseline};

/// The default suits a report whose scenario is not at hand.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the scenario")]
pub(crate) struct RunSetting {
    /// The lines `Job:` and `Agents:`.
    pub(crate) description: Vec<String>,
    /// The arguments that make calls wait at a rate limit that refuses them.
    pub(crate) waiting_client: Option<Vec<String>>,
    /// The pace of a limit on requests, if that sets the time of the advised team.
    pub(crate) request_pace: Option<RequestPace>,
    /// True if nobody stated tokens or prices.
    pub(in crate::report) assumes_tokens: bool,
    /// True if there are prices, but nobody stated how much a task writes.
    pub(in crate::report) assumes_task_size: bool,
    /// True if nothing random affects the time of an attempt at a task.
    pub(in crate::report) has_fixed_times: bool,
    pub(super) has_one_task: bool,
    pub(super) is_scaled: bool,
    pub(in crate::report) states_serial_share: bool,
    /// True if one agent leads and does no tasks.
    pub(super) has_lead: bool,
    /// The name of the baseline's agent, if the others have a different profile.
    pub(super) unusual_baseline: Option<&'static str>,
    /// The metric `failed_tests` counts every rejected attempt, so it is shown only for a job that runs tests.
    pub(crate) has_tests: bool,
    /// True for a protocol from the lessons, whose runs are about messages and not about the time of tasks.
    pub(crate) is_teaching_protocol: bool,
}

impl RunSetting {
    /// Describes the only point of `summary`.
    pub(crate) fn new(summary: &SweepSummary, has_lead: bool) -> RunSetting {
        RunSetting {
            description: job_line_without_team(summary).into_iter().chain(agents_line(summary)).collect(),
            assumes_tokens: !summary.states_tokens(),
            assumes_task_size: summary.assumes_task_size(),
            has_fixed_times: summary.agent_outline().is_some_and(|agents| agents.has_fixed_times),
            has_one_task: summary.job().is_some_and(|job| job.tasks.1 <= 1.0),
            is_scaled: summary.is_scaled(0),
            states_serial_share: summary.job().is_some_and(|job| job.is_amdahl_workload),
            has_lead,
            unusual_baseline: unusual_baseline(summary),
            ..RunSetting::default()
        }
    }
}
