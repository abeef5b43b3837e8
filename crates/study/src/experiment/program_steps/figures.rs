//! Adds up the calls of each step.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::engine::Time;
use crate::experiment::clock_shares::{Event, clock_shares};
use crate::scenario::PriceFile;
use crate::team::prices::ModelPrices;
use crate::trace::series::StepChange;
use crate::trace::{Bill, Trace, TraceStep};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepFigure {
    Calls,
    InputTokens,
    OutputTokens,
    /// Input and output together.
    Tokens,
    Cost,
    Time,
}

/// The totals of a step in one run, or their means over several. Tokens and cost are `None` if a reply lacks them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StepFigures {
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<StepChange>,
    /// The successful calls.
    pub calls: f64,
    pub input_tokens: Option<f64>,
    pub output_tokens: Option<f64>,
    pub cost: Option<f64>,
    /// Its share of the span of all calls. Calls that run at once share that time equally.
    pub time_s: f64,
}

impl StepFigures {
    pub fn get(&self, figure: StepFigure) -> Option<f64> {
        match figure {
            StepFigure::Calls => Some(self.calls),
            StepFigure::InputTokens => self.input_tokens,
            StepFigure::OutputTokens => self.output_tokens,
            StepFigure::Tokens => Some(self.input_tokens? + self.output_tokens?),
            StepFigure::Cost => self.cost,
            StepFigure::Time => Some(self.time_s),
        }
    }

    /// Returns a step that makes no call.
    pub fn idle(name: String) -> StepFigures {
        let zero = Some(0.0);
        StepFigures { name, change: None, calls: 0.0, input_tokens: zero, output_tokens: zero, cost: zero, time_s: 0.0 }
    }

    /// Adds the figures of another step, multiplied by `weight`.
    pub fn add(&mut self, other: &StepFigures, weight: f64) {
        let sum = |own: Option<f64>, other: Option<f64>| Some(own? + weight * other?);
        self.change = self.change.max(other.change);
        self.calls += weight * other.calls;
        self.input_tokens = sum(self.input_tokens, other.input_tokens);
        self.output_tokens = sum(self.output_tokens, other.output_tokens);
        self.cost = sum(self.cost, other.cost);
        self.time_s += weight * other.time_s;
    }

    fn divide(&mut self, runs: f64) {
        let optional = [&mut self.input_tokens, &mut self.output_tokens, &mut self.cost].into_iter().flatten();
        for amount in optional.chain([&mut self.calls, &mut self.time_s]) {
            *amount /= runs;
        }
    }
}

/// The steps in the order of their first calls. There are none if the recording does not name them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ProgramSteps(pub Vec<StepFigures>);

impl ProgramSteps {
    /// Returns the means of some runs of one program.
    pub fn new(runs: &[Trace], prices: &PriceFile) -> ProgramSteps {
        let prices_of = |model: &str| prices.find(model).map(|found| found.prices.clone());
        ProgramSteps::mean(&runs.iter().map(|run| ProgramSteps::of_run(run, &prices_of)).collect::<Vec<_>>())
    }

    pub(crate) fn of_run(run: &Trace, prices_of: &dyn Fn(&str) -> Option<ModelPrices>) -> ProgramSteps {
        let steps = run.program_steps();
        let mut events = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            for call in &step.calls {
                events.extend([(call.start, Event::CallStarts(index)), (call.end, Event::CallEnds(index))]);
            }
        }

        let clocks = clock_shares(events, steps.len());
        let mut figures = Vec::new();
        for (step, clock_us) in steps.into_iter().zip(clocks) {
            let input_tokens = sum_tokens(&step.calls, |call| call.usage.input);
            let output_tokens = sum_tokens(&step.calls, |call| call.usage.output);
            let bill = Bill::of_steps(run, &mut step.calls.iter().copied(), prices_of);
            let is_billed = bill.unpriced == 0 && input_tokens.and(output_tokens).is_some();
            figures.push(StepFigures {
                name: step.name,
                change: step.change,
                calls: step.calls.iter().filter(|call| call.more().error.is_none()).count() as f64,
                input_tokens,
                output_tokens,
                cost: is_billed.then(|| bill.cost()),
                time_s: Time::from_us(clock_us).as_secs(),
            });
        }
        ProgramSteps(figures)
    }

    /// There are no steps if one of the runs names none.
    pub fn mean(runs: &[ProgramSteps]) -> ProgramSteps {
        if runs.iter().any(|run| run.0.is_empty()) {
            return ProgramSteps::default();
        }

        let mut means: Vec<StepFigures> = Vec::new();
        let mut positions = BTreeMap::new();
        for step in runs.iter().flat_map(|run| &run.0) {
            let position = *positions.entry(&step.name).or_insert(means.len());
            if position == means.len() {
                means.push(StepFigures::idle(step.name.clone()));
            }
            means[position].add(step, 1.0);
        }
        for step in &mut means {
            step.divide(runs.len() as f64);
        }
        ProgramSteps(means)
    }

    pub fn named(&self, name: &str) -> Option<&StepFigures> {
        self.0.iter().find(|step| step.name == name)
    }

    pub fn total(&self, figure: StepFigure) -> Option<f64> {
        self.0.iter().map(|step| step.get(figure)).sum()
    }

    /// Returns a step's share of all steps' figure.
    pub fn share(&self, step: &StepFigures, figure: StepFigure) -> Option<f64> {
        Some(step.get(figure)? / self.total(figure).filter(|&total| total > 0.0)?)
    }

    /// Returns the best measure of expense that both runs have: the cost, or else the tokens, or else the calls.
    pub(super) fn expense(runs: [&ProgramSteps; 2]) -> StepFigure {
        let is_known = |&figure: &StepFigure| runs.iter().all(|run| run.total(figure).is_some_and(|total| total > 0.0));
        [StepFigure::Cost, StepFigure::Tokens].into_iter().find(is_known).unwrap_or(StepFigure::Calls)
    }
}

fn sum_tokens(calls: &[&TraceStep], tokens_of: fn(&TraceStep) -> Option<u32>) -> Option<f64> {
    // A failed call need not state its tokens.
    let counts = calls.iter().map(|call| tokens_of(call).or(call.more().error.map(|_| 0)));
    counts.map(|count| count.map(f64::from)).sum()
}
