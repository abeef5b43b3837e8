//! What the teams of a sweep spend, and how other teams compare with the advised one in that respect.

use crate::experiment::advice::{INDIFFERENCE, TeamChoice, TimeMetric};
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::size_reasons::is_plain_advice;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::outcome::between;

/// The unit in which a screen gives what a team spends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Spending {
    Money,
    Tokens,
    Calls,
}

impl Spending {
    /// Returns money if anything has a price, and otherwise tokens. If nobody stated tokens, it returns calls, provided
    /// that they explain the advice too.
    pub(super) fn shown_in(view: &SweepView<'_>) -> Spending {
        if view.advice.outcomes.iter().flatten().any(|team| team.cost.is_some()) {
            return Spending::Money;
        }

        let do_calls_explain = choices_by_cost(view)
            .into_iter()
            .all(|choice| Spending::Calls.ratio(view, choice.fastest, choice.team).is_some_and(|ratio| ratio > 1.0));
        if view.hides_tokens && do_calls_explain { Spending::Calls } else { Spending::Tokens }
    }

    /// Returns the mean for a run of a row.
    pub(super) fn amount(self, view: &SweepView<'_>, row: usize) -> Option<f64> {
        match self {
            Spending::Money => Some(view.advice.outcomes[row]?.cost.map_or(0.0, |cost| cost.mean)),
            Spending::Tokens => Some(view.advice.outcomes[row]?.tokens),
            Spending::Calls => view.sweep.rows[row].served_calls(),
        }
    }

    fn ratio(self, view: &SweepView<'_>, row: usize, reference: usize) -> Option<f64> {
        Some(self.amount(view, row)? / self.amount(view, reference)?).filter(|ratio| ratio.is_finite())
    }

    /// Words a `ratio` as "cost 26 % less" or "makes 18 % more calls". `ending` is appended to the verb.
    fn compared(self, ratio: f64, ending: &str) -> String {
        let (verb, less, more) = match self {
            Spending::Money => ("cost", "less", "more"),
            Spending::Tokens => ("use", "fewer tokens", "more tokens"),
            Spending::Calls => ("make", "fewer calls", "more calls"),
        };
        format!("{verb}{ending} {} {}", number::percent((ratio - 1.0).abs()), if ratio < 1.0 { less } else { more })
    }
}

/// Returns the choices in which a slower team is advised because it spends less.
pub(super) fn choices_by_cost(view: &SweepView<'_>) -> Vec<TeamChoice> {
    if !is_plain_advice(view) || view.advice.minimises_metric() {
        return Vec::new();
    }
    let choices = view.advice.groups.iter().filter_map(|(_, choice)| *choice);
    let of_fixed_jobs = choices.filter(|choice| !view.findings.summary.is_scaled(choice.team));
    let with_best_size = of_fixed_jobs.filter(|choice| !view.findings.summary.is_open(choice.team));
    with_best_size.filter(|&choice| view.advice.is_decided_by_cost(choice)).collect()
}

/// Names a much cheaper team than the `advised` one: "8 agents take 2m 27s longer and cost 26 % less."
pub(super) fn cheaper_choice(view: &SweepView<'_>, advised: usize) -> Option<String> {
    if !is_plain_advice(view) || view.findings.focus.time() != TimeMetric::Makespan {
        return None;
    }

    let cheaper = view.findings.summary.cheaper_choice(advised)?;
    let delay = view.advice.outcomes[cheaper]?.time.mean - view.advice.outcomes[advised]?.time.mean;
    let spending = Spending::shown_in(view);
    let ratio = spending.ratio(view, cheaper, advised)?;
    // A team can save tokens that the table does not show, and yet make as many calls.
    if delay <= 0.0 || ratio > 1.0 - INDIFFERENCE {
        return None;
    }

    let ending = if view.sweep.rows[cheaper].agents == 1 { "s" } else { "" };
    let team = view.team_in_words(cheaper);
    Some(format!("{team} take{ending} {} longer and {}.", number::seconds(delay), spending.compared(ratio, ending)))
}

/// Gives the cost of the teams that are advised for a fixed job, if some condition has a much cheaper team.
pub(super) fn price_across_conditions(view: &SweepView<'_>) -> Option<String> {
    let part = view.findings.summary.parts.first()?;
    let cost = part.best.cost.as_ref()?;
    if part.is_scaled || !part.best.has_prices || cost.cheaper.is_none() || !is_plain_advice(view) {
        return None;
    }

    let (lowest, highest) = cost.range;
    let range = between(lowest, highest, number::money);
    Some(match cost.times_one_agent {
        Some((_, factor)) => {
            format!("A run costs {range}, up to {} times as much as with one agent.", number::factor(factor))
        }
        None => format!("A run costs {range}."),
    })
}

/// Gives the figures that rule out the fastest team, for a table that has only the teams of the advised size.
pub(super) fn fastest_of_other_size(view: &SweepView<'_>) -> Option<String> {
    let [choice] = choices_by_cost(view)[..] else { return None };
    if view.sweep.rows[choice.fastest].agents == view.sweep.rows[choice.team].agents {
        return None;
    }

    let spending = Spending::shown_in(view);
    let extra = spending.compared(spending.ratio(view, choice.fastest, choice.team)?, "s");
    let time = number::seconds(view.advice.outcomes[choice.fastest]?.time.mean);
    Some(format!("The fastest team ({}) takes {time}, but {extra}.", view.team(choice.fastest)))
}
