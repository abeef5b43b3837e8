//! The connections of a run that went nowhere.

use std::collections::{BTreeMap, BTreeSet};

use crate::runner::providers::ProviderHosts;

/// The connections that were refused.
#[derive(Clone, Default)]
pub struct Refusals {
    /// The hosts of providers, and those that were asked for a model.
    pub models: BTreeSet<String>,
    /// The number of connections to each other host.
    pub others: BTreeMap<String, usize>,
    /// The servers that were allowed, but could not be reached.
    pub unreachable: BTreeSet<String>,
}

impl Refusals {
    pub(in crate::runner) fn add(&mut self, host: &str, connections: usize) {
        *self.others.entry(host.to_owned()).or_default() += connections;
    }

    /// Moves the hosts of models out of the others. A later call may have shown that a refused host is one.
    pub(in crate::runner) fn separate_models(&mut self, providers: &ProviderHosts) {
        self.models.extend(self.others.keys().filter(|host| providers.contains(host)).cloned());
        self.others.retain(|host, _| !self.models.contains(host));
    }
}
