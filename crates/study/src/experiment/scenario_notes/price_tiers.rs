//! Detects prompts that a model bills at the higher prices of a long-context tier.
//!
//! The steps of a workflow are priced one by one. Any other agent has one price for each kind of token, which is that
//! of its stated prompt. Its history and the outputs that it reads can take a call into a higher tier.

use crate::engine::Samplers;
use crate::experiment::scenario_notes::question::{AskedPoints, borrowed, scenario_at};
use crate::problem::Note;
use crate::record::{Observer, Step};
use crate::simulation::Simulator;
use crate::spec::Spec;
use crate::team::prices::ModelPrices;

/// The number of points that get a trial run. The first ones cover the values of all axes.
const MAX_TRIALS: usize = 4;
/// Scenarios with more tasks than this get no trial run.
const MAX_TRIAL_TASKS: usize = 20_000;

/// Finds the lowest tier that a prompt reaches without being billed at it. The calls of a tool loop count with their mean
/// prompt.
struct ReachedTier<'a> {
    /// The prices and the billed prompt of each agent. The last item applies to all further agents.
    prices: &'a [(ModelPrices, u64)],
    /// The number of calls of the step that is recorded next.
    calls: u32,
    threshold: Option<u64>,
}

impl Observer for ReachedTier<'_> {
    fn calls(&mut self, calls: u32) {
        self.calls = calls;
    }

    fn step(&mut self, step: &Step) {
        let prompt = step.input_tokens / std::mem::take(&mut self.calls).max(1);
        let Some((prices, billed_prompt)) = self.prices.get(step.agent.index()).or(self.prices.last()) else { return };
        let reached = prices.tier_of(prompt.into());
        if reached > prices.tier_of(*billed_prompt) {
            self.threshold = self.threshold.into_iter().chain(reached).min();
        }
    }
}

/// Returns a note if a trial run has a prompt whose tier is not applied.
pub(super) fn note(question: &AskedPoints) -> Option<Note> {
    let file = &question.file;
    if file.workflow().is_some() {
        return None;
    }

    let points = question.sample().iter().map(|point| (point, file.list_prices_at(&borrowed(point))));
    let with_tiers =
        points.filter(|(_, prices)| prices.iter().any(|(prices, _)| prices.long_context_above().is_some()));
    let threshold = with_tiers.take(MAX_TRIALS).find_map(|(point, prices)| {
        let scenario = scenario_at(file, point).filter(|scenario| scenario.graph.len() <= MAX_TRIAL_TASKS)?;
        let spec = Spec::of(&scenario);
        let mut observer = ReachedTier { prices: &prices, calls: 0, threshold: None };
        Simulator::compile(spec.clone(), &Samplers::default()).run(spec.architecture, 0, &mut observer);
        observer.threshold
    })?;

    let remark = format!(
        "some prompts reach the model's tier above {threshold} tokens, but tasks are billed at a lower one, so the \
         cost is too low; to bill the tier, state its prices as input and output"
    );
    Some(Note::about("prices", "prices", remark))
}
