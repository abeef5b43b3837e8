//! Keys of the provider of the models: rate limits, failures of calls, retries.

use crate::problem::quantity::Unit;
use crate::scenario::keys::key::{Expects, Section, key, needed, section};

/// Most attempts of a call.
const MAX_ATTEMPTS: u64 = 1_000;

pub(super) const RATE_LIMITS: Expects =
    Expects::ListOf(&Expects::Either(&[Expects::Section(&RATE), Expects::Section(&QUOTA)]));

static RATE: Section = section(
    "Rate limit of the provider: a token bucket.",
    &[
        key("requests_per_minute", Expects::Count(1, u64::MAX), "(no limit)", "Calls a minute."),
        key(
            "tokens_per_minute",
            Expects::Tokens,
            "(no limit)",
            "Input and output tokens per minute, counted together.",
        ),
        key(
            "input_tokens_per_minute",
            Expects::Tokens,
            "(no limit)",
            "Input tokens per minute, including cache writes.",
        ),
        key("output_tokens_per_minute", Expects::Tokens, "(no limit)", "Output tokens per minute."),
        key("counts_cached", Expects::Bool, "false", COUNTS_CACHED),
        key("burst", Expects::Count(1, u64::MAX), "(those of a minute)", "Calls that may come at once."),
        key("model", Expects::Text, MODEL.0, MODEL.1),
        key("scope", SCOPE, "team", "Calls that share the limit."),
        key("when_limited", WHEN_LIMITED, "error", "Reaction to a call over the limit."),
    ],
);

static QUOTA: Section = section(
    "Quota of a window, such as a five-hour limit. A window begins with the first call after the last one.",
    &[
        needed("tokens", Expects::Tokens, "Tokens of a window, counted as those a minute."),
        needed("every", Expects::Duration, "Length of a window."),
        key("counts_cached", Expects::Bool, "false", COUNTS_CACHED),
        key("model", Expects::Text, MODEL.0, MODEL.1),
        key("scope", SCOPE, "team", "Calls that share the quota."),
        key("when_limited", WHEN_LIMITED, "wait", "Reaction to a call over the quota."),
    ],
);

const COUNTS_CACHED: &str = "With true, input that is read from the prompt cache counts too, as at OpenAI.";
const MODEL: (&str, &str) = ("any", "Profile whose calls are counted, or any.");

const SCOPE: Expects =
    Expects::OneOf(&[("team", "those of the whole team: one account"), ("agent", "those of each agent")]);

const WHEN_LIMITED: Expects = Expects::OneOf(&[
    ("error", "the provider refuses the call (429), and the client retries"),
    ("wait", "the client holds the call back until it passes, in order of arrival"),
]);

/// Failures of calls.
pub(super) static API_ERRORS: Section = section(
    "Failures of calls to the provider.",
    &[
        key("rate", Expects::Probability, "0", "Probability that a call fails at once."),
        key("timeout_rate", Expects::Probability, "0", "Probability that a call is never answered."),
        key("timeout", Expects::Duration, "60s", "Time after which a call without an answer is abandoned."),
        key("outage", Expects::Section(&OUTAGE), "(none)", "Times at which every call of the team fails."),
    ],
);

static OUTAGE: Section = section(
    "Times at which every call of the team fails, also those under way at its start.",
    &[
        needed("every", Expects::Dist(Unit::Seconds), "Time from the end of an outage, or the start, to the next one."),
        needed("lasts", Expects::Dist(Unit::Seconds), "Length of an outage."),
    ],
);

/// Retries of failed calls.
pub(super) static RETRY: Section = section(
    "Retries of failed calls.",
    &[
        key("attempts", Expects::Count(1, MAX_ATTEMPTS), "3", "Attempts of a call, the first included."),
        key("backoff", Expects::Backoff, "exponential(1s, 60s)", "Pause before each retry."),
        key("jitter", JITTER, "full", "Random part of the pause."),
        key("budget", Expects::Proportion, "1", "Most retries in proportion to the calls; no limit at 1."),
    ],
);

const JITTER: Expects = Expects::OneOf(&[
    ("full", "a uniform draw between 0 and the back-off"),
    ("equal", "half of the back-off is drawn"),
    ("none", "none: calls that failed together come back together"),
]);
