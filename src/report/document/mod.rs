//! The path from a result to its output. A [`Report`] describes itself once, as a [`Document`], and one renderer each
//! turns that into terminal text, Markdown, a page, or data for a front end.

mod blocks;
mod common;
mod front_end;
mod headline;
mod html;
mod markdown;
pub(crate) mod notes;
mod outline;
mod page;
mod report;
mod sections;
mod terminal;

pub(crate) use blocks::{Document, TableFit, with_label};
pub(crate) use common::{Listing, ProseReport, TableReport, WithFooter};
pub(crate) use headline::{Headline, Role};
pub(crate) use report::{Detail, Report};
pub(crate) use sections::Section;
