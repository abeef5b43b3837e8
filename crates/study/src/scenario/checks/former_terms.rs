//! Finds the defaults under which stored results were simulated, and which this release has corrected.

use crate::problem::listed;
use crate::scenario::built_ins::NAMED_MAKER_MODEL;
use crate::scenario::checks::unused_keys::reads_cache;
use crate::scenario::file::ScenarioFile;
use crate::scenario::mentions::Mentions;
use crate::scenario::sections::provider::PAUSE_KEYS;
use crate::spec::Spec;

/// The words in the paths of those axes that can change a tier, a limit or the client.
const RELEVANT_AXES: [&str; 5] = ["tokens", "prices", "profile", "rate_limits", "retry"];

impl ScenarioFile {
    /// Describes how stored results were simulated, if this release would resolve their scenario differently.
    #[doc(hidden)]
    pub fn former_model_terms(&self) -> Option<String> {
        if !self.built_ins().has_former_terms() {
            return None;
        }
        let mentions = Mentions::new(self);
        let may_have_base_prices = !self.built_ins().has_terms_of(NAMED_MAKER_MODEL) && !mentions.models.is_empty();
        if !may_have_base_prices && !mentions.has_any(&["rate_limits"]) {
            return None;
        }

        let present = self.clone().resolved_with(&self.built_ins().with_present_terms()).ok()?;
        // The file's own team stands for all points that differ only on other axes.
        let axes = self.axes().iter().filter(|axis| RELEVANT_AXES.iter().any(|key| axis.path.contains(key)));
        let swept = axes.flat_map(|axis| axis.values.iter().map(|value| vec![(axis.path.as_str(), value)]));
        let is_policy_swept = self.axes().iter().any(|axis| PAUSE_KEYS.contains(&axis.path.as_str()));

        let mut terms = Vec::new();
        for point in [Vec::new()].into_iter().chain(swept) {
            let (Ok(then), Ok(now)) = (self.at(&point), present.at(&point)) else { continue };
            let [then, now] = [&then, &now].map(Spec::of);
            if then.team_prices() != now.team_prices() {
                terms.push("the base price for a prompt that reaches a higher tier");
            }
            if reads_cache(&now) && then.rules.provider.counting != now.rules.provider.counting {
                terms.push("cached input left out of the limit on tokens");
            }
            if !is_policy_swept && then.rules.provider.obeys_retry_after != now.rules.provider.obeys_retry_after {
                terms.push("a client that ignores Retry-After");
            }
        }
        terms.sort_unstable();
        terms.dedup();
        (!terms.is_empty()).then(|| listed(&terms))
    }
}
