//! The first lines of the answer: the advice, and what qualifies it.

use std::fmt::Write as _;

use crate::experiment::PointResult;
use crate::experiment::advice::AdviceGoal;
use crate::experiment::result::is_agents;
use crate::prediction::what_if::{Doubt, WorkflowAnswer, is_same};
use crate::report::recordings::reproduction::unreliable;
use crate::report::render::number;

pub(super) struct WorkflowWording<'a> {
    pub(super) answer: &'a WorkflowAnswer,
}

pub(super) fn mean(row: &PointResult, metric: &str) -> Option<f64> {
    row.metric(metric).map(|summary| summary.mean)
}

pub(super) fn cost(row: &PointResult) -> Option<f64> {
    mean(row, "request_cost").filter(|cost| *cost > 0.0)
}

fn per_minute(rate: f64) -> String {
    let rounded = if rate < 1.0 { number::significant(rate) } else { number::plain((rate * 10.0).round() / 10.0) };
    format!("{rounded} requests a minute")
}

impl WorkflowWording<'_> {
    fn point(&self, row: usize) -> &PointResult {
        &self.answer.result.rows[row]
    }

    /// Returns the values of a row on the axes other than the concurrency.
    pub(super) fn condition(&self, row: usize) -> String {
        let values = self.answer.result.axes.iter().zip(&self.point(row).axes).filter(|(path, _)| !is_agents(path));
        let parts = values.map(|(path, value)| format!("{} = {value}", path.trim_start_matches("workload.")));
        parts.collect::<Vec<_>>().join(", ")
    }

    /// Returns the advice, or the reason why there is none, and then what qualifies it.
    pub(super) fn headline(&self) -> Vec<String> {
        let answer = self.answer;
        let mut lines = match (&answer.recorded, &answer.curves[..]) {
            (Some(recorded), _) if answer.is_unreliable() => {
                vec![unreliable(&recorded.reproduction, "a concurrency of")]
            }
            (_, [(curve, advised)]) => {
                let why = answer.reason.clone().or_else(|| self.why_not_faster(curve, (*advised)?));
                [self.advice(curve, *advised)].into_iter().chain(why).collect()
            }
            _ => vec![self.overview()],
        };
        lines.extend(self.doubt().into_iter().chain(self.room()));
        // What no concurrency makes up for comes before the advice.
        let mut add = |line: String, is_fatal: bool| {
            lines.insert(if is_fatal && !answer.is_unreliable() { 0 } else { lines.len() }, line);
        };
        let worst = self.extremes(&|row| self.failed(row)).map(|(_, worst)| worst);
        if let Some(row) = worst.filter(|&row| self.failed(row) > 0.0) {
            add(self.failures(row), answer.advised().all(|row| self.failed(row) > 0.5));
        }
        if let Some(capacity) = self.capacity() {
            add(capacity, self.steady_rate() > answer.rows[0].sustained);
        }
        lines
    }

    /// Returns what the recording cannot tell.
    pub(super) fn doubts(&self) -> impl Iterator<Item = String> + use<> {
        let missed = self.answer.recorded.as_ref().filter(|_| self.answer.is_unreliable());
        missed.map(|recorded| unreliable(&recorded.reproduction, "a concurrency of")).into_iter().chain(self.doubt())
    }

    /// Returns the advised rows with the lowest and the highest value.
    fn extremes(&self, of: &dyn Fn(usize) -> f64) -> Option<(usize, usize)> {
        let by_value = |a: &usize, b: &usize| of(*a).total_cmp(&of(*b));
        self.answer.advised().min_by(by_value).zip(self.answer.advised().max_by(by_value))
    }

    /// Says why the advised row is not the fastest of its curve, or why it is the first.
    fn why_not_faster(&self, curve: &[usize], row: usize) -> Option<String> {
        let timed = curve.iter().filter_map(|&row| Some((row, self.answer.rows[row].seconds?)));
        let ((fastest, best), own) = (timed.min_by(|a, b| a.1.total_cmp(&b.1))?, self.answer.rows[row].seconds?);
        if is_same(own, best) {
            let is_first = curve.len() > 1 && row == curve[0] && self.answer.widest > 1;
            return is_first.then(|| "A higher concurrency does not help with these settings.".to_owned());
        }
        let (other, gain) = (self.point(fastest).agents, number::percent(1.0 - best / own));
        Some(if own <= best * (1.0 + AdviceGoal::default().time_tolerance) {
            format!("A concurrency of {other} would save only another {gain}.")
        } else {
            let failed = number::percent(self.failed(fastest));
            format!("A concurrency of {other} would save another {gain}, but {failed} of its requests fail.")
        })
    }

    fn failed(&self, row: usize) -> f64 {
        self.answer.rows[row].failed_share
    }

    /// Returns the advice for the rows of one curve.
    pub(super) fn advice(&self, curve: &[usize], advised: Option<usize>) -> String {
        let Some(row) = advised else {
            return "No run completed: a call ran out of retries, or the run reached a limit.".to_owned();
        };
        let concurrency = self.point(row).agents;
        let figures = self.figures(row, curve);
        match curve.len() {
            _ if self.answer.widest == 1 && self.answer.rows[row].rate.is_none() => {
                format!("Concurrency does not help, because each step waits for the one before: {figures}.")
            }
            1 => format!("With a concurrency of {concurrency}: {figures}."),
            _ if self.answer.recorded.as_ref().is_some_and(|it| it.reproduction.agents == concurrency) => {
                format!("Use a concurrency of {concurrency}, the recorded one: {figures}.")
            }
            _ => format!("Use a concurrency of {concurrency}: {figures}."),
        }
    }

    /// Returns the time and cost of a row, beside those at the recorded concurrency, or else at the lowest one, or else
    /// those of the recording.
    fn figures(&self, row: usize, curve: &[usize]) -> String {
        let (point, time) = (self.point(row), self.answer.rows[row].seconds.unwrap_or(0.0));
        if let Some(rate) = self.answer.rows[row].rate {
            let (p50, p95) = (number::seconds(mean(point, "request_p50_s").unwrap_or(0.0)), number::seconds(time));
            let each = cost(point).map_or(String::new(), |cost| format!(", and each costs {}", number::money(cost)));
            let load = if rate.is_finite() {
                format!("at {}", per_minute(rate))
            } else {
                "of requests that arrive together".to_owned()
            };
            return format!("{load}, half take up to {p50} and 95 % up to {p95}{each}");
        }
        let recorded = self.answer.recorded.as_ref().map(|it| it.reproduction);
        let recorded = recorded.map(|it| (it.seconds.0, it.cost.map(|cost| cost.0), " as recorded".to_owned()));
        let is_change = |other: &(f64, Option<f64>, String)| !is_same(other.0, time);
        let at = |&other: &usize| {
            let (point, seconds) = (self.point(other), self.answer.rows[other].seconds?);
            let own = (seconds, cost(point), format!(" at a concurrency of {}", point.agents));
            Some(recorded.clone().filter(|recorded| is_same(recorded.0, seconds)).unwrap_or(own)).filter(is_change)
        };
        let width = self.answer.recorded.as_ref().map(|it| it.reproduction.agents);
        let as_recorded = curve.iter().find(|&&other| Some(self.point(other).agents) == width).and_then(at);
        let other = as_recorded.or_else(|| curve.first().and_then(at)).or_else(|| recorded.clone());
        let mut text = number::seconds(time);
        let _ = match &other {
            Some(other) if is_change(other) => write!(text, " instead of {}{}", number::seconds(other.0), other.2),
            Some((.., which)) => write!(text, ",{which}"),
            None => Ok(()),
        };
        let _ = match (cost(point), other.and_then(|other| other.1)) {
            (Some(own), Some(other)) if is_same(own, other) => {
                write!(text, ", at the same cost of {}", number::money(own))
            }
            (Some(own), Some(other)) => {
                write!(text, ", for {} instead of {}", number::money(own), number::money(other))
            }
            (Some(own), None) => write!(text, ", for {}", number::money(own)),
            (None, _) => Ok(()),
        };
        text
    }

    /// Returns the advice over several curves, and how much their conditions matter.
    fn overview(&self) -> String {
        let time = |row: usize| self.answer.rows[row].seconds.unwrap_or(0.0);
        let by_time = self.extremes(&time).filter(|&(low, high)| !is_same(time(low), time(high)));
        let Some((low, high)) = by_time.or_else(|| self.extremes(&|row| cost(self.point(row)).unwrap_or(0.0))) else {
            return self.advice(&[], None);
        };
        let sizes = || self.answer.advised().map(|row| self.point(row).agents);
        let advice = match (sizes().min().unwrap_or(1), sizes().max().unwrap_or(1)) {
            _ if self.answer.curves.iter().all(|(curve, _)| curve.len() == 1) => String::new(),
            (least, most) if least == most => format!("Use a concurrency of {most} in every case. "),
            (least, most) => format!("Use a concurrency of {least} to {most}, as marked in the table. "),
        };
        let end = |row: usize| {
            let cost = cost(self.point(row)).map_or(String::new(), |cost| format!(" and {}", number::money(cost)));
            format!("{}{cost} with {}", number::seconds(time(row)), self.condition(row))
        };
        let subject =
            if self.answer.rows[high].rate.is_some() { "The slowest 5 % of requests take" } else { "A request takes" };
        format!("{advice}{subject} from {} to {}.", end(low), end(high))
    }

    /// Returns the range of a row whose recording leaves the order of its steps open.
    pub(super) fn range(&self, row: usize) -> Option<String> {
        let own = &self.answer.rows[row];
        let (low, high) = own.ranges[if own.rate.is_some() { 2 } else { 0 }].filter(|_| own.doubt.is_some())?;
        Some(format!("{} to {}", number::seconds(low), number::seconds(high)))
    }

    fn doubt(&self) -> Option<String> {
        let mut rows = self.answer.advised().chain((0..self.answer.rows.len()).rev());
        let (row, range) = rows.find_map(|row| Some((row, self.range(row)?)))?;
        let (unknown, remedy) = match self.answer.rows[row].doubt? {
            Doubt::Program => (
                "The recording cannot show whether the program keeps up with more items, or waits for a processor",
                "more items",
            ),
            Doubt::Calls if self.answer.recorded.as_ref()?.is_sequential => {
                ("No two calls overlapped in the recording, so it cannot show which of them may overlap", "two slots")
            }
            Doubt::Calls => (
                "Some repeated calls ran in sequence in the recording, so it cannot show which of them may overlap",
                "a higher concurrency",
            ),
        };
        Some(format!(
            "{unknown}: with a concurrency of {}, the time could be anything from {range}. Record it again with {remedy}.",
            self.point(row).agents
        ))
    }

    fn failures(&self, row: usize) -> String {
        let at = if self.answer.curves.len() > 1 { format!("With {}, ", self.condition(row)) } else { String::new() };
        let is_load = self.answer.rows[row].rate.is_some();
        let times = if is_load { "the percentiles include them" } else { "the time leaves them out" };
        let share = number::percent(self.failed(row));
        format!(
            "{at}{share} of the requests fail, and {times}. Set retry.attempts to the tries that your client makes."
        )
    }

    /// Says what the rate limit sustains, if that is the same in all rows.
    fn capacity(&self) -> Option<String> {
        let first = self.answer.rows.first()?;
        let most = first.sustained.filter(|_| self.has_one_capacity())?;
        let load = match self.steady_rate() {
            Some(rate) if rate > most => ", so it cannot carry this load".to_owned(),
            Some(rate) => format!("; this load uses {} of that", number::percent(rate / most)),
            None => String::new(),
        };
        Some(format!("The rate limit sustains at most {}{load}.", per_minute(most)))
    }

    /// Returns the requests per minute, if all rows have the same.
    fn steady_rate(&self) -> Option<f64> {
        let rows = &self.answer.rows;
        let is_common = |rate: &f64| rows.iter().all(|row| row.rate.is_some_and(|it| is_same(it, *rate)));
        rows.first()?.rate.filter(|rate| rate.is_finite()).filter(is_common)
    }

    /// Suggests a higher concurrency if the advised one is the highest that was tried.
    fn room(&self) -> Option<String> {
        let highest = self.answer.result.rows.iter().map(|row| row.agents).max()?;
        let is_at_top =
            self.answer.curves[0].0.len() > 1 && self.answer.advised().any(|row| self.point(row).agents == highest);
        let widest = self.answer.widest;
        (is_at_top && widest > highest as usize).then(|| {
            format!(
                "No higher concurrency was tried, but up to {widest} steps can run at once; try -n {highest},{widest}."
            )
        })
    }

    pub(super) fn has_one_capacity(&self) -> bool {
        let rows = &self.answer.rows;
        rows.iter().all(|row| row.sustained.zip(rows[0].sustained).is_some_and(|(own, first)| is_same(own, first)))
    }
}
