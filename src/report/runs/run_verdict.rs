//! Verdict of `brooks run`: the ending, the speedup with its bound, and the baseline.

use crate::experiment::advice::{Focus, TeamOutcome, TimeMetric};
use crate::experiment::requests::RequestFigure;
use crate::problem::{Note, plural};
use crate::record::Ending;
use crate::report::render::number;
use crate::report::runs::run::RunReport;
use crate::report::sweeps::request_sentences;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::wording::advice::{above_amdahl, against};
use crate::report::wording::outcome;

/// Half of the last printed digit of a speedup. A smaller difference between two speedups is not worth mentioning.
const SPEEDUP_ROUNDING: f64 = 0.005;
/// The half-width of a figure from a single run. An infinite interval is not printed.
const NO_INTERVAL: f64 = f64::INFINITY;
impl RunReport {
    /// Returns one line: the ending of this run, and its speedup with the bound.
    pub fn verdict(&self) -> String {
        let run = &self.run;
        let ending_phrase = match (run.ending, &self.limit) {
            (Ending::Completed, _) => "done in".to_owned(),
            (Ending::Stalled, _) => "stalled after".to_owned(),
            (Ending::OutOfTime, Some(limit)) => format!("stopped at {} after", limit.name),
            (Ending::OutOfTime, None) => "out of time after".to_owned(),
        };
        // For example, "done in 1m 52s with 4 agents, self_claim".
        let opening = format!("{ending_phrase} {} with {}", run.makespan, self.team_description());

        if run.ending != Ending::Completed {
            return match &self.witness {
                Some(witness) => format!("{opening}: {witness}"),
                None => opening,
            };
        }
        if run.agents == 1 && self.work.span > 0.0 {
            let max_speedup = number::precise_speedup(self.work.work / self.work.span);
            return format!("{opening}; the critical path allows a team at most {max_speedup}");
        }

        let Some(baseline) = &self.alone else { return opening };
        let is_team = baseline.agents > 1;
        match self.speedup() {
            // The critical path bounds only the speedup over one agent.
            Some(speedup) if is_team => {
                format!("{opening}: in this run, speedup {} over the baseline", number::precise_speedup(speedup))
            }
            Some(speedup) => format!("{opening}: in this run, {}", against(speedup, NO_INTERVAL, &self.laws())),
            None if baseline.ending == Ending::Completed => opening,
            None if is_team => format!("{opening}; the baseline does not finish"),
            None => format!("{opening}; one agent alone does not finish"),
        }
    }

    /// Returns the size of the team, and its protocol if there are several agents: `4 agents, self_claim`.
    fn team_description(&self) -> String {
        let size = plural(self.run.agents, "agent");
        if self.run.agents > 1 { format!("{size}, {}", self.protocol) } else { size }
    }

    /// Returns the verdict with the response times instead of the speedup, as suits a stream of tasks. Returns `None`
    /// unless the run completed.
    ///
    /// ```text
    /// done in 9m 12s with 1 agent: in this run, a mean response time of 38.0 s, and a p95 of 1m 52s
    /// ```
    pub(in crate::report) fn response(&self, is_overloaded: bool) -> Option<String> {
        let run = &self.run;
        if run.ending != Ending::Completed {
            return None;
        }
        // The response times of an overloaded team depend on the length of the run.
        if is_overloaded {
            return Some(format!("done in {} with {}: overloaded", run.makespan, self.team_description()));
        }

        let baseline_note = match &self.alone {
            Some(alone) if run.agents > 1 && alone.agents == 1 && alone.ending == Ending::Completed => {
                format!(" (one agent: {})", number::seconds(alone.response_s))
            }
            _ => String::new(),
        };
        let p95 = run.response_p95_s();
        let p95_note = if p95 > 0.0 { format!(", and a p95 of {}", number::seconds(p95)) } else { String::new() };

        let team = self.team_description();
        let response = number::seconds(run.response_s);
        Some(format!(
            "done in {} with {team}: in this run, a mean response time of {response}{baseline_note}{p95_note}",
            run.makespan
        ))
    }

    /// Returns the times of a stream whose tasks keep coming, if long runs have measured them.
    pub(in crate::report) fn steady_state(&self) -> Option<String> {
        let point = self.point.as_ref().filter(|point| point.steadiness().is_some())?;
        let is_overloaded = point.load().is_some_and(|load| load.is_overloaded);
        let times = RequestRow { tokens: None, is_overloaded, ..RequestRow::new(point, RequestFigure::Mean) };
        Some(format!("if tasks keep coming: {}", request_sentences::figures(&times, "task")))
    }

    pub(in crate::report) fn unsettled_warning(&self) -> Option<Note> {
        request_sentences::describe_unsettled(self.point.as_slice(), &|_| String::new())
    }

    /// Names the baseline and its time in this run. If the baseline is a single agent, the text goes on to Amdahl's
    /// law, and a second line may explain a speedup above the law.
    pub(in crate::report) fn comparison(&self) -> Option<String> {
        if self.run.agents <= 1 {
            return None;
        }
        let speedup = self.speedup()?;
        let alone = self.alone.as_ref()?;

        let baseline = match self.baseline.as_str() {
            "self" => "one agent under the same architecture",
            "solo" => "one agent alone",
            _ => self.over.as_str(),
        };
        let mut text = format!("baseline: {baseline} takes {} in this run", alone.makespan);
        if alone.agents > 1 {
            // Amdahl's law predicts only speedups over a single agent.
            return Some(text);
        }

        text += &self.amdahl_clause();
        if alone.agents == 1
            && let Some(explanation) = above_amdahl(speedup, &self.laws())
        {
            text.push('\n');
            text += explanation;
        }
        Some(text)
    }

    /// Returns a clause with the speedup that Amdahl's law predicts, or with the work-span bound if that is lower.
    fn amdahl_clause(&self) -> String {
        let law = self.laws().amdahl;
        let bound = self.laws().work_span;
        if law > bound + SPEEDUP_ROUNDING {
            // The law assumes that the parallel work can be divided among any number of agents.
            let bound = number::precise_speedup(bound);
            return format!("; too few tasks for Amdahl's law: they allow a speedup of {bound} (critical path)");
        }
        let p = number::plain(self.work.parallel_fraction);
        format!("; Amdahl's law (p = {p}) predicts a speedup of {}", number::precise_speedup(law))
    }

    /// Returns one line on all replications of this team, as in `brooks sweep`, or `None` if at most one completed.
    pub(in crate::report) fn all_runs(&self, time: TimeMetric) -> Option<String> {
        let point = self.point.as_ref().filter(|point| point.completed > 1)?;
        let mut team = TeamOutcome::from_point(point, &Focus::default())?;
        // A team is judged by its makespan, unless `latency` holds another time metric.
        team.latency = match time {
            TimeMetric::Makespan => None,
            _ => point.metric(time.name()).map(|summary| (time, *summary)),
        };

        let suffix = if team.latency.is_some() {
            " response time".to_owned()
        } else if let Some(speedup) = point.speedup.map(|speedup| speedup.estimate)
            && speedup.is_finite()
        {
            format!(" (speedup {})", number::precise_speedup(speedup))
        } else {
            String::new()
        };

        let runs = number::count(point.completed as u64);
        let (_, time_summary) = team.judged();
        let mean = number::seconds(time_summary.mean);
        Some(format!("mean of {runs} completed runs: {mean}{suffix}. {}", outcome::range(&team)))
    }
}
