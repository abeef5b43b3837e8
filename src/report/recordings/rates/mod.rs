//! What an answer says about a recording of attempts: the learned rates (`words`), the flags that state them (`flags`),
//! and their JSON and CSV (`data`, `pool_keys`, `request_cells`).

pub(crate) mod data;
pub(crate) mod flags;
mod pool_keys;
mod request_cells;
pub(crate) mod words;
