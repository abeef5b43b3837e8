//! Finds the prices at which the tokens of a recording cost what its calls did.

use crate::team::Prices;
use crate::trace::attempts::AttemptLog;
use crate::trace::{Bill, StatedRest, TokenUsage, TraceStep};

const TOKENS_PER_PRICE: f64 = 1e6;
/// Calls whose mixes of input and output differ by less than this cannot tell two prices apart.
const LEAST_INDEPENDENCE: f64 = 1e-9;

/// Returns the mean list prices, if every call on the `bill` has one.
pub(super) fn mean_list_prices(log: &AttemptLog, bill: &Bill) -> Option<Prices> {
    bill.total()?;
    let mut used = TokenUsage::default();
    for tokens in log.trace().steps.iter().filter_map(TraceStep::tokens) {
        used += tokens;
    }

    // The simulated agents write nothing to a cache, so those tokens count as ordinary input.
    let [input_cost, write_cost, cached_cost, output_cost] = bill.parts;
    let input = mean_price(input_cost + write_cost, used.input() - used.cache_read);
    let cached_input = if used.cache_read > 0 { mean_price(cached_cost, used.cache_read) } else { input };
    Some(Prices { input, cache_write: input, cached_input, output: mean_price(output_cost, used.output) })
}

fn mean_price(cost: f64, tokens: u64) -> f64 {
    per_million(cost / tokens.max(1) as f64)
}

/// Converts the price of one token, and rounds it to six decimals.
fn per_million(price: f64) -> f64 {
    (price * TOKENS_PER_PRICE * 1e6).round() / 1e6
}

struct StatedCall {
    input: f64,
    output: f64,
    cost: f64,
}

/// Fits an input and an output price to the costs that the calls state. If the calls cannot tell the two apart, they
/// are equal. Returns `None` without tokens or costs.
pub(crate) fn fit_stated_costs(logs: &[&AttemptLog]) -> Option<Prices> {
    let mut calls = Vec::new();
    for log in logs {
        for step in &log.trace().steps {
            let stated = StatedRest::from_steps(log.trace(), &mut std::iter::once(step), &|_| None);
            if let Some(tokens) = step.tokens()
                && stated.calls > 0
            {
                calls.push(StatedCall {
                    input: tokens.input() as f64,
                    output: tokens.output as f64,
                    cost: stated.amount,
                });
            }
        }
    }

    let cost = sum(&calls, |call| call.cost);
    let tokens = sum(&calls, |call| call.input + call.output);
    if cost <= 0.0 || tokens <= 0.0 {
        return None;
    }
    let [input, output] = least_squares(&calls).unwrap_or([cost / tokens; 2]).map(per_million);
    Some(Prices { input, cache_write: input, cached_input: input, output })
}

/// Returns the prices of one input and one output token, unless they are undetermined or negative.
fn least_squares(calls: &[StatedCall]) -> Option<[f64; 2]> {
    let input_squares = sum(calls, |call| call.input * call.input);
    let output_squares = sum(calls, |call| call.output * call.output);
    let products = sum(calls, |call| call.input * call.output);
    let determinant = input_squares * output_squares - products * products;
    if determinant <= LEAST_INDEPENDENCE * input_squares * output_squares {
        return None;
    }

    let input_costs = sum(calls, |call| call.input * call.cost);
    let output_costs = sum(calls, |call| call.output * call.cost);
    let input = (input_costs * output_squares - output_costs * products) / determinant;
    let output = (output_costs * input_squares - input_costs * products) / determinant;
    (input >= 0.0 && output >= 0.0).then_some([input, output])
}

fn sum(calls: &[StatedCall], term: fn(&StatedCall) -> f64) -> f64 {
    calls.iter().map(term).sum()
}
