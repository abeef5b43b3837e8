//! Paths of commit 3cb26da whose items have moved or been renamed. Each module here is re-exported by the module
//! that it is named after.

pub(crate) mod trace {
    #[deprecated]
    pub type Source = crate::trace::TraceSource;
    #[deprecated]
    pub type Step = crate::trace::TraceStep;
    #[deprecated]
    pub type Summary = crate::trace::TraceSummary;
    #[deprecated]
    pub type TestRun = crate::trace::TraceTest;
    pub mod clock {
        #[deprecated]
        pub use crate::table::timestamp::{LATEST, parse, rfc3339};
        #[deprecated]
        pub type Instant = crate::table::timestamp::Instant;
    }
}

pub(crate) mod trace_import {
    #[deprecated]
    pub use crate::table::ColumnMap;
    #[deprecated]
    pub type Reading = crate::table::ImportContext;
    #[deprecated]
    pub type SourceFile = crate::table::SourceFile;
    #[deprecated]
    pub type Unit = crate::trace::import::ImportUnit;
    pub mod columns {
        #[deprecated]
        pub use crate::architecture::names;
        #[deprecated]
        pub use crate::table::{
            CellValue as Cell, MAX_CELL_TEXT, MAX_CELLS, MAX_COLUMNS, MAX_TEXT, TableFormat as Form, names_of, read,
        };
        #[deprecated]
        pub type Table = crate::table::DataTable;
    }
    pub mod json {
        #[deprecated]
        pub use crate::table::json::{MAX_LINE, as_number, as_tokens, at, document, lines, number, text, tokens};
    }
    pub mod unpack {
        #[deprecated]
        pub use crate::trace::import::decompress::decompress as unpack;
    }
}

pub(crate) mod trace_model {
    #[deprecated]
    pub type Source = crate::trace::TraceSource;
    #[deprecated]
    pub type Step = crate::trace::TraceStep;
    #[deprecated]
    pub type TestRun = crate::trace::TraceTest;
}

pub(crate) mod trace_summary {
    #[deprecated]
    pub type Summary = crate::trace::TraceSummary;
}
