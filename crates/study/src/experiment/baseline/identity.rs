//! Identity of a scenario: fingerprints of everything that affects a run.
//!
//! Fingerprints are made of the resolved values, so the order of keys and axes, comments, units, names of profiles, and
//! whether tasks are listed or generated do not matter. Every struct is destructured in full: a new field does not
//! compile until its effect on runs has been decided.

use std::sync::Arc;

use crate::engine::{Digest, Dist, Time};
use crate::experiment::baseline::hashed_text::{policy_text, settings_texts};
use crate::simulation::Scenario;
use crate::spec::{DependencyCheck, GraphSource, Limits, Pacing, Spec};
use crate::team::profile::{Batching, Fallibility, ReadingSpeed, SpreadOf, Tokens, Variation};
use crate::team::{
    Agent, BatchSize, Blocks, Consistency, Latency, LockHeld, LockOrder, Locking, MergeConflict, Prices, Profile,
    Resource, Role, WhenLocked,
};
use crate::workload::{RecordedCost, Task, TaskGraph};

/// Fingerprints of a scenario, or of all points of one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Identity {
    /// Fingerprint of the tasks.
    pub work: Digest,
    /// Fingerprint of the team.
    pub team: Digest,
    /// Fingerprint of architecture, pacing, consistency, resources, limits, prices.
    pub rules: Digest,
}

impl Identity {
    /// Combines the three fingerprints.
    pub fn whole(&self) -> Digest {
        let mut digest = Digest::default();
        digest.add_all([self.work.value(), self.team.value(), self.rules.value()]);
        digest
    }

    /// Combines the fingerprints of all points, independent of their order.
    pub fn from_points<'a>(points: &(impl Iterator<Item = &'a Identity> + Clone)) -> Identity {
        Identity {
            work: combine_unordered(points.clone().map(|point| point.work)),
            team: combine_unordered(points.clone().map(|point| point.team)),
            rules: combine_unordered(points.clone().map(|point| point.rules)),
        }
    }
}

fn combine_unordered(digests: impl Iterator<Item = Digest>) -> Digest {
    let mut values: Vec<u64> = digests.map(Digest::value).collect();
    values.sort_unstable();

    let mut combined = Digest::default();
    for value in values {
        combined.add(value);
    }
    combined
}

/// Computes fingerprints. The last graph and the last profile are cached, because many points of a sweep share them.
#[derive(Default)]
pub(super) struct Identifier {
    graph: Option<(Arc<TaskGraph>, Digest)>,
    profile: Option<(Arc<Profile>, Digest)>,
}

impl Identifier {
    /// Computes the fingerprints of a scenario; `protocol` is its architecture with all parameters.
    pub(super) fn identify(&mut self, scenario: &Scenario, protocol: &str) -> Identity {
        let Spec {
            graph,
            graphs,
            team,
            pacing,
            consistency,
            dependency_check,
            resources,
            limits,
            prices,
            // Added by `settings_texts`.
            rules: _,
            // Contained in `protocol`.
            architecture: _,
            architecture_name: _,
            // Origin of the workload, and the seed, which a baseline records separately.
            parallel_fraction: _,
            seed: _,
        } = Spec::of(scenario);

        let mut rules = FingerprintBuilder::default();
        rules.text(protocol);
        // If graphs are drawn at random, the seed and `graph` (the draw of replication 0) identify their source.
        rules.number(u64::from(graphs.is_some()));
        // If tasks are discovered during a run, one drawn graph does not show the probabilities of the discoveries.
        if let Some(text) = graphs.and_then(GraphSource::identity) {
            rules.text(&text);
        }

        rules.run_conditions(pacing, consistency, graph, dependency_check, &limits, &prices);
        rules.number(resources.len() as u64);
        for resource in resources {
            rules.resource(resource);
        }
        for text in settings_texts(scenario) {
            rules.text(&text);
        }

        Identity { work: self.graph(graph), team: self.team(team), rules: rules.digest }
    }

    fn graph(&mut self, graph: &Arc<TaskGraph>) -> Digest {
        if let Some((cached, digest)) = &self.graph
            && Arc::ptr_eq(cached, graph)
        {
            return *digest;
        }

        let mut fingerprint = FingerprintBuilder::default();
        fingerprint.number(graph.len() as u64);
        fingerprint.real(graph.reference_size());
        for task in graph.tasks() {
            fingerprint.task(task, graph);
        }
        if let Some(script) = graph.script() {
            fingerprint.text(&script.identity());
        }
        self.graph = Some((graph.clone(), fingerprint.digest));
        fingerprint.digest
    }

    fn team(&mut self, team: &[Agent]) -> Digest {
        let mut fingerprint = FingerprintBuilder::default();
        fingerprint.number(team.len() as u64);
        for Agent { name: _, role, profile, skills } in team {
            fingerprint.number(u64::from(*role == Role::Lead));
            let digest = self.profile(profile);
            fingerprint.number(digest.value());
            fingerprint.number(skills.len() as u64);
            for skill in skills {
                fingerprint.text(skill);
            }
        }
        fingerprint.digest
    }

    fn profile(&mut self, profile: &Arc<Profile>) -> Digest {
        if let Some((cached, digest)) = &self.profile
            && Arc::ptr_eq(cached, profile)
        {
            return *digest;
        }

        let mut fingerprint = FingerprintBuilder::default();
        fingerprint.profile(profile);
        self.profile = Some((profile.clone(), fingerprint.digest));
        fingerprint.digest
    }
}

/// A fingerprint under construction. Each method adds one kind of value. An enum adds a number that identifies its
/// variant, followed by its fields. Baselines store the result, so these numbers and their order must not change.
#[derive(Default)]
struct FingerprintBuilder {
    digest: Digest,
}

impl FingerprintBuilder {
    fn number(&mut self, number: u64) {
        self.digest.add(number);
    }

    /// Adds two numbers of at most 32 bits as the upper and the lower half of one number.
    fn two_halves(&mut self, upper: u64, lower: u64) {
        self.number((upper << 32) | lower);
    }

    fn real(&mut self, value: f64) {
        // 0.0 and -0.0 must have the same fingerprint.
        self.digest.add(if value == 0.0 { 0 } else { value.to_bits() });
    }

    fn reals<const N: usize>(&mut self, values: [f64; N]) {
        for value in values {
            self.real(value);
        }
    }

    fn text(&mut self, text: &str) {
        self.digest.add_text(text);
    }

    fn time(&mut self, time: Option<Time>) {
        self.number(time.map_or(u64::MAX, Time::as_us));
    }

    fn dist(&mut self, dist: &Dist) {
        match dist {
            Dist::Constant(value) => {
                self.number(0);
                self.real(*value);
            }
            Dist::Uniform { low, high } => {
                self.number(1);
                self.reals([*low, *high]);
            }
            Dist::Exponential { mean } => {
                self.number(2);
                self.real(*mean);
            }
            Dist::Lognormal { mu, sigma } => {
                self.number(3);
                self.reals([*mu, *sigma]);
            }
            Dist::Gamma { shape, scale } => {
                self.number(4);
                self.reals([*shape, *scale]);
            }
            Dist::Weibull { shape, scale } => {
                self.number(5);
                self.reals([*shape, *scale]);
            }
            Dist::Empirical(values) => {
                self.number(6);
                self.number(values.len() as u64);
                for value in values {
                    self.real(*value);
                }
            }
        }
    }

    fn optional_dist(&mut self, dist: Option<&Dist>) {
        self.number(u64::from(dist.is_some()));
        if let Some(dist) = dist {
            self.dist(dist);
        }
    }

    fn task(&mut self, task: &Task, graph: &TaskGraph) {
        // Three fields are left out. `key` is the hash of the id, and `dependents` follows from the dependencies.
        // `listed` matters only for locks that are taken in the listed order, and `consistency` adds it in that case.
        let Task {
            id,
            key: _,
            size,
            depends_on,
            discovered_by,
            found_late,
            refused,
            dependents: _,
            reads,
            writes,
            listed: _,
            skill,
            priority,
            release,
            recorded,
        } = task;

        self.text(id);
        self.real(*size);
        self.number(*priority as u64);
        self.time(Some(*release));

        self.number(depends_on.len() as u64);
        for &other in depends_on {
            self.number(u64::from(other));
        }
        for artifacts in [reads, writes] {
            self.number(artifacts.len() as u64);
            for artifact in artifacts {
                self.text(graph.artifacts().get(artifact.index()).map_or("", String::as_str));
            }
        }

        let skill = skill.and_then(|skill| graph.skills().get(skill as usize));
        self.text(skill.map_or("", String::as_str));
        let RecordedCost { time, input_tokens, output_tokens } = recorded.unwrap_or_default();
        self.number(u64::from(recorded.is_some()));
        self.time(Some(time));
        self.two_halves(u64::from(input_tokens), u64::from(output_tokens));

        // Only work that is discovered during a run adds these fields.
        if task.unfolds() {
            self.number(discovered_by.map_or(u64::MAX, u64::from));
            self.two_halves(u64::from(*refused), found_late.len() as u64);
            for &dependency in found_late {
                self.number(u64::from(dependency));
            }
        }
    }

    fn profile(&mut self, profile: &Profile) {
        let Profile {
            name: _,
            latency,
            spread,
            reading,
            variation,
            tool,
            tokens,
            batching,
            fallibility,
            prices,
            learned_policy,
            learned: _,
            // They follow from the model, whose usual prices are enough to identify it.
            surcharges: _,
            // Added by `settings_texts`.
            conflict_cost: _,
            cache_min_tokens: _,
        } = profile;

        // Added only if set, so that the default does not affect the fingerprint.
        if let Some(Prices { input, cache_write, cached_input, output }) = *prices {
            self.reals([input, cache_write, cached_input, output]);
        }

        match latency {
            Latency::Tokens { ttft, tokens_per_second } => {
                self.number(0);
                self.reals([*ttft, *tokens_per_second]);
            }
            Latency::Recorded => self.number(1),
            Latency::PerTask { task, idle } => {
                self.number(2);
                self.dist(task);
                self.dist(idle);
            }
        }

        self.number(u64::from(*spread == SpreadOf::Attempt));
        let ReadingSpeed { input, cached } = *reading;
        self.reals([input, cached]);
        let Variation { run, agent, round, call } = *variation;
        self.reals([run, agent, round, call]);
        self.optional_dist(tool.as_ref());

        self.tokens(tokens);
        let Batching { tasks, unowned, ahead } = batching;
        self.batch(tasks);
        self.batch(unowned);
        self.real(*ahead);
        self.fallibility(fallibility);

        if let Some(learned_policy) = learned_policy {
            self.text(&policy_text(learned_policy));
        }
    }

    fn tokens(&mut self, tokens: &Tokens) {
        let Tokens {
            system,
            board_per_task,
            per_message,
            briefing,
            reads_dependencies,
            per_artifact,
            history_limit,
            verbosity,
            overhead,
            cached_share,
            cache_lifetime,
        } = *tokens;

        for count in [system, board_per_task, per_message, briefing, history_limit, overhead] {
            self.number(u64::from(count));
        }
        self.number(u64::from(reads_dependencies));
        self.time(cache_lifetime);
        self.reals([verbosity, cached_share]);
        // Added only if set, so that the default does not affect the fingerprint.
        if per_artifact > 0 {
            self.text("per_artifact");
            self.number(u64::from(per_artifact));
        }
    }

    fn batch(&mut self, batch: &BatchSize) {
        match batch {
            BatchSize::Fixed(tasks) => {
                self.number(0);
                self.number(u64::from(*tasks));
            }
            BatchSize::All => self.number(1),
            BatchSize::Drawn(dist) => {
                self.number(2);
                self.dist(dist);
            }
            BatchSize::Guided => self.number(3),
        }
    }

    fn fallibility(&mut self, fallibility: &Fallibility) {
        let Fallibility {
            error_rate,
            detection,
            conflict_probability,
            premature_completion,
            no_progress,
            orphan_rate,
            lease,
            crash_rate,
            recovery,
            half_crash,
            duplicate_spawn,
            stall_rate,
            stall,
            omission,
            equivocation,
        } = fallibility;

        self.reals([*error_rate, *detection, *conflict_probability, *premature_completion, *no_progress]);
        self.reals([*orphan_rate, *crash_rate, *stall_rate]);
        self.time(*lease);
        self.dist(recovery);
        self.dist(stall);

        // Added only if set, so that the defaults of these keys do not affect the fingerprint.
        if *half_crash > 0.0 || *duplicate_spawn > 0.0 {
            self.reals([*half_crash, *duplicate_spawn]);
        }
        // Added only if set, so that the defaults of these keys do not affect the fingerprint.
        if *omission > 0.0 || *equivocation > 0.0 {
            self.reals([*omission, *equivocation]);
        }
    }

    /// Adds the conditions under which a team works: pacing, consistency, the check of dependencies, limits and prices.
    fn run_conditions(
        &mut self,
        pacing: Pacing,
        consistency: Consistency,
        graph: &TaskGraph,
        dependency_check: DependencyCheck,
        limits: &Limits,
        prices: &Prices,
    ) {
        self.number(match pacing {
            Pacing::Async => 0,
            Pacing::Rounds { idle_calls: false } => 1,
            Pacing::Rounds { idle_calls: true } => 2,
        });
        self.consistency(consistency, graph);
        self.number(match dependency_check {
            DependencyCheck::Claim => 0,
            DependencyCheck::Complete => 1,
            DependencyCheck::None => 2,
        });

        let Limits { rounds, time, tokens, cost, calls } = *limits;
        // `u64::MAX` stands for a run without a time limit.
        let time = if time < Time::LONGEST { time.as_us() } else { u64::MAX };
        for limit in [u64::from(rounds), time, tokens, calls] {
            self.number(limit);
        }
        // An infinite cost means that there is no limit, which adds nothing to the fingerprint.
        if cost < f64::INFINITY {
            self.real(cost);
        }

        let Prices { input, cache_write, cached_input, output } = *prices;
        self.reals([input, cache_write, cached_input, output]);
    }

    fn consistency(&mut self, consistency: Consistency, graph: &TaskGraph) {
        match consistency {
            Consistency::LastWriterWins => self.number(0),
            Consistency::Lock(Locking { held, when_locked }) => {
                self.number(1);
                // `Write` holds a fraction of a call, which is never negative. Negative numbers can therefore identify
                // the other variants: -1 for `Call`, and -2 downwards for the lock orders of `Incremental`.
                match held {
                    LockHeld::Write(part) => self.real(part),
                    LockHeld::Call => self.real(-1.0),
                    LockHeld::Incremental { order, release_after } => {
                        self.real(-2.0 - f64::from(order as u8));
                        self.time(release_after);
                        if order == LockOrder::Listed {
                            for &artifact in graph.tasks().iter().flat_map(Task::writes_as_listed) {
                                self.number(u64::from(artifact));
                            }
                        }
                    }
                }
                self.number(u64::from(when_locked == WhenLocked::Wait));
            }
            Consistency::Optimistic => self.number(2),
            Consistency::Advisory { repair } => {
                self.number(3);
                self.real(repair);
            }
            Consistency::Crdt => self.number(4),
            Consistency::Lease { length, renew } => {
                self.number(if renew { 6 } else { 5 });
                self.time(Some(length));
            }
            Consistency::Worktree { conflict, resolve } => {
                self.number(7);
                self.real(conflict);
                // The part of a rebase is never negative, so -1 identifies any other way to resolve a conflict.
                self.real(if let MergeConflict::Rebase(part) = resolve { part } else { -1.0 });
            }
            Consistency::Eventual { every } => {
                self.number(8);
                self.time(Some(every));
            }
        }
    }

    fn resource(&mut self, resource: &Resource) {
        let Resource { name, capacity, service, blocks, share } = resource;
        // Draws of a resource are keyed by its name.
        self.text(name);
        self.number(u64::from(*capacity));
        self.optional_dist(service.as_ref());
        self.number(match blocks {
            Blocks::User => 0,
            Blocks::Everyone => 1,
            Blocks::Nobody => 2,
        });
        self.real(*share);
    }
}
