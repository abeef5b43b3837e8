//! What each layout of the verdicts fills in.

use crate::report::render::table::Table;
use crate::report::wording::findings::{LawLayout, ToldFinding};

/// The width for which the tables are laid out.
pub(crate) const WIDTH: usize = 100;

pub(crate) struct VerdictTable {
    pub(super) layout: LawLayout,
    /// A proviso above the table; usually empty.
    pub(super) caption: &'static str,
    /// The table, in several parts if it is too wide.
    pub(super) parts: Vec<Table>,
    /// The sentences below the table.
    pub(super) notes: Vec<String>,
    /// A finding on the largest loss, if the table has no room for it.
    pub(super) loss: Option<ToldFinding>,
}

impl VerdictTable {
    pub(super) fn of_parts(layout: LawLayout, parts: Vec<Table>, notes: Vec<String>) -> VerdictTable {
        VerdictTable { layout, caption: "", parts, notes, loss: None }
    }
}
