//! The user's description of a log, as `--columns` gives it. docs/how-to/calls.md is its manual.
//!
//! | to find | look in |
//! |---|---|
//! | the parts of a mapping, and their syntax | `parts` |
//! | the names of fields, for tables and spans | `fields` |
//! | the value at a path | `path` |
//! | the records of a file in any format; the keys in a line of text | `records`; `text` |
//! | records in text whose stamp is not their first line | `blocks` |
//! | tables whose first line is a row | `headerless` |
//! | the objects in those records that are rows | `rows` |
//! | keys and sample values that are safe to print | `survey` |

mod blocks;
pub(super) mod fields;
pub(super) mod headerless;
pub(crate) mod parts;
pub(super) mod path;
pub(super) mod records;
pub(super) mod rows;
pub(super) mod survey;
pub(super) mod text;
