//! The stored format of a sweep: its folder, plan, parts and result files.

pub(super) mod assemble;
pub(super) mod earlier_sweep;
pub(super) mod editable_scenario;
pub(super) mod folder;
pub(super) mod folder_lock;
pub(super) mod gather;
pub(super) mod listing;
pub(super) mod merged_points;
pub(super) mod own_files;
pub(super) mod part;
pub(super) mod plan;
pub(super) mod row_file;
pub(super) mod searched_rows;
pub(super) mod shard;
pub(super) mod stored_model;
pub(super) mod stored_notes;
pub(super) mod stored_scenario;
pub(super) mod totals;
