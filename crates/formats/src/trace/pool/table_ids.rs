//! The header keys from which a pool is recognised after its table has been imported.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::engine::Time;
use crate::table::timestamp;
use crate::trace::model::Header;

/// Header key of the [`TableIds`], in the first run of a table.
const TABLE_IDS: &str = "x.table_ids";
/// Header key of the start of a run on its table's clock, if that clock does not count from 1970.
const TABLE_START: &str = "x.table_start_us";
/// Header key that marks the joined trace of a pool. Its value says how the importer had read the table.
const POOL: &str = "x.pool";
const FROM_TEAM: &str = "team";
const FROM_REQUESTS: &str = "requests";

/// Describes the column of a table that may identify the tasks of a pool.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::trace) struct TableIds {
    pub(in crate::trace) column: String,
    pub(in crate::trace) place: IdPlace,
    /// The number of runs that the table was read as.
    pub(in crate::trace) runs: usize,
    /// How the only time stamp of a call was read, if neither its name nor a mapping says what it marks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) guessed_side: Option<StampSide>,
    /// True if the agents come from a column such as `step`, and so need not be workers.
    #[serde(default)]
    pub(in crate::trace) has_roles: bool,
}

/// Where the importer has put the ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::trace) enum IdPlace {
    /// The task ids are the tasks of the steps.
    Tasks,
    /// The task ids were taken for roles, and are the agents of the steps.
    Agents,
    /// Each task became a run.
    Runs,
    /// Each id became a run, and the column is not named like a task. Such a table is never read as a pool.
    Requests,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::trace) enum StampSide {
    Start,
    End,
}

impl Header {
    pub(super) fn table_ids(&self) -> Option<TableIds> {
        TableIds::deserialize(self.extra.get(TABLE_IDS)?).ok()
    }

    pub(in crate::trace) fn set_table_ids(&mut self, ids: &TableIds) {
        self.extra.set(TABLE_IDS, serde_json::to_value(ids).unwrap_or_default());
    }

    /// Returns the start of the run on the clock of its table.
    pub(super) fn table_start(&self) -> Option<Time> {
        match timestamp::parse(&self.origin) {
            Some(origin) => Some(origin.at),
            None => Some(Time::from_us(self.extra.get(TABLE_START)?.as_u64()?).min(timestamp::LATEST)),
        }
    }

    pub(in crate::trace) fn set_table_start(&mut self, start: Time) {
        self.extra.set(TABLE_START, start.as_us());
    }

    /// Returns true for the first run of a table with task ids, and for the joined trace of a pool.
    #[doc(hidden)]
    pub fn may_begin_pool(&self) -> bool {
        self.is_pool() || self.table_ids().is_some_and(|ids| ids.place != IdPlace::Requests)
    }

    /// Returns true for the joined trace of a pool.
    #[doc(hidden)]
    pub fn is_pool(&self) -> bool {
        self.extra.get(POOL).is_some()
    }

    /// Returns true for a pool whose table the importer had read as the log of a team.
    #[doc(hidden)]
    pub fn is_pool_from_team(&self) -> bool {
        self.extra.get(POOL).and_then(Value::as_str) == Some(FROM_TEAM)
    }

    pub(super) fn set_pool(&mut self, imported: &Header) {
        self.extra.set(POOL, if imported.is_application() { FROM_REQUESTS } else { FROM_TEAM });
        self.set_application();
    }
}
