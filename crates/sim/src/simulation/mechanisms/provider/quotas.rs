//! The usage windows of a subscription. A call passes while every window has something left, and waits otherwise.
//!
//! For example, a window of $10 every 5 h lets four calls of $3 pass. The fifth waits until 5 h after the first.

use crate::engine::Time;
use crate::record::{Incident, IncidentKind};
use crate::simulation::api::{AttemptId, Context, Model};
use crate::team::QuotaSpec;

/// Converts a cost to billionths, so that sums are exact.
pub(super) fn units(cost: f64) -> u64 {
    (cost * 1e9).round() as u64
}

#[derive(Clone, Debug)]
struct Window {
    spec: QuotaSpec,
    /// The cost that the window allows, in billionths.
    size: u64,
    /// The cost that has been charged in the window, in billionths.
    used: u64,
    end: Time,
}

impl Window {
    fn new(spec: QuotaSpec) -> Window {
        Window { spec, size: units(spec.cost).max(1), used: 0, end: Time::ZERO }
    }

    /// Returns the cost and the time that are left. After the end of the window these are the next window's.
    #[inline]
    fn left(&self, now: Time) -> (u64, Time) {
        if now < self.end {
            (self.size.saturating_sub(self.used), self.end - now)
        } else {
            (self.size, self.spec.every)
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct QuotaWindows {
    windows: Vec<Window>,
    /// The end of the latest stall that was recorded.
    stalled_until: Time,
}

impl QuotaWindows {
    pub(super) fn new(model: &Model<'_>) -> Option<QuotaWindows> {
        let windows: Vec<Window> = model.rules().provider.quotas.iter().copied().map(Window::new).collect();
        (!windows.is_empty()).then_some(QuotaWindows { windows, stalled_until: Time::ZERO })
    }

    pub(super) fn reset(&mut self) {
        self.stalled_until = Time::ZERO;
        for Window { spec, used, end, .. } in &mut self.windows {
            *used = units(spec.cost * spec.used);
            *end = spec.resets.unwrap_or(if *used > 0 { spec.every } else { Time::ZERO });
        }
    }

    /// Returns the time until which a call has to wait, if a window is empty. The first such call records the stall.
    pub(super) fn blocks_until(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let now = cx.now();
        let empty = self.windows.iter().filter(|window| now < window.end && window.used >= window.size);
        let until = empty.map(|window| window.end).max()?;
        if until > self.stalled_until {
            let seconds = (until - now.max(self.stalled_until)).as_secs().ceil() as u32;
            let attempt = &cx.world.attempts[id];
            let stall = Incident::new(IncidentKind::QuotaStall, attempt.agent, now);
            cx.observer.incident(&Incident { task: attempt.work(), number: seconds, ..stall });
            self.stalled_until = until;
        }
        Some(until)
    }

    /// Returns how many calls of this `cost` and `time` one of several `agents` may send at once, which is at least 1.
    /// The calls must end within the current windows, and take at most the agent's share of the remaining quota. So
    /// the last calls of a window go one by one.
    pub(super) fn max_calls_at_once(&self, now: Time, cost: u64, time: Time, agents: usize) -> u64 {
        let calls = self.windows.iter().map(|window| {
            let (cost_left, time_left) = window.left(now);
            let affordable_calls = cost_left / agents as u64 / cost.max(1);
            let calls_before_end = time_left.as_us() / time.as_us().max(1);
            affordable_calls.min(calls_before_end)
        });
        calls.min().unwrap_or_default().max(1)
    }

    pub(super) fn charge(&mut self, now: Time, cost: u64) {
        for window in &mut self.windows {
            if now >= window.end {
                window.end = now + window.spec.every;
                window.used = 0;
            }
            window.used = window.used.saturating_add(cost);
        }
    }

    /// Gives back the cost of calls that were charged ahead and never made.
    pub(super) fn refund(&mut self, cost: u64) {
        for window in &mut self.windows {
            window.used = window.used.saturating_sub(cost);
        }
    }
}
