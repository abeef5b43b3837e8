//! Crashes, their detection, and the reactions to them.

use crate::engine::Time;
use crate::team::failure::{CircuitBreaker, FailureDetector};
use crate::team::settings::settings;

settings! {
    /// The section `failure`. The default detects nothing: the work of a crashed agent waits for its return.
    #[derive(Clone, Default, PartialEq)]
    pub(crate) struct FailureSpec {
        /// Crashes at fixed times. Random ones have a rate in each profile.
        pub(crate) crashes: Vec<ScriptedCrash>,
        pub(crate) detector: Option<FailureDetector>,
        /// The tasks of a suspected agent are given to others.
        pub(crate) reassign: bool,
        /// Another agent takes over from a suspected lead.
        pub(crate) failover: bool,
        /// The multiple of a step's expected time after which a free agent makes a second attempt.
        pub(crate) hedge: Option<f64>,
        pub(crate) checkpoint: Checkpointing,
        pub(crate) breaker: Option<CircuitBreaker>,
    }
}

settings! {
    /// Checkpoints of a step, from which a later attempt continues.
    #[derive(Clone, Copy, Default, PartialEq)]
    pub(crate) struct Checkpointing {
        /// `None`: no checkpoints are written.
        pub(crate) every: Option<Time>,
        /// The time that writing one takes.
        pub(crate) cost: Time,
    }
}

settings! {
    /// A crash at a fixed time.
    #[derive(Clone, Copy, Default, PartialEq)]
    pub(crate) struct ScriptedCrash {
        pub(crate) agent: u32,
        pub(crate) at: Time,
        /// How long the agent stays offline. `None` leaves that to its profile.
        pub(crate) recovery: Option<Time>,
    }
}
