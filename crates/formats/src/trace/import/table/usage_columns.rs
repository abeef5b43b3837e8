//! The columns of a table that hold details of the usage, beside the one column that each field has.

use super::map::StepField;
use crate::table::{CellValue, DataTable};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::provider_counts::ProviderKey;
use crate::trace::import::usage_details::{UsageDetails, UsageKey, parent_path};

/// The column of the ids in the results of a batch.
const ROW_ID: &str = "id";

#[derive(Default)]
pub(super) struct UsageColumns {
    /// The index, the name and the meaning of each column.
    details: Vec<(usize, String, UsageKey)>,
    row_id: Option<usize>,
}

/// Returns true for a column that may hold a detail, unless the mapping gives its field a constant or no value.
pub(super) fn is_wanted(name: &str, mapping: &Mapping) -> bool {
    let field = match UsageKey::from_path(name) {
        None if name == ROW_ID => StepField::Tier,
        None => return false,
        Some(key) if key.states_tier() => StepField::Tier,
        Some(_) if mapping.has_running_totals() => return false,
        Some(UsageKey::Provider(ProviderKey::GeminiOutput | ProviderKey::GeminiThoughts)) => StepField::OutputTokens,
        Some(UsageKey::CacheRead | UsageKey::AnthropicRead | UsageKey::Provider(ProviderKey::GeminiCache)) => {
            StepField::CachedTokens
        }
        Some(UsageKey::Provider(ProviderKey::WriteForTwelveHours)) => StepField::CacheWriteTokens,
        Some(UsageKey::Input | UsageKey::Provider(_)) => StepField::InputTokens,
        Some(_) => StepField::CacheWriteTokens,
    };
    !mapping.fields.iter().any(|part| part.name == field.name() && part.path().is_none())
}

impl UsageColumns {
    /// Chooses among the `names` of the columns that were read. A count must be in the same object as one of the
    /// `inputs`, because a row may also hold the usage of a judge, or a total.
    pub(super) fn new(names: &[String], inputs: &[&str], mapping: &Mapping) -> UsageColumns {
        let mut columns = UsageColumns::default();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| is_wanted(name, mapping)) {
            let Some(key) = UsageKey::from_path(name) else {
                columns.row_id = Some(index);
                continue;
            };
            if key.states_tier() || inputs.iter().any(|input| name.starts_with(parent_path(input))) {
                columns.details.push((index, name.clone(), key));
            }
        }
        columns
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.details.iter().filter(|(.., key)| *key != UsageKey::Input).map(|(_, name, _)| name.as_str())
    }

    pub(super) fn read(&self, table: &DataTable, row: usize) -> UsageDetails {
        let mut details = UsageDetails::default();
        for (index, name, key) in &self.details {
            let cell = table.cell(row, *index);
            if let Some(number) = cell.number() {
                details.add(*key, name, &number.into());
            } else if let Some(text) = cell.text()
                && !cell.is_word_for_nothing()
            {
                details.add(*key, name, &text.into());
            }
        }
        if let Some(CellValue::Text(id)) = self.row_id.map(|index| table.cell(row, index)) {
            details.add_row_id(id);
        }
        details
    }

    /// Returns the indices of the columns that count tokens.
    pub(super) fn counts(&self) -> impl Iterator<Item = usize> {
        self.details.iter().filter(|(.., key)| key.holds_count()).map(|(index, ..)| *index)
    }
}
