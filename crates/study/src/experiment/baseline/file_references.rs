//! Finds the files that a scenario names, for the fingerprints in its baseline.

use crate::experiment::baseline::details::leaves_of;
use crate::experiment::baseline::named_files::{NamedFiles, fingerprint};
use crate::experiment::baseline::profile_files::nodes_in_profile_files;
use crate::scenario::{Node, PriceFile, ScenarioFile, observations_file};
use crate::trace::read::CallerFiles;

/// A file that a scenario names.
struct Reference {
    name: String,
    bytes: Vec<u8>,
    /// The model whose prices are taken from the file.
    model: Option<String>,
}

impl NamedFiles {
    /// Collects the files of a scenario. `written` is that scenario before the command line changed it.
    pub(super) fn new(file: &ScenarioFile, written: Option<&ScenarioFile>) -> NamedFiles {
        let simulated = references(file);
        let mut files = NamedFiles::default();
        for reference in &simulated {
            files.add(&reference.name, &reference.bytes);
        }

        if let Some(written) = written {
            files.overridden = references(written).iter().map(Reference::used_part).collect();
            for (label, _) in simulated.iter().map(Reference::used_part) {
                files.overridden.remove(&label);
            }
        }

        if file.has_recorded_steps() {
            let value = file.root().get("workload.columns").and_then(Node::text);
            files.set_mapping(&CallerFiles::new(&**file.files()), value);
        }
        files
    }
}

impl Reference {
    /// Returns a name and a fingerprint for what the scenario takes from the file: one model's prices, or all of it.
    fn used_part(&self) -> (String, String) {
        if let Some(model) = &self.model
            && let Ok(table) = PriceFile::parse(&self.name, &self.bytes)
            && let Some(found) = table.find(model)
        {
            let prices = found.prices.to_json().to_string();
            return (format!("the price of {model} in {}", self.name), fingerprint(prices.as_bytes()));
        }
        (self.name.clone(), fingerprint(&self.bytes))
    }
}

/// Returns the readable files that a scenario, its axes or its profile files name.
fn references(file: &ScenarioFile) -> Vec<Reference> {
    let in_profiles = nodes_in_profile_files(file);
    let mut leaves = leaves_of(file);
    leaves.extend(in_profiles.iter().map(|(path, node)| (path.clone(), node)));

    let mut references = Vec::new();
    for (path, node) in &leaves {
        let section = path.strip_suffix(".file");
        let model = section.and_then(|section| {
            let model_path = format!("{section}.model");
            let (_, model) = leaves.iter().find(|(other, _)| *other == model_path)?;
            model.text()
        });

        for value in std::iter::once(*node).chain(node.items()) {
            let name = if section.is_some() { value.text() } else { observations_file(value) };
            if let Some(name) = name
                && let Ok(bytes) = file.files()(name)
            {
                references.push(Reference { name: name.to_owned(), bytes, model: model.map(str::to_owned) });
            }
        }
    }
    references
}
