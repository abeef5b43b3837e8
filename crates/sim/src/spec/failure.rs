//! Crashes, their detection, and the reactions to them.

use crate::engine::Time;
use crate::team::failure::{CircuitBreaker, FailureDetector};
use crate::team::settings::settings;

settings! {
    /// The section `failure`. The default detects nothing: the work of a crashed agent waits for its return.
    #[derive(Clone, Default, PartialEq)]
    #[doc(hidden)]
    pub struct FailureSpec {
        /// Crashes at fixed times. Random ones have a rate in each profile.
        pub crashes: Vec<ScriptedCrash>,
        pub detector: Option<FailureDetector>,
        /// The tasks of a suspected agent are given to others.
        pub reassign: bool,
        /// Another agent takes over from a suspected lead.
        pub failover: bool,
        /// The multiple of a step's expected time after which a free agent makes a second attempt.
        pub hedge: Option<f64>,
        pub checkpoint: Checkpointing,
        pub breaker: Option<CircuitBreaker>,
    }
}

settings! {
    /// Checkpoints of a step, from which a later attempt continues.
    #[derive(Clone, Copy, Default, PartialEq)]
    #[doc(hidden)]
    pub struct Checkpointing {
        /// `None`: no checkpoints are written.
        pub every: Option<Time>,
        /// The time that writing one takes.
        pub cost: Time,
    }
}

settings! {
    /// A crash at a fixed time.
    #[derive(Clone, Copy, Default, PartialEq)]
    #[doc(hidden)]
    pub struct ScriptedCrash {
        pub agent: u32,
        pub at: Time,
        /// How long the agent stays offline. `None` leaves that to its profile.
        pub recovery: Option<Time>,
    }
}
