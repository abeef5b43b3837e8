//! The key `quotas`, the usage windows of a subscription, and its reader.

use crate::engine::Time;
use crate::problem::Problems;
use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::resolver::{Resolver, ScenarioDocument, duration};
use crate::scenario::syntax::node::Node;
use crate::team::{QuotaSpec, TeamPrices};

pub(in crate::scenario) const QUOTAS: Expects = Expects::ListOf(&Expects::Section(&WINDOW));

static WINDOW: Section = section(
    "Usage window of a subscription, which the team shares. It opens with the first call after the last one.",
    &[
        needed("every", Expects::Duration, "Length of a window."),
        needed("cost", Expects::Positive, "Use that a window allows, at the scenario's prices."),
        key("used", Expects::Probability, "0", "Share of the current window that is spent when the run starts."),
        key("resets", Expects::Duration, "(a whole window)", "Time at which the current window ends."),
    ],
);

impl Resolver<'_> {
    /// Resolves `quotas`.
    pub(in crate::scenario) fn quotas(&mut self) -> Vec<QuotaSpec> {
        let items = self.root.key("quotas").map_or(&[][..], Node::items).iter().enumerate();
        items.map(|(index, node)| self.quota(index, node)).collect()
    }

    fn quota(&mut self, index: usize, node: &Node) -> QuotaSpec {
        let number = |key: &str| node.key(key).and_then(Node::number).unwrap_or_default();
        let every = node.key("every").and_then(duration);
        let resets = node.key("resets").and_then(duration);
        let quota = QuotaSpec { every: every.unwrap_or_default(), cost: number("cost"), used: number("used"), resets };
        if quota.every == Time::ZERO {
            let path = format!("quotas[{index}].every");
            let message = "the window has no length".to_owned();
            self.report("out-of-range", node.line, &path, message, "a duration above 0s");
        } else if let Some(resets) = resets.filter(|&resets| resets > quota.every) {
            let path = format!("quotas[{index}].resets");
            let message = format!("{resets} is longer than the window");
            self.report("out-of-range", node.line, &path, message, &format!("at most {}", quota.every));
        }
        quota
    }
}

/// Checks that calls have a price, without which they would use no quota.
pub(in crate::scenario) fn check(
    quotas: &[QuotaSpec],
    prices: &TeamPrices,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    if quotas.is_empty() || *prices != TeamPrices::default() {
        return Ok(());
    }
    let expected = "a model with known prices, such as prices: { model: sonnet }";
    Err(Problems::one(source.problem("combination", "quotas", "a quota needs prices", expected)))
}
