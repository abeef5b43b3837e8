//! Resolves a validated document to a [`Scenario`], and checks combinations of values.
//!
//! A sweep has many points, which often differ only in team size or architecture. The document is therefore read
//! into [`Parts`] first, and [`Parts::scenario`] assembles the scenario of each point.

use std::sync::Arc;

use crate::architecture::{Architecture, Registry};
use crate::engine::Time;
use crate::problem::quantity::{self, Unit};
use crate::problem::{Problem, Problems};
use crate::scenario::checks::mechanism_checks;
use crate::scenario::checks::team_checks;
use crate::scenario::keys::MAX_RESOURCES;
use crate::scenario::logged_load::{LoggedLoad, LoggedTeam};
use crate::scenario::resolver::{Resolver, ScenarioDocument, stem};
use crate::scenario::sections::architecture;
use crate::scenario::sections::coding_team::CodingTeam;
use crate::scenario::sections::consistency;
use crate::scenario::sections::failure;
use crate::scenario::sections::fitted_limits;
use crate::scenario::sections::hard_tasks;
use crate::scenario::sections::prices;
use crate::scenario::sections::profile::ScenarioPrices;
use crate::scenario::sections::provider;
use crate::scenario::sections::quotas;
use crate::scenario::sections::servers;
use crate::scenario::sections::team::TeamTemplate;
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind};
use crate::scenario::work::workload::{self, Workload};
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::scenario::workflow::{RecordedRuns, ResolvedWorkflow};
use crate::simulation::Scenario;
use crate::spec::{DependencyCheck, GraphSource, Limits, Pacing};
use crate::team::{
    Agent, AgentModel, Blocks, Consistency, Mechanisms, Prices, RateLimit, Resource, ServerSpec, TeamPrices,
};
use crate::trace::pool::WorkerPool;
use crate::workload::TaskGraph;

/// The resolved sections of a document. Points of a sweep that differ only in team size or architecture share them.
#[derive(Clone)]
pub(super) struct Parts {
    pub(super) name: String,
    pub(super) seed: u64,
    workload: Workload,
    /// The team as it was read, which points with other prices can share.
    unpriced_team: TeamTemplate,
    team: TeamTemplate,
    architecture: architecture::NamedArchitecture,
    pacing: Pacing,
    consistency: Consistency,
    dependency_check: DependencyCheck,
    resources: Vec<Resource>,
    rules: Mechanisms,
    /// True if the scenario sweeps the number of votes.
    pub(super) sweeps_votes: bool,
    /// True if the document has the key `servers`, which replaces the servers of its profiles.
    has_stated_servers: bool,
    /// True if the document has the key `rate_limits`, which replaces the limits that were fitted to a log.
    has_stated_limits: bool,
    /// The server and the rate limit of `escalation.profile`.
    stronger_log: LoggedLoad,
    coding_team: CodingTeam,
    limits: GivenLimits,
    prices: ScenarioPrices,
}

/// The limits that the document sets. The defaults of the others depend on the workload.
#[derive(Clone, Copy, Default)]
struct GivenLimits {
    rounds: Option<u32>,
    time: Option<Time>,
    tokens: Option<u64>,
    cost: Option<f64>,
    calls: Option<u64>,
}

impl GivenLimits {
    /// Takes the limits that are not given from `defaults`. The default time is also the longest time allowed.
    fn or_defaults(self, defaults: Limits) -> Limits {
        Limits {
            rounds: self.rounds.unwrap_or(defaults.rounds),
            time: self.time.unwrap_or(defaults.time).min(defaults.time),
            tokens: self.tokens.unwrap_or(defaults.tokens),
            cost: self.cost.unwrap_or(defaults.cost),
            calls: self.calls.unwrap_or(defaults.calls),
        }
    }
}

/// The tasks for one team size. They differ between sizes if the workload grows with the team.
struct Work {
    /// The task graph of the first replication, and of all others unless `graph_source` is set.
    graph: Arc<TaskGraph>,
    /// Draws a task graph for each replication, if the workload is random.
    graph_source: Option<Arc<dyn GraphSource>>,
    parallel_fraction: Option<f64>,
}

/// The parts of earlier points, from which the workload and the team can be copied instead of being resolved again.
#[derive(Clone, Copy)]
pub(super) struct ReusableParts<'a> {
    /// The parts of an earlier point with the same workload, and thus the same task graph.
    pub(super) graph: Option<&'a Parts>,
    /// The parts of an earlier point with the same team.
    pub(super) team: Option<&'a Parts>,
    /// The parts of the unchanged file, whose generated tasks or workflow steps are shared if they are equal.
    pub(super) file: &'a Parts,
    /// True if the workload differs from that of `file` at most in the number of a workflow's workers.
    pub(super) changes_only_pool: bool,
    /// True for a point of a sweep of votes, whose own document has no axes.
    pub(super) is_in_sweep_of_votes: bool,
}

/// Resolves the sections of a document.
///
/// `source` includes the settings that the architecture adds, and `given` is the same document without them. `keep` is
/// `None` if there is no earlier point to copy from. `registry` holds the custom architectures. `runs` holds the
/// recorded runs of the workflow, if they have already been read.
pub(super) fn parts(
    source: ScenarioDocument<'_>,
    given: &Node,
    keep: Option<ReusableParts<'_>>,
    (registry, runs): (&Registry, Option<&Arc<RecordedRuns>>),
) -> Result<Parts, Problems> {
    let file_graph = keep.map(|keep| {
        let graph = &*keep.file.workload.graph;
        if keep.changes_only_pool { KnownGraph::OtherPool(graph) } else { KnownGraph::Similar(graph) }
    });
    let mut resolver = Resolver { runs, file_graph, ..Resolver::new(source) };
    let parts = resolver.parts(given, keep, registry);
    let problems = resolver.problems.sorted();
    match parts {
        Some(parts) => problems.or(parts),
        None => Err(problems),
    }
}

fn has_axis_of_votes(root: &Node) -> bool {
    root.key("sweep").is_some_and(|axes| axes.key("agreement.of").or(axes.key("agreement")).is_some())
}

impl Resolver<'_> {
    fn parts(&mut self, given: &Node, keep: Option<ReusableParts<'_>>, registry: &Registry) -> Option<Parts> {
        let root = self.root;
        let text_at = |key: &str| root.key(key).and_then(Node::text);
        let name = text_at("name").map_or_else(|| stem(&self.file).to_owned(), ToOwned::to_owned);
        let seed = root.key("seed").and_then(Node::whole).map_or(1, |seed| seed as u64);

        let unpriced_team = match keep.and_then(|keep| keep.team) {
            Some(parts) => parts.unpriced_team.clone(),
            None => self.team(),
        };
        let workload = self.reuse_or_read_workload(keep, seed);

        let mut resources = self.resources();
        let consistency = self.consistency();
        resources.extend(self.merge_queue());
        let workflow = workload.as_ref().and_then(|workload| workload.workflow.as_ref());
        let prices = self.scenario_prices(&unpriced_team, workflow);
        let task_size = workload.as_ref().map_or(workload::DEFAULT_TASK_SIZE, |work| work.graph.reference_size());
        let recording = workflow.and_then(ResolvedWorkflow::recording).map(Arc::as_ref);
        let mut rules = self.rules(&prices, task_size, recording);
        let is_from_pool = match workflow {
            Some(workflow) => workflow.pool().is_some(),
            None => unpriced_team.logs(u32::MAX).iter().any(|(log, _)| log.rate_limit.is_some()),
        };
        if is_from_pool {
            fitted_limits::wait_by_default(root, &mut rules.provider.limits);
        }

        // Timeouts and attempts are common axes of a handwritten workflow, so an idle `retry` only gets a note there.
        if workload.is_some() && workflow.is_none_or(|workflow| workflow.recording().is_some()) {
            self.refuse_idle_retry();
        }
        self.check_asserts();

        // A single answer is no vote, unless it is compared with votes.
        let sweeps_votes = keep.is_some_and(|keep| keep.is_in_sweep_of_votes) || has_axis_of_votes(given);
        let vote = if sweeps_votes || rules.agreement.of > 1 { given.key("agreement") } else { None };

        let default_architecture = Node::new(NodeKind::Text("self_claim".to_owned()));
        Some(Parts {
            name,
            seed,
            team: unpriced_team.in_scenario(&prices, task_size, vote),
            unpriced_team,
            workload: workload?,
            architecture: architecture::known(root.key("architecture").unwrap_or(&default_architecture), registry)?,
            pacing: pacing(root),
            consistency,
            dependency_check: match text_at("dependency_check") {
                Some("complete") => DependencyCheck::Complete,
                Some("none") => DependencyCheck::None,
                _ => DependencyCheck::Claim,
            },
            resources,
            rules,
            sweeps_votes,
            has_stated_servers: root.key("servers").is_some(),
            has_stated_limits: root.key("rate_limits").is_some(),
            stronger_log: self.stronger_log,
            coding_team: CodingTeam::new(root, given),
            limits: limits(root),
            prices,
        })
    }

    /// Copies the workload of an earlier point if it is scaled in the same way, and otherwise reads the workload.
    fn reuse_or_read_workload(&mut self, keep: Option<ReusableParts<'_>>, seed: u64) -> Option<Workload> {
        let grows_with_team = self.root.key("scaling").and_then(Node::text) == Some("scaled");
        if let Some(earlier) = keep.and_then(|keep| keep.graph)
            && earlier.workload.grows.is_some() == grows_with_team
        {
            return Some(earlier.workload.clone());
        }
        self.workload(seed, keep.map(|keep| &keep.file.workload))
    }

    fn scenario_prices(&mut self, team: &TeamTemplate, workflow: Option<&ResolvedWorkflow>) -> ScenarioPrices {
        let stated = self.root.key("prices").map_or_default(|node| self.prices(node, "prices"));
        let common_cache_seconds = team.common_cache_seconds();
        // The steps of a workflow are billed one by one.
        let applies_tiers = workflow.is_none();
        ScenarioPrices {
            common: stated.of_agent(team.common_profile().billed_prompt(applies_tiers), common_cache_seconds),
            common_cache_seconds,
            applies_tiers,
            stated,
            is_workflow: workflow.is_some(),
            workflow_cache_seconds: workflow.and_then(ResolvedWorkflow::cache_seconds),
        }
    }

    fn rules(&mut self, prices: &ScenarioPrices, task_size: f64, recording: Option<&RecordedRuns>) -> Mechanisms {
        Mechanisms {
            has_warm_up: false,
            // A placeholder: the agent model depends on the team of each point.
            agent_model: AgentModel::default(),
            network: self.network(),
            knowledge: self.knowledge(),
            failure: self.failure(),
            crashes: self.crashes(),
            provider: self.provider(recording),
            quality: self.quality_control(),
            agreement: self.agreement(),
            hard_tasks: self.hard_tasks(prices, task_size),
            // A placeholder too: `adapt_to_team` fills in the pool of agents that serves the requests.
            requests: None,
            racers: None,
            servers: servers::read(self.root),
            panel_correlation: self.panel_correlation(),
        }
    }

    fn resources(&mut self) -> Vec<Resource> {
        let node = self.root.key("resources");
        let entries = node.map_or(&[][..], Node::entries);
        if entries.len() > MAX_RESOURCES {
            let line = node.map_or(0, |node| node.line);
            let message = format!("{} resources", entries.len());
            self.report("out-of-range", line, "resources", message, &format!("at most {MAX_RESOURCES}"));
        }

        let mut resources = Vec::with_capacity(entries.len());
        for (key, node) in entries {
            let service = node.key("service");
            let path = format!("resources.{}.service", key.name);
            resources.push(Resource {
                name: key.name.clone(),
                capacity: node.key("capacity").and_then(Node::integer).unwrap_or(1),
                service: service.map(|service| self.dist(service, Unit::Seconds, &path)),
                blocks: self.blocks(&key.name, node),
                share: node.key("share").and_then(Node::number).unwrap_or(1.0),
            });
        }
        resources
    }

    /// Reads who has to wait while the resource `name` is in use.
    fn blocks(&mut self, name: &str, node: &Node) -> Blocks {
        let Some(given) = node.key("blocks") else { return Blocks::User };
        let blocks = match given.text() {
            Some("everyone") => Blocks::Everyone,
            Some("nobody") => Blocks::Nobody,
            _ => Blocks::User,
        };

        if blocks != Blocks::User && node.key("service").is_none() {
            let message = format!(
                "\"blocks\" is {given}, but without \"service\" the resource is a rate limit, held by the call itself"
            );
            let path = format!("resources.{name}.blocks");
            self.report("combination", given.line, &path, message, "a service, or blocks: user");
        }
        blocks
    }

    /// Checks that each `assert` has a valid interval or at least one bound.
    fn check_asserts(&mut self) {
        let list = self.root.key("assert").map_or(&[][..], Node::items);
        for (index, entry) in list.iter().enumerate() {
            let Some((NodeKey { name: kind, .. }, condition)) = entry.entries().first() else { continue };
            let path = format!("assert[{index}].{kind}");
            if let Some(between) = condition.key("between") {
                self.check_interval(between, &format!("{path}.between"));
                continue;
            }

            let has_bound = ["at_least", "at_most", "one_of"].iter().any(|key| condition.key(key).is_some());
            if matches!(condition.kind, NodeKind::Map(_)) && !has_bound {
                let message = "no bound is given".to_owned();
                self.report("missing-key", condition.line, &path, message, "at_least, at_most, or both");
            }
        }
    }

    /// Checks that `between` lists two team sizes in ascending order.
    fn check_interval(&mut self, between: &Node, path: &str) {
        let is_interval = matches!(between.items(), [least, greatest] if least.whole() <= greatest.whole());
        if !is_interval {
            let message = format!("{between} is not an interval");
            self.report("out-of-range", between.line, path, message, "the least and the greatest team size");
        }
    }
}

impl Parts {
    pub(super) fn tasks(&self) -> usize {
        self.workload.graph.len()
    }

    pub(super) fn workflow(&self) -> Option<&ResolvedWorkflow> {
        self.workload.workflow.as_ref()
    }

    /// Returns the scenario of a point: this team size and architecture, or those of the document.
    pub(super) fn scenario(
        &self,
        source: ScenarioDocument<'_>,
        agents: Option<u32>,
        architecture: Option<architecture::NamedArchitecture>,
    ) -> Result<Scenario, Problems> {
        let size = agents.unwrap_or_else(|| self.team.size());
        let Work { graph, graph_source, parallel_fraction } = self.work_for(size, source)?;
        let team = self.team.agents(size);
        let (architecture, name) = architecture.unwrap_or_else(|| self.architecture.clone());
        self.check_team(&team, &graph, (&*architecture, name.as_str()), source)?;

        let recording = self.recording();
        provider::check(&self.rules.provider, &team, &graph, recording, source)?;
        let prices = self.prices_for(&team, source)?;
        let mut scenario = Scenario {
            name: self.name.clone(),
            team,
            architecture,
            architecture_name: name,
            pacing: self.pacing,
            consistency: self.consistency,
            dependency_check: self.dependency_check,
            resources: self.resources.clone(),
            mechanisms: Mechanisms::default(),
            limits: self.limits.or_defaults(Limits::generous(graph.len())),
            prices,
            seed: self.seed,
            graph,
            graphs: graph_source,
            parallel_fraction,
        };

        let mut rules = self.adapt_to_team(&mut scenario, size, source)?;
        hard_tasks::check(&rules, &scenario.team, source)?;
        quotas::check(&rules.provider.quotas, &rules.team_prices(prices, &scenario.team), source)?;
        // The servers of a workflow belong to the models of its steps, and not to its agents.
        if self.has_stated_servers || self.workflow().is_some() {
            servers::check(&rules, &scenario, recording, source)?;
        } else {
            rules.servers = self.servers_of_profiles(size);
            servers::check_of_profiles(&rules, &scenario, source)?;
        }
        if !self.has_stated_limits {
            rules.provider.limits = match self.pool() {
                Some(pool) => fitted_limits::of_pool(pool, &mut rules.provider.counting),
                None => self.limits_of_profiles(size),
            };
        }
        // A setting that cannot act must not change the identity of a baseline.
        rules.provider.obeys_retry_after &= rules.provider.refuses_calls();
        scenario.mechanisms = rules;
        Ok(scenario)
    }

    /// Returns the rate limits that the profiles of a team of this size bring. A workflow does not use them.
    fn limits_of_profiles(&self, size: u32) -> Vec<RateLimit> {
        if self.workflow().is_some() {
            return Vec::new();
        }
        let of_team =
            self.team.profiles(size).map(|resolved| (resolved.profile.name.as_str(), resolved.log.rate_limit));
        let stronger = self.rules.hard_tasks.stronger.as_ref();
        let of_stronger = stronger.map(|profile| (profile.name.as_str(), self.stronger_log.rate_limit));
        fitted_limits::of_profiles(&of_team.chain(of_stronger).collect::<Vec<_>>())
    }

    fn pool(&self) -> Option<&WorkerPool> {
        self.workflow()?.pool()
    }

    /// Returns the servers that the profiles of a team of this size bring.
    fn servers_of_profiles(&self, size: u32) -> Vec<ServerSpec> {
        let of_team = self.team.profiles(size).map(|resolved| (resolved.profile.name.as_str(), resolved.log.server));
        let stronger = self.rules.hard_tasks.stronger.as_ref();
        let of_stronger = stronger.map(|profile| (profile.name.as_str(), self.stronger_log.server));
        servers::of_profiles(&of_team.chain(of_stronger).collect::<Vec<_>>())
    }

    /// Returns true if the work or a profile comes from a log with a known load.
    pub(super) fn has_logged_load(&self) -> bool {
        self.pool().is_some() || !self.team.logs(u32::MAX).is_empty()
    }

    /// Compares a team of this size with the logs that its profiles were learned from. If there are several, returns
    /// the first one that the team goes beyond, or else the first of all.
    pub(super) fn logged_team(&self, size: u32) -> Option<LoggedTeam> {
        let has_stated_limits = self.has_stated_limits;
        if self.workflow().is_some() {
            let pool = self.pool()?;
            let server = self.recording()?.sharing.shown().next().map(|model| model.server().server);
            let log = LoggedLoad {
                server,
                rate_limit: pool.limit,
                concurrency: Some(pool.workers as u32),
                ..LoggedLoad::default()
            };
            return Some(LoggedTeam { log, agents: size, has_stated_servers: false, has_stated_limits });
        }

        let has_stated_servers = self.has_stated_servers;
        let teams = self.team.logs(size).into_iter().map(|(log, agents)| LoggedTeam {
            log,
            agents,
            has_stated_servers,
            has_stated_limits,
        });
        teams.min_by_key(|team| team.is_extrapolated() != Some(true))
    }

    /// Returns the recorded runs of the workflow, if the workload is a recorded workflow.
    fn recording(&self) -> Option<&RecordedRuns> {
        self.workflow()?.recording().map(|runs| &**runs)
    }

    /// Adapts `scenario` to the tool loops of its `size` agents. Returns the document's rules, completed with the
    /// fields that depend on the team.
    fn adapt_to_team(
        &self,
        scenario: &mut Scenario,
        size: u32,
        source: ScenarioDocument<'_>,
    ) -> Result<Mechanisms, Problems> {
        let loops = self.team.tool_loops(size);
        let agent_model = self.coding_team.apply(scenario, loops, &self.rules.hard_tasks, &self.workload, source)?;
        let mut rules = Mechanisms { agent_model, ..self.rules.clone() };
        if let Some(workflow) = self.workflow() {
            workflow.add_pool(&mut rules, scenario, source)?;
        }
        Ok(rules)
    }

    /// Checks that the team of a point fits the tasks, the architecture and the mechanisms.
    fn check_team(
        &self,
        team: &[Agent],
        graph: &TaskGraph,
        named_architecture: (&dyn Architecture, &str),
        source: ScenarioDocument<'_>,
    ) -> Result<(), Problems> {
        // Skills are checked for all listed tasks, including those that may not come to exist in a run.
        let whole_graph = self.workload.whole.as_deref().unwrap_or(graph);
        if !whole_graph.skills().is_empty() {
            team_checks::skills(whole_graph, team, named_architecture, source)?;
        }
        team_checks::recorded(graph, team, source)?;
        team_checks::learned(&self.team, team, named_architecture)?;
        consistency::check(self.consistency, graph, team, source)?;

        let rules = &self.rules;
        mechanism_checks::check(rules, (self.pacing, self.consistency), (team, graph), named_architecture, source)?;
        mechanism_checks::announcements(rules, (graph.len(), team.len()), named_architecture, source)?;
        architecture::check_team_size(named_architecture, team.len(), source)?;
        failure::check_crashes(&rules.crashes, team.len(), source)?;
        mechanism_checks::network_members(&rules.network, team.len(), source)?;
        Ok(())
    }

    /// Returns the prices of a point, and checks that there are prices if the document limits the cost.
    ///
    /// If the document limits the cost but states no price, the prices of the default model are assumed. A workflow
    /// always keeps its own prices.
    fn prices_for(&self, team: &[Agent], source: ScenarioDocument<'_>) -> Result<Prices, Problems> {
        let workflow = self.workflow();
        let mut prices = workflow.map_or(self.prices.common, ResolvedWorkflow::prices);
        if self.limits.cost.is_none() {
            return Ok(prices);
        }

        let team_prices = |prices| TeamPrices::new(prices, team.iter().map(|agent| agent.profile.prices));
        if workflow.is_none() {
            prices = prices::default_for_cost_limit(source, &team_prices(prices)).unwrap_or(prices);
        }
        prices::check_limit(&team_prices(prices), source)?;
        Ok(prices)
    }

    /// Returns the work for a team of `size` agents, which is larger than the document's if the workload is scaled.
    fn work_for(&self, size: u32, source: ScenarioDocument<'_>) -> Result<Work, Problems> {
        if let Some(workflow) = self.workflow().and_then(|workflow| workflow.for_workers(size)) {
            let (graph, graph_source) = workflow.graphs(self.seed, None);
            return Ok(Work { graph, graph_source, parallel_fraction: self.workload.parallel_fraction });
        }

        let scaled_generator = self.workload.grows.as_ref().and_then(|generator| generator.for_team(u64::from(size)));
        // A single agent always gets the document's own work, even if the workload is scaled.
        let scaled_generator = if size >= 2 { scaled_generator } else { None };
        let Some(generator) = scaled_generator else {
            let Workload { graph, graphs, parallel_fraction, .. } = &self.workload;
            return Ok(Work {
                graph: graph.clone(),
                graph_source: graphs.clone(),
                parallel_fraction: *parallel_fraction,
            });
        };

        let line = source.root.key("scaling").map_or(0, |node| node.line);
        let problem = |message: String, expected: String| {
            let message = format!("for {size} agents the workload has {message}");
            Problems::one(Problem::new("workload-limit", source.file, line, "scaling", message, &expected))
        };
        if let Err(errors) = generator.check() {
            let (_, message, expected) = workload::limit(errors[0]);
            return Err(problem(message, expected));
        }

        let parallel_fraction = self.workload.rules.parallel_fraction(Some(&generator));
        let grown = self.workload.grown(generator, size, self.seed);
        let (graph, graph_source) = grown.map_err(|errors| problem(errors[0].to_string(), String::new()))?;
        Ok(Work { graph, graph_source, parallel_fraction })
    }
}

fn pacing(root: &Node) -> Pacing {
    match root.key("pacing") {
        None => Pacing::Async,
        Some(node) if node.text() == Some("async") => Pacing::Async,
        Some(node) => {
            let idle_calls = node.get("rounds.idle_calls").map(|node| node.kind == NodeKind::Bool(true));
            Pacing::Rounds { idle_calls: idle_calls.unwrap_or(true) }
        }
    }
}

fn limits(root: &Node) -> GivenLimits {
    let Some(node) = root.key("limits") else { return GivenLimits::default() };
    let time = node.key("time").and_then(Node::text).and_then(|text| quantity::duration(text).ok());
    GivenLimits {
        rounds: node.key("rounds").and_then(Node::integer),
        time: time.map(Time::from_secs),
        tokens: node.key("tokens").and_then(Node::integer),
        cost: node.key("cost").and_then(Node::number),
        calls: node.key("calls").and_then(Node::integer),
    }
}
