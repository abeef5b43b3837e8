//! Prepares the input of the rule that recommends a team (see `rule.rs`).
//!
//! A point is one team of a sweep. The rule compares points by time, cost and quality. The metric of the sweep, which
//! is the figure that the user asks about, decides which measurements serve as these three.
//!
//! `RuleInputs` holds the measurements of one point. `Criterion` is chosen once all points are known, and turns the
//! measurements into the rule's input. `RuleMetrics` makes the same selection for single runs, whose noise it collects.

use crate::experiment::advice::focus::Focus;
use crate::experiment::advice::outcome::TeamOutcome;
use crate::experiment::advice::policy::TimeMetric;
use crate::experiment::advice::rule::Candidate;
use crate::experiment::advice::ties::Contender;
use crate::experiment::batches::{BatchMeans, BatchSums};
use crate::experiment::{PointResult, Replications};
use crate::record::{Ending, MAKESPAN_KEY};
use crate::scaling::Interval;

/// Metrics that count events. If a scenario asks about one of them, the rule minimises it instead of the cost.
pub(super) const COUNTS: [&str; 3] = ["llm_calls", "conflicts", "failed_calls"];

/// The metric that is 1 for a run in which all outputs are right, and 0 otherwise. If a scenario asks about this
/// metric, the rule uses it as the quality.
const ALL_OUTPUTS_RIGHT: &str = "all_right";
/// If a scenario asks about this metric, the rule counts costs in tokens even where there are prices.
const TOKENS: &str = "tokens";

/// Quality becomes the metric of a sweep if the confidence intervals of two points' qualities are further apart than
/// this.
const QUALITY_SPREAD: f64 = 0.03;

/// The values of a point that the rule may need. Which of them are used depends on the metric of the whole sweep.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RuleInputs {
    /// The team's time, cost and quality. This cost is always in tokens.
    team: Candidate,
    /// The mean cost in money, or zero if the team has no prices.
    money_cost: f64,
    /// Half-width of the confidence interval of the mean quality.
    quality_half_width: f64,
    /// The value of the metric that the scenario names in its key `metric`, if any.
    named_metric: Option<Interval>,
    /// The means of batches of runs, which show how noisy the values are.
    batches: Option<BatchMeans>,
}

impl RuleInputs {
    pub(crate) fn new(row: &PointResult, outcome: &TeamOutcome, focus: &Focus) -> RuleInputs {
        let named_summary = focus.metric.as_deref().and_then(|name| row.metric(name));
        let named_metric = named_summary.map(|summary| Interval {
            estimate: summary.mean,
            half_width: if summary.half_width.is_finite() { summary.half_width } else { 0.0 },
        });
        // The candidate is built without prices, so that its cost is in tokens.
        let use_prices = false;
        RuleInputs {
            team: outcome.candidate(use_prices),
            money_cost: outcome.cost.map_or(0.0, |cost| cost.mean),
            quality_half_width: outcome.quality.half_width,
            named_metric,
            batches: row.batch_means,
        }
    }

    fn quality(&self) -> Interval {
        Interval { estimate: self.team.quality, half_width: self.quality_half_width }
    }

    pub(crate) fn batches(&self) -> Option<BatchMeans> {
        self.batches
    }
}

/// The metric of a sweep, and the unit of its costs.
pub(crate) struct Criterion {
    /// The value of the scenario key `metric`, or else an inferred one: `quality`, `speedup` or the name of a time.
    pub(crate) metric: String,
    has_prices: bool,
}

impl Criterion {
    /// Takes the metric that the scenario names, or else infers one from the points. `is_scaled` is true if the
    /// workload grows with the team.
    pub(crate) fn new<'a>(
        points: &(impl Iterator<Item = &'a RuleInputs> + Clone),
        focus: &Focus,
        is_scaled: bool,
    ) -> Criterion {
        let highest_lower_bound = points.clone().map(|point| point.quality().low()).fold(0.0, f64::max);
        let qualities_differ =
            points.clone().any(|point| point.quality().high() < highest_lower_bound - QUALITY_SPREAD);
        let inferred = if qualities_differ {
            "quality"
        } else if focus.time() != TimeMetric::Makespan {
            focus.time().name()
        } else if is_scaled {
            "speedup"
        } else {
            MAKESPAN_KEY
        };

        Criterion {
            metric: focus.metric.as_deref().unwrap_or(inferred).to_owned(),
            has_prices: points.clone().any(|point| point.money_cost > 0.0),
        }
    }

    /// Returns the input of the rule, or `None` if the point lacks the metric.
    pub(crate) fn candidate(&self, point: &RuleInputs) -> Option<Candidate> {
        let mut team = point.team;
        if self.has_prices && self.metric != TOKENS {
            team.cost = point.money_cost;
        }
        if self.metric == ALL_OUTPUTS_RIGHT {
            let share_of_right_runs = point.named_metric?;
            team.quality = share_of_right_runs.estimate;
            team.quality_margin = share_of_right_runs.half_width;
        } else if self.weighs_a_count() {
            team.cost = point.named_metric?.estimate;
        }
        Some(team)
    }

    /// Returns true if a count, such as the number of conflicts, takes the place of the cost.
    pub(crate) fn weighs_a_count(&self) -> bool {
        COUNTS.contains(&self.metric.as_str())
    }

    /// Returns true if any point costs money.
    pub(crate) fn has_prices(&self) -> bool {
        self.has_prices
    }

    /// Returns the mean cost of a point in money, or in tokens if no point has a price.
    pub(crate) fn spend(&self, point: &RuleInputs) -> f64 {
        if self.has_prices { point.money_cost } else { point.team.cost }
    }

    /// Returns the [candidate](Self::candidate) together with the point's batch means, which show how noisy its figures
    /// are.
    pub(crate) fn contender(&self, point: &RuleInputs) -> Option<Contender> {
        Some(Contender::new(self.candidate(point)?, point.batches))
    }
}

/// The names of the metrics that serve as the time, cost and quality of each run of one team.
#[derive(Clone, Copy)]
pub(crate) struct RuleMetrics {
    time: &'static str,
    /// `None` if the cost is counted in tokens.
    cost: Option<&'static str>,
    quality: &'static str,
}

impl RuleMetrics {
    /// Selects the metrics. `has_prices` is true if costs in money are available.
    pub(crate) fn new(focus: &Focus, has_prices: bool) -> RuleMetrics {
        let metric = focus.metric.as_deref().unwrap_or_default();
        let cost = if let Some(count) = COUNTS.into_iter().find(|count| *count == metric) {
            Some(count)
        } else if has_prices && metric != TOKENS {
            Some("cost")
        } else {
            None
        };
        let quality = if metric == ALL_OUTPUTS_RIGHT { ALL_OUTPUTS_RIGHT } else { "quality" };
        RuleMetrics { time: focus.time().name(), cost, quality }
    }

    /// Returns true if the cost is money, rather than tokens or a count of events.
    pub(crate) fn is_money(&self) -> bool {
        self.cost == Some("cost")
    }

    /// Adds the time, cost and quality of each run of `sample` to `sums`. A run that did not complete is added without
    /// figures.
    pub(crate) fn add(&self, sample: &Replications, sums: &mut BatchSums) {
        let times = sample.all(self.time);
        let qualities = sample.all(self.quality);
        let costs = self.costs_of_runs(sample);
        for (run, ending) in sample.endings.iter().enumerate() {
            if *ending == Ending::Completed {
                sums.add(Some([times[run], costs[run], qualities[run]]));
            } else {
                sums.add(None);
            }
        }
    }

    /// Returns the cost of each run of `sample`. A cost in tokens is the sum of the input and output tokens.
    fn costs_of_runs(&self, sample: &Replications) -> Vec<f64> {
        if let Some(metric) = self.cost {
            return sample.all(metric).to_vec();
        }
        let input_tokens = sample.all_input_tokens();
        let output_tokens = sample.all_output_tokens();
        let mut costs = input_tokens.to_vec();
        for (cost, output) in costs.iter_mut().zip(output_tokens) {
            *cost += output;
        }
        costs
    }
}
