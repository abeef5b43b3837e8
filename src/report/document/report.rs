//! The result of a command, and the room that is available to show it.

use serde_json::Value;

use crate::report::document::blocks::Document;
use crate::report::render::table::TERMINAL_WIDTH;

/// The result of a command, in every format.
pub(crate) trait Report {
    /// Returns the document for people. It starts with the same line in every medium.
    fn document(&self, detail: Detail) -> Document;

    /// Returns the JSON document. Programs rely on it, so it is never derived from the blocks.
    fn json(&self) -> Value;

    /// Returns the CSV, which is just as stable. It is empty if the rows have been printed already.
    fn csv(&self) -> String;
}

/// Where a document is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Medium {
    Terminal,
    /// A front end that shows what a terminal would, in its own layout.
    FrontEnd,
    Markdown,
    Page,
}

/// How much room a document has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Detail {
    pub(crate) medium: Medium,
    /// True under `--verbose`.
    pub(crate) is_verbose: bool,
    /// The width for which the content is chosen, which is the same in a terminal and in a pipe. It is `usize::MAX`
    /// under `--wide` and in other media.
    pub(crate) width: usize,
    /// The columns of the user's terminal, to which that content is then fitted without any loss. It is `usize::MAX` if
    /// the text goes elsewhere.
    pub(crate) columns: usize,
    /// True if the terminal already shows how the recording was read.
    pub(crate) follows_import: bool,
    /// True if the command also writes a page, so that the text need not suggest one.
    pub(crate) has_page: bool,
}

impl Detail {
    pub(crate) const MARKDOWN: Detail = Detail {
        medium: Medium::Markdown,
        is_verbose: false,
        width: usize::MAX,
        columns: usize::MAX,
        follows_import: false,
        has_page: false,
    };
    pub(crate) const PAGE: Detail = Detail { medium: Medium::Page, ..Detail::MARKDOWN };
    pub(crate) const FRONT_END: Detail = Detail { medium: Medium::FrontEnd, ..Detail::terminal(TERMINAL_WIDTH) };

    pub(crate) fn is_front_end(self) -> bool {
        self.medium == Medium::FrontEnd
    }

    pub(crate) const fn terminal(width: usize) -> Detail {
        Detail { medium: Medium::Terminal, width, ..Detail::MARKDOWN }
    }

    pub(crate) const fn verbose(self, is_verbose: bool) -> Detail {
        Detail { is_verbose, ..self }
    }

    pub(crate) fn is_terminal(self) -> bool {
        self.medium == Medium::Terminal
    }

    pub(crate) fn is_page(self) -> bool {
        self.medium == Medium::Page
    }

    /// True if the document should fit one screen.
    pub(crate) fn is_screen(self) -> bool {
        matches!(self.medium, Medium::Terminal | Medium::FrontEnd) && !self.is_verbose
    }
}
