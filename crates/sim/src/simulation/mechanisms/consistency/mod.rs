//! What happens when two attempts touch one artifact. Three mechanisms make up all policies.
//!
//! | policy | [`Locks`] | [`Contents`] | [`History`] |
//! |---|---|---|---|
//! | `last_writer_wins` | | a write drops the updates it has not read | |
//! | `optimistic` | | a stale attempt is rejected | |
//! | `advisory` | | a stale attempt is repaired | |
//! | `lock`, `lease` | writers take turns | as `last_writer_wins` | |
//! | `worktree` | | | a merge may conflict |
//! | `crdt`, `eventual` | | | |
//!
//! `worktree`, `crdt` and `eventual` unite all updates, so their contents need no tracking. Under any policy,
//! [`History`] also draws semantic conflicts.

mod contents;
mod history;
mod locks;
mod trials;

pub(super) use contents::Contents;
pub(super) use history::History;
pub(super) use locks::Locks;
