//! Masks the secrets in the names and labels of curves, which often are whole commands.

use std::collections::{BTreeMap, BTreeSet};

use super::table::TimingTable;
use crate::secrets::{LabelMask, Secrets, is_mask_of};
use crate::table::measurements::runs::RunTable;

impl TimingTable {
    pub fn mask_secrets(&mut self, environment: &Secrets) {
        let secrets = with_secret_labels(environment, self.curves.iter().flat_map(|curve| &curve.labels));
        let mask = LabelMask::new(&secrets, &self.curves.iter().map(|curve| curve.name.as_str()).collect());
        for curve in &mut self.curves {
            curve.name = mask.apply(&curve.name);
            for label in curve.labels.iter_mut().flat_map(BTreeMap::values_mut) {
                *label = mask.apply(label);
            }
        }
        self.curves.sort_by(|a, b| a.name.cmp(&b.name));
    }

    /// Masks the secrets of a later table in the same way as those of this one, so that its curves are found again.
    pub fn mask_alike(&self, mut now: RunTable, environment: &Secrets) -> RunTable {
        let secrets = with_secret_labels(environment, now.curves.iter().map(|curve| &curve.labels));
        let mask = LabelMask::new(&secrets, &now.curves.iter().map(|curve| curve.name.as_str()).collect());

        let recorded_names: BTreeSet<&str> = self.curves.iter().map(|curve| curve.name.as_str()).collect();
        let mut recorded_labels: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (key, label) in self.curves.iter().flat_map(|curve| &curve.labels).flatten() {
            recorded_labels.entry(key).or_default().insert(label);
        }

        for curve in &mut now.curves {
            curve.name = as_recorded(&curve.name, &recorded_names, &mask);
            curve.context.name = mask.apply(&curve.context.name);
            for (key, label) in &mut curve.labels {
                *label = as_recorded(label, recorded_labels.get(key.as_str()).unwrap_or(&BTreeSet::new()), &mask);
            }
        }
        now
    }
}

/// Adds the values of columns such as `api_key`, which a command may repeat.
fn with_secret_labels<'a>(
    environment: &Secrets,
    labels: impl Iterator<Item = &'a BTreeMap<String, String>>,
) -> Secrets {
    let mut secrets = environment.clone();
    for (key, label) in labels.flatten() {
        secrets.add_field(key, label);
    }
    secrets
}

/// Returns the recorded form of a label if there is one, and otherwise masks the label.
fn as_recorded(label: &str, recorded: &BTreeSet<&str>, mask: &LabelMask<'_>) -> String {
    let masked = mask.apply(label);
    if recorded.contains(masked.as_str()) {
        return masked;
    }
    recorded.iter().find(|recorded| is_mask_of(recorded, label)).map_or(masked, |recorded| (*recorded).to_owned())
}
