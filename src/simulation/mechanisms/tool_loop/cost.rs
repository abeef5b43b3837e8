//! The time and tokens of a step, in the simulator's units.

use crate::engine::Time;
use crate::team::tool_loop::LoopUsage;

/// What a step, or an extension of one, takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cost {
    pub(crate) time: Time,
    /// Part of `time` that a working step spends on starting up and reporting.
    pub(crate) coordination: Time,
    pub(crate) calls: u32,
    /// All input tokens, including `cached` and `written`.
    pub(crate) input: u32,
    pub(crate) cached: u32,
    pub(crate) written: u32,
    pub(crate) output: u32,
}

impl From<LoopUsage> for Cost {
    fn from(usage: LoopUsage) -> Cost {
        let [input, cached, written, output] =
            [usage.input, usage.cached, usage.written, usage.output].map(|tokens| tokens.round() as u32);
        let cached = cached.min(input);
        let (time, written) = (Time::from_secs(usage.seconds), written.min(input - cached));
        Cost { time, calls: usage.calls, input, cached, written, output, ..Cost::default() }
    }
}
