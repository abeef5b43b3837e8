//! The forecast of one job.

use crate::architecture::Registry;
use crate::experiment::advice::{AdviceGoal, TeamChoice, choose};
use crate::experiment::oversized_calls;
use crate::plan::{Plan, Reading, RepoHistory};
use crate::prediction::forecast::schedule::TaskSchedule;
use crate::prediction::forecast::teams::{self, TeamForecast};
use crate::problem::{Problem, Problems, plural};
use crate::scenario::library::no_files;
use crate::scenario::{Node, PlanScenario, PlanSettings, ScenarioFile, TEAM_SIZE};

/// The largest team in the recordings from which the overheads were fitted.
const LARGEST_RECORDED_TEAM: u32 = 5;

/// The time and cost of a job for each team, and the advised team.
#[derive(Clone)]
pub struct Forecast {
    pub(crate) file: ScenarioFile,
    pub(crate) goal: AdviceGoal,
    pub(crate) choice: TeamChoice,
    pub(crate) history: Option<RepoHistory>,
    /// The advice without the rate limit, if there is one.
    pub(crate) unlimited: Option<TeamForecast>,
    teams: Vec<TeamForecast>,
    schedule: TaskSchedule,
    assumptions: Vec<String>,
    alternative: Option<(Reading, TeamForecast)>,
    yaml: Option<String>,
}

impl Forecast {
    /// Forecasts a plan.
    ///
    /// # Errors
    ///
    /// A setting or a task size is out of range, or as for [`Forecast::of_scenario`].
    pub fn new(plan: &Plan, settings: &PlanSettings, goal: AdviceGoal) -> Result<Forecast, Problems> {
        let mut forecast = Forecast::of_reading(plan, settings, goal)?;
        if let Some(other) = plan.alternative() {
            // A chain needs no simulation: only one agent can work on it.
            let advice = if other.reading() == Reading::Sequential {
                forecast.teams[0].clone()
            } else {
                Forecast::of_reading(other, settings, goal)?.advice().clone()
            };
            let is_same =
                (advice.agents, &advice.architecture) == (forecast.advice().agents, &forecast.advice().architecture);
            forecast.alternative = (!is_same).then_some((other.reading(), advice));
        }
        if settings.rate_limit.is_some() {
            let unlimited = PlanSettings { rate_limit: None, ..settings.clone() };
            forecast.unlimited = Some(Forecast::of_reading(plan, &unlimited, goal)?.advice().clone());
        }
        forecast.history.clone_from(&settings.history);
        Ok(forecast)
    }

    /// Forecasts a scenario, such as a saved and edited forecast, for the team sizes and architectures of its sweep.
    ///
    /// # Errors
    ///
    /// A team is invalid, one agent does not finish the job, or the goal is in dollars and there are no prices.
    pub fn of_scenario(file: ScenarioFile, goal: AdviceGoal) -> Result<Forecast, Problems> {
        let mut assumptions: Vec<String> = file.plan().map(Plan::summary).into_iter().collect();
        assumptions.push(format!("tasks, agents and prices as in the scenario \"{}\"", file.name()));
        let others = file.axes().iter().filter(|axis| axis.path != TEAM_SIZE && axis.path != "architecture");
        assumptions.extend(others.map(|axis| format!("{} is not varied (brooks sweep varies it)", axis.label)));
        Forecast::simulate(file, goal, assumptions)
    }

    fn of_reading(plan: &Plan, settings: &PlanSettings, goal: AdviceGoal) -> Result<Forecast, Problems> {
        let PlanScenario { yaml, assumptions } = PlanScenario::new(plan, settings);
        let mut forecast = Forecast::simulate(
            ScenarioFile::of_plan(plan, &yaml, &no_files(), Registry::default())?,
            goal,
            assumptions,
        )?;
        forecast.yaml = Some(yaml);
        Ok(forecast)
    }

    fn simulate(file: ScenarioFile, goal: AdviceGoal, mut assumptions: Vec<String>) -> Result<Forecast, Problems> {
        let scenario = file.scenario()?;
        if file.is_scaled() {
            return Err(refusal(
                &file,
                "the work grows with the team, so there is no one job to forecast",
                "scaling: fixed",
            ));
        }
        if goal.budget.or(goal.value_of_hour).is_some() && !scenario.has_prices() {
            return Err(refusal(&file, "a budget or a value of time needs prices", "a known --model, or --prices"));
        }
        let candidates: Vec<(u32, Node)> = teams::candidates(&file, &scenario);
        let mut teams = teams::simulate(&file, &candidates)?;
        if teams::rule_out_peers(&file, &mut teams) {
            assumptions.push("peers are shown but not advised: recorded ones were slower than one agent".to_owned());
        }
        let choice = choose(&teams.iter().map(|team| team.candidate).collect::<Vec<_>>(), &goal);
        let Some(choice) = choice.filter(|_| teams[0].agents == 1) else {
            return Err(refusal(
                &file,
                "one agent does not finish the job",
                "limits that allow it; brooks run names the cause",
            ));
        };
        if teams.len() < candidates.len() {
            assumptions.push(format!("{} left out for not finishing", plural(candidates.len() - teams.len(), "team")));
        }
        if teams[choice.team].agents > LARGEST_RECORDED_TEAM && scenario.extensions().tool_loops.is_some() {
            assumptions.push(format!("overheads recorded for up to {LARGEST_RECORDED_TEAM} agents also hold for more"));
        }
        assumptions.extend(oversized_calls::note(&scenario));
        let schedule = TaskSchedule::new(&scenario, file.plan());
        Ok(Forecast {
            file,
            goal,
            choice,
            history: None,
            unlimited: None,
            teams,
            schedule,
            assumptions,
            alternative: None,
            yaml: None,
        })
    }

    /// Returns the advised team.
    pub fn advice(&self) -> &TeamForecast {
        &self.teams[self.choice.team]
    }

    /// Returns all teams; the first is one agent.
    pub fn teams(&self) -> &[TeamForecast] {
        &self.teams
    }

    /// Returns the task graph and its critical path.
    pub fn schedule(&self) -> &TaskSchedule {
        &self.schedule
    }

    /// Returns what the figures rest on.
    pub fn assumptions(&self) -> &[String] {
        &self.assumptions
    }

    /// Adds an assumption that only the caller knows, such as the origin of a profile.
    pub fn assume(&mut self, assumption: String) {
        self.assumptions.push(assumption);
    }

    /// Returns the plan's other plausible reading and its advice, if that is a different team.
    pub fn alternative(&self) -> Option<(Reading, &TeamForecast)> {
        self.alternative.as_ref().map(|(reading, team)| (*reading, team))
    }

    /// Returns the scenario that was simulated.
    pub fn scenario(&self) -> &ScenarioFile {
        &self.file
    }

    /// Returns the scenario of a plan as self-contained YAML, set to the advised team. None if the input was a scenario.
    pub fn to_yaml(&self) -> Option<String> {
        let team = self.advice();
        self.yaml.as_ref().map(|yaml| PlanScenario::with_team(yaml, team.agents, &team.architecture))
    }
}

fn refusal(file: &ScenarioFile, message: &str, expected: &str) -> Problems {
    let file = file.plan().map_or(file.name(), Plan::path).to_owned();
    let (message, expected) = (message.to_owned(), expected.to_owned());
    Problems::one(Problem { code: "combination", file, line: 0, path: String::new(), message, expected })
}
