//! Enforces rate limits as providers do: each is a bucket that starts full and refills evenly. Which tokens
//! count is decided by the same rules as in a simulation.

use std::collections::BTreeMap;

use crate::calls::maker::Maker;
use crate::recorder::LimitKind;

const MINUTE_S: f64 = 60.0;

/// What a call takes from the limits.
#[derive(Clone, Copy)]
pub(super) struct Demand<'a> {
    pub(super) model: &'a str,
    /// It includes the cached tokens.
    pub(super) input: u32,
    pub(super) cached: u32,
    pub(super) output: u32,
    /// Zero if the request has no such cap.
    pub(super) max_tokens: u32,
    pub(super) duration_s: f64,
}

/// A limit per minute, as the headers of a reply state it.
pub(super) struct LimitState {
    pub(super) kind: LimitKind,
    pub(super) limit: u64,
    pub(super) remaining: u64,
    /// The time until the bucket is full again.
    pub(super) reset_s: f64,
}

#[derive(Clone, Debug)]
struct Bucket {
    kind: LimitKind,
    amount: u64,
    period_s: f64,
    capacity: f64,
    level: f64,
}

impl Bucket {
    fn new(kind: LimitKind, amount: u64, period_s: f64) -> Bucket {
        Bucket { kind, amount, period_s, capacity: amount as f64, level: amount as f64 }
    }

    fn per_second(&self) -> f64 {
        self.amount as f64 / self.period_s
    }

    /// A call that is larger than the bucket empties it.
    fn need(&self, demand: Demand<'_>, counts_cached: Option<bool>) -> f64 {
        let (input, output) = match self.kind {
            LimitKind::Requests => return 1.0,
            LimitKind::Tokens => (true, true),
            LimitKind::InputTokens => (true, false),
            LimitKind::OutputTokens => (false, true),
        };
        let mut counted = Maker::counted_tokens(demand.model, input, output);
        counted.cached = counts_cached.map_or(counted.cached, |counts| counts && input);

        let reserved = if counted.max_tokens { demand.max_tokens.into() } else { 0 };
        let need = counted.count(demand.input, demand.cached, demand.output).max(reserved);
        (need as f64).min(self.capacity)
    }
}

/// The limits of `--rate-limit`, which all models share. The default has none.
#[derive(Clone, Debug, Default)]
pub struct TypedLimits(pub(super) Limiter);

impl TypedLimits {
    /// Sets a key of an item of `rate_limits`, or `concurrent`. Returns `None` if the key or the value is unusable.
    pub fn set(&mut self, key: &str, value: &str) -> Option<()> {
        let limiter = &mut self.0;
        if key == "counts_cached" {
            limiter.counts_cached = Some(value.parse().ok()?);
            return Some(());
        }

        let amount: u64 = value.parse().ok().filter(|&amount| amount > 0)?;
        match key {
            "concurrent" => limiter.max_open = Some(amount as usize),
            // It follows the limit that it belongs to.
            "burst" => {
                let bucket = limiter.buckets.last_mut()?;
                bucket.capacity = amount as f64;
                bucket.level = bucket.capacity;
            }
            _ => {
                let (counted, period) = key.split_once("_per_")?;
                let kind = LimitKind::ALL.into_iter().find(|kind| kind.key() == counted)?;
                let minutes = match period {
                    "minute" => 1.0,
                    "hour" => 60.0,
                    "day" => 1440.0,
                    _ => return None,
                };
                limiter.buckets.push(Bucket::new(kind, amount, minutes * MINUTE_S));
            }
        }
        Some(())
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Limiter {
    buckets: Vec<Bucket>,
    /// It replaces the rule of the model's maker.
    counts_cached: Option<bool>,
    max_open: Option<usize>,
    /// When each open call ends. Empty without `max_open`.
    ends: Vec<f64>,
    refilled_at: f64,
}

impl Limiter {
    pub(super) fn per_minute(limits: &BTreeMap<LimitKind, u64>) -> Limiter {
        let buckets = limits.iter().map(|(&kind, &amount)| Bucket::new(kind, amount, MINUTE_S)).collect();
        Limiter { buckets, ..Limiter::default() }
    }

    /// Takes a call from the limits, or else returns the seconds until it would fit.
    pub(super) fn admit(&mut self, demand: Demand<'_>, now_s: f64) -> Result<(), f64> {
        let elapsed_s = (now_s - self.refilled_at).max(0.0);
        self.refilled_at += elapsed_s;
        self.ends.retain(|&end| end > now_s);

        let mut wait_s: f64 = 0.0;
        for bucket in &mut self.buckets {
            bucket.level = bucket.capacity.min(bucket.level + elapsed_s * bucket.per_second());
            wait_s = wait_s.max((bucket.need(demand, self.counts_cached) - bucket.level) / bucket.per_second());
        }
        if self.max_open.is_some_and(|max_open| self.ends.len() >= max_open) {
            wait_s = wait_s.max(self.ends.iter().copied().fold(f64::INFINITY, f64::min) - now_s);
        }
        if wait_s > 0.0 {
            return Err(wait_s);
        }

        for bucket in &mut self.buckets {
            bucket.level -= bucket.need(demand, self.counts_cached);
        }
        if self.max_open.is_some() {
            self.ends.push(now_s + demand.duration_s);
        }
        Ok(())
    }

    /// Returns the limits per minute, as they were after the last call.
    pub(super) fn states(&self) -> Vec<LimitState> {
        let per_minute = self.buckets.iter().filter(|bucket| bucket.period_s <= MINUTE_S);
        let states = per_minute.map(|bucket| LimitState {
            kind: bucket.kind,
            limit: bucket.amount,
            remaining: bucket.level as u64,
            reset_s: (bucket.capacity - bucket.level) / bucket.per_second(),
        });
        states.collect()
    }
}
