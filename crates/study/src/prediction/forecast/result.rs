//! The forecast of one job: simulates the candidate teams, and advises one of them.
//!
//! A forecast also answers side questions, such as whether the advice would change under another reading. These
//! get fewer runs than the main question. A reading is one interpretation of the dependencies in a plan, for example
//! that its steps are sequential. The coupling of tasks that share a file is whether they edit the same lines of it.

use std::sync::OnceLock;

use crate::architecture::Registry;
use crate::experiment::advice::{AdviceGoal, Focus, TeamChoice, TimeMetric, choose};
use crate::experiment::assumptions::{Assumption, StudiedTeams};
use crate::experiment::causes::{Diagnosis, Subject};
use crate::experiment::oversized_calls;
use crate::plan::{Plan, Reading, RepoHistory};
use crate::prediction::forecast::handover::Handover;
use crate::prediction::forecast::rows::TeamRows;
use crate::prediction::forecast::schedule::TaskSchedule;
use crate::prediction::forecast::stalls::Stalls;
use crate::prediction::forecast::teams::{self, TeamForecast};
use crate::problem::{Problem, Problems, plural};
use crate::scenario::library::no_files;
use crate::scenario::{
    CI, Node, PlanScenario, PlanSettings, REVIEW, ScenarioFile, SharedFiles, TEAM_SIZE, WINDOW_KEYS, rewrite,
};
use crate::simulation::Scenario;
use crate::spec::Spec;

/// Replications per team that choose the team for a side question. All teams meet the same jobs, so few suffice.
const SCREENING_RUNS: u64 = 24;
/// The budget for simulating the team that a side question has chosen, as tasks times replications. Its figures need
/// less precision than the forecast.
const SIDE_TASK_RUNS: u64 = 1_600;
/// The advice under another assumption is reported if its time differs by more than this factor.
const MATERIAL_TIME_RATIO: f64 = 1.25;
/// The largest team in the recordings from which the overheads were fitted.
const LARGEST_RECORDED_TEAM: u32 = 5;

/// The time and cost of a job for each team, and the advised team.
#[derive(Clone)]
pub struct Forecast {
    pub(crate) file: ScenarioFile,
    #[doc(hidden)]
    pub goal: AdviceGoal,
    #[doc(hidden)]
    pub time: TimeMetric,
    #[doc(hidden)]
    pub choice: TeamChoice,
    #[doc(hidden)]
    pub history: Option<RepoHistory>,
    /// How quotas hold up the advised team, if there are any.
    #[doc(hidden)]
    pub stalls: Option<Stalls>,
    /// The advice under each extreme assumption about edits to shared files, if it differs from the main advice.
    #[doc(hidden)]
    pub by_coupling: Vec<(SharedFiles, TeamForecast)>,
    #[doc(hidden)]
    pub handover: Handover,
    #[doc(hidden)]
    pub rows: TeamRows,
    teams: Vec<TeamForecast>,
    schedule: TaskSchedule,
    assumptions: Vec<String>,
    alternative: Option<(Reading, TeamForecast)>,
    yaml: Option<String>,
    diagnosis: OnceLock<Option<Diagnosis>>,
    defaults: OnceLock<Option<Vec<Assumption>>>,
}

impl Forecast {
    /// Forecasts a plan.
    ///
    /// # Errors
    ///
    /// A setting or a task size is out of range, or as for [`Forecast::of_scenario`].
    pub fn new(plan: &Plan, settings: &PlanSettings, goal: AdviceGoal) -> Result<Forecast, Problems> {
        let (file, PlanScenario { yaml, mut assumptions }) = scenario_of(plan, settings)?;
        assumptions.push(absent_limits(&file));
        let mut forecast = Forecast::simulate(file, settings, goal, assumptions)?;
        forecast.yaml = Some(yaml);
        forecast.history.clone_from(&settings.history);

        let alternative = forecast.advice_for_other_reading(plan, settings)?;
        let by_coupling = forecast.advice_by_coupling(plan, settings)?;
        Ok(Forecast { by_coupling, alternative, ..forecast })
    }

    /// Forecasts a scenario, such as a saved and edited forecast, for the team sizes and architectures of its sweep.
    ///
    /// # Errors
    ///
    /// A team is invalid, one agent does not finish the job, or the goal is in dollars and there are no prices.
    pub fn of_scenario(file: ScenarioFile, goal: AdviceGoal) -> Result<Forecast, Problems> {
        Forecast::of_scenario_with(file, &PlanSettings::default(), goal)
    }

    /// Forecasts a scenario with the settings that do not need a plan.
    ///
    /// # Errors
    ///
    /// A setting is invalid, or as for [`Forecast::of_scenario`].
    #[doc(hidden)]
    pub fn of_scenario_with(
        file: ScenarioFile,
        settings: &PlanSettings,
        goal: AdviceGoal,
    ) -> Result<Forecast, Problems> {
        let mut file = with_keys(file, &settings.scenario_keys())?;
        let mut assumptions: Vec<String> = file.plan().map(Plan::summary).into_iter().collect();
        assumptions.push(format!("tasks, agents and prices as in the scenario \"{}\"", file.name()));
        let other_axes = file.axes().iter().filter(|axis| axis.path != TEAM_SIZE && axis.path != "architecture");
        assumptions.extend(other_axes.map(|axis| format!("{} is not varied (brooks sweep varies it)", axis.label)));

        if let Some(ordered) = with_critical_path_first(&file) {
            assumptions.push("the longest chain starts first (order: critical_path_first)".to_owned());
            file = ordered;
        }
        Forecast::simulate(file, settings, goal, assumptions)
    }

    /// Simulates the candidate teams of a scenario, advises one, and adds to the `assumptions` of the caller.
    fn simulate(
        file: ScenarioFile,
        settings: &PlanSettings,
        goal: AdviceGoal,
        mut assumptions: Vec<String>,
    ) -> Result<Forecast, Problems> {
        let scenario = file.scenario()?;
        check_can_forecast(&file, &scenario, &goal)?;

        assumptions.extend(given_limits(settings));
        let candidates: Vec<(u32, Node)> = teams::candidates(&file, &scenario);
        let time = time_metric(&file, &goal);
        let (mut teams, runs) = teams::simulate(&file, &candidates, file.replications(), time)?;
        let has_ineligible_peers = rule_out_peers(&file, &mut teams);
        if time == TimeMetric::Response {
            teams::rule_out_overloads(&file, &mut teams)
                .map_err(|needed| refusal(&file, "no team keeps up with the arrivals", &needed))?;
        }
        let choice = choose_team(&file, &teams, &goal)?;
        let advice = &teams[choice.team];

        let spec = Spec::of(&scenario);
        let has_loops = spec.has_tool_loops();
        assumptions.extend(notes_on_excluded_teams(&teams, candidates.len()));
        if advice.agents > LARGEST_RECORDED_TEAM && has_loops {
            assumptions.push(format!("overheads recorded for up to {LARGEST_RECORDED_TEAM} agents also hold for more"));
        }
        assumptions.extend(oversized_calls::note(&spec));
        let has_quotas = !spec.rules.provider.quotas.is_empty();
        let stalls = if has_quotas { Some(simulate_stalls(&file, advice)?) } else { None };

        let mut forecast = Forecast {
            schedule: TaskSchedule::new(&scenario, file.plan()),
            handover: Handover::new(&file, advice)?,
            rows: TeamRows::new(&file, &scenario, &teams, &runs),
            file,
            goal,
            time,
            choice,
            history: None,
            stalls,
            by_coupling: Vec::new(),
            teams,
            assumptions,
            alternative: None,
            yaml: None,
            diagnosis: OnceLock::new(),
            defaults: OnceLock::new(),
        };

        if has_ineligible_peers {
            forecast.assume("peers are not advised: recorded ones were slower than one agent".to_owned());
        }
        Ok(forecast)
    }

    /// Returns the plan's other plausible reading and the advice for that reading, if it is a different team.
    fn advice_for_other_reading(
        &self,
        plan: &Plan,
        settings: &PlanSettings,
    ) -> Result<Option<(Reading, TeamForecast)>, Problems> {
        let Some(other) = plan.alternative() else { return Ok(None) };

        // Only one agent can work on a chain, so a chain needs no simulation. The exception is a scenario with shared
        // resources, such as reviewers, for which the tasks may have to queue.
        let has_shared_resources = self.file.root().key("resources").is_some();
        let needs_one_agent = other.reading() == Reading::Sequential && !has_shared_resources;
        let team =
            if needs_one_agent { Some(self.single_agent().clone()) } else { self.advice_for_plan(other, settings)? };
        let Some(team) = team else { return Ok(None) };

        let advised = self.advice();
        if team.agents == advised.agents && team.architecture == advised.architecture {
            return Ok(None);
        }
        Ok(Some((other.reading(), team)))
    }

    /// Returns the advice if tasks that share a file edit the same lines, and if they edit separate parts. Each is left
    /// out unless it differs materially from the main advice.
    fn advice_by_coupling(
        &self,
        plan: &Plan,
        settings: &PlanSettings,
    ) -> Result<Vec<(SharedFiles, TeamForecast)>, Problems> {
        let mut advice = Vec::new();
        let may_matter = settings.shared_files.is_none() && self.teams.len() > 1 && PlanScenario::shares_files(plan);
        if !may_matter {
            return Ok(advice);
        }

        for coupling in [SharedFiles::SameLines, SharedFiles::Separate] {
            let settings = PlanSettings { shared_files: Some(coupling), ..settings.clone() };
            if let Some(team) = self.advice_for_plan(plan, &settings)?
                && differs_materially(&team, self.advice())
            {
                advice.push((coupling, team));
            }
        }
        Ok(advice)
    }

    /// Returns the advice for another plan or other settings.
    fn advice_for_plan(&self, plan: &Plan, settings: &PlanSettings) -> Result<Option<TeamForecast>, Problems> {
        let (file, _) = scenario_of(plan, settings)?;
        let scenario = file.scenario()?;
        let mut candidates = teams::candidates(&file, &scenario);
        candidates.retain(|(_, setup)| teams::may_be_advised(&file, setup));

        let affordable = SIDE_TASK_RUNS / scenario.graph.len().max(1) as u64;
        let replications = affordable.max(SCREENING_RUNS).min(file.replications());
        let (mut teams, _) = teams::simulate(&file, &candidates, replications.min(SCREENING_RUNS), self.time)?;
        let Some(choice) = best_team(&teams, &self.goal) else { return Ok(None) };
        let team = teams.swap_remove(choice.team);

        if replications <= SCREENING_RUNS {
            return Ok(Some(team));
        }

        // The winner of the screening is simulated again with more runs, for more precise figures.
        let (mut precise, _) = teams::simulate(&file, &[(team.agents, team.setup)], replications, self.time)?;
        // The name of an architecture depends on its competitors, so keep the name from the screening.
        Ok(precise.pop().map(|precise| TeamForecast { architecture: team.architecture, ..precise }))
    }

    /// Returns the forecast for one agent, which every forecast has.
    fn single_agent(&self) -> &TeamForecast {
        &self.teams[0]
    }

    /// Returns the advised team.
    pub fn advice(&self) -> &TeamForecast {
        &self.teams[self.choice.team]
    }

    /// Returns the team that the diagnosis explains, which is usually the advised team.
    ///
    /// If one agent is advised although the plan is not a plain chain, the question is why more agents do not help.
    /// The fastest of the largest teams is then returned instead.
    #[doc(hidden)]
    pub fn diagnosed_team(&self) -> &TeamForecast {
        if self.advice().agents != 1 || self.is_plain_chain() {
            return self.advice();
        }

        let eligible = self.teams.iter().filter(|team| team.is_eligible());
        let fastest_of_largest =
            eligible.max_by(|a, b| a.agents.cmp(&b.agents).then(b.time_s.mean.total_cmp(&a.time_s.mean)));
        fastest_of_largest.unwrap_or(self.advice())
    }

    /// Returns what holds back the team of `diagnosed_team`. The diagnosis is simulated when it is first needed.
    #[doc(hidden)]
    pub fn diagnosis(&self) -> Option<&Diagnosis> {
        let diagnosis = self.diagnosis.get_or_init(|| {
            let team = self.diagnosed_team();
            let runs = self.file.replications() * self.teams.len() as u64;
            let point = [(TEAM_SIZE, &Node::from(team.agents)), ("architecture", &team.setup)];
            Subject { file: &self.file, point: &point, compared: &[TEAM_SIZE, "architecture"], runs }.diagnose()
        });
        diagnosis.as_ref()
    }

    /// Returns the defaults that move the figures of the advised or the largest teams, as a sweep finds them. They are
    /// simulated when first needed. Returns `None` if there is no choice of teams, or if the job is too large.
    #[doc(hidden)]
    pub fn assumed_defaults(&self) -> Option<&[Assumption]> {
        let defaults = self.defaults.get_or_init(|| {
            if self.teams.len() == 1 {
                return None;
            }

            let advised = self.rows.row_of(self.choice.team);
            let studied = StudiedTeams::of_rows_with(&self.file, &self.rows.sweep, advised, &|row| {
                let team = &self.teams[self.rows.teams[row]];
                let point = [(TEAM_SIZE, Node::from(team.agents)), ("architecture", team.setup.clone())];
                let is_worth_studying = team.is_eligible() && (team.agents > 1 || advised == Some(row));
                is_worth_studying.then(|| point.map(|(path, value)| (path.to_owned(), value)).to_vec())
            });
            let mut defaults = studied.assumptions()?;
            // The assumptions of a plan already give the size of its tasks.
            defaults.retain(|default| !self.is_of_plan() || default.key() != "workload.time");
            Some(defaults)
        });
        defaults.as_deref()
    }

    /// Returns true if each task waits for the one before, and no team is notably faster than one agent.
    #[doc(hidden)]
    pub fn is_plain_chain(&self) -> bool {
        let single_agent_seconds = self.single_agent().time_s.mean;
        let is_no_faster =
            |team: &TeamForecast| team.time_s.mean * (1.0 + self.goal.time_tolerance) >= single_agent_seconds;
        let is_chain = self.schedule.measure.width.value() == 1;
        let advises_single_agent = self.choice.team == 0;
        is_chain && advises_single_agent && self.teams.iter().all(is_no_faster)
    }

    /// Returns all teams; the first is one agent.
    pub fn teams(&self) -> &[TeamForecast] {
        &self.teams
    }

    /// Returns the task graph and its critical path.
    pub fn schedule(&self) -> &TaskSchedule {
        &self.schedule
    }

    /// Returns the assumptions behind the figures.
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

    /// Returns true if the input was a plan, and false if it was a scenario.
    #[doc(hidden)]
    pub fn is_of_plan(&self) -> bool {
        self.yaml.is_some()
    }

    /// Returns the scenario that was simulated.
    pub fn scenario(&self) -> &ScenarioFile {
        &self.file
    }

    /// Returns the scenario of a plan as self-contained YAML, set to the advised team. None if the input was a
    /// scenario.
    pub fn to_yaml(&self) -> Option<String> {
        let team = self.advice();
        self.yaml.as_ref().map(|yaml| rewrite::with_team(yaml, team.agents, &team.architecture))
    }
}

/// Returns the scenario with the order `critical_path_first`. Returns `None` if the scenario lists no tasks, states an
/// order of its own, or rejects this order.
fn with_critical_path_first(file: &ScenarioFile) -> Option<ScenarioFile> {
    let lists_tasks = file.root().get("workload.tasks").is_some();
    let states_order = file.root().key("order").is_some();
    if !lists_tasks || states_order {
        return None;
    }
    file.with(&[("order".to_owned(), "critical_path_first".to_owned())]).ok()
}

/// Marks teams of peers as ineligible, unless the scenario asks for peers. Returns true if any team was marked.
fn rule_out_peers(file: &ScenarioFile, teams: &mut [TeamForecast]) -> bool {
    for team in teams.iter_mut() {
        team.candidate.is_eligible = teams::may_be_advised(file, &team.setup);
    }
    !teams.iter().all(TeamForecast::is_eligible)
}

/// Chooses the team to advise. Fails if one agent does not finish the job, since all teams are compared with one agent.
fn choose_team(file: &ScenarioFile, teams: &[TeamForecast], goal: &AdviceGoal) -> Result<TeamChoice, Problems> {
    let has_single_agent = teams.first().is_some_and(|team| team.agents == 1);
    if has_single_agent && let Some(choice) = best_team(teams, goal) {
        return Ok(choice);
    }
    Err(refusal(file, "one agent does not finish the job", "limits that allow it; brooks run names the cause"))
}

/// Returns the assumptions about teams that are overloaded, and about candidates that did not finish the job.
fn notes_on_excluded_teams(teams: &[TeamForecast], candidate_count: usize) -> Vec<String> {
    let mut notes = Vec::new();
    if teams.iter().any(|team| team.is_overloaded) {
        notes.push("overloaded teams are not advised: their queues grow without end".to_owned());
    }
    if teams.len() < candidate_count {
        notes.push(format!("{} left out for not finishing", plural(candidate_count - teams.len(), "team")));
    }
    notes
}

/// Simulates how the quotas of the scenario hold up a team.
fn simulate_stalls(file: &ScenarioFile, team: &TeamForecast) -> Result<Stalls, Problems> {
    let scenario = file.at(&[(TEAM_SIZE, &Node::from(team.agents)), ("architecture", &team.setup)])?;
    Ok(Stalls::new(&scenario, file.replications()))
}

/// Rejects a scenario without one fixed job, and a goal in dollars without prices.
fn check_can_forecast(file: &ScenarioFile, scenario: &Scenario, goal: &AdviceGoal) -> Result<(), Problems> {
    if file.is_scaled() {
        return Err(refusal(
            file,
            "the work grows with the team, so there is no one job to forecast",
            "scaling: fixed",
        ));
    }

    let needs_prices = goal.budget.is_some() || goal.value_of_hour.is_some();
    if needs_prices && !scenario.has_prices() {
        let message = "a budget or a value of time needs prices";
        return Err(refusal(file, message, "a known --model, or --prices"));
    }
    Ok(())
}

/// Returns the time by which teams are compared: the response time for a stream of tasks, and the makespan otherwise.
/// A deadline or a value of time applies to a stream as a whole, so either of them selects the makespan too.
fn time_metric(file: &ScenarioFile, goal: &AdviceGoal) -> TimeMetric {
    let is_stream = file.plan().is_none() && Focus::new(file, None).time() == TimeMetric::Response;
    let default_metric = if is_stream { TimeMetric::Response } else { TimeMetric::Makespan };
    default_metric.with_limits(goal.deadline.is_some() || goal.value_of_hour.is_some())
}

fn best_team(teams: &[TeamForecast], goal: &AdviceGoal) -> Option<TeamChoice> {
    choose(&teams.iter().map(|team| team.candidate).collect::<Vec<_>>(), goal)
}

/// Returns true if only one of the two teams is a single agent, or if their times differ by more than
/// [`MATERIAL_TIME_RATIO`].
fn differs_materially(team: &TeamForecast, advised: &TeamForecast) -> bool {
    let ratio = team.time_s.mean / advised.time_s.mean;
    (team.agents == 1) != (advised.agents == 1) || !(1.0 / MATERIAL_TIME_RATIO..=MATERIAL_TIME_RATIO).contains(&ratio)
}

/// Returns the scenario of a plan under all settings, and its text.
fn scenario_of(plan: &Plan, settings: &PlanSettings) -> Result<(ScenarioFile, PlanScenario), Problems> {
    let mut written = PlanScenario::new(plan, settings);
    let base_file = ScenarioFile::of_plan(plan, &written.yaml, &no_files(), Registry::default())?;
    let keys = settings.scenario_keys();
    if keys.is_empty() {
        return Ok((base_file, written));
    }

    // An override may supply the prices, so the prices are checked here only if there are no overrides.
    let needs_prices = !settings.quotas.is_empty() && settings.overrides.is_empty();
    if needs_prices && !base_file.scenario()?.has_prices() {
        return Err(refusal(&base_file, "a quota needs prices", "a known --model, or --prices"));
    }
    let before = base_file.root().clone();
    let file = with_keys(base_file, &keys)?;
    written.yaml = rewrite::with_changes(&written.yaml, &before, file.root());
    Ok((file, written))
}

/// Sets scenario keys. A sweep over a key would override the new value, so a swept key gets an axis with only that
/// value. A forecast always sweeps the team size and the architecture.
fn with_keys(file: ScenarioFile, keys: &[(String, String)]) -> Result<ScenarioFile, Problems> {
    let mut file = if keys.is_empty() { file } else { file.with(keys)? };
    for (path, value) in keys {
        let (full_path, _) = ScenarioFile::setting(path, value)?;
        let is_always_swept = full_path == TEAM_SIZE || full_path == "architecture";
        if is_always_swept || file.axes().iter().any(|axis| axis.path == full_path) {
            file = file.with_axis(path, value)?;
        }
    }
    Ok(file)
}

fn has_resource(file: &ScenarioFile, name: &str) -> bool {
    file.root().key("resources").is_some_and(|resources| resources.key(name).is_some())
}

/// Returns the assumption that the plan is ready, followed by the limits that the scenario does not have. For example:
/// "a plan that is ready to hand out; no rate limit, no quota".
fn absent_limits(file: &ScenarioFile) -> String {
    let has_window = WINDOW_KEYS.iter().any(|(key, ..)| file.root().get(&format!("rate_limits[0].{key}")).is_some());
    let limits = [
        ("rate limit", file.root().key("rate_limits").is_some()),
        ("quota", has_window || file.root().key("quotas").is_some()),
        ("human review", has_resource(file, REVIEW)),
        ("tests at merges", has_resource(file, CI) || has_resource(file, "merging")),
    ];
    let absent = limits.iter().filter(|(_, is_given)| !is_given).map(|(name, _)| format!("no {name}"));
    let absent = absent.collect::<Vec<_>>().join(", ");
    let separator = if absent.is_empty() { "" } else { "; " };
    format!("a plan that is ready to hand out{separator}{absent}")
}

/// Formats 45 seconds as `45 s`, and 90 seconds as `1.5 min`.
fn format_duration(seconds: f64) -> String {
    if seconds < 60.0 {
        return format!("{seconds} s");
    }
    let tenths_of_minutes = (seconds / 6.0).round();
    format!("{} min", tenths_of_minutes / 10.0)
}

/// Returns the assumptions that describe the limits in `settings`.
fn given_limits(settings: &PlanSettings) -> Vec<String> {
    let mut assumptions = Vec::new();

    let mut queues = Vec::new();
    if let Some(seconds) = settings.review_seconds {
        let reviewers = plural(settings.reviewers.unwrap_or(1), "reviewer");
        queues.push(format!("{} of review per task by {reviewers}", format_duration(seconds)));
    }
    if let Some(seconds) = settings.ci_seconds {
        queues.push(format!("{} of tests per merge, one merge at a time", format_duration(seconds)));
    }
    if !queues.is_empty() {
        assumptions.push(format!("{}; agents keep working meanwhile", queues.join("; ")));
    }

    if let Some(rate) = settings.error_rate {
        let percent = (rate * 1000.0).round() / 10.0;
        assumptions.push(format!("{percent} % of attempts are wrong and redone"));
    }

    if !settings.quotas.is_empty() {
        let resets = if settings.quotas.iter().any(|quota| quota.resets_late()) {
            ", and it resets only after a full window (resets= for an earlier time)"
        } else {
            ""
        };
        assumptions.push(format!("nothing else uses the quota during the job{resets}"));
    }

    if !settings.overrides.is_empty() {
        let overrides: Vec<String> = settings.overrides.iter().map(|(path, value)| format!("{path}={value}")).collect();
        assumptions.push(format!("these keys override the above: {}", overrides.join(", ")));
    }
    assumptions
}

/// Returns the error for a job that cannot be forecast. It names the plan if the scenario was made from one.
fn refusal(file: &ScenarioFile, message: &str, expected: &str) -> Problems {
    let file = file.plan().map_or(file.name(), Plan::path);
    Problems::one(Problem::new("combination", file, 0, "", message, expected))
}
