//! What all runs of a rehearsal share.

use std::ffi::OsString;
use std::sync::Arc;

use super::providers::ProviderHosts;
use super::proxy::{Gateway, NetworkPolicy, Routes};
use super::steering::Probes;
use super::timekeeper::Timekeeper;
use super::working_copy::CopyPlan;
use crate::clock::Jumps;
use crate::launch::Catalogue;
use crate::stand_in::Replies;

pub struct Settings {
    /// The command, with its placeholders.
    pub words: Vec<OsString>,
    /// A digest of the command as it was typed.
    pub program: u64,
    /// False if the command runs as it is, and so stands for the recorded one.
    pub has_sizes: bool,
    /// A line of the shell that runs before each run.
    pub prepare: Option<String>,
    pub replies: Arc<Replies>,
    pub catalogue: Catalogue,
    pub copy_plan: CopyPlan,
    /// How the program's tools reach other machines. Without it, they cannot.
    pub routes: Option<Routes>,
    pub jumps: Jumps,
    /// The most runs that may be under way at once.
    pub threads: usize,
    /// True if each run is made twice, and compared.
    pub verifies: bool,
    /// Returns true once the user has asked to stop.
    pub is_interrupted: fn() -> bool,
}

/// The settings, and what the runs learn from each other.
pub(super) struct Shared {
    pub(super) settings: Settings,
    pub(super) network: Arc<NetworkPolicy>,
    pub(super) timekeeper: Timekeeper,
    pub(super) probes: Probes,
}

impl Shared {
    pub(super) fn new(mut settings: Settings) -> Shared {
        let timekeeper = Timekeeper::new(settings.jumps, settings.routes.is_some());
        let providers = Arc::new(ProviderHosts::from_environment());
        let gateways = Gateway::find_all(&settings.replies.index);
        let network = Arc::new(NetworkPolicy { providers, routes: settings.routes.take(), gateways });
        Shared { settings, network, timekeeper, probes: Probes::default() }
    }

    /// Returns true if a run cannot meet another one through files or other machines.
    pub(super) fn isolates_runs(&self) -> bool {
        !self.settings.copy_plan.allows_real_writes() && self.network.routes.is_none()
    }
}
