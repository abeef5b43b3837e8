//! The architectures that a scenario can name: the built-in ones, and those that a program adds.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;

use crate::architecture::custom::{Parameters, ProtocolResult};
use crate::architecture::{Architecture, organisations, teaching};

type Factory = Arc<dyn Fn(&mut Parameters) -> ProtocolResult<Arc<dyn Architecture>> + Send + Sync>;

/// Built-in protocols that a program may replace with its own protocol of the same name.
const REPLACEABLE: [&str; 3] = ["atomic_commit", "cached_board", "replicated_log"];

/// Architectures by name. The default holds the built-in ones.
#[derive(Clone)]
pub struct Registry {
    factories: BTreeMap<String, Factory>,
    /// The names in [`REPLACEABLE`] that still refer to the built-in protocol.
    replaceable: Vec<&'static str>,
}

impl Default for Registry {
    fn default() -> Registry {
        let mut registry = Registry { factories: BTreeMap::new(), replaceable: REPLACEABLE.to_vec() };
        registry.insert("atomic_commit", teaching::atomic_commit);
        registry.insert("cached_board", teaching::cached_board);
        registry.insert("causal_chat", teaching::causal_chat);
        registry.insert("leased_store", teaching::leased_store);
        registry.insert("replicated_log", teaching::replicated_log);
        registry.insert("split_vote", teaching::split_vote);
        registry
    }
}

impl Registry {
    /// Adds an architecture. `make` builds it from the parameters of each point of a sweep.
    ///
    /// An architecture named `atomic_commit`, `cached_board` or `replicated_log` replaces the built-in one.
    ///
    /// # Errors
    ///
    /// The name is taken, or is not an identifier.
    pub fn register<A: Architecture + 'static>(
        &mut self,
        name: &str,
        make: impl Fn(&mut Parameters) -> ProtocolResult<A> + Send + Sync + 'static,
    ) -> ProtocolResult {
        let is_identifier = name.starts_with(|c: char| c.is_alphabetic() || c == '_')
            && name.chars().all(|c| c.is_alphanumeric() || c == '_');
        if !is_identifier {
            return Err(format!("{name:?} is not a valid name: use letters, digits and underscores").into());
        }
        if self.names().contains(&name) && !self.replaceable.contains(&name) {
            return Err(format!("there is already an architecture named {name}").into());
        }

        self.replaceable.retain(|built_in| *built_in != name);
        self.insert(name, make);
        Ok(())
    }

    /// Returns all names: first those in `ARCHITECTURES` and `ORGANISATIONS`, then the registered ones.
    pub fn names(&self) -> Vec<&str> {
        let mut names: Vec<&str> = organisations::names();
        names.extend(self.factories.keys().map(String::as_str));
        names
    }

    fn insert<A: Architecture + 'static>(
        &mut self,
        name: &str,
        make: impl Fn(&mut Parameters) -> ProtocolResult<A> + Send + Sync + 'static,
    ) {
        self.factories.insert(name.to_owned(), Arc::new(move |parameters| Ok(Arc::new(make(parameters)?))));
    }

    /// Builds a registered architecture. Returns `None` for any other name, including those in `ARCHITECTURES`.
    #[doc(hidden)]
    pub fn make(&self, name: &str, given: Value) -> Option<ProtocolResult<Arc<dyn Architecture>>> {
        let factory = self.factories.get(name)?;
        let Value::Object(given) = given else {
            return Some(Err(format!("{given} is not a map of parameters").into()));
        };

        Some(build(factory, Parameters::new(given)))
    }
}

/// Builds an architecture, and fails if the factory has not used all of the parameters.
fn build(factory: &Factory, mut parameters: Parameters) -> ProtocolResult<Arc<dyn Architecture>> {
    let architecture = factory(&mut parameters)?;
    parameters.reject_unknown()?;
    Ok(architecture)
}
