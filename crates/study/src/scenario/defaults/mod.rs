//! Defaults that are not neutral: they describe somebody's agents or provider, and the user's may differ.

mod arguments;
mod plan;
mod point;
mod table;

pub(crate) use point::UnsetDefault;

use crate::scenario::defaults::table::DEFAULTS;

/// Returns the key of each default that is not neutral, and what it assumes. A key may occur several times.
pub fn assumed_defaults() -> impl Iterator<Item = (&'static str, &'static str)> {
    DEFAULTS.iter().map(|row| (row.key, row.assumes))
}
