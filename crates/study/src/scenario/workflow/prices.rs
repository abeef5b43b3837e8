//! The prices of a workflow's steps: those of the step's role, else those of the scenario, else those of its model.
//!
//! Wherever a model's prices come from, they depend on the step's prompt and on the lifetime of the cache.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::scenario::built_ins::BuiltIns;
use crate::scenario::default_profile::team_profile;
use crate::scenario::price_file::PriceFile;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::resolver::Resolver;
use crate::scenario::sections::prices::{StatedPrices, workflow_cache_lifetime};
use crate::scenario::syntax::node::Node;
use crate::scenario::workflow::changes::role_key;
use crate::team::Prices;
use crate::team::prices::{ModelPrices, PriceTerms};
use crate::trace::workflow::{Workflow, WorkflowStep, role_stem};

/// Everything that the price of a step depends on, besides the step.
#[derive(Clone)]
pub(super) struct StepPricing {
    /// The prices of the scenario, which replace those of the models.
    pub(super) scenario: Option<StatedPrices>,
    /// By [`role_key`].
    pub(super) roles: BTreeMap<String, RolePrices>,
    pub(super) models: BTreeMap<String, ModelPrices>,
    /// The seconds for which prompts stay in the cache, if a cache is simulated.
    pub(super) cache_seconds: Option<f64>,
    /// The tokens of the profile's system prompt, which every call sends besides its own input.
    system_tokens: u64,
}

/// The key `roles.NAME.prices`.
#[derive(Clone)]
pub(super) struct RolePrices {
    stated: StatedPrices,
    /// For input, cache writes, cached input and output, whether the role replaces that price.
    replaces: [bool; 4],
    replaces_minimum: bool,
}

impl<'a> Resolver<'a> {
    /// Returns the built-in table, with `workload.prices` added to it.
    pub(super) fn price_table(&self) -> Cow<'a, PriceFile> {
        price_table(self.root, self.built_ins)
    }

    /// Reads the prices of the scenario and of its roles. The caller adds those of the models.
    pub(super) fn step_pricing(&mut self) -> StepPricing {
        let root = self.root;
        let scenario = root.key("prices").map(|node| self.prices(node, "prices"));
        let mut roles = BTreeMap::new();
        for (key, node) in root.key("roles").map_or(&[][..], Node::entries) {
            if let Some(prices) = node.key("prices") {
                roles.insert(role_key(&key.name), self.role_prices(&key.name, prices));
            }
        }

        let profile = ProfileChain::new(&team_profile(root), self.files);
        let cache_seconds = workflow_cache_lifetime(root).or_else(|| profile.get("tokens.cache_lifetime")?.seconds());
        let system_tokens = profile.get("tokens.system").and_then(Node::integer).unwrap_or(0);
        StepPricing { scenario, roles, models: BTreeMap::new(), cache_seconds, system_tokens }
    }

    fn role_prices(&mut self, role: &str, node: &Node) -> RolePrices {
        let has_key = |key: &str| node.key(key).is_some();
        // A model or a price file replaces all prices. A new input price also replaces the two cache prices.
        let replaces_all = has_key("model") || has_key("file");
        let replaces_input = replaces_all || has_key("input");
        RolePrices {
            stated: self.prices(node, &format!("roles.{role}.prices")),
            replaces: [
                replaces_input,
                replaces_input || has_key("cache_write"),
                replaces_input || has_key("cached_input"),
                replaces_all || has_key("output"),
            ],
            replaces_minimum: replaces_input || has_key(PriceTerms::CACHE_MIN_TOKENS),
        }
    }
}

impl StepPricing {
    /// Returns the prices of a role. Those for the full name (`worker1`) take precedence over those for the name without
    /// its number (`worker`).
    pub(super) fn of_role(&self, role: &str) -> Option<&RolePrices> {
        if self.roles.is_empty() {
            return None;
        }
        [role, role_stem(role)].into_iter().find_map(|name| self.roles.get(&role_key(name)))
    }

    /// Returns the prices of a step whose role has the prices `role`, or `None` if nothing gives it any.
    pub(super) fn of_step(&self, run: &Workflow, step: &WorkflowStep, role: Option<&RolePrices>) -> Option<Prices> {
        let common = match &self.scenario {
            Some(stated) => Some(self.under_stated(stated, step)),
            None => self.of_model(run, step).and_then(|list| self.under_list(list, None, step)),
        };
        let Some(role) = role else { return common };

        let own = self.under_stated(&role.stated, step);
        let common = common.unwrap_or_default();
        let [input, cache_write, cached_input, output] = role.replaces.map(|is_own| if is_own { own } else { common });
        Some(Prices {
            input: input.input,
            cache_write: cache_write.cache_write,
            cached_input: cached_input.cached_input,
            output: output.output,
        })
    }

    /// Returns the shortest prompt that the model of a step caches, or 0 if no cache is simulated.
    pub(super) fn cache_min_tokens(&self, run: &Workflow, step: &WorkflowStep, role: Option<&RolePrices>) -> u32 {
        if self.cache_seconds.is_none() || !step.is_call {
            return 0;
        }
        let of_role = role.filter(|role| role.replaces_minimum).map(|role| &role.stated);
        let list = of_role.or(self.scenario.as_ref()).map(StatedPrices::list).or_else(|| self.of_model(run, step));
        list.map_or(0, |list| list.terms.cache_min_tokens)
    }

    /// Returns true if a call of `step` has the same prices with any history of up to `most_history` tokens.
    pub(super) fn is_flat(&self, step: &WorkflowStep, role: Option<&RolePrices>, most_history: u64) -> bool {
        let prompt = self.prompt_tokens(step);
        let mut lists = role.map(|role| &role.stated).into_iter().chain(&self.scenario).map(StatedPrices::list);
        (self.scenario.is_some() || self.models.is_empty())
            && lists.all(|list| list.tier_of(prompt) == list.tier_of(prompt.saturating_add(most_history)))
    }

    fn of_model(&self, run: &Workflow, step: &WorkflowStep) -> Option<&ModelPrices> {
        self.models.get(&run.models[step.model?])
    }

    fn prompt_tokens(&self, step: &WorkflowStep) -> u64 {
        self.system_tokens + u64::from(step.usage.input.unwrap_or(0))
    }

    /// Returns the prices that a scenario states for a step. They apply even where a list price would not.
    fn under_stated(&self, stated: &StatedPrices, step: &WorkflowStep) -> Prices {
        let prices = self.under_list(stated.list(), stated.billed_seconds(), step);
        prices.unwrap_or_else(|| stated.of_agent(0, self.cache_seconds))
    }

    /// Returns a model's prices for a step. Returns `None` if the step's input is unknown, or if it ran on a local
    /// server.
    fn under_list(&self, list: &ModelPrices, billed_seconds: Option<f64>, step: &WorkflowStep) -> Option<Prices> {
        step.usage.input?;
        let mut tokens = step.tokens();
        tokens.fresh_input += self.system_tokens;

        // A lifetime in the scenario replaces the lifetimes of the recorded writes.
        if self.cache_seconds.is_some() || billed_seconds.is_some() {
            let kept_seconds = self.cache_seconds.unwrap_or(0.0);
            return tokens.prices_from(list, list.for_cache_lifetime(tokens.input(), kept_seconds, billed_seconds));
        }
        tokens.prices(list)
    }
}

/// Returns the built-in prices of models, with the scenario's own added to them.
pub(in crate::scenario) fn price_table<'a>(root: &Node, built_ins: &'a BuiltIns) -> Cow<'a, PriceFile> {
    let own = root.get("workload.prices").map(PriceFile::of_models);
    own.map_or(Cow::Borrowed(built_ins.prices()), |own| Cow::Owned(own.added_to(built_ins.prices())))
}
