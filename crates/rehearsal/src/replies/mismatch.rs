//! Why a call has no reply.

/// A call without a reply, and how it differs from the nearest recorded calls.
#[derive(Clone, Debug, PartialEq)]
pub struct Mismatch {
    pub endpoint: String,
    /// Empty if the request names none.
    pub model: String,
    /// The nearest recorded step. Format 1 has none.
    pub step: Option<String>,
    /// Empty if format 1 cannot tell.
    pub differences: Vec<Difference>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Difference {
    Endpoint {
        recorded: String,
    },
    /// The recorded model is unknown in format 1.
    Model {
        recorded: Option<String>,
    },
    ToolCount {
        recorded: usize,
        now: usize,
    },
    /// The names or the fields of the tools.
    Tools,
    /// The fields of the schema.
    Schema,
    /// Any other setting, by its name in snake case.
    Setting(String),
    /// A recorded reply was cut off at another cap, so its full length is unknown.
    CapWasReached,
    /// A recorded reply has more tokens than the request allows.
    CapTooLow {
        cap: u32,
        tokens: u32,
    },
    /// Every reply picks an agent, a tool or a value that the request does not offer. This is one of them.
    AbsentName(String),
}
