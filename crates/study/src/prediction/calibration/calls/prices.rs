//! Finds the prices at which the tokens of a profile cost what the logged calls did.

use crate::prediction::calibration::calls::log::Calls;
use crate::prediction::calibration::calls::times::rounded;
use crate::scenario::PriceFile;
use crate::team::prices::{BilledTokens, Prices};

/// A profile names its model, instead of stating prices, if the list prices give the log's bill to within this share.
const PRICE_TOLERANCE: f64 = 0.01;
const TOKENS_PER_PRICE: f64 = 1e6;

/// The prices in a profile that was learned from a log.
pub struct CallPrices {
    pub per_million: Prices,
    pub source: PriceSource,
}

/// Where the prices of a profile come from.
pub enum PriceSource {
    /// This entry of the built-in table.
    Model(String),
    /// The means over calls with different list prices.
    MeanListPrices,
    /// The costs that the log states.
    StatedCosts,
}

/// Returns the name of a model in the built-in price table, or else the name as it is.
pub(super) fn listed_name(model: &str) -> &str {
    PriceFile::built_in().find(model).map_or(model, |found| found.name)
}

/// Returns the prices that give the cost of the calls, or `None` if the cost of an answered call is unknown. `model` is
/// their only model, if they have one.
pub(super) fn of_calls(calls: &Calls, model: Option<&str>) -> Option<CallPrices> {
    let cost = calls.bill.cost() + calls.stated_cost;
    if calls.unpriced > 0 || cost <= 0.0 {
        return None;
    }
    if calls.stated_cost > 0.0 {
        let price = mean_price(cost, calls.usage.input() + calls.usage.output);
        let per_million = Prices { input: price, cache_write: price, cached_input: price, output: price };
        return Some(CallPrices { per_million, source: PriceSource::StatedCosts });
    }

    // A simple profile writes nothing to a cache, so those tokens count as ordinary input.
    let tokens = BilledTokens { cache_write: 0, ..calls.priced_usage.billed() };
    if let Some(model) = model
        && let Some(listed) = PriceFile::built_in().of(model)
        && (listed.cost(tokens) / calls.bill.cost() - 1.0).abs() <= PRICE_TOLERANCE
    {
        return Some(CallPrices { per_million: listed, source: PriceSource::Model(model.to_owned()) });
    }

    let [input_cost, write_cost, cached_cost, output_cost] = calls.bill.parts;
    let input = mean_price(input_cost + write_cost, tokens.input - tokens.cached_input);
    let per_million = Prices {
        input,
        cache_write: input,
        cached_input: if tokens.cached_input > 0 { mean_price(cached_cost, tokens.cached_input) } else { input },
        output: mean_price(output_cost, tokens.output),
    };
    Some(CallPrices { per_million, source: PriceSource::MeanListPrices })
}

fn mean_price(cost: f64, tokens: u64) -> f64 {
    rounded(TOKENS_PER_PRICE * cost / tokens.max(1) as f64)
}
