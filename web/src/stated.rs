//! The values in a scenario file for the keys that the page overrides. The page compares them before and after an edit.

use brooks::internal::scenario::Node;
use serde_json::{Value, json};

use crate::controls;
use crate::failure::Failure;
use crate::setup::Setup;

/// Returns the value of each control, and the text at each of the `paths`.
pub(crate) fn answer(setup: &Setup, paths: &[String]) -> Result<Value, Failure> {
    let file = setup.original()?;

    let mut values = Vec::new();
    for path in paths {
        let path = file.full_path(path);
        let axis = file.axes().iter().find(|axis| axis.path == path);
        let swept: Option<Vec<String>> = axis.map(|axis| axis.values.iter().map(Node::to_string).collect());
        let value = file.root().get(&path).map(Node::to_string);
        values.push(json!({ "value": value, "axis": swept.map(|texts| texts.join(", ")) }));
    }

    Ok(json!({ "controls": controls::values(&file, &file.scenario()?), "paths": values }))
}
