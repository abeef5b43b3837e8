//! Names that exist only for released programs, and the encodings of newer values in the released types.

#![allow(missing_docs, clippy::missing_errors_doc, reason = "each item names its replacement")]

mod appended;
