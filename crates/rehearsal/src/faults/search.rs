//! Makes the runs of a search: two clean ones for each combination, one for each fault, and one more for each problem.

use super::findings::{CleanRun, FaultyRun, Findings};
use super::judge::{self, SeenRun};
use super::plan::{Plan, Selection};
use super::verdict::{Behaviour, Untested, Verdict};
use crate::calls::ClockKind;
use crate::launch::LaunchError;
use crate::recorder::RecordedProgram;
use crate::replies::{CallLog, Fault, LoggedCall, Trial};
use crate::runner::{ChangedFile, Combination, Distrust, Ending, Event, News, Outcome, Rehearsal, Remark, Run};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Clean,
    Faults,
    Repeats,
}

/// What a search needs from its caller: prices, and a place to show its progress.
pub trait Host {
    fn start_stage(&mut self, stage: Stage, runs: usize);
    /// News of the run at this position of the stage.
    fn show(&mut self, position: usize, combination: &Combination, news: News);
    /// Only clean runs have their remarks shown.
    fn remark(&mut self, combination: &Combination, remark: &Remark);
    fn run_cost(&mut self, calls: &RecordedProgram) -> Option<f64>;
    fn call_cost(&self, call: &LoggedCall) -> Option<f64>;
}

type Measurement = Result<Measured, Box<Distrust>>;

/// A run that can be judged.
struct Measured {
    seen: SeenRun,
    cost: Option<f64>,
    has_real_clock: bool,
}

/// Tries the selected faults at each combination. After an interruption, it returns what it has found so far.
pub fn search(
    rehearsal: &mut Rehearsal,
    combinations: &[Combination],
    selection: &Selection,
    host: &mut dyn Host,
) -> Result<Findings, LaunchError> {
    let mut search = Search { rehearsal, host, findings: Findings::default(), clean: Vec::new(), is_over: false };
    let faults = search.make_clean_runs(combinations, selection)?;
    search.findings.planned = faults.len();

    let runs = search.make_faulty_runs(Stage::Faults, &faults)?;
    let (positions, runs): (Vec<usize>, _) = runs.into_iter().unzip();
    search.findings.runs = runs;
    search.findings.collect_problems();

    let examples = search.findings.problems.iter().map(|problem| faults[positions[problem.runs[0]]].clone());
    for (position, run) in search.make_faulty_runs(Stage::Repeats, &examples.collect::<Vec<_>>())? {
        let problem = &mut search.findings.problems[position];
        problem.is_repeatable = Some(run.verdict.symptoms.iter().any(|symptom| symptom.is_like(&problem.symptom)));
    }
    Ok(search.findings)
}

struct Search<'a> {
    rehearsal: &'a mut Rehearsal,
    host: &'a mut dyn Host,
    findings: Findings,
    /// One for each clean run of the findings.
    clean: Vec<SeenRun>,
    /// True once no further run may start.
    is_over: bool,
}

impl Search<'_> {
    /// Returns the faults to try, each with the position of its clean run.
    fn make_clean_runs(
        &mut self,
        combinations: &[Combination],
        selection: &Selection,
    ) -> Result<Vec<(usize, Fault)>, LaunchError> {
        let twice = combinations.iter().flat_map(|combination| [combination; 2]);
        let twice: Vec<Combination> = twice.map(|combination| with_trial(combination, Trial::default())).collect();
        let runs = self.run_all(Stage::Clean, &twice, &mut |_, _, result| result)?;

        let mut faults = Vec::new();
        let mut runs = runs.into_iter().peekable();
        while let Some((position, first)) = runs.next() {
            let combination = combinations[position / 2].clone();
            let second = runs.next_if(|(next, _)| next / 2 == position / 2).map(|(_, second)| second);
            let (first, second) = match (first, second) {
                (Ok(first), Some(Ok(second))) => (first, second),
                (Err(distrust), _) | (_, Some(Err(distrust))) => {
                    self.findings.failures.push((combination, *distrust));
                    continue;
                }
                (Ok(_), None) => continue,
            };

            let plan = Plan::new(selection, &first.seen, &second.seen, first.has_real_clock);
            faults.extend(plan.faults.into_iter().map(|fault| (self.clean.len(), fault)));
            self.findings.skipped.extend(plan.skipped);
            self.findings.clean_runs.push(CleanRun {
                combination,
                seconds: first.seen.observation.seconds,
                cost: first.cost,
                log: without_texts(&first.seen),
                unstable_line: judge::unstable_line(&first.seen, &second.seen),
                unstable_steps: plan.unstable_steps,
            });
            self.clean.push(first.seen);
        }

        self.findings.skipped.retain(|(kind, _)| faults.iter().all(|(_, fault)| fault.kind != *kind));
        self.findings.skipped.sort();
        self.findings.skipped.dedup_by_key(|(kind, _)| *kind);
        Ok(faults)
    }

    /// Returns the judged runs, each with the position of its fault.
    fn make_faulty_runs(
        &mut self,
        stage: Stage,
        faults: &[(usize, Fault)],
    ) -> Result<Vec<(usize, FaultyRun)>, LaunchError> {
        let mut combinations = Vec::new();
        for (clean, fault) in faults {
            let clean = &self.findings.clean_runs[*clean];
            let trial = Trial { fault: Some(fault.clone()), clean_seconds: clean.seconds };
            combinations.push(with_trial(&clean.combination, trial));
        }

        self.run_all(stage, &combinations, &mut |judging, position, result| {
            let (clean, fault) = &faults[position];
            judging.judge(*clean, fault, result)
        })
    }

    /// Makes the runs of a stage, and converts each as it ends, because outputs can be large.
    fn run_all<T>(
        &mut self,
        stage: Stage,
        combinations: &[Combination],
        convert: &mut dyn FnMut(&Judging<'_>, usize, Measurement) -> T,
    ) -> Result<Vec<(usize, T)>, LaunchError> {
        let mut results = Vec::new();
        if self.is_over || combinations.is_empty() {
            return Ok(results);
        }

        self.host.start_stage(stage, combinations.len());
        self.rehearsal.run_all(combinations, &mut |event| {
            match event {
                Event::Running(position, combination, news) => self.host.show(position, combination, news),
                Event::Restarted => results.clear(),
                Event::Finished(_, Run { outcome: Outcome::Interrupted, .. }) => {
                    self.findings.is_interrupted = true;
                    self.is_over = true;
                }
                Event::Finished(combination, run) => {
                    let Some(position) = combinations.element_offset(combination) else { return Ok(()) };
                    self.is_over |= run.outcome.may_have_reached_provider();
                    let result = measure(self.host, stage, combination, run);
                    let judging = Judging { host: self.host, findings: &self.findings, clean: &self.clean };
                    results.push((position, convert(&judging, position, result)));
                }
            }
            Ok::<(), LaunchError>(())
        })?;
        Ok(results)
    }
}

/// What is needed to judge a run while others are under way.
struct Judging<'a> {
    host: &'a dyn Host,
    findings: &'a Findings,
    clean: &'a [SeenRun],
}

impl Judging<'_> {
    fn judge(&self, clean: usize, fault: &Fault, result: Measurement) -> FaultyRun {
        let mut run = FaultyRun {
            clean,
            kind: fault.kind,
            step: fault.step.clone(),
            verdict: Verdict::new(Behaviour::Recovers, Vec::new()),
            exit_code: None,
            seconds: 0.0,
            cost: None,
            log: CallLog::default(),
        };
        let Measured { seen, cost, .. } = match result {
            Ok(measured) => measured,
            Err(distrust) => return FaultyRun { verdict: Verdict::untested(Untested::Distrusted(distrust)), ..run },
        };

        let is_stable = self.findings.clean_runs[clean].unstable_line.is_none();
        run.verdict = judge::judge(fault.kind, &self.clean[clean], is_stable, &seen, &|call| self.host.call_cost(call));
        if let Ending::Exited(code) = seen.observation.ending {
            run.exit_code = Some(code);
        }
        FaultyRun { seconds: seen.observation.seconds, cost, log: without_texts(&seen), ..run }
    }
}

fn with_trial(combination: &Combination, trial: Trial) -> Combination {
    let mut combination = combination.clone();
    combination.conditions.trial = Some(trial);
    combination
}

fn measure(host: &mut dyn Host, stage: Stage, combination: &Combination, run: Run) -> Measurement {
    let mut observed = None;
    let mut unwritten = Vec::new();
    for remark in run.remarks {
        match remark {
            Remark::Observed(observation) => observed = Some(*observation),
            Remark::RefusedWrites(paths) if stage != Stage::Clean => unwritten.extend(paths),
            _ if stage == Stage::Clean => host.remark(combination, &remark),
            _ => {}
        }
    }

    match (run.outcome, observed) {
        (Outcome::Finished(calls), Some(mut observation)) => {
            // The program may have tried to save its work, or to report the fault.
            observation.files.extend(unwritten.into_iter().map(|path| ChangedFile { path, text: None }));
            let totals = calls.totals();
            Ok(Measured {
                seen: SeenRun { observation, successes: totals.calls - totals.failed, failures: totals.failed },
                cost: host.run_cost(&calls),
                has_real_clock: calls.label.is_some_and(|label| label.clock == Some(ClockKind::Real)),
            })
        }
        (Outcome::Distrusted(distrust), _) => Err(Box::new(distrust)),
        _ => Err(Box::new(Distrust::LostCalls)),
    }
}

fn without_texts(run: &SeenRun) -> CallLog {
    let mut log = run.observation.log.clone();
    for call in &mut log.calls {
        call.text = String::new();
    }
    log
}
