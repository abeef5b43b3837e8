//! Conversions between the released [`Scenario`] and the private [`Spec`].
//!
//! This file names only the settings for which [`Mechanisms`] has a field. All others stay in the remaining [`Rules`],
//! which are attached to the scenario as a whole, so a new setting needs no change here.

use std::mem::{replace, take};
use std::sync::Arc;

use crate::simulation::scenario::Scenario;
use crate::spec::{AgentModel, Disruption, NetworkSpec, Rules, Severed, Spec};
use crate::team::{FailureHandling, Mechanisms, Network, Partition, Provider};

impl<'s> Spec<'s> {
    /// Converts a scenario. Call this once per scenario, not once per run.
    pub fn of(scenario: &'s Scenario) -> Spec<'s> {
        let (attached_rules, architecture) = scenario.detach();
        let mut rules = attached_rules.cloned().unwrap_or_default();
        rules.join(&scenario.mechanisms);

        // A scenario does not store `AgentModel::Learned`. It follows from a profile that has a learned policy.
        let has_learned_policy = || scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some());
        if rules.agent_model == AgentModel::Call && has_learned_policy() {
            rules.agent_model = AgentModel::Learned;
        }

        // If a pool of agents serves a workflow's requests, the pool replaces the scenario's team.
        let request_pool = attached_rules.and_then(Rules::pool);
        let team = match request_pool {
            Some(pool) => &pool.agents[..],
            None => &scenario.team[..],
        };

        Spec {
            graph: &scenario.graph,
            graphs: scenario.graphs.as_deref(),
            parallel_fraction: scenario.parallel_fraction,
            team,
            architecture: &**architecture,
            architecture_name: &scenario.architecture_name,
            pacing: scenario.pacing,
            consistency: scenario.consistency,
            dependency_check: scenario.dependency_check,
            resources: &scenario.resources,
            rules: Arc::new(rules),
            limits: scenario.limits,
            prices: scenario.prices,
            seed: scenario.seed,
        }
    }
}

impl Scenario {
    /// Returns the scenario with these settings of the mechanisms.
    #[doc(hidden)]
    pub fn with_rules(self, rules: Rules) -> Scenario {
        let (mechanisms, remaining_rules) = rules.split();
        Scenario { mechanisms, ..self }.attach(remaining_rules)
    }
}

impl Rules {
    /// Returns the settings that have a public field, and the rules with those settings reset to their defaults.
    pub fn split(mut self) -> (Mechanisms, Rules) {
        // `Spec::of` derives `Learned` from the profiles, so it need not be stored.
        if self.agent_model == AgentModel::Learned {
            self.agent_model = AgentModel::Call;
        }

        let failure = &mut self.failure;
        let provider = &mut self.provider;
        let mechanisms = Mechanisms {
            network: split_network(&mut self.network),
            knowledge: take(&mut self.knowledge),
            failure: FailureHandling {
                detector: failure.detector.take(),
                reassign: take(&mut failure.reassign),
                failover: take(&mut failure.failover),
                hedge: failure.hedge.take(),
                checkpoint: failure.checkpoint.every.take(),
                breaker: failure.breaker.take(),
            },
            provider: Provider {
                limits: take(&mut provider.limits),
                errors: take(&mut provider.errors),
                retry: take(&mut provider.retry),
            },
            quality: take(&mut self.quality),
            agreement: take(&mut self.agreement),
        };
        (mechanisms, self)
    }

    /// The inverse of [`Rules::split`].
    fn join(&mut self, mechanisms: &Mechanisms) {
        let Mechanisms { network, knowledge, failure, provider, quality, agreement } = mechanisms.clone();
        self.knowledge = knowledge;
        self.quality = quality;
        self.agreement = agreement;
        join_network(&mut self.network, network);

        let FailureHandling { detector, reassign, failover, hedge, checkpoint, breaker } = failure;
        self.failure.detector = detector;
        self.failure.reassign = reassign;
        self.failure.failover = failover;
        self.failure.hedge = hedge;
        self.failure.checkpoint.every = checkpoint;
        self.failure.breaker = breaker;

        let Provider { limits, errors, retry } = provider;
        self.provider.limits = limits;
        self.provider.errors = errors;
        self.provider.retry = retry;
    }
}

/// Moves the settings that [`Network`] has a field for out of `spec`.
fn split_network(spec: &mut NetworkSpec) -> Network {
    let default = NetworkSpec::default();
    let partitions = spec
        .partitions()
        .map(|(disruption, groups)| Partition { from: disruption.from, to: disruption.to, groups: groups.into() })
        .collect();
    // The partitions move to `Network`. It has no field for the other disruptions, so they stay in `spec`.
    spec.disruptions.retain(|disruption| !matches!(disruption.severs, Severed::Groups(_)));
    Network {
        topology: replace(&mut spec.topology, default.topology),
        delay: replace(&mut spec.delay, default.delay),
        loss: take(&mut spec.loss),
        duplicate: take(&mut spec.duplicate),
        reorder: take(&mut spec.reorder),
        delivery: take(&mut spec.delivery),
        order: take(&mut spec.order),
        partitions,
        relays: replace(&mut spec.relays, default.relays),
        resend: replace(&mut spec.resend, default.resend),
    }
}

/// The inverse of [`split_network`].
fn join_network(spec: &mut NetworkSpec, network: Network) {
    let Network { topology, delay, loss, duplicate, reorder, delivery, order, partitions, relays, resend } = network;
    spec.topology = topology;
    spec.delay = delay;
    spec.relays = relays;
    spec.resend = resend;
    spec.loss = loss;
    spec.duplicate = duplicate;
    spec.reorder = reorder;
    spec.delivery = delivery;
    spec.order = order;

    let partitions = partitions.into_iter().map(|partition| Disruption {
        from: partition.from,
        to: partition.to,
        severs: Severed::Groups(partition.groups),
    });
    spec.disruptions.splice(..0, partitions);
}
