//! The header keys that keep the reading of a table, so that it is decided only once.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::stated_limits::StatedLimit;
use crate::engine::Time;
use crate::table::timestamp;
use crate::trace::model::Header;

/// The format of the runs that `brooks record` has written.
pub(in crate::trace) const RECORDER_FORMAT: &str = crate::trace::formats::RECORDER.name;

/// Header key of the [`TablePool`], in the first run of a table.
const TABLE_POOL: &str = "x.table_pool";
/// Header key that older traces have instead. See `migration`.
pub(super) const TABLE_IDS: &str = "x.table_ids";
/// Header key of the value of `as=`, in the first run of a table.
const STATED_KIND: &str = "x.stated_reading";
/// Header key of the [`PoolShape`], in the joined trace of a pool.
const POOL_SHAPE: &str = "x.pool_shape";
/// Header key of the start of a run on its table's clock, if that clock does not count from 1970.
const TABLE_START: &str = "x.table_start_us";
/// Header key that marks the joined trace of a pool. Its value says how the importer had read the table.
const POOL: &str = "x.pool";
const FROM_TEAM: &str = "team";
const FROM_REQUESTS: &str = "requests";

/// A value of `--columns as=..`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trace) enum StatedKind {
    Pool,
    Requests,
    Team,
}

impl StatedKind {
    pub(in crate::trace) fn from_name(name: &str) -> Option<StatedKind> {
        [StatedKind::Pool, StatedKind::Requests, StatedKind::Team].into_iter().find(|known| known.name() == name)
    }

    pub(in crate::trace) fn name(self) -> &'static str {
        match self {
            StatedKind::Pool => "pool",
            StatedKind::Requests => "requests",
            StatedKind::Team => "team",
        }
    }
}

/// How a program hands its items to its slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PoolForm {
    /// Each group of items waits for the slowest item of the group before it.
    Batches,
    /// An item takes the next free slot, and holds it for all its calls.
    ItemQueue,
    /// The first calls of the items have their own slots, a *station*, and so have the second calls.
    Pipeline,
    /// An item queues again for each call.
    CallQueue,
}

impl PoolForm {
    /// Returns true if an item gives up its slot after each answer.
    pub fn is_per_call(self) -> bool {
        matches!(self, PoolForm::Pipeline | PoolForm::CallQueue)
    }

    /// Returns true if the number of workers changes which tasks wait for each other.
    pub fn depends_on_size(self) -> bool {
        matches!(self, PoolForm::Batches | PoolForm::Pipeline)
    }
}

/// Why a table is not read as a pool, although its times fit one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PoolDoubt {
    /// The slots were not full, so the tasks may have arrived over time.
    Arrivals,
    /// The lengths of the prompts depend on the replies before them.
    Prompts,
    /// A column with few values, such as `book`, never overlaps itself.
    Chains,
    NoItems,
    Requests,
}

/// What is needed to divide the calls of a pool into stages and slots.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::trace) struct PoolShape {
    pub(super) form: PoolForm,
    /// The longest overlap within a slot that is put down to the way in which times are logged.
    pub(super) slack_us: u64,
    /// The index of the first task of each stage but the first.
    pub(super) barriers: Vec<usize>,
    /// True if dependent tasks would have left the same times, and the user has not settled that.
    pub(super) is_assumed: bool,
    /// Set for a file of `brooks record`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) recorded: Option<RecordedFacts>,
}

/// What a recording shows beyond the times of its calls.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecordedFacts {
    pub order: TaskOrder,
    pub limits: Vec<StatedLimit>,
    /// True if the embeddings run beside the pool, and hold none of its workers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) has_side_embeddings: bool,
    /// The number of workers that the user stated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) size: Option<u32>,
    /// The time for which the program ran before its first call, and after its last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) outside_us: Option<[u64; 2]>,
}

/// What, besides a free worker, the tasks of a recorded program wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TaskOrder {
    /// Only for the stage before, and for the replies that they quote.
    Free,
    /// Each call needs the one before.
    Chain,
    /// Several threads took turns, and their calls never overlapped.
    Serialised { threads: usize },
    /// The starts were evenly spaced, or the workers started late and paused unevenly, so the tasks may have arrived over time.
    MayArrive,
    /// One thread or job made the calls of several tasks, so each may need the reply before it.
    MayBeChains,
}

impl TaskOrder {
    pub fn is_sequential(self) -> bool {
        matches!(self, TaskOrder::Chain | TaskOrder::Serialised { .. })
    }
}

/// A table whose times fit a pool.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::trace) struct TablePool {
    pub(in crate::trace) joining: Joining,
    pub(in crate::trace) shape: PoolShape,
    /// Set if the pool is only the second answer.
    pub(in crate::trace) doubt: Option<PoolDoubt>,
}

/// How the runs of a table become the one trace of a pool.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::trace) struct Joining {
    /// The number of runs that the table was read as.
    pub(in crate::trace) runs: usize,
    pub(in crate::trace) item_column: Option<String>,
    pub(in crate::trace) worker_column: Option<String>,
    pub(in crate::trace) items: LabelSource,
    pub(in crate::trace) workers: LabelSource,
    /// The side of its calls that the time stamps mark, if the importer had guessed the other one.
    pub(in crate::trace) corrected_side: Option<StampSide>,
}

/// Where the imported runs hold the item or the worker of each call.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::trace) enum LabelSource {
    Absent,
    Tasks,
    Agents,
    Runs,
    /// A label for each step of each run.
    Listed(Vec<Option<String>>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::trace) enum StampSide {
    Start,
    End,
}

impl StampSide {
    pub(super) fn opposite(self) -> StampSide {
        match self {
            StampSide::Start => StampSide::End,
            StampSide::End => StampSide::Start,
        }
    }

    /// Returns the start and the end of a call whose stamp marks this side, but was read as the opposite one.
    pub(super) fn correct(self, start: Time, end: Time) -> (Time, Time) {
        let duration = end - start;
        match self {
            StampSide::Start => (end, end + duration),
            StampSide::End => (start - duration, start),
        }
    }
}

impl Header {
    pub(in crate::trace) fn table_pool(&self) -> Option<TablePool> {
        TablePool::deserialize(self.extra.get(TABLE_POOL)?).ok()
    }

    pub(in crate::trace) fn set_table_pool(&mut self, pool: &TablePool) {
        self.extra.set(TABLE_POOL, serde_json::to_value(pool).unwrap_or_default());
    }

    pub(super) fn pool_shape(&self) -> Option<PoolShape> {
        PoolShape::deserialize(self.extra.get(POOL_SHAPE)?).ok()
    }

    pub(super) fn set_pool_shape(&mut self, shape: &PoolShape) {
        self.extra.set(POOL_SHAPE, serde_json::to_value(shape).unwrap_or_default());
    }

    /// Returns true for the first run of a table that was read with `as=`.
    #[doc(hidden)]
    pub fn has_stated_kind(&self) -> bool {
        self.extra.get(STATED_KIND).is_some()
    }

    /// Returns true for the first run of a table that its importer has found to be a pool.
    #[doc(hidden)]
    pub fn begins_decided_pool(&self) -> bool {
        self.extra.get(TABLE_POOL).is_some() && !self.has_doubted_pool()
    }

    /// Returns true for the first run of a table whose pool is only the second answer.
    #[doc(hidden)]
    pub fn has_doubted_pool(&self) -> bool {
        self.extra.get(TABLE_POOL).is_some_and(|pool| !pool["doubt"].is_null())
    }

    /// Returns true for the first run of a table whose prompts, labels or threads suggest that its calls form chains.
    #[doc(hidden)]
    pub fn suggests_chains(&self) -> bool {
        let Some(pool) = self.extra.get(TABLE_POOL) else { return false };
        matches!(PoolDoubt::deserialize(&pool["doubt"]), Ok(PoolDoubt::Prompts | PoolDoubt::Chains))
            || TaskOrder::deserialize(&pool["shape"]["recorded"]["order"]).is_ok_and(TaskOrder::is_sequential)
    }

    /// Returns true for the first run of a table that names the worker of each call, but not its item.
    #[doc(hidden)]
    pub fn has_workers_without_items(&self) -> bool {
        let Some(pool) = self.extra.get(TABLE_POOL) else { return false };
        matches!(PoolDoubt::deserialize(&pool["doubt"]), Ok(PoolDoubt::NoItems))
            && !pool["joining"]["worker_column"].is_null()
    }

    /// Returns true for a run that `brooks record` has written.
    #[doc(hidden)]
    pub fn is_from_recorder(&self) -> bool {
        self.source.format == RECORDER_FORMAT
    }

    pub(in crate::trace) fn set_stated_kind(&mut self, kind: StatedKind) {
        self.extra.set(STATED_KIND, kind.name());
    }

    /// Returns the start of the run on the clock of its table.
    #[doc(hidden)]
    pub fn table_start(&self) -> Option<Time> {
        match timestamp::parse(&self.origin) {
            Some(origin) => Some(origin.at),
            None => Some(Time::from_us(self.extra.get(TABLE_START)?.as_u64()?).min(timestamp::LATEST)),
        }
    }

    pub(in crate::trace) fn set_table_start(&mut self, start: Time) {
        self.extra.set(TABLE_START, start.as_us());
    }

    /// Returns true for the first run of a table that may be a pool, and for the joined trace of a pool.
    #[doc(hidden)]
    pub fn may_begin_pool(&self) -> bool {
        self.begins_decided_pool()
            || self.is_pool()
            || self.extra.get(TABLE_IDS).is_some_and(|ids| ids["place"] != "requests")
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
