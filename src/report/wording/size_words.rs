//! The words for sizes, for each kind of job.

pub(crate) struct SizeWords {
    /// The title of a column or an axis of sizes.
    pub(crate) sizes: &'static str,
    /// The plural of a size, as in "three team sizes".
    pub(crate) several_sizes: &'static str,
    /// One unit of size.
    pub(crate) unit: &'static str,
    /// One of the candidates that are compared.
    pub(crate) candidate: &'static str,
    /// The thing that has a size.
    pub(crate) group: &'static str,
    /// The words before the number in a size.
    pub(crate) of_size: &'static str,
    /// The size 1.
    pub(crate) smallest: &'static str,
    /// The start of a sentence that compares larger sizes.
    pub(crate) more_are: &'static str,
    /// The same, before "not".
    pub(crate) more_do: &'static str,
    /// The same, without a verb.
    pub(crate) more: &'static str,
    /// Refers back to a size that is also the recorded one.
    pub(crate) recorded_size: &'static str,
    /// The parts of the work that can run at once.
    pub(crate) parts: &'static str,
}

pub(super) const TEAM: SizeWords = SizeWords {
    sizes: "agents",
    several_sizes: "team sizes",
    unit: "agent",
    candidate: "team",
    group: "team",
    of_size: "a team of",
    smallest: "one agent",
    more_are: "More agents are",
    more_do: "More agents do",
    more: "More agents",
    recorded_size: "the recorded number",
    parts: "tasks",
};

pub(super) const WORKFLOW: SizeWords = SizeWords {
    sizes: "concurrency",
    several_sizes: "concurrencies",
    unit: "slot",
    candidate: "concurrency",
    group: "concurrency",
    of_size: "a concurrency of",
    smallest: "a concurrency of 1",
    more_are: "A higher concurrency is",
    more_do: "A higher concurrency does",
    more: "More concurrency",
    recorded_size: "the recorded one",
    parts: "steps",
};

pub(super) const POOL: SizeWords = SizeWords {
    sizes: "workers",
    several_sizes: "pool sizes",
    unit: "worker",
    candidate: "number of workers",
    group: "pool",
    of_size: "a pool of",
    smallest: "one worker",
    more_are: "More workers are",
    more_do: "More workers do",
    more: "More workers",
    recorded_size: "the recorded number",
    parts: "tasks",
};
