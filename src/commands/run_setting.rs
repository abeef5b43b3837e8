//! Gathers what the screen of a run says about its scenario, from the same summary that a sweep uses.

use crate::architecture::TeachingProtocol;
use crate::engine::Samplers;
use crate::experiment::advice::Focus;
use crate::experiment::summary::SweepSummary;
use crate::experiment::sweep::law_fits::has_lead;
use crate::experiment::{PointResult, Replications, SweepResult};
use crate::report::runs::run::RunReport;
use crate::report::runs::setting::RunSetting;
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;
use crate::team::Resource;

pub(super) fn describe(file: &ScenarioFile, scenario: &Scenario, report: &RunReport) -> RunSetting {
    // Only the settings of the point are described, so its row needs no runs.
    let no_runs = Replications::run(scenario, 0..0, &Samplers::default());
    let mut row = PointResult::from_sample(Vec::new(), &report.protocol, &no_runs, None, &report.work);
    row.agents = report.run.agents;
    let has_lead = has_lead(&row);
    let sweep = SweepResult {
        scenario: report.scenario.clone(),
        question: None,
        seed: report.seed,
        axes: Vec::new(),
        baseline: report.over.clone(),
        scaled: file.is_scaled(),
        width: None,
        rows: vec![row],
    };

    let mut setting = RunSetting::new(&SweepSummary::new(&sweep, &Focus::new(file, None), None), has_lead);
    setting.has_tests = scenario.resources.iter().any(Resource::is_test_runner)
        || scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some());
    setting.is_teaching_protocol = TeachingProtocol::named(&scenario.architecture_name).is_some();
    setting
}
