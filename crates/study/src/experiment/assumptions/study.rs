//! Finds the default settings on which the answer of a command depends.
//!
//! Each team is run again with one default changed at a time, and compared with the unchanged team. The comparison is
//! checked after a few runs, and continues to the next checkpoint only while its result is unclear. A budget of
//! simulated events limits the number of runs.

use crate::engine::Samplers;
use crate::experiment::assumptions::comparison::Change;
use crate::experiment::assumptions::teams::{Contest, StudiedTeams};
use crate::experiment::assumptions::{Assumption, AssumptionEffect, MovedFigure, ranked};
use crate::experiment::causes::{Trial, TrialRun};
use crate::experiment::summary::job::states_tokens;
use crate::scenario::{Node, RETRY_AFTER_KEY, ScenarioFile, UnsetDefault};
use crate::spec::Spec;

/// The numbers of runs after which a comparison may end.
const CHECKPOINTS: [u64; 5] = [3, 6, 16, 40, 100];
/// The checkpoints of a team whose row has stopped early. Its runs vary so little that two of them usually decide.
const STEADY_CHECKPOINTS: [u64; 3] = [MIN_RUNS, 3, 6];
/// The number of runs of the unchanged team from which its noise is judged.
const NOISE_PROBE_RUNS: u64 = 16;
/// A comparison needs at least this many runs to have a confidence interval.
const MIN_RUNS: u64 = 2;
/// The number of simulated events that any study may spend, however few runs the answer had. This takes about a
/// twentieth of a second.
const BASE_EVENT_BUDGET: u64 = 300_000;
/// A study may always spend as many runs as the answer took, divided by this number. This matters for large jobs.
const ANSWER_RUNS_DIVISOR: u64 = 4;

impl StudiedTeams {
    /// Returns the defaults that move a figure of any of the teams, in the order of `ranked`. Returns `None` if the
    /// scenario switches the diagnosis off, or if the job is too large for further runs. Any team but the first is
    /// left out if it is too large.
    pub fn assumptions(&self) -> Option<Vec<Assumption>> {
        if self.file.root().get("diagnosis.runs").and_then(Node::whole) == Some(0) {
            return None;
        }

        let samplers = Samplers::default();
        let mut found: Vec<Assumption> = Vec::new();
        for (index, point) in self.points.iter().chain(&self.rivals).enumerate() {
            let is_rival = index >= self.points.len();
            let point: Vec<(&str, &Node)> = point.iter().map(|(path, value)| (path.as_str(), value)).collect();
            // Settings that give no valid scenario leave nothing to study.
            let Some(trial) = Trial::at(&self.file, &point, &[]) else { continue };

            let has_rival_architectures = self.contest != Contest::Other;
            let mut defaults = self.file.unset_defaults(&point, &Spec::of(&trial.scenario), has_rival_architectures);
            defaults.retain(|default| !default.must_save || trial.has_prices());
            // A default that decides the order of architectures is quoted for one team, which is the first that it moves.
            defaults.retain(|default| {
                let needs_one_effect = is_rival || (default.decides_order && has_rival_architectures);
                !needs_one_effect || found.iter().all(|known| known.key != default.key())
            });
            if defaults.is_empty() {
                continue;
            }

            let study = if self.stopped_early.get(index) == Some(&true) {
                Some(TeamStudy::of_steady_team(&self.file, &point, trial, &samplers))
            } else {
                let budget = self.budget(defaults.len(), is_rival);
                TeamStudy::new(&self.file, &point, trial, &samplers, budget, self.finished_runs)
            };
            let mut study = match study {
                Some(study) => study,
                None if index == 0 => return None,
                None => continue,
            };
            for default in &defaults {
                let is_new = found.iter().all(|known| known.key != default.key());
                let Some(mut assumption) = study.try_other_value(default, is_new) else { continue };
                if is_new {
                    assumption.arguments = self.file.arguments_for(default).unwrap_or_default();
                }
                for effect in &mut assumption.effects {
                    effect.team = index;
                    effect.settings = self.distinguishing_settings(index);
                }
                found.push(assumption);
            }
        }
        Some(ranked(found))
    }

    /// Returns the budget of a team with this many `defaults`. It is divided as if every team had as many, but the
    /// rivals together get at most half of it.
    fn budget(&self, defaults: usize, is_rival: bool) -> Budget {
        let own_teams = self.points.len();
        let all_teams = own_teams + self.rivals.len();
        let teams = if is_rival { all_teams.max(2 * self.rivals.len()) } else { all_teams.min(2 * own_teams) };
        let fewest_teams = if is_rival { teams } else { own_teams };
        Budget {
            runs_of_answer: self.runs,
            changed_scenarios: (defaults * teams) as u64,
            needed_scenarios: (defaults * fewest_teams) as u64,
        }
    }

    /// Returns the assumptions of several named scenarios, or `None` if none of them was studied.
    pub fn assumptions_of_each(scenarios: &[(String, StudiedTeams)]) -> Option<Vec<Assumption>> {
        let mut assumptions_so_far: Option<Vec<Assumption>> = None;
        for (name, teams) in scenarios {
            let Some(mut assumptions) = teams.assumptions() else { continue };
            for effect in assumptions.iter_mut().flat_map(|assumption| &mut assumption.effects) {
                effect.scenario = Some(name.clone());
            }
            assumptions_so_far.get_or_insert_default().extend(assumptions);
        }
        assumptions_so_far.map(ranked)
    }
}

/// The limit on the runs of a study.
#[derive(Clone, Copy)]
struct Budget {
    /// The number of runs that the command made for its answer.
    runs_of_answer: u64,
    /// The number of changed scenarios that share the budget.
    changed_scenarios: u64,
    /// The number that share it if there is too little for all.
    needed_scenarios: u64,
}

impl Budget {
    /// Returns the number of runs that each changed scenario may have.
    fn runs_per_scenario(self, events_per_run: u64) -> u64 {
        let total_runs = (BASE_EVENT_BUDGET / events_per_run).max(self.runs_of_answer / ANSWER_RUNS_DIVISOR);
        (total_runs / self.changed_scenarios).max((total_runs / self.needed_scenarios).min(MIN_RUNS))
    }
}

/// A trial and its first runs.
struct Sampled {
    trial: Trial,
    outcomes: Vec<TrialRun>,
}

impl Sampled {
    fn new(trial: Trial) -> Sampled {
        Sampled { trial, outcomes: Vec::new() }
    }

    /// Simulates further replications until there are `runs` outcomes.
    fn extend_to(&mut self, runs: u64, samplers: &Samplers) {
        let made = self.outcomes.len() as u64;
        if made < runs {
            self.outcomes.extend(self.trial.run(made..runs, samplers));
        }
    }
}

fn vary(outcomes: &[TrialRun]) -> bool {
    outcomes.iter().any(|run| *run != outcomes[0])
}

/// Returns the checkpoints for a team with these `outcomes`, limited to `max_runs`. A noisier team needs more runs, so
/// its comparison skips the first checkpoints.
fn choose_checkpoints(outcomes: &[TrialRun], max_runs: u64) -> Vec<u64> {
    let first_run = &outcomes[0];
    let only_some_complete = outcomes.iter().any(|run| run.is_complete != first_run.is_complete);
    let checkpoints = if only_some_complete {
        &CHECKPOINTS[2..]
    } else if vary(outcomes) {
        &CHECKPOINTS[1..]
    } else {
        &CHECKPOINTS[..]
    };

    let mut checkpoints: Vec<u64> = checkpoints.iter().map(|&runs| runs.min(max_runs)).collect();
    checkpoints.dedup();
    checkpoints
}

/// The study of one team: its runs under the defaults, with which each changed scenario is compared.
struct TeamStudy<'a> {
    file: &'a ScenarioFile,
    /// The paths and values of the settings that select the team.
    point: &'a [(&'a str, &'a Node)],
    unchanged: Sampled,
    /// The numbers of runs after which a comparison may end.
    checkpoints: Vec<u64>,
    samplers: &'a Samplers,
}

impl<'a> TeamStudy<'a> {
    /// Makes the first runs of the unchanged team, and plans the checkpoints. Returns `None` if the budget does not
    /// allow `MIN_RUNS` runs of each changed scenario. The first `finished_runs` are known to finish.
    fn new(
        file: &'a ScenarioFile,
        point: &'a [(&'a str, &'a Node)],
        trial: Trial,
        samplers: &'a Samplers,
        budget: Budget,
        finished_runs: u64,
    ) -> Option<TeamStudy<'a>> {
        // A rough estimate of the events rules out a very large job without simulating it even once.
        let estimated_events = (trial.scenario.graph.len() + trial.scenario.team.len()) as u64;
        if budget.runs_per_scenario(estimated_events) < MIN_RUNS {
            return None;
        }

        // One run gives a better estimate.
        let mut unchanged = Sampled::new(trial);
        unchanged.extend_to(1, samplers);
        let max_runs = budget.runs_per_scenario(unchanged.outcomes[0].effort().max(1));
        if max_runs < MIN_RUNS {
            return None;
        }

        // The probe asks whether runs vary and whether some fail. It ends early if both answers are known.
        let probe_runs = NOISE_PROBE_RUNS.min(max_runs);
        unchanged.extend_to(CHECKPOINTS[1].min(probe_runs), samplers);
        if finished_runs < probe_runs || !vary(&unchanged.outcomes) {
            unchanged.extend_to(probe_runs, samplers);
        }
        let checkpoints = choose_checkpoints(&unchanged.outcomes, max_runs);
        Some(TeamStudy { file, point, unchanged, checkpoints, samplers })
    }

    /// Starts the study of a team whose row has stopped early. It needs so few runs that no job is too large for it.
    fn of_steady_team(
        file: &'a ScenarioFile,
        point: &'a [(&'a str, &'a Node)],
        trial: Trial,
        samplers: &'a Samplers,
    ) -> TeamStudy<'a> {
        let mut unchanged = Sampled::new(trial);
        unchanged.extend_to(MIN_RUNS, samplers);
        TeamStudy { file, point, unchanged, checkpoints: STEADY_CHECKPOINTS.to_vec(), samplers }
    }

    /// Returns the assumption if another value of the default moves a figure of this team. Effects that a report
    /// quotes (`is_quoted`) may take more runs.
    fn try_other_value(&mut self, default: &UnsetDefault, is_quoted: bool) -> Option<Assumption> {
        let settings = default.settings();
        // The other value may conflict with the remaining settings, such as a burst without a limit on requests.
        let changed = Sampled::new(Trial::at(self.file, self.point, &settings)?);

        let figures = self.figures(default);
        let changes = self.compare_until_clear(changed, &figures, is_quoted);
        // Even a small loss of quality is reported, or else a value that skips work would look like a remedy.
        let reported = changes.iter().filter(|change| change.moves() || change.lowers_quality());
        let effects: Vec<AssumptionEffect> = reported.map(|change| self.effect(change)).collect();
        let saves = effects.iter().any(|effect| effect.figure == MovedFigure::Cost && effect.after < effect.before);
        if !changes.iter().any(Change::moves) || (default.must_save && !saves) {
            return None;
        }
        Some(Assumption {
            key: default.key().to_owned(),
            text: default.assumes.clone(),
            other_value: default.other.to_string(),
            settings: settings.iter().map(|&(path, value)| (path.to_owned(), value.clone())).collect(),
            other_team: None,
            effects,
            arguments: Vec::new(),
            decides_order: default.decides_order,
            are_tokens_stated: states_tokens(self.file, self.file.root()),
        })
    }

    /// Runs the unchanged and the `changed` scenario from checkpoint to checkpoint, until the result is clear or the
    /// checkpoints are used up. Returns the changes of the `figures` at that time.
    fn compare_until_clear(&mut self, mut changed: Sampled, figures: &[MovedFigure], is_quoted: bool) -> Vec<Change> {
        let mut changes = Vec::new();
        for &runs in &self.checkpoints {
            self.unchanged.extend_to(runs, self.samplers);
            changed.extend_to(runs, self.samplers);

            changes = figures
                .iter()
                .filter_map(|&figure| Change::between(figure, &self.unchanged.outcomes, &changed.outcomes))
                .collect();
            let is_quotable = changes.iter().filter(|change| change.moves()).all(Change::is_quotable);
            let has_precise_change = changes.iter().any(Change::is_rankable) && (is_quotable || !is_quoted);
            let rules_out_large_changes = changes.iter().all(Change::is_small);
            if has_precise_change || rules_out_large_changes {
                break;
            }
        }
        changes
    }

    /// Returns the figures that an answer shows, and that a default can therefore move.
    fn figures(&self, default: &UnsetDefault) -> Vec<MovedFigure> {
        let mut figures = vec![MovedFigure::Time, MovedFigure::Finished, MovedFigure::Quality];
        if self.unchanged.outcomes.iter().any(|run| run.money() > 0.0) {
            figures.push(MovedFigure::Cost);
        } else if default.counts_without_prices {
            figures.push(MovedFigure::Tokens);
        }
        // A simulated task is sent again, so its lost calls hardly show in the time. A workflow's show as failures.
        if default.key() == RETRY_AFTER_KEY && self.file.workflow().is_none() {
            figures.push(MovedFigure::AbandonedCalls);
        }
        figures
    }

    fn effect(&self, change: &Change) -> AssumptionEffect {
        let scenario = &self.unchanged.trial.scenario;
        AssumptionEffect {
            agents: scenario.team.len() as u32,
            architecture: scenario.architecture_name.clone(),
            scenario: None,
            team: 0,
            settings: Vec::new(),
            is_workflow: self.file.workflow().is_some(),
            figure: change.figure,
            before: change.before,
            after: change.after,
            runs: change.runs,
        }
    }
}
