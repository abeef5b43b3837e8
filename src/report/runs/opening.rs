//! The sentences that open the screen of a run: how this run went, and how the team does on average.

use crate::experiment::PointResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::requests::RequestMetric;
use crate::record::{Ending, Metrics};
use crate::report::render::number;
use crate::report::runs::run::RunReport;
use crate::report::runs::setting::RunSetting;
use crate::report::sweeps::request_sentences;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::wording::conditions::capitalised;
use crate::report::wording::ledger::counted;
use crate::report::wording::outcome::{RUNS_FOR_RANGE, between};

pub(super) struct Opening<'a> {
    pub(super) report: &'a RunReport,
    pub(super) setting: &'a RunSetting,
    pub(super) time: TimeMetric,
    pub(super) is_overloaded: bool,
}

impl Opening<'_> {
    pub(super) fn lines(&self) -> Vec<String> {
        let run = &self.report.run;
        if run.ending != Ending::Completed {
            return self.unfinished();
        }

        let mut lines = if self.time == TimeMetric::Response { self.response_times() } else { self.whole_job() };
        if run.quality < 1.0 {
            lines.push(format!("{} of the tasks in this run end up wrong.", number::percent(1.0 - run.quality)));
        }
        lines
    }

    fn team(&self) -> String {
        counted(self.report.run.agents as usize, "agent")
    }

    fn cost(&self, run: &Metrics) -> Option<String> {
        (self.report.has_prices && !self.setting.assumes_task_size).then(|| number::money(run.cost))
    }

    /// Returns "take 9m 00s and cost $1.65". `ending` is "s" after a singular subject.
    fn time_and_cost(&self, run: &Metrics, ending: &str) -> String {
        let cost = self.cost(run).map_or_default(|cost| format!(" and cost{ending} {cost}"));
        format!("take{ending} {}{cost}", run.makespan)
    }

    fn unfinished(&self) -> Vec<String> {
        let report = self.report;
        let ending = match (report.run.ending, &report.limit) {
            (Ending::Stalled, _) => "stalled".to_owned(),
            (_, Some(limit)) => format!("stopped at {}", limit.name),
            (_, None) => "ran out of time".to_owned(),
        };
        let cost = self.cost(&report.run).map_or_default(|cost| format!(", having spent {cost}"));

        let mut lines =
            vec![format!("This run did not finish: {} {ending} after {}{cost}.", self.team(), report.run.makespan)];
        lines.extend(report.witness.as_ref().map(|reason| format!("At the end: {reason}.")));
        lines.extend(report.advice().map(|advice| capitalised(&advice) + "."));
        lines
    }

    fn whole_job(&self) -> Vec<String> {
        let run = &self.report.run;
        let ending = if run.agents == 1 { "s" } else { "" };
        let mut sentences = vec![format!("In this run, {} {}.", self.team(), self.time_and_cost(run, ending))];
        sentences.extend(self.baseline());

        let mut lines = vec![sentences.join(" ")];
        lines.extend(self.all_runs(TimeMetric::Makespan));
        lines
    }

    fn baseline(&self) -> Option<String> {
        let report = self.report;
        let alone = report.alone.as_ref()?;
        if report.run.agents == 1 || self.setting.is_teaching_protocol {
            return None;
        }

        let subject = if ["self", "solo"].contains(&report.baseline.as_str()) {
            capitalised(self.setting.unusual_baseline.unwrap_or("one agent"))
        } else {
            format!("The baseline ({})", report.over)
        };
        Some(if alone.ending != Ending::Completed {
            format!("{subject} does not finish.")
        } else if self.setting.is_scaled {
            format!("{subject} would {} for as much work.", self.time_and_cost(alone, ""))
        } else {
            format!("{subject} {}.", self.time_and_cost(alone, "s"))
        })
    }

    fn response_times(&self) -> Vec<String> {
        let run = &self.report.run;
        let team = self.team();
        // The response times of an overloaded team depend on the length of the run.
        if self.is_overloaded {
            let verb = if run.agents == 1 { "is" } else { "are" };
            return vec![format!(
                "{team} {verb} overloaded: tasks arrive faster than they are done. This run takes {}.",
                run.makespan
            )];
        }

        let p95 = run.response_p95_s();
        let tail = if p95 > 0.0 {
            format!(", and 95 % of tasks take at most {}", number::seconds(p95))
        } else {
            String::new()
        };
        let mut lines = vec![format!(
            "In this run with {team}, the mean response time is {}{tail}.",
            number::seconds(run.response_s)
        )];

        let mut sentences = vec![format!("The whole run {}.", self.time_and_cost(run, "s"))];
        if let Some(alone) = self.report.completed_alone().filter(|alone| alone.agents == 1) {
            sentences.push(format!("With one agent, the mean response time is {}.", number::seconds(alone.response_s)));
        }
        lines.push(sentences.join(" "));
        lines.extend(self.report.point.as_ref().and_then(steady_state).or_else(|| self.all_runs(self.time)));
        lines
    }

    /// Describes all replications of this team, if several finished.
    fn all_runs(&self, metric: TimeMetric) -> Option<String> {
        let point = self.report.point.as_ref().filter(|point| point.completed > 1)?;
        let time = point.metric(metric.name())?;
        let runs = counted(point.runs, "run");
        let all_finish = point.completed == point.runs;
        if all_finish && time.sd == 0.0 {
            return Some(format!("All {runs} take the same time."));
        }

        let scope = if all_finish {
            format!("Over {runs}")
        } else {
            format!("Only {} of {runs} finish. In those,", number::count(point.completed as u64))
        };
        let (average, verb) = match metric {
            TimeMetric::Makespan => ("they average", "take"),
            _ => ("the response time averages", "average"),
        };
        let range = if time.n >= RUNS_FOR_RANGE {
            format!(", and 8 in 10 runs {verb} {}", between(time.p10, time.p90, number::seconds))
        } else {
            String::new()
        };
        Some(format!("{scope} {average} {}{range}.", number::seconds(time.mean)))
    }
}

/// Returns the times of a stream whose tasks keep coming, if long runs have measured them.
fn steady_state(point: &PointResult) -> Option<String> {
    point.steadiness?;
    let is_overloaded = point.load.is_some_and(|load| load.is_overloaded);
    let times = RequestRow { tokens: None, is_overloaded, ..RequestRow::new(point, RequestMetric::Mean) };
    Some(format!("If tasks keep coming: {}.", request_sentences::figures(&times, "task")))
}
