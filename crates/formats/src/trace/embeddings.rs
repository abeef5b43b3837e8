//! The embeddings that a tool made, which have a cost but are not model calls, and those that `brooks record` has seen
//! as calls of their own.

use serde_json::{Value, json};

use crate::trace::model::TraceStep;

/// Step key for a list of `[model, input tokens]`.
pub(super) const EMBEDDINGS: &str = "x.embeddings";
/// Step key that marks a recorded call as an embedding.
const EMBEDDING_CALL: &str = "x.embedding_call";

impl TraceStep {
    pub(super) fn set_embedding_call(&mut self) {
        self.more_mut().extra.set(EMBEDDING_CALL, true);
    }

    #[doc(hidden)]
    pub fn is_embedding_call(&self) -> bool {
        self.more().extra.get(EMBEDDING_CALL).is_some()
    }

    /// Adds the tokens of an embedding to the step's total for that model.
    pub(super) fn add_embedding(&mut self, model: &str, tokens: u32) {
        let mut all = self.embeddings();
        match all.iter_mut().find(|(name, _)| *name == model) {
            Some((_, sum)) => *sum = sum.saturating_add(tokens),
            None => all.push((model, tokens)),
        }
        let all = json!(all);
        self.more_mut().extra.set(EMBEDDINGS, all);
    }

    /// Returns each model that made embeddings, with the sum of their input tokens. An unknown model has an empty name.
    #[doc(hidden)]
    pub fn embeddings(&self) -> Vec<(&str, u32)> {
        let listed = self.more().extra.get(EMBEDDINGS).and_then(Value::as_array).into_iter().flatten();
        listed.filter_map(|pair| Some((pair[0].as_str()?, u32::try_from(pair[1].as_u64()?).ok()?))).collect()
    }
}
