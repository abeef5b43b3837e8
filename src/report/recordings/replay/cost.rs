//! The cost of replayed runs whose calls cannot all be priced from their tokens.

use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::bill_check::mismatches;
use crate::trace::{Bill, BillCheck, StatedRest};

pub(super) const WITHOUT_MODEL: &str =
    "cost unknown; no call names its model: use --columns model=KEY, or model:=NAME for all calls";
pub(super) const WITHOUT_TOKENS: &str = "cost unknown; no tokens are recorded";

/// Returns the whole cost: that of the tokens, and what the log states for the other calls. `None` if a call has neither.
pub(super) fn total(bill: Option<&Bill>, stated: StatedRest) -> Option<f64> {
    if stated.calls == 0 {
        return bill?.total();
    }
    (stated.unknown == 0).then(|| bill.map_or(0.0, Bill::cost) + stated.amount)
}

/// Describes a cost that the log states, in whole or in part.
pub(super) fn with_stated(bill: Option<&Bill>, stated: StatedRest, check: &BillCheck) -> String {
    let priced = bill.map_or(0.0, Bill::cost);
    let bound = if stated.unknown > 0 { " or more" } else { "" };
    let sum = format!("cost {}{bound}", number::money(priced + stated.amount));
    let calls = plural(stated.calls, "call");

    let mut lines = vec![if priced > 0.0 {
        let amount = number::money(stated.amount);
        format!("{sum}: {} from tokens and prices, {amount} as the log states for {calls}", number::money(priced))
    } else {
        format!("{sum}, as the log states for {calls}")
    }];
    if stated.unknown > 0 {
        lines.push(format!("the cost of {} is unknown", plural(stated.unknown, "other call")));
    }

    lines.extend(mismatches(&BillCheck { without_tokens: None, ..*check }));
    lines.join("\n")
}
