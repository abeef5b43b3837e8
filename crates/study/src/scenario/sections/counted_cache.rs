//! Which tokens a rate limit counts. The default of `counts_cached` follows the maker of the scenario's models.

use crate::scenario::default_profile::team_profile;
use crate::scenario::library::Files;
use crate::scenario::price_file::Maker;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::resolver::Resolver;
use crate::scenario::sections::provider::token_limits;
use crate::scenario::syntax::node::Node;
use crate::team::provider::TokenCounting;

impl Resolver<'_> {
    /// Resolves which tokens the allowances count. A limit's allowance of requests, if it has one, has index 0.
    pub(super) fn token_counting(&self) -> TokenCounting {
        let mut counting = TokenCounting::default();
        for (index, limit) in self.root.key("rate_limits").map_or(&[][..], Node::items).iter().enumerate() {
            let maker_counts_cached =
                !self.built_ins.has_former_terms() && maker_counting_cached(limit, self.root, self.files).is_some();
            let limits_requests = limit.key("requests_per_minute").and_then(Node::whole).is_some();
            let first_token_allowance = usize::from(limits_requests);
            for (allowance, (_, mut counted)) in (first_token_allowance..).zip(token_limits(limit)) {
                counted.cached |= maker_counts_cached && counted.input;
                counting.set(index, allowance, counted);
            }
        }
        counting
    }
}

/// Returns the maker whose rule makes cached input count toward an item of `rate_limits`. That is so if the item limits
/// input per minute, does not state `counts_cached`, and applies only to named models of makers with that rule.
pub(in crate::scenario) fn maker_counting_cached(limit: &Node, root: &Node, files: &Files) -> Option<&'static Maker> {
    let limits_input = ["tokens_per_minute", "input_tokens_per_minute"].iter().any(|key| limit.key(key).is_some());
    if !limits_input || limit.key("counts_cached").is_some() {
        return None;
    }

    let models = priced_models(root, files);
    let makers: Option<Vec<&Maker>> = models.iter().map(|model| Maker::counting_cached(model)).collect();
    makers?.first().copied()
}

/// Returns the models that a document names for its agents, its roles and its steps.
fn priced_models(root: &Node, files: &Files) -> Vec<String> {
    let mut models = Vec::new();
    let members = root.get("team.members").map_or(&[][..], Node::items);
    let common_profile = team_profile(root);
    for profile in members.iter().filter_map(|member| member.key("profile")).chain([&*common_profile]) {
        let chain = ProfileChain::new(profile, files);
        let prices = chain.get("prices").or(root.key("prices"));
        models.extend(prices.and_then(|prices| prices.key("model")?.text()).map(str::to_owned));
    }

    for section in [root.key("roles"), root.get("workload.workflow")].into_iter().flatten() {
        add_models(section, &mut models);
    }
    models
}

/// Adds the value of each key `model` at any depth.
fn add_models(node: &Node, models: &mut Vec<String>) {
    models.extend(node.key("model").and_then(Node::text).map(str::to_owned));
    for inner in node.entries().iter().map(|(_, value)| value).chain(node.items()) {
        add_models(inner, models);
    }
}
