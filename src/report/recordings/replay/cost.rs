//! The cost of replayed runs whose calls cannot all be priced from their tokens.
//!
//! A `Bill` holds the cost that brooks computes from tokens and prices. For the remaining calls, the log may state a
//! cost itself. A `StatedRest` sums these stated costs, and counts the calls whose cost is still unknown.

use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::bill_check::mismatches;
use crate::scenario::PriceFile;
use crate::trace::{Bill, BillCheck, StatedRest, Trace, TraceStep};

pub(super) const WITHOUT_MODEL: &str =
    "cost unknown; no call names its model: use --columns model=KEY, or model:=NAME for all calls";
pub(super) const WITHOUT_TOKENS: &str = "cost unknown; no tokens are recorded";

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

/// Describes a cost that the log states, in whole or in part. For example: "cost $1.20, as the log states for 8 calls".
pub(super) fn describe_stated_cost(bill: Option<&Bill>, stated: StatedRest, check: &BillCheck) -> String {
    let token_cost = bill.map_or(0.0, Bill::cost);
    let or_more = if stated.unknown > 0 { " or more" } else { "" };
    let sum = format!("cost {}{or_more}", number::money(token_cost + stated.amount));
    let calls = plural(stated.calls, "call");

    let mut lines = Vec::new();
    if token_cost > 0.0 {
        let amount = number::money(stated.amount);
        lines.push(format!(
            "{sum}: {} from tokens and prices, {amount} as the log states for {calls}",
            number::money(token_cost)
        ));
    } else {
        lines.push(format!("{sum}, as the log states for {calls}"));
    }
    if stated.unknown > 0 {
        lines.push(format!("the cost of {} is unknown", plural(stated.unknown, "other call")));
    }

    // The sum includes the stated cost of calls without tokens, so the warning about those calls is not needed.
    lines.extend(mismatches(&BillCheck { without_tokens: None, ..*check }));
    lines.join("\n")
}
