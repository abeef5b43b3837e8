//! Which tokens a rate limit counts. The default of `counts_cached` follows the maker of the scenario's models.

use crate::scenario::default_profile::team_profile;
use crate::scenario::library::Files;
use crate::scenario::profile_chain::ProfileChain;
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::sections::stated_limits::{StatedLimit, allowances, named_model};
use crate::scenario::syntax::node::Node;
use crate::scenario::workflow::RecordedRuns;
use crate::team::provider::TokenCounting;
use crate::trace::maker::Maker;

impl Resolver<'_> {
    /// Resolves which tokens the allowances of the `limits` count.
    pub(super) fn token_counting(&self, limits: &[StatedLimit<'_>], recording: Option<&RecordedRuns>) -> TokenCounting {
        let source =
            ScenarioDocument { file: &self.file, root: self.root, files: self.files, built_ins: self.built_ins };
        let mut counting = TokenCounting::default();
        for (index, limit) in limits.iter().enumerate() {
            let maker_counts_cached = maker_counting_cached(limit.item, source, recording).is_some();
            for (place, allowance) in limit.allowances.iter().enumerate() {
                let Some(mut counted) = allowance.tokens else { continue };
                counted.cached |= maker_counts_cached && counted.input;
                counting.set(index, place, counted);
            }
        }
        counting
    }
}

/// Returns the maker whose rule makes cached input count toward an item of `rate_limits`. That is so if the item is a
/// rate limit on input, does not state `counts_cached`, and applies only to named models of makers with that rule.
pub(in crate::scenario) fn maker_counting_cached(
    item: &Node,
    source: ScenarioDocument<'_>,
    recording: Option<&RecordedRuns>,
) -> Option<&'static Maker> {
    let limits_input = allowances(item).iter().any(|allowance| allowance.tokens.is_some_and(|counted| counted.input));
    let is_left_to_maker = limits_input && item.key("every").is_none() && item.key("counts_cached").is_none();
    if !is_left_to_maker {
        return None;
    }

    let models = limited_models(item, source, recording);
    let makers: Option<Vec<&Maker>> = models.iter().map(|model| Maker::counting_cached(model)).collect();
    makers?.first().copied()
}

/// Returns the models whose calls an item counts: its own model, or else those that the document names, or else those
/// of the recording.
fn limited_models(item: &Node, source: ScenarioDocument<'_>, recording: Option<&RecordedRuns>) -> Vec<String> {
    let mut models = priced_models(source.root, source.files);

    // The key may also name a profile, which says nothing about a maker.
    if let Some(model) = named_model(item).filter(|model| Maker::from_model(model).is_some()) {
        return vec![model];
    }
    if models.is_empty() {
        for model in recording.into_iter().flat_map(RecordedRuns::all).flat_map(|run| &run.models) {
            if !models.contains(model) {
                models.push(model.clone());
            }
        }
    }
    models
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
