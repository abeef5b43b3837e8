//! The scenario of a recording of attempts, which knows what was learned and what the user has replaced.

use std::sync::Arc;

use serde_json::Value;

use super::{Inputs, ScenarioFile};
use crate::architecture::Registry;
use crate::problem::Problems;
use crate::scenario::library::Files;
use crate::scenario::recorded_rates::{Rate, RecordedRates};
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind, is_within};

/// A scenario has its learned rates to three digits, which changes them by at most this share.
const ROUNDING: f64 = 0.005;

impl ScenarioFile {
    /// Builds a scenario from a generated document, which may be larger than the limit for files.
    pub(crate) fn from_json(file: &str, document: &Value, files: &Files) -> Result<ScenarioFile, Problems> {
        ScenarioFile::from_tree(to_node(document), Inputs::new(file, files, Registry::default()))
    }

    pub(crate) fn with_rates(self, rates: Option<RecordedRates>) -> ScenarioFile {
        ScenarioFile { rates: rates.map(Arc::new), ..self }
    }

    /// Returns what was learned, if this scenario was made from a recording of attempts.
    #[doc(hidden)]
    pub fn rates(&self) -> Option<&Arc<RecordedRates>> {
        self.rates.as_ref()
    }

    /// Returns true if a setting or an axis replaces a learned rate.
    #[doc(hidden)]
    pub fn states_rate(&self, rate: Rate) -> bool {
        let mut changed = self.typed.iter().map(|setting| &setting.path).chain(self.axes.iter().map(|axis| &axis.path));
        let is_changed = changed
            .any(|path| is_within(rate.path(), path) || (rate == Rate::Latency && path == "team.profile.latency.mean"));

        // A stored scenario does not remember what was typed, so the values are compared too.
        let learned = self.rates.as_ref().and_then(|rates| rates.agents.estimate(rate));
        let is_as_learned = match (self.root.get(rate.path()), learned) {
            (Some(node), Some(learned)) => {
                let value = node.number().or_else(|| node.seconds());
                value.is_some_and(|value| (value - learned.value).abs() <= ROUNDING * learned.value)
            }
            (None, None) => true,
            _ => false,
        };
        is_changed || !is_as_learned
    }
}

fn to_node(value: &Value) -> Node {
    let kind = match value {
        Value::Null => NodeKind::Null,
        Value::Bool(flag) => NodeKind::Bool(*flag),
        Value::Number(number) => match number.as_i64() {
            Some(whole) => NodeKind::Int(whole.into()),
            None => NodeKind::Float(number.as_f64().unwrap_or_default()),
        },
        Value::String(text) => NodeKind::Text(text.clone()),
        Value::Array(items) => NodeKind::List(items.iter().map(to_node).collect()),
        Value::Object(map) => {
            let keys = map.keys().map(|name| NodeKey { name: name.clone(), line: 1, column: 1 });
            NodeKind::Map(keys.zip(map.values().map(to_node)).collect())
        }
    };
    // Line 0 would mean that the user has typed the value.
    Node { line: 1, column: 1, kind }
}
