//! Keys of prices, and of price files.

use crate::scenario::key::{Expects, Section, key, needed, section};

const PRICE: Expects = Expects::Number(0.0, 1e9);
const TOKENS: Expects = Expects::Count(0, 1_000_000_000);
const FACTOR: Expects = Expects::Number(0.0, 1e3);

/// Prices of a scenario or a profile.
pub(super) static PRICES: Section = section(
    "Prices per million tokens, in any currency.",
    &[
        key("file", Expects::File, "(none)", "Price file, in place of the prices below."),
        key("model", Expects::Text, "(the only one)", "Model in the price file, or else in the built-in table."),
        key(
            "cache_lifetime",
            Expects::OneOf(&[("5m", "the standard price"), ("1h", "the one-hour price")]),
            "(5m; for a model, 1h if the cache lasts longer than that)",
            "Lifetime for which cache writes are billed. A tool loop's cache expires then too, unless your own profile sets `tool_loop.cache_lifetime`.",
        ),
        key("input", PRICE, "0", "Input tokens."),
        key("cache_write", PRICE, "(as input)", "Input tokens written to the cache."),
        key("cached_input", PRICE, "(as input)", "Input tokens read from the cache."),
        key("output", PRICE, "0", "Output tokens."),
        key("cache_min_tokens", TOKENS, "(that of the model; else 0)", "Shortest prompt that is cached."),
        key("tiers", Expects::ListOf(&Expects::Section(&TIER)), "(none)", "Prices of calls with long prompts."),
    ],
);

/// Price file.
pub static PRICE_FILE: Section = section(
    "Prices by model.",
    &[
        key("about", Expects::Text, "(nothing)", "Description, such as the source of the prices."),
        key("date", Expects::Text, "(nothing)", "Day on which they were read."),
        needed("models", Expects::MapOf("the name of a model, or its beginning", &MODEL_PRICES), "Prices by model."),
    ],
);

pub(super) static MODEL_PRICES: Expects = Expects::Section(&LISTED);

static LISTED: Section = section(
    "Prices of a model per million tokens.",
    &[
        needed("input", PRICE, "Input tokens."),
        key("cache_write", PRICE, "(as input)", "Input tokens written to the cache."),
        key("cached_input", PRICE, "(as input)", "Input tokens read from the cache."),
        needed("output", PRICE, "Output tokens."),
        key("cache_write_1h", PRICE, "(twice the input)", "Input tokens written to the cache for one hour."),
        key("cache_min_tokens", TOKENS, "0", "Shortest prompt that is cached."),
        key(
            "fast",
            Expects::Number(1.0, 1e3),
            "(unknown)",
            "Factor on all prices for recorded calls in fast mode or the priority tier.",
        ),
        key("flex", FACTOR, "(unknown)", "The same for the flex tier."),
        key("batch", FACTOR, "(unknown)", "The same for the batch tier."),
        key("reasoning", PRICE, "(as output)", "Recorded output tokens that are reasoning."),
        key("audio_input", PRICE, "(as input)", "Recorded input tokens that are audio."),
        key("audio_output", PRICE, "(as output)", "Recorded output tokens that are audio."),
        key("api_only", Expects::Bool, "false", "True if calls to a local server, such as Ollama, have no price."),
        key("tiers", Expects::ListOf(&Expects::Section(&TIER)), "(none)", "Prices of calls with long prompts."),
    ],
);

static TIER: Section = section(
    "Prices of all tokens of a call whose prompt exceeds a size.",
    &[
        needed("above", Expects::Count(1, 1_000_000_000), "Size of the prompt in tokens, including cached ones."),
        needed("input", PRICE, "Input tokens."),
        key("cache_write", PRICE, "(scaled like input)", "Input tokens written to the cache."),
        key("cache_write_1h", PRICE, "(scaled like input)", "Input tokens written to the cache for one hour."),
        key("cached_input", PRICE, "(scaled like input)", "Input tokens read from the cache."),
        key("output", PRICE, "(the base price)", "Output tokens."),
        key("reasoning", PRICE, "(scaled like output)", "Recorded output tokens that are reasoning."),
    ],
);
