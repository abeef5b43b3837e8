//! Reads the key `profile`, which describes how an agent behaves.
//!
//! The value is the name of a built-in profile, the path of a file, or a map of parameters. A map may name another
//! profile as its `base`; its parameters are then overlaid on those of the base.
//!
//! A profile may have a learned policy, which is fitted to recorded runs and sets the time and tokens of a worker's
//! calls. Keys such as `latency` then affect only a lead. The reader collects these keys in `lead_only_keys`, so that a
//! key that affects no agent can be reported.

use std::borrow::Cow;
use std::sync::Arc;

use crate::engine::{Dist, Time};
use crate::problem::quantity::Unit;
use crate::problem::suggest::suggestion;
use crate::scenario::learned_profile::{calibration, habits};
use crate::scenario::library::{self, PROFILES};
use crate::scenario::logged_load::LoggedLoad;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::profile_file;
use crate::scenario::resolver::{GivenKey, Resolver, stem};
use crate::scenario::sections::prices::StatedPrices;
use crate::scenario::syntax::distribution::{with_cv, with_mean};
use crate::scenario::syntax::node::{Node, NodeKind, quoted};
use crate::team::tool_loop::ToolLoop;
use crate::team::{BatchSize, Fallibility, Latency, LearnedPolicy, Prices, Profile, ReadingSpeed, SpreadOf, Tokens};

/// Seconds of a call, if a profile does not state a latency.
const DEFAULT_LATENCY_S: f64 = 10.0;
/// Longest chain of base profiles.
const MAX_BASES: usize = 8;
/// Keys that apply only to a lead if the profile has a learned policy, and that calibration writes next to the policy
/// so that a lead has a latency.
const CALIBRATED_LEAD_KEYS: [&str; 2] = ["latency", "variation"];
/// The other keys that apply only to a lead if the profile has a learned policy, which sets time and tokens itself.
const OTHER_LEAD_KEYS: [&str; 14] = [
    "batching",
    "tool",
    "cached_tokens_per_second",
    "input_tokens_per_second",
    "tokens.board_per_task",
    "tokens.briefing",
    "tokens.cache_lifetime",
    "tokens.history_limit",
    "tokens.output",
    "tokens.overhead",
    "tokens.per_artifact",
    "tokens.per_message",
    "tokens.system",
    "tokens.verbosity",
];

/// A profile that has been read, with the settings that are kept outside `Profile`.
#[derive(Clone)]
pub(in crate::scenario) struct ResolvedProfile {
    pub(in crate::scenario) profile: Arc<Profile>,
    /// The given keys that apply only to a lead. Empty unless the profile has a learned policy.
    pub(in crate::scenario) lead_only_keys: Arc<[GivenKey]>,
    pub(in crate::scenario) tool_loop: Option<Arc<ToolLoop>>,
    /// The profile's own key `prices`.
    pub(in crate::scenario) prices: Option<StatedPrices>,
    /// The key `tokens.output`, which becomes a verbosity once the size of the tasks is known.
    task_output: Option<f64>,
    /// True if the profile or one of its bases has the key `detection`.
    states_detection: bool,
    pub(in crate::scenario) log: LoggedLoad,
}

impl ResolvedProfile {
    /// Returns the seconds for which the agent's prompts stay in the cache, if a cache is simulated.
    pub(in crate::scenario) fn cache_seconds(&self) -> Option<f64> {
        match &self.tool_loop {
            Some(tool_loop) => Some(tool_loop.cache_lifetime),
            None => self.profile.tokens.cache_lifetime.map(Time::as_secs),
        }
    }

    /// Returns the tokens that every prompt of the agent has at least. Tool loops and learned policies build their own
    /// prompts, so they have no such minimum.
    fn stated_prompt(&self) -> u64 {
        let builds_own_prompts = self.tool_loop.is_some() || self.profile.learned_policy.is_some();
        if builds_own_prompts { 0 } else { self.profile.tokens.system.into() }
    }

    /// Returns the length of the prompt whose tier gives the usual prices of the agent.
    pub(in crate::scenario) fn billed_prompt(&self, applies_tiers: bool) -> u64 {
        if applies_tiers { self.stated_prompt() } else { 0 }
    }

    /// Returns the profile as it applies in a scenario with these prices, whose tasks have this mean size.
    pub(in crate::scenario) fn in_scenario(&self, prices: &ScenarioPrices, task_size: f64) -> ResolvedProfile {
        let mut resolved = self.priced(prices);
        if let Some(output) = self.task_output {
            Arc::make_mut(&mut resolved.profile).tokens.verbosity = output / task_size;
        }
        resolved
    }

    /// Leaves the errors of this agent to a vote, unless the profile states a `detection`. Agents that noticed every
    /// error would make any vote useless. An agent with conflicts keeps noticing its mistakes, because no vote finds a
    /// conflict. `has_difficulty` is true if the vote has error rates of its own.
    pub(in crate::scenario) fn leave_errors_to_vote(&mut self, has_difficulty: bool) {
        let faults = &self.profile.fallibility;
        let has_only_errors = (faults.error_rate > 0.0 || has_difficulty) && faults.conflict_probability <= 0.0;
        if has_only_errors && !self.states_detection && self.tool_loop.is_none() {
            Arc::make_mut(&mut self.profile).fallibility.detection = 0.0;
        }
    }

    /// Returns the profile with the prices of its tokens, and with the shortest prompt that its model caches.
    fn priced(&self, scenario: &ScenarioPrices) -> ResolvedProfile {
        let mut priced = self.clone();
        let stated = self.prices.as_ref().unwrap_or(&scenario.stated);
        let prompt = self.billed_prompt(scenario.applies_tiers);
        let kept_seconds = match &self.prices {
            Some(_) => scenario.workflow_cache_seconds.or(self.cache_seconds()),
            // The steps of a workflow have their own prices.
            None if scenario.is_workflow => return priced,
            None => self.cache_seconds().or(scenario.common_cache_seconds),
        };

        // An agent also pays other prices than the rest if its prompt has another tier, or its cache another lifetime.
        let prices = stated.of_agent(prompt, kept_seconds);
        if self.prices.is_some() || prices != scenario.common {
            Arc::make_mut(&mut priced.profile).prices = Some(prices);
        }

        let surcharges = stated.surcharges(prompt, kept_seconds);
        if !surcharges.is_empty() {
            if let Some(tool_loop) = &mut priced.tool_loop {
                Arc::make_mut(tool_loop).surcharges = surcharges.clone();
            }
            Arc::make_mut(&mut priced.profile).surcharges = surcharges;
        }

        // The minimum is stored only where it can matter, because it is part of a baseline's fingerprint.
        let min_tokens = stated.list().terms.cache_min_tokens;
        if let Some(tool_loop) = &mut priced.tool_loop {
            if tool_loop.context.min(tool_loop.compact_to) < f64::from(min_tokens) {
                Arc::make_mut(tool_loop).cache_min_tokens = f64::from(min_tokens);
            }
        } else if min_tokens > 0 && scenario.workflow_cache_seconds.or(self.cache_seconds()).is_some() {
            Arc::make_mut(&mut priced.profile).cache_min_tokens = min_tokens;
        }
        priced
    }
}

/// What the prices of a profile depend on, besides the profile itself.
#[derive(Clone)]
pub(in crate::scenario) struct ScenarioPrices {
    /// The scenario's key `prices`.
    pub(in crate::scenario) stated: StatedPrices,
    /// The prices of the agents that have none of their own.
    pub(in crate::scenario) common: Prices,
    /// The lifetime of the cache for which `common` was looked up.
    pub(in crate::scenario) common_cache_seconds: Option<f64>,
    /// True if an agent is billed at the tier of its stated prompt.
    pub(in crate::scenario) applies_tiers: bool,
    pub(in crate::scenario) is_workflow: bool,
    pub(in crate::scenario) workflow_cache_seconds: Option<f64>,
}

impl Resolver<'_> {
    /// Returns the profile that a value names or contains. [`ResolvedProfile::in_scenario`] completes it.
    pub(in crate::scenario) fn profile(&mut self, node: &Node, path: &str) -> ResolvedProfile {
        self.lead_only_keys.clear();
        let profile = Arc::new(self.read_with_bases(node, path, 0));
        let collected_keys = std::mem::take(&mut self.lead_only_keys);
        let lead_only_keys = if profile.learned_policy.is_some() { collected_keys.into() } else { Arc::default() };
        let mut tool_loop = self.tool_loop.take();
        if let Some(tool_loop) = &mut tool_loop {
            tool_loop.cache_lifetime = self.billed_cache_lifetime(node).unwrap_or(tool_loop.cache_lifetime);
        }

        let prices = self.profile_prices.take().map(|(file, path, node)| {
            let outer_file = std::mem::replace(&mut self.file, file);
            let prices = self.prices(&node, &path);
            self.file = outer_file;
            prices
        });
        ResolvedProfile {
            profile,
            lead_only_keys,
            tool_loop: tool_loop.map(Arc::new),
            prices,
            task_output: self.task_output.take(),
            states_detection: std::mem::take(&mut self.states_detection),
            log: std::mem::take(&mut self.logged_load),
        }
    }

    /// Returns `prices.cache_lifetime` in seconds, which also sets when the cache of a tool loop expires. Returns
    /// `None` if the user has set `tool_loop.cache_lifetime` instead.
    fn billed_cache_lifetime(&self, profile: &Node) -> Option<f64> {
        let chain = ProfileChain::new(profile, self.files);
        let prices = chain.get("prices").or_else(|| self.root.key("prices"))?;
        let lifetime = prices.key("cache_lifetime")?.seconds()?;
        if chain.is_chosen("tool_loop.cache_lifetime") { None } else { Some(lifetime) }
    }

    /// Returns the built-in profile of this name.
    pub(in crate::scenario) fn built_in_profile(&mut self, name: &str) -> ResolvedProfile {
        self.profile(&Node::new(NodeKind::Text(name.to_owned())), "team.profile")
    }

    /// Reads a profile from a name, a path or a map. `bases` counts the `base` keys that were followed to get here.
    fn read_with_bases(&mut self, node: &Node, path: &str, bases: usize) -> Profile {
        if let Some(name) = node.text() {
            return self.named_profile(node, name, path, bases);
        }
        let mut profile = match node.key("base") {
            Some(base) => self.read_with_bases(base, &key_path(path, "base"), bases + 1),
            None => Profile::with_latency("inline", Dist::Constant(DEFAULT_LATENCY_S)),
        };
        self.overlay(&mut profile, node, path);
        profile
    }

    /// Reads a built-in profile or a profile file. After an error it returns a placeholder, so that reading can go on.
    fn named_profile(&mut self, node: &Node, name: &str, path: &str, bases: usize) -> Profile {
        let placeholder = || Profile::with_latency(name, Dist::Constant(DEFAULT_LATENCY_S));
        if bases > MAX_BASES {
            let message = format!("the chain of base profiles is longer than {MAX_BASES}");
            self.report("profile", node.line, path, message, "");
            return placeholder();
        }

        let (file, parsed) = if let Some(built_in) = library::find(PROFILES, name) {
            let text = self.built_ins.profile(name).unwrap_or(built_in.text);
            match profile_file::built_in(name) {
                Some(root) if text == built_in.text => (built_in.path, Ok(Cow::Borrowed(root))),
                _ => (built_in.path, profile_file::parse(built_in.path, text.as_bytes()).map(Cow::Owned)),
            }
        } else if name.contains(['/', '.']) {
            let Some(bytes) = self.read_file(name, node.line, path) else { return placeholder() };
            (name, profile_file::parse(name, &bytes).map(Cow::Owned))
        } else {
            self.report_unknown_profile(name, node.line, path);
            return placeholder();
        };
        let root = match parsed {
            Ok(root) => root,
            Err(problems) => {
                self.problems.append(problems);
                return placeholder();
            }
        };

        // Paths and lines of problems refer to the file of the profile.
        let outer_file = std::mem::replace(&mut self.file, file.to_owned());
        let mut profile = self.read_with_bases(&root, "", bases);
        self.file = outer_file;

        if root.key("name").is_none() {
            stem(name).clone_into(&mut profile.name);
        }
        profile
    }

    /// Reports an unknown name, with a spelling hint or else with the list of built-in profiles.
    fn report_unknown_profile(&mut self, name: &str, line: u32, path: &str) {
        let names: Vec<&str> = PROFILES.iter().map(|profile| profile.name).collect();
        let spelling_hint = suggestion(name, names.iter().copied());
        let expected = if spelling_hint.is_empty() {
            format!("{}, or the path of a file", names.join(", "))
        } else {
            String::new()
        };
        let message = format!("there is no profile {}{spelling_hint}", quoted(name));
        self.report("unknown-name", line, path, message, &expected);
    }

    /// Sets the parameters of `profile` that a map contains.
    fn overlay(&mut self, profile: &mut Profile, node: &Node, path: &str) {
        let key_path = |key: &str| key_path(path, key);
        if let Some(name) = node.key("name").and_then(Node::text) {
            name.clone_into(&mut profile.name);
        }

        if let Some(latency) = node.key("latency") {
            self.overlay_latency(&mut profile.latency, latency, &key_path("latency"));
            match latency.key("per").and_then(Node::text) {
                Some("task") => profile.spread = SpreadOf::Task,
                Some(_) => profile.spread = SpreadOf::Attempt,
                None => {}
            }
        }
        self.overlay_reading_speed(&mut profile.reading, node, path);
        if let Some(variation) = node.key("variation") {
            set_number(&mut profile.variation.run, variation, "run");
            set_number(&mut profile.variation.agent, variation, "agent");
            set_number(&mut profile.variation.round, variation, "round");
            set_number(&mut profile.variation.call, variation, "call");
        }
        if let Some(tool) = node.key("tool") {
            profile.tool = Some(self.dist(tool, Unit::Seconds, &key_path("tool")));
        }

        if let Some(tokens) = node.key("tokens") {
            self.overlay_tokens(&mut profile.tokens, tokens, &key_path("tokens"));
            self.overlay_task_output(tokens, &key_path("tokens"));
        }
        self.logged_load.overlay(node);
        if let Some(batching) = node.key("batching") {
            self.overlay_batching(profile, batching, path);
        }

        self.overlay_faults(&mut profile.fallibility, node, path);
        self.overlay_tool_loop(node, &key_path);
        if let Some(prices) = node.key("prices") {
            self.profile_prices = Some((self.file.clone(), key_path("prices"), prices.clone()));
        }
        if let Some(cost) = node.key("conflict_cost") {
            // The word `redo` is no duration, and so removes the cost that a base has.
            profile.conflict_cost = cost.seconds().map(Time::from_secs);
        }

        self.overlay_learned_behaviour(profile, node, path);
    }

    /// Applies the key `batching`. `path` is the path of the profile.
    fn overlay_batching(&mut self, profile: &mut Profile, node: &Node, path: &str) {
        let batching = &mut profile.batching;
        set_number(&mut batching.ahead, node, "ahead");

        if let Some(tasks) = node.key("tasks") {
            // `unowned` changes together with `tasks`, unless the base profile gave the two different values.
            let unowned_follows_tasks = batching.unowned == batching.tasks;
            batching.tasks = self.batch_size(tasks, &key_path(path, "batching.tasks"));
            if unowned_follows_tasks {
                batching.unowned = batching.tasks.clone();
            }
        }
        if let Some(unowned) = node.key("unowned") {
            batching.unowned = self.batch_size(unowned, &key_path(path, "batching.unowned"));
        }
    }

    /// Applies the keys of a learned policy: `behaviour` holds a calibration, `model` selects one of its models, and
    /// `habits` gives the policy as a few parameters.
    fn overlay_learned_behaviour(&mut self, profile: &mut Profile, node: &Node, path: &str) {
        if node.key("habits").is_some() && !profile.has_habits() {
            // The base was written for agents without these habits, so its keys are not reported as having no effect.
            self.lead_only_keys.clear();
        }
        self.record_lead_only_keys(node, path);

        if let Some(behaviour) = node.key("behaviour") {
            match calibration(&self.file, behaviour) {
                Ok(calibration) => {
                    profile.learned_policy = Some(Arc::new(calibration.learned_policy(None)));
                    profile.learned = calibration.learned(None).map(Arc::new);
                }
                Err(problems) => self.problems.append(problems),
            }
        }
        if let Some(model) = node.key("model") {
            self.select_model(profile, model, &key_path(path, "model"));
        }
        if let Some(habits) = node.key("habits") {
            self.overlay_habits(profile, habits, &key_path(path, "habits"));
        }
    }

    /// Changes the habits of a profile, or gives it new ones.
    fn overlay_habits(&mut self, profile: &mut Profile, node: &Node, path: &str) {
        if profile.has_habits() {
            profile.edit_habits(|current| habits::overlay(current, node));
        } else if let Some(habits) = habits::read(node) {
            profile.learned_policy = Some(Arc::new(LearnedPolicy::of_habits("", &habits)));
            profile.learned = None;
        } else {
            let message = format!("the profile {} has no habits to change", quoted(&profile.name));
            let expected = "claude-sonnet-4.6, gemini-3-flash, gpt-5.2, a profile from calibrate --method parametric, \
                            or new habits with base_s";
            self.report("combination", node.line, path, message, expected);
        }
    }

    fn overlay_faults(&mut self, faults: &mut Fallibility, node: &Node, path: &str) {
        set_number(&mut faults.error_rate, node, "error_rate");
        set_number(&mut faults.detection, node, "detection");
        self.states_detection |= node.key("detection").is_some();
        set_number(&mut faults.conflict_probability, node, "conflict_probability");
        set_number(&mut faults.premature_completion, node, "premature_completion");
        set_number(&mut faults.no_progress, node, "no_progress");
        set_number(&mut faults.orphan_rate, node, "orphan_rate");
        set_number(&mut faults.crash_rate, node, "crash_rate");
        set_number(&mut faults.stall_rate, node, "stall_rate");
        set_number(&mut faults.half_crash, node, "half_crash");
        set_number(&mut faults.duplicate_spawn, node, "duplicate_spawn");
        set_number(&mut faults.omission, node, "omission");
        set_number(&mut faults.equivocation, node, "equivocation");

        if let Some(lease) = node.key("lease").and_then(Node::seconds) {
            faults.lease = Some(Time::from_secs(lease));
        }
        if let Some(recovery) = node.key("recovery") {
            faults.recovery = match recovery.text() {
                Some("never") => Dist::Constant(f64::INFINITY),
                _ => self.dist(recovery, Unit::Seconds, &key_path(path, "recovery")),
            };
        }
        if let Some(stall) = node.key("stall") {
            faults.stall = self.dist(stall, Unit::Seconds, &key_path(path, "stall"));
        }
    }

    /// Sets the speeds of reading. Cached tokens take no time unless their speed is given.
    fn overlay_reading_speed(&mut self, reading: &mut ReadingSpeed, node: &Node, path: &str) {
        set_number(&mut reading.input, node, "input_tokens_per_second");
        let Some(cached) = node.key("cached_tokens_per_second") else { return };
        reading.cached = cached.number().unwrap_or(reading.cached);
        if reading.input.is_infinite() {
            let message = "\"cached_tokens_per_second\" is given without \"input_tokens_per_second\", so that only \
                           cached tokens take time"
                .to_owned();
            let path = key_path(path, "cached_tokens_per_second");
            self.report("combination", cached.line, &path, message, "both keys, or the latter alone");
        }
    }

    /// Sets token counts. A profile with counts reads the outputs that its tasks depend on.
    fn overlay_tokens(&mut self, counts: &mut Tokens, node: &Node, path: &str) {
        counts.reads_dependencies = true;
        set_count(&mut counts.system, node, "system");
        set_count(&mut counts.board_per_task, node, "board_per_task");
        set_count(&mut counts.per_message, node, "per_message");
        set_count(&mut counts.per_artifact, node, "per_artifact");
        set_count(&mut counts.briefing, node, "briefing");
        set_count(&mut counts.history_limit, node, "history_limit");
        set_number(&mut counts.verbosity, node, "verbosity");
        set_count(&mut counts.overhead, node, "overhead");
        set_number(&mut counts.cached_share, node, "cached_share");
        if let Some(lifetime) = node.key("cache_lifetime").and_then(Node::seconds) {
            counts.cache_lifetime = Some(Time::from_secs(lifetime));
        }

        // The two ways to describe the cache exclude each other, even if one of them comes from the base profile.
        let has_both_cache_settings = counts.cache_lifetime.is_some() && counts.cached_share > 0.0;
        let key_with_line = |key| node.key(key).map(|node| (key, node.line));
        let given_here = key_with_line("cache_lifetime").or_else(|| key_with_line("cached_share"));
        if has_both_cache_settings && let Some((key, line)) = given_here {
            let share = counts.cached_share;
            let message = format!("\"cache_lifetime\" replaces \"cached_share\", which is {share}");
            self.report("combination", line, &key_path(path, key), message, "cached_share: 0, or no cache_lifetime");
        }
    }

    /// Applies the keys `output` and `verbosity` of `tokens`, each of which replaces the other.
    fn overlay_task_output(&mut self, tokens: &Node, path: &str) {
        let output = match (tokens.key("output"), tokens.key("verbosity")) {
            (None, None) => return,
            (output, None) => output,
            (None, Some(_)) => None,
            // A value from the command line has no line, and takes precedence over the one in a file.
            (Some(output), Some(verbosity)) if output.line == 0 && verbosity.line > 0 => Some(output),
            (Some(output), Some(verbosity)) if output.line > 0 && verbosity.line == 0 => None,
            (Some(output), Some(_)) => {
                let message = "\"output\" and \"verbosity\" both set the output of a task".to_owned();
                self.report("combination", output.line, &key_path(path, "output"), message, "one of the two");
                None
            }
        };
        self.task_output = output.and_then(Node::number);
    }

    /// Collects the keys of the map `node` that affect only a lead if the profile has a learned policy.
    fn record_lead_only_keys(&mut self, node: &Node, path: &str) {
        if node.key("behaviour").is_some() {
            // This map brings the policy. Neither the keys of its base nor those that calibration wrote are reported.
            self.lead_only_keys.clear();
        } else {
            self.record_keys(&CALIBRATED_LEAD_KEYS, node, path);
        }
        self.record_keys(&OTHER_LEAD_KEYS, node, path);
    }

    /// Adds each of `keys` that the map `node` contains to `lead_only_keys`.
    fn record_keys(&mut self, keys: &[&'static str], node: &Node, path: &str) {
        for &key in keys {
            if let Some(value) = node.get(key) {
                let file = self.file.clone();
                let path = key_path(path, key);
                self.lead_only_keys.push(GivenKey { file, line: value.line, path, key });
            }
        }
    }

    /// Selects one model of a learned policy.
    fn select_model(&mut self, profile: &mut Profile, node: &Node, path: &str) {
        let (Some(model), Some(learned_policy)) = (node.text(), &profile.learned_policy) else { return };
        if learned_policy.models.iter().any(|known| known == model) {
            profile.learned_policy = Some(Arc::new(LearnedPolicy::clone(learned_policy).only(model)));
            return;
        }

        let mut known = learned_policy.models.clone();
        known.dedup();
        let spelling_hint = suggestion(model, known.iter().map(String::as_str));
        let message = format!("the profile has no model {}{spelling_hint}", quoted(model));
        self.report("profile", node.line, path, message, &known.join(", "));
    }

    /// Applies the key `latency`: `recorded`, a distribution, a map of token speeds, or a map of times per task.
    fn overlay_latency(&mut self, latency: &mut Latency, node: &Node, path: &str) {
        if node.text() == Some("recorded") {
            *latency = Latency::Recorded;
            return;
        }
        if !matches!(node.kind, NodeKind::Map(_)) {
            let task = self.dist(node, Unit::Seconds, path);
            *latency = Latency::PerTask { idle: task.clone(), task };
            return;
        }

        let given_ttft = node.key("ttft").and_then(Node::seconds);
        let given_speed = node.key("tokens_per_second").and_then(Node::number);
        if given_ttft.is_none() && given_speed.is_none() {
            self.overlay_task_times(latency, node, path);
            return;
        }

        // A value that is not given comes from the base profile.
        let (base_ttft, base_speed) = match latency {
            Latency::Tokens { ttft, tokens_per_second } => (*ttft, Some(*tokens_per_second)),
            Latency::PerTask { .. } | Latency::Recorded => (0.0, None),
        };
        if let Some(tokens_per_second) = given_speed.or(base_speed) {
            *latency = Latency::Tokens { ttft: given_ttft.unwrap_or(base_ttft), tokens_per_second };
        } else {
            let path = format!("{path}.tokens_per_second");
            self.report("missing-key", node.line, &path, "missing".to_owned(), "a number above 0");
        }
    }

    /// Applies the keys `task`, `idle`, `mean` and `cv` of a latency. The last two reshape the time of a task.
    fn overlay_task_times(&mut self, latency: &mut Latency, node: &Node, path: &str) {
        let given_task = node.key("task").map(|task| self.dist(task, Unit::Seconds, &format!("{path}.task")));
        let given_idle = node.key("idle").map(|idle| self.dist(idle, Unit::Seconds, &format!("{path}.idle")));
        let mean = node.key("mean").and_then(Node::seconds);
        let cv = node.key("cv").and_then(Node::number);
        if given_task.is_none() && given_idle.is_none() && mean.is_none() && cv.is_none() {
            return;
        }

        // The base's time for idle calls is kept only if it was set separately from its task time.
        let (base_task, base_idle) = match &*latency {
            Latency::PerTask { task, idle } if idle != task => (Some(task.clone()), Some(idle.clone())),
            Latency::PerTask { task, .. } => (Some(task.clone()), None),
            Latency::Tokens { .. } | Latency::Recorded => (None, None),
        };
        let Some(mut task) = given_task.or(base_task) else {
            let path = format!("{path}.task");
            self.report("missing-key", node.line, &path, "missing".to_owned(), "a duration or a distribution");
            return;
        };
        let idle = given_idle.or(base_idle).unwrap_or_else(|| task.clone());
        let idle_follows_task = idle == task;

        if let Some(mean) = mean {
            task = with_mean(&task, mean);
        }
        if let Some(cv) = cv {
            task = with_cv(&task, cv);
        }
        let idle = if idle_follows_task { task.clone() } else { idle };
        *latency = Latency::PerTask { idle, task };
    }

    fn batch_size(&mut self, node: &Node, path: &str) -> BatchSize {
        match (node.text(), node.whole()) {
            (Some("all"), _) => BatchSize::All,
            (Some("guided"), _) => BatchSize::Guided,
            (None, Some(tasks)) => BatchSize::Fixed(u32::try_from(tasks).unwrap_or(u32::MAX)),
            _ => BatchSize::Drawn(self.dist(node, Unit::Count, path)),
        }
    }
}

fn key_path(path: &str, key: &str) -> String {
    if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") }
}

fn set_number(into: &mut f64, node: &Node, key: &str) {
    if let Some(value) = node.key(key).and_then(Node::number) {
        *into = value;
    }
}

fn set_count(into: &mut u32, node: &Node, key: &str) {
    if let Some(value) = node.key(key).and_then(Node::whole) {
        *into = u32::try_from(value).unwrap_or(u32::MAX);
    }
}
