//! Typed parameters of a registered protocol.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::architecture::custom::protocol::ProtocolResult;

/// The values in `architecture: { name: { key: value } }`. A key that nobody takes is an error in the scenario.
#[derive(Debug)]
pub struct Parameters {
    given: Map<String, Value>,
    known: Vec<String>,
}

impl Parameters {
    pub(in crate::architecture) fn new(given: Map<String, Value>) -> Parameters {
        Parameters { given, known: Vec::new() }
    }

    /// Takes the parameter `name`, or `default` if the scenario does not set it.
    ///
    /// # Errors
    ///
    /// The value is not a `T`.
    pub fn take<T: DeserializeOwned>(&mut self, name: &str, default: T) -> ProtocolResult<T> {
        self.known.push(name.to_owned());
        let Some(value) = self.given.shift_remove(name) else { return Ok(default) };
        serde_json::from_value(value).map_err(|error| format!("{name}: {error}").into())
    }

    /// Takes all remaining parameters as the text of a JSON object.
    pub fn take_json(&mut self) -> String {
        Value::Object(std::mem::take(&mut self.given)).to_string()
    }

    pub(in crate::architecture) fn reject_unknown(&self) -> ProtocolResult {
        let Some(name) = self.given.keys().next() else { return Ok(()) };
        let known = if self.known.is_empty() { "none".to_owned() } else { self.known.join(", ") };
        Err(format!("no parameter \"{name}\"; the protocol has {known}").into())
    }
}
