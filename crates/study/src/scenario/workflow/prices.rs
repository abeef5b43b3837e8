//! The prices of a workflow's models.

use std::borrow::Cow;

use crate::scenario::price_file::PriceFile;
use crate::scenario::resolver::Resolver;

impl<'a> Resolver<'a> {
    /// Returns `workload.prices`, or else the built-in table.
    pub(super) fn price_table(&self) -> Cow<'a, PriceFile> {
        let own = self.root.get("workload.prices").map(PriceFile::of_models);
        own.map_or(Cow::Borrowed(self.built_ins.prices()), Cow::Owned)
    }
}
