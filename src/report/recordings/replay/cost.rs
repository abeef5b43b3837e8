//! The cost of replayed runs.
//!
//! A `Bill` holds the cost that brooks computes from tokens and prices. For the remaining calls, the log may state a
//! cost itself. A `StatedRest` sums these stated costs, and counts the calls whose cost is still unknown.

use crate::problem::plural;
use crate::report::render::number;
use crate::report::runs::counts::cost_by_token;
use crate::report::wording::bill_check::{bounded_cost, mismatches};
use crate::scenario::PriceFile;
use crate::trace::{Bill, BillCheck, StatedRest, Trace, TraceStep};

/// The cost of a part of a run, such as a role or a model.
#[derive(Clone, Debug, Default)]
pub(super) struct PartCost {
    pub(super) bill: Bill,
    stated: StatedRest,
}

impl PartCost {
    pub(super) fn new(trace: &Trace, steps: &[&TraceStep], prices: &PriceFile) -> PartCost {
        let bill = prices.bill_steps(trace, &mut steps.iter().copied());
        PartCost { bill, stated: prices.stated_costs(trace, &mut steps.iter().copied()) }
    }

    pub(super) fn add(&mut self, other: &PartCost) {
        self.bill.add(&other.bill);
        self.stated.add(other.stated);
    }

    pub(super) fn total(&self) -> Option<f64> {
        self.stated.total_with(Some(&self.bill))
    }
}

/// What a screen says about the cost.
#[derive(Default)]
pub(super) struct CostWords {
    /// The words after "cost" in the answer, such as "at least $0.25".
    pub(super) amount: Option<String>,
    /// The parts of the cost, or the reason why it is unknown.
    pub(super) explanation: Option<String>,
    pub(super) warnings: Vec<String>,
}

impl CostWords {
    pub(super) fn unknown(has_tokens: bool) -> CostWords {
        let reason = if has_tokens {
            "no call names its model. Use --columns model=KEY, or model:=NAME for all calls"
        } else {
            "no tokens are recorded"
        };
        CostWords { explanation: Some(format!("Unknown, because {reason}.")), ..CostWords::default() }
    }

    pub(super) fn from_bill(bill: &Bill, check: &BillCheck) -> CostWords {
        let unpriced = if bill.unpriced > 0 {
            format!("{} of {} calls have no price: {}.", bill.unpriced, bill.calls, bill.unknown_models())
        } else {
            format!("The embeddings have no price: {}.", bill.unknown_models())
        };
        let is_partial = !bill.unknown.is_empty();
        let mut words = CostWords::default();
        if let Some(cost) = priced_cost(bill) {
            // For a lower bound, `bounded_cost` already says "at least".
            let or_more = if is_partial && !check.is_lower_bound { " or more" } else { "" };
            words.amount = Some(bounded_cost(cost, check) + or_more);
            words.explanation = cost_by_token(bill.parts);
            words.warnings.extend(is_partial.then_some(unpriced));
        } else if bill.calls == 0 {
            let has_tokens = false;
            words = CostWords::unknown(has_tokens);
        } else {
            words.explanation = Some(format!("Unknown, because {unpriced}"));
        }
        words.warnings.extend(mismatches(check));
        words
    }

    /// Describes a cost that the log states, in whole or in part.
    pub(super) fn from_stated(bill: Option<&Bill>, stated: StatedRest, check: &BillCheck) -> CostWords {
        let token_cost = bill.map_or(0.0, Bill::cost);
        let has_unpriced_embeddings = bill.is_some_and(|bill| bill.unpriced_embeddings > 0);
        let or_more = if stated.unknown > 0 || has_unpriced_embeddings { " or more" } else { "" };
        let amount = number::money(token_cost + stated.amount) + or_more;

        let calls = plural(stated.calls, "call");
        let mut explanation = format!("{} as the log states for {calls}.", number::money(stated.amount));
        if token_cost > 0.0 {
            explanation = format!("{} from tokens and prices, and {explanation}", number::money(token_cost));
        }

        let mut warnings = Vec::new();
        if stated.unknown > 0 {
            warnings.push(format!("The cost of {} is unknown.", plural(stated.unknown, "other call")));
        }
        // The sum includes the stated cost of calls without tokens, so the warning about those calls is not needed.
        warnings.extend(mismatches(&BillCheck { without_tokens: None, ..*check }));
        CostWords { amount: Some(amount), explanation: Some(explanation), warnings }
    }
}

/// Returns the cost of the calls and embeddings that have a price, if any has.
pub(super) fn priced_cost(bill: &Bill) -> Option<f64> {
    let has_priced_calls = bill.calls > bill.unpriced;
    // Embeddings add to the cost without counting as calls.
    (has_priced_calls || bill.has_only_embeddings()).then(|| bill.cost())
}
