//! The headline of a workflow's report: the advice on the concurrency, and the sentences that qualify it.
//!
//! A *row* is one simulated point of the sweep, and is passed by its index. A *curve* lists the rows that differ only
//! in concurrency; their values on the other axes are the curve's *settings*. At most one row of a curve is *advised*.
//!
//! Sometimes brooks can only guess that repeated calls are independent. The advice then opens with an "if" clause,
//! such as "If the 8 calls of worker do not depend on each other".

use crate::experiment::PointResult;
use crate::experiment::advice::AdviceGoal;
use crate::prediction::what_if::{WorkflowRow, WorkflowSweep, is_same};
use crate::report::document::{Headline, Role};
use crate::report::recordings::workflow::sameness::{is_same_cost, is_same_time};
use crate::report::recordings::workflow::{
    alternative, application, doubt, graph_warnings, load, pool, pool_caveats, remarks,
};
use crate::report::render::number;
use crate::report::wording::bill_check::{bounded_cost, mismatches};
use crate::report::wording::conditions::{capitalised, tied_points};
use crate::report::wording::ledger::counted;
use crate::report::wording::terms::Terms;

/// Turns the answer to a sweep of a workflow into sentences.
pub(super) struct WorkflowWording<'a> {
    pub(super) answer: &'a WorkflowSweep,
    /// The advice from measurements, if they contradict the simulation. It replaces the simulation's advice.
    pub(super) measured_advice: Option<&'a [String]>,
}

/// The sentences of the headline, by their place on the screen.
pub(super) struct HeadlineParts {
    /// The opening sentences: any alarms, and the advice or the reason why there is none.
    pub(super) opening: Headline,
    /// The summary of the requests as they run today, unless the opening includes it.
    pub(super) current_state: Vec<String>,
    /// The sentences that qualify the advice.
    pub(super) caveats: Vec<String>,
}

/// The figures that a row is compared with.
#[derive(Clone)]
struct Reference {
    seconds: f64,
    cost: Option<f64>,
    /// Where the figures come from, such as "as recorded" or "at a concurrency of 1".
    origin: String,
}

/// The statistic that the time of a row stands for.
enum TimeStatistic {
    P95,
    Mean,
    /// All runs take equally long.
    Constant,
}

impl WorkflowWording<'_> {
    fn point(&self, row: usize) -> &PointResult {
        &self.answer.result.rows[row]
    }

    /// Formats a cost, with "at least" if some calls lack their tokens.
    fn format_cost(&self, cost: f64) -> String {
        bounded_cost(cost, &self.answer.bill)
    }

    /// Returns any warnings, then the advice or the reason why there is none, and then what qualifies it.
    pub(super) fn headline(&self) -> Headline {
        let HeadlineParts { opening, current_state, caveats } = self.parts();
        opening.with(Role::Background, [current_state, caveats].concat())
    }

    /// Returns the sentences of the headline, divided by their place on the screen.
    pub(super) fn parts(&self) -> HeadlineParts {
        let answer = self.answer;
        let mut opening = Headline::default().with(Role::Alarm, pool_caveats::unfinished_warning(answer));
        let alarms = remarks::alarms(answer);
        let caveats = remarks::caveats(answer);

        // If the simulation does not reproduce the recording, no advice is given.
        if let Some(refusal) = doubt::unreproduced_sentence(answer) {
            opening.add(Role::Alarm, pool_caveats::growing_work_warning(answer));
            opening.add(Role::Advice, [refusal]);
            opening.add(Role::Reason, alternative::sentence(answer));
            opening.add(Role::Proviso, self.pool_caveats());
            opening.add(Role::Warning, alarms);
            return HeadlineParts { opening, current_state: Vec::new(), caveats };
        }

        let mut summary = application::summary(answer);
        let bill_warnings = mismatches(&answer.bill);
        if let Some(measured_advice) = self.measured_advice {
            opening.add(Role::Advice, measured_advice.iter().cloned());
            opening.add(Role::Warning, [alarms, bill_warnings].concat());
            return HeadlineParts { opening, current_state: summary, caveats };
        }

        let replacement = remarks::replacement_advice(answer);
        let beyond_log = if replacement.is_none() { pool::advice_beyond_log(answer) } else { None };
        let mut advice = replacement.map_or_else(|| self.concurrency_advice(), |text| vec![text]);
        let on_alternative = [alternative::describe_single_calls(answer), alternative::sentence(answer)];
        // Single calls have no concurrency of their own, so only the number of workers is left to ask about.
        if on_alternative.iter().all(Option::is_some) && advice.is_empty() {
            summary.insert(0, on_alternative.into_iter().flatten().collect::<Vec<_>>().join(" "));
        } else {
            let place = advice.len().min(1);
            advice.splice(place..place, on_alternative.into_iter().flatten());
        }
        advice.extend(pool::offer_parallel_calls(answer));
        advice.extend(pool::describe_hidden_limit(answer));
        advice.extend(beyond_log);
        advice.extend(self.pool_caveats());

        let (lines, mut current_state) =
            if self.leads_with_advice() { (advice, summary) } else { ([summary, advice].concat(), Vec::new()) };
        current_state.extend(load::describe_capacity(answer));

        let mut lines = lines.into_iter();
        opening.add(Role::Alarm, pool_caveats::growing_work_warning(answer).into_iter().chain(alarms));
        opening.add(Role::Advice, lines.next());
        opening.add(Role::Qualifier, bill_warnings);
        opening.add(Role::Reason, lines);
        HeadlineParts { opening, current_state, caveats }
    }

    /// Returns what the times of a pool include, and what they assume.
    fn pool_caveats(&self) -> Vec<String> {
        let answer = self.answer;
        let Some(pool) = answer.pool() else { return Vec::new() };
        let sentences = [
            pool_caveats::describe_time_outside_calls(answer),
            pool_caveats::describe_stated_size(pool),
            pool_caveats::fixed_work_assumption(answer),
        ];
        sentences.into_iter().flatten().collect()
    }

    /// Returns true if the advice comes before the summary of the requests. It does if the workflow is unchanged, and
    /// another row than the current one is advised without any doubt.
    fn leads_with_advice(&self) -> bool {
        let answer = self.answer;
        let is_certain_change = |row: usize| Some(row) != answer.current_row() && answer.rows[row].doubt.is_none();
        (answer.advised().any(is_certain_change) && !answer.is_changed) || answer.misses_goal
    }

    /// Returns the advice on the concurrency and the reason for it. Several curves get one overview instead.
    fn concurrency_advice(&self) -> Vec<String> {
        let [only_curve] = &self.answer.curves[..] else { return vec![self.overview()] };
        let (curve, advised) = only_curve;

        if let Some(trade_off) = self.answer.trade_off() {
            return pool::trade_off_words(self.answer, &trade_off, alternative::condition(self.answer)).lines();
        }

        let mut lines = Vec::new();
        if !self.answer.misses_goal {
            lines.extend(self.advice_beside_summary(curve, *advised));
        }
        if let Some(reason) = &self.answer.reason {
            // A reason needs the advice that it explains, unless it says that there is none.
            lines.extend((self.answer.misses_goal || !self.leaves_size_to_pool()).then(|| reason.clone()));
        } else if let Some(row) = *advised
            && self.answer.hidden_limit.is_none()
        {
            lines.extend(self.why_not_faster(curve, row));
        }
        lines
    }

    /// Returns the advice for the only curve, without the figures that the summary of the requests already gives.
    fn advice_beside_summary(&self, curve: &[usize], advised: Option<usize>) -> Option<String> {
        let (Some(row), Some(summarised_row)) = (advised, application::summarised_row(self.answer)) else {
            return Some(self.advice(curve, advised));
        };

        if curve.len() == 1 {
            // There is no concurrency to choose, so only a guess is left to mention.
            self.independence_caveat(row)
        } else if self.leaves_size_to_pool() {
            None
        } else if row == summarised_row {
            Some(format!("{}.", self.advice_opening(curve, row)))
        } else {
            Some(self.advice(curve, advised))
        }
    }

    /// Returns true if only the second answer is about a concurrency that can help: that among the requests.
    fn leaves_size_to_pool(&self) -> bool {
        let has_second_answer =
            self.answer.alternative.is_some() || alternative::describe_single_calls(self.answer).is_some();
        self.is_chain() && has_second_answer
    }

    /// Returns a caveat if the times of a row rest on the guess that repeated calls are independent.
    fn independence_caveat(&self, row: usize) -> Option<String> {
        let if_clause = graph_warnings::independence_clause(self.answer)?;
        let relies_on_guess = self.point(row).agents > 1;
        relies_on_guess.then(|| format!("{if_clause}, these times hold; otherwise they are longer."))
    }

    /// Returns true if no two steps of a request can run at the same time.
    fn is_chain(&self) -> bool {
        self.answer.widest == 1
    }

    /// Returns the advised rows with the lowest and the highest value.
    fn extreme_advised_rows(&self, value: &dyn Fn(usize) -> f64) -> Option<(usize, usize)> {
        let by_value = |a: &usize, b: &usize| value(*a).total_cmp(&value(*b));
        let lowest = self.answer.advised().min_by(by_value)?;
        let highest = self.answer.advised().max_by(by_value)?;
        Some((lowest, highest))
    }

    /// Explains why the advised row is not the fastest of its curve, or why the lowest concurrency is enough.
    fn why_not_faster(&self, curve: &[usize], row: usize) -> Option<String> {
        let stable_rows = curve.iter().filter(|&&row| !self.answer.rows[row].has_growing_queue());
        let timed_rows = stable_rows.filter_map(|&row| Some((row, self.answer.rows[row].seconds?)));
        let (fastest, fastest_seconds) = timed_rows.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
        let seconds = self.answer.rows[row].seconds?;
        if is_same(seconds, fastest_seconds) {
            let is_lowest_concurrency = curve.len() > 1 && row == curve[0];
            let has_parallel_steps = self.answer.widest > 1;
            let more = Terms::of_workflow(self.answer).words().more_do;
            return (is_lowest_concurrency && has_parallel_steps)
                .then(|| format!("{more} not help with these settings."));
        }

        let faster = capitalised(&pool::size(self.answer, self.point(fastest).agents));
        let gain = number::percent(1.0 - fastest_seconds / seconds);
        let is_gain_negligible = seconds <= fastest_seconds * (1.0 + AdviceGoal::default().time_tolerance);
        if is_gain_negligible {
            return Some(format!("{faster} would save only another {gain}."));
        }

        // A clearly faster row was not advised, which is attributed to its failed requests.
        let failures = number::percent(self.failed_share(fastest));
        Some(format!("{faster} would save another {gain}, but {failures} of its requests fail."))
    }

    fn failed_share(&self, row: usize) -> f64 {
        self.answer.rows[row].stats.failed_share
    }

    /// Returns the time that a row is judged by, or zero if it has none.
    fn seconds(&self, row: usize) -> f64 {
        self.answer.rows[row].seconds.unwrap_or(0.0)
    }

    fn cost(&self, row: usize) -> Option<f64> {
        self.answer.rows[row].stats.cost
    }

    fn shown_time(&self, row: usize) -> String {
        number::seconds(self.seconds(row))
    }

    fn shown_cost(&self, row: usize) -> String {
        self.cost(row).map_or(String::new(), |cost| self.format_cost(cost))
    }

    fn shown_time_and_cost(&self, row: usize) -> String {
        let time = format!("{}{}", self.shown_time(row), load::failure_clause(&self.answer.rows[row]));
        match self.cost(row) {
            Some(_) => format!("{time} and {}", self.shown_cost(row)),
            None => time,
        }
    }

    fn recorded_concurrency(&self) -> Option<u32> {
        self.answer.recorded.as_ref().map(|recorded| recorded.reproduction.agents)
    }

    /// Returns the advice for the rows of one curve, such as
    /// "Use a concurrency of 4: a p95 of 12 s versus 40 s as recorded."
    pub(super) fn advice(&self, curve: &[usize], advised: Option<usize>) -> String {
        let refusal = if advised.is_none() { doubt::unreproduced_sentence(self.answer) } else { None };
        if let Some(text) = refusal.or_else(|| remarks::replacement_advice(self.answer)) {
            return text;
        }
        let Some(row) = advised else { return self.explain_lack_of_advice(curve).to_owned() };

        let concurrency = self.point(row).agents;
        let figures = self.describe_figures(row, curve);
        // A single time that rests on guessed independence is worded as a possibility, and not as advice.
        let is_single_parallel_time = concurrency > 1 && !self.answer.rows[row].has_percentiles;
        if let Some(if_clause) = graph_warnings::independence_clause(self.answer)
            && is_single_parallel_time
        {
            return format!("{if_clause}, a concurrency of {concurrency} would take {figures}.");
        }
        // Under load, the concurrency of a chain of steps is beside the point.
        if let Some(rate) = self.answer.rows[row].rate
            && self.is_chain()
            && curve.len() == 1
        {
            if rate.is_finite() {
                return format!("At {}: {figures}.", load::per_minute(rate));
            }
            return format!("The requests have {figures}.");
        }
        format!("{}: {figures}.", self.advice_opening(curve, row))
    }

    /// Explains why no row of a curve is advised.
    fn explain_lack_of_advice(&self, curve: &[usize]) -> &'static str {
        let timed_rows: Vec<&WorkflowRow> =
            curve.iter().map(|&row| &self.answer.rows[row]).filter(|row| row.seconds.is_some()).collect();
        let is_limited_recording = self.answer.recorded.is_some() && self.answer.states_limits;
        if timed_rows.is_empty() && is_limited_recording && self.answer.pool().is_none() {
            "No run completed under the rate limit. By default, a call that is refused three times fails the job. For \
             the time if calls wait instead, use --set 'rate_limits[0].when_limited=wait'."
        } else if timed_rows.is_empty() {
            "No run completed: a call ran out of retries, or the run reached a limit."
        } else if timed_rows.iter().all(|row| row.has_growing_queue()) {
            "No time is shown, because it would depend on the number of requests."
        } else if timed_rows.into_iter().any(WorkflowRow::is_overloaded) {
            "No concurrency is advised, and times and costs are not shown, because failed requests end early."
        } else {
            "No concurrency is advised."
        }
    }

    /// Returns the first words of the advice, such as "Use a concurrency of 4".
    fn advice_opening(&self, curve: &[usize], row: usize) -> String {
        let concurrency = self.point(row).agents;
        // The guess that calls are independent is irrelevant if only a concurrency of 1 was simulated.
        let is_guess_relevant = curve.len() > 1 || concurrency > 1;
        if let Some(if_clause) = graph_warnings::independence_clause(self.answer)
            && is_guess_relevant
        {
            return if concurrency == 1 {
                "The recorded concurrency of 1 is enough".to_owned()
            } else if curve.len() == 1 {
                format!("{if_clause}, with a concurrency of {concurrency}")
            } else {
                format!("{if_clause}, the best concurrency is {concurrency}")
            };
        }

        let size = pool::size(self.answer, concurrency);
        let is_under_load = self.answer.rows[row].rate.is_some();
        if let Some(explanation) = pool::explain_sequence(self.answer) {
            explanation.to_owned()
        } else if self.is_chain() && !is_under_load {
            let is_order_in_doubt = self.answer.rows.iter().any(|row| row.doubt.is_some());
            let have_overlapped = self.answer.recorded.as_ref().is_some_and(|recorded| recorded.overlap.is_some());
            if have_overlapped && !is_order_in_doubt {
                "Only separate requests can run in parallel".to_owned()
            } else if self.answer.alternative.is_some() || is_order_in_doubt {
                "Concurrency does not help if each step waits for the one before".to_owned()
            } else {
                "Concurrency does not help, because each step waits for the one before".to_owned()
            }
        } else if curve.len() == 1 {
            format!("With {size}")
        } else if self.answer.graph_warnings.may_have_pools {
            format!("If the calls form chains, use a concurrency of {concurrency}")
        } else if self.recorded_concurrency() == Some(concurrency) {
            format!("Use {size}, {}", Terms::of_workflow(self.answer).words().recorded_size)
        } else if let Some(condition) = alternative::condition(self.answer) {
            format!("{condition}, use {size}")
        } else {
            format!("Use {size}")
        }
    }

    /// Describes the time and cost of a row, compared with its [reference](Self::reference). For example:
    /// "12 s versus 40 s as recorded, at the same cost of $0.20".
    fn describe_figures(&self, row: usize, curve: &[usize]) -> String {
        if let Some(rate) = self.answer.rows[row].rate {
            let condition = if rate.is_finite() { "" } else { ", if all arrive together" };
            return format!("{}{condition}", load::figures(self.answer, row));
        }

        let reference = self.reference(row, curve);
        let has_same_time = reference.as_ref().is_none_or(|other| is_same_time(other.seconds, self.seconds(row)));
        let versus = if self.answer.is_changed { "instead of" } else { "versus" };

        let other_items = pool::other_items(self.answer).map(|items| format!(" for {}", counted(items, "task")));
        let time = self.labelled_time(row) + other_items.as_deref().unwrap_or_default();
        let time_part = match &reference {
            None => time,
            Some(other) if has_same_time => format!("{time}, {}", other.origin),
            Some(other) => format!("{time} {versus} {} {}", number::seconds(other.seconds), other.origin),
        };

        let is_pool = self.answer.pool().is_some();
        let has_other_size = self.recorded_concurrency() != Some(self.point(row).agents);
        let proviso = if !is_pool || (!has_other_size && has_same_time) {
            ""
        } else if self.answer.gustafson.is_some() {
            ", if the work for each task stays the same"
        } else {
            ", if the work stays the same"
        };
        let Some(cost) = self.cost(row) else { return format!("{time_part}{proviso}") };
        let money = self.format_cost(cost);
        let cost_part = match reference.and_then(|other| other.cost) {
            Some(other_cost) if !is_same_cost(cost, other_cost) => {
                format!("for {money} {versus} {}", number::money(other_cost))
            }
            Some(_) if !has_same_time && !is_pool => format!("at the same cost of {money}"),
            _ => format!("for {money}"),
        };
        format!("{time_part}, {cost_part}{proviso}")
    }

    /// Chooses the figures to compare a row with. If a role or tool was changed, the row is compared with the
    /// recording. Otherwise the candidates are the row at the recorded concurrency and then the row at the lowest
    /// concurrency, and the first candidate with a different time is chosen. If there is none, the recording is used.
    fn reference(&self, row: usize, curve: &[usize]) -> Option<Reference> {
        let recorded = self.recorded_reference(row);
        if self.answer.is_changed && recorded.is_some() {
            return recorded;
        }

        let at_recorded_concurrency =
            curve.iter().find(|&&other| Some(self.point(other).agents) == self.recorded_concurrency());
        let candidates = at_recorded_concurrency.into_iter().chain(curve.first());
        candidates
            .filter_map(|&other| self.row_reference(other, recorded.as_ref()))
            .find(|other| !is_same_time(other.seconds, self.seconds(row)))
            .or(recorded)
    }

    fn recorded_reference(&self, row: usize) -> Option<Reference> {
        let figures = self.answer.recorded_beside(row)?;
        let seconds = if self.answer.rows[row].has_percentiles { figures.p95() } else { figures.mean() };
        Some(Reference { seconds: seconds?, cost: figures.cost, origin: "as recorded".to_owned() })
    }

    /// Returns the figures of a simulated row, or those of the recording if it took the same time.
    fn row_reference(&self, row: usize, recorded: Option<&Reference>) -> Option<Reference> {
        let seconds = self.answer.rows[row].seconds?;
        if self.answer.rows[row].is_overloaded() {
            return None;
        }
        if let Some(recorded) = recorded
            && is_same(recorded.seconds, seconds)
        {
            return Some(recorded.clone());
        }
        let origin = pool::at_size(self.answer, self.point(row).agents);
        Some(Reference { seconds, cost: self.cost(row), origin })
    }

    fn time_statistic(&self, row: usize) -> TimeStatistic {
        if self.answer.rows[row].has_percentiles {
            return TimeStatistic::P95;
        }
        // The runs differ if adding one standard deviation changes the mean noticeably.
        let runs_differ = self.point(row).makespan().is_some_and(|runs| !is_same(runs.mean, runs.mean + runs.sd));
        if runs_differ { TimeStatistic::Mean } else { TimeStatistic::Constant }
    }

    /// Formats the time that a row is judged by: "a p95 of 12 s", "a mean of 12 s" or just "12 s".
    fn labelled_time(&self, row: usize) -> String {
        let time = self.shown_time(row);
        match self.time_statistic(row) {
            TimeStatistic::P95 => format!("a p95 of {time}"),
            TimeStatistic::Mean => format!("a mean of {time}"),
            TimeStatistic::Constant => time,
        }
    }

    /// Returns the advice over several curves, and how much their settings matter. For example:
    /// "Use a concurrency of 4 in every case. A request takes 12 s in every case."
    fn overview(&self) -> String {
        let Some(effect) = self.describe_effect_of_settings() else {
            let all_rows: Vec<usize> = (0..self.answer.rows.len()).collect();
            return self.advice(&all_rows, None);
        };

        let concurrencies: Vec<u32> = self.answer.advised().map(|row| self.point(row).agents).collect();
        let lowest = concurrencies.iter().copied().min().unwrap_or(1);
        let highest = concurrencies.iter().copied().max().unwrap_or(1);
        let if_clause = graph_warnings::independence_clause(self.answer);

        let has_one_concurrency = self.answer.curves.iter().all(|(curve, _)| curve.len() == 1);
        if has_one_concurrency {
            return match if_clause {
                Some(if_clause) if highest > 1 => format!("{if_clause}: {effect}"),
                _ => effect,
            };
        }

        // The sentence starts with "Use a concurrency of" or with "If ..., the best is a concurrency of".
        let opening = match if_clause {
            Some(if_clause) => format!("{if_clause}, the best is"),
            None => "Use".to_owned(),
        };
        let size = pool::size(self.answer, highest);
        if lowest != highest {
            let range = if self.answer.pool().is_some() {
                format!("{lowest} to {size}")
            } else {
                format!("a concurrency of {lowest} to {highest}")
            };
            format!("{opening} {range}, as marked in the table. {effect}")
        } else if concurrencies.len() == self.answer.curves.len() {
            format!("{opening} {size} in every case. {effect}")
        } else {
            format!("{opening} {size}, as marked in the table. {effect}")
        }
    }

    /// Describes how the time and cost of the advised rows depend on their settings. Returns `None` if no row is
    /// advised.
    fn describe_effect_of_settings(&self) -> Option<String> {
        let (fastest, slowest) = self.extreme_advised_rows(&|row| self.seconds(row))?;
        let (cheapest, costliest) = self.extreme_advised_rows(&|row| self.cost(row).unwrap_or(0.0))?;
        let costs_differ = match (self.cost(cheapest), self.cost(costliest)) {
            (Some(low), Some(high)) => !is_same_cost(low, high),
            _ => false,
        };
        let times_look_different = self.shown_time(fastest) != self.shown_time(slowest);
        let subject_and_verb = match self.time_statistic(slowest) {
            TimeStatistic::P95 if times_look_different => "The p95 of a request goes",
            TimeStatistic::P95 => "The p95 of a request is",
            TimeStatistic::Mean | TimeStatistic::Constant if self.answer.pool().is_some() => "The job takes",
            TimeStatistic::Mean => "On average, a request takes",
            TimeStatistic::Constant => "A request takes",
        };

        if times_look_different {
            // Nearly equal times can still be rounded differently. The costs then choose the ends of the range.
            let is_about_cost = costs_differ && is_same(self.seconds(fastest), self.seconds(slowest));
            let ends = if is_about_cost { [cheapest, costliest] } else { [fastest, slowest] };
            return Some(format!("{subject_and_verb} {}.", self.describe_span(ends, Self::shown_time_and_cost)));
        }

        let advised_count = self.answer.advised().count();
        let curve_count = self.answer.curves.len();
        let cases = if advised_count == curve_count {
            "every case".to_owned()
        } else {
            format!("{advised_count} of {curve_count} cases")
        };
        let time_part = format!("{subject_and_verb} {} in {cases}", self.shown_time(fastest));
        Some(if costs_differ {
            format!("{time_part}, and the cost goes {}.", self.describe_span([cheapest, costliest], Self::shown_cost))
        } else if let Some(cost) = self.cost(cheapest) {
            format!("{time_part}, for {}.", self.format_cost(cost))
        } else {
            format!("{time_part}.")
        })
    }

    /// Describes the range between two rows, as in "from 5 s with items = 2 to 9 s with items = 8". Each end names the
    /// settings of all advised rows for which `format_figures` gives the same text.
    fn describe_span(&self, ends: [usize; 2], format_figures: fn(&Self, usize) -> String) -> String {
        let [from, to] = ends.map(|end| {
            let figures = format_figures(self, end);
            let tied_rows = self.answer.advised().filter(|&row| format_figures(self, row) == figures);
            let settings: Vec<String> = tied_rows.map(|row| load::describe_settings(self.answer, row)).collect();
            format!("{figures} with {}", tied_points(&settings))
        });
        format!("from {from} to {to}")
    }
}
