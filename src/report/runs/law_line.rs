//! Compares the speedup of one team with Amdahl's or Gustafson's law.

use crate::engine::ROUNDING_ERROR;
use crate::experiment::sweep::law_fits::predicted_speedup;
use crate::experiment::{Laws, PointResult};
use crate::record::Ending;
use crate::report::render::number;
use crate::report::runs::counts::LabelledLine;
use crate::report::runs::run::RunReport;
use crate::report::runs::setting::RunSetting;
use crate::report::wording::findings::laws::{bounding_law, times};
use crate::report::wording::ledger::counted;

pub(in crate::report) struct LawLine<'a> {
    setting: &'a RunSetting,
    agents: u32,
    speedup: f64,
    /// False if the speedup is that of this run alone.
    is_mean: bool,
    /// The speedup by the law, which does not count a lead.
    predicted: f64,
    laws: Laws,
    has_serial_work: bool,
}

impl<'a> LawLine<'a> {
    /// Returns `None` unless a team and a baseline of one agent have both finished.
    pub(super) fn new(report: &RunReport, setting: &'a RunSetting) -> Option<LawLine<'a>> {
        if report.completed_alone()?.agents > 1 {
            return None;
        }

        let agents = report.run.agents;
        let mut line = LawLine {
            setting,
            agents,
            speedup: report.speedup()?,
            is_mean: false,
            predicted: Laws::new(&report.work, agents - u32::from(setting.has_lead)).amdahl,
            laws: report.laws(),
            has_serial_work: report.work.parallel_fraction < 1.0,
        };
        if let Some(point) = report.point.as_ref().filter(|point| point.completed > 1)
            && let Some(speedup) = point.speedup
        {
            line.speedup = speedup.estimate;
            line.is_mean = true;
            line.predicted = predicted_speedup(point, setting.is_scaled);
            line.laws = point.laws;
        }
        (line.speedup.is_finite() && line.predicted.is_finite()).then_some(line)
    }

    /// Returns `None` unless the row has the speedup of a team over one agent.
    pub(in crate::report) fn from_point(point: &PointResult, setting: &'a RunSetting) -> Option<LawLine<'a>> {
        let line = LawLine {
            setting,
            agents: point.agents,
            speedup: point.speedup?.estimate,
            is_mean: point.completed > 1,
            predicted: predicted_speedup(point, setting.is_scaled),
            laws: point.laws,
            has_serial_work: point.laws.amdahl < f64::from(point.agents) - ROUNDING_ERROR,
        };
        let is_team = point.agents > 1 && point.over_one_agent;
        (is_team && line.speedup.is_finite() && line.predicted.is_finite()).then_some(line)
    }

    /// Returns true if the team beats the law by enough to show in the printed figures.
    pub(in crate::report) fn is_exceeded(&self) -> bool {
        self.is_visibly_above(self.speedup, self.predicted)
    }

    fn is_visibly_above(&self, one: f64, other: f64) -> bool {
        one > other && self.times(one) != self.times(other)
    }

    fn times(&self, speedup: f64) -> String {
        times(speedup, self.speedup)
    }

    pub(in crate::report) fn line(&self) -> LabelledLine {
        let team = counted(self.agents as usize, "agent");
        let law = self.times(self.predicted);
        let reached = self.times(self.speedup);
        let scope = if self.is_mean { "On average" } else { "In this run" };
        // Figures that read differently must not be said to be equal.
        let highest_share = if self.is_visibly_above(self.predicted, self.speedup) { 0.99 } else { 1.0 };
        let share = number::percent((self.speedup / self.predicted).min(highest_share));

        let mut sentences = Vec::new();
        if self.is_exceeded() {
            sentences.push(format!("{scope} {team} reach {reached}, above the law's {law}."));
            sentences.push(self.reason_for_excess().to_owned());
        } else if !self.has_serial_work {
            sentences.push(format!("{scope} {team} reach {reached} of an ideal {law} ({share})."));
        } else if self.laws.has_tasks_beside_serial() {
            sentences.push(format!("{scope} {team} reach {reached} of the law's {law} ({share})."));
        } else {
            sentences.push(format!("The serial work limits {team} to {law}. {scope} they reach {reached} ({share})."));
        }

        let path_bound = self.laws.work_span;
        if self.is_visibly_above(self.predicted, path_bound) && !self.is_visibly_above(self.speedup, path_bound) {
            sentences.push(format!("The longest chain of tasks allows no more than {}.", self.times(path_bound)));
        }
        if self.setting.has_lead {
            sentences.push("The law does not count the lead.".to_owned());
        }
        (bounding_law(self.setting.is_scaled), sentences.join(" "))
    }

    fn reason_for_excess(&self) -> &'static str {
        if self.laws.has_tasks_beside_serial() {
            "It does not apply, because the parallel tasks start before the serial ones have ended."
        } else {
            "The law ignores chance, batching, the length of contexts and differences between agents."
        }
    }
}

/// Says how much a team could gain over the single agent of a run.
pub(super) fn room_for_team(report: &RunReport) -> Option<LabelledLine> {
    if report.run.agents > 1 || report.run.ending != Ending::Completed || report.work.span <= 0.0 {
        return None;
    }
    let bound = report.work.work / report.work.span;
    Some((
        "More agents",
        format!("The longest chain of tasks limits the speedup of any team to {}.", times(bound, bound)),
    ))
}
