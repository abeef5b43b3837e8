//! Makes the runs of a rehearsal, and reports them in their order.
//!
//! The first run goes alone. If it was exact and kept to itself, the others run side by side, because a busy machine
//! does not change an exact run. One that turns out otherwise is measured again alone, as are all that remain.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{SyncSender, sync_channel};

use super::attempt::{Company, Job};
use super::combination::Combination;
use super::events::{Event, News, Outcome, Run};
use super::run::{self, Verdict};
use super::settings::{Settings, Shared};
use crate::calls::Axes;
use crate::launch::LaunchError;

/// A run waits if this many of its events have not been handled.
const MAX_WAITING_EVENTS: usize = 1024;

pub struct Rehearsal {
    shared: Shared,
    /// That of the next run.
    company: Company,
}

/// What the thread of a run sends.
enum Message {
    News(usize, News),
    /// The position of the run, and its result. That is `None` if the thread has panicked.
    Ended(usize, Option<Result<Verdict, LaunchError>>),
}

impl Rehearsal {
    pub fn new(settings: Settings) -> Rehearsal {
        Rehearsal { shared: Shared::new(settings), company: Company::First }
    }

    /// Makes the runs, until the user interrupts them or calls may have reached the provider. The repeats of a run
    /// without a result are left out. `report` is called on this thread, and its first error ends the rehearsal.
    pub fn run_all<E: From<LaunchError>>(
        &mut self,
        combinations: &[Combination],
        report: &mut dyn FnMut(Event<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let Settings { replies, words, prepare, .. } = &self.shared.settings;
        self.shared.probes.find_recorded_command(&replies.index, words, prepare.as_deref(), combinations);
        let shared = &self.shared;
        let is_cancelled = &AtomicBool::new(false);
        let mut queue = Queue::new(combinations, &mut self.company, shared);
        std::thread::scope(|scope| {
            let (sender, messages) = sync_channel(MAX_WAITING_EVENTS);
            let mut failure = None;
            loop {
                while let Some((position, company)) = queue.start_next() {
                    let sender = sender.clone();
                    let combination = &combinations[position];
                    scope.spawn(move || work(shared, (position, combination), company, is_cancelled, &sender));
                }
                if queue.running == 0 {
                    break;
                }

                let Ok(message) = messages.recv() else { break };
                let handled = match message {
                    Message::News(position, news) => report(Event::Running(position, &combinations[position], news)),
                    Message::Ended(position, verdict) => queue.end(position, verdict, report),
                };
                if let Err(error) = handled {
                    failure.get_or_insert(error);
                    queue.is_over = true;
                }
                is_cancelled.store(queue.is_over, Ordering::SeqCst);
            }
            failure.map_or_else(|| queue.report_rest(report), Err)
        })
    }
}

fn work(
    shared: &Shared,
    (position, combination): (usize, &Combination),
    company: Company,
    is_cancelled: &AtomicBool,
    sender: &SyncSender<Message>,
) {
    let mut ending = Ending { sender, position, verdict: None };
    let report = |news| drop(sender.send(Message::News(position, news)));
    report(News::Started);
    ending.verdict = Some(run::run(&Job { shared, combination, company, is_cancelled, report: &report }));
}

/// Reports the end of a run when it is dropped, so that a panic does not leave the other thread waiting.
struct Ending<'a> {
    sender: &'a SyncSender<Message>,
    position: usize,
    verdict: Option<Result<Verdict, LaunchError>>,
}

impl Drop for Ending<'_> {
    fn drop(&mut self) {
        let _ = self.sender.send(Message::Ended(self.position, self.verdict.take()));
    }
}

/// Which runs wait, run, or have ended. Each is known by its position.
struct Queue<'a> {
    combinations: &'a [Combination],
    company: &'a mut Company,
    shared: &'a Shared,
    waiting: BTreeSet<usize>,
    running: usize,
    /// The runs that wait for an earlier one before they are reported. `None` if a run was left out.
    ended: BTreeMap<usize, Option<Run>>,
    reported: usize,
    /// The axes and sizes at which a reported run had no result.
    failed_points: BTreeSet<(&'a Axes, u32)>,
    /// True once no further run may start.
    is_over: bool,
}

impl<'a> Queue<'a> {
    fn new(combinations: &'a [Combination], company: &'a mut Company, shared: &'a Shared) -> Queue<'a> {
        Queue {
            combinations,
            company,
            shared,
            waiting: (0..combinations.len()).collect(),
            running: 0,
            ended: BTreeMap::new(),
            reported: 0,
            failed_points: BTreeSet::new(),
            is_over: false,
        }
    }

    fn start_next(&mut self) -> Option<(usize, Company)> {
        let room = if *self.company == Company::SideBySide { self.shared.settings.threads } else { 1 };
        while !self.is_over && self.running < room {
            let position = self.waiting.pop_first()?;
            if self.is_left_out(position) {
                self.ended.insert(position, None);
                continue;
            }
            self.running += 1;
            return Some((position, *self.company));
        }
        None
    }

    fn is_left_out(&self, position: usize) -> bool {
        let combination = &self.combinations[position];
        combination.repeat > 0 && self.failed_points.contains(&(&combination.axes, combination.size()))
    }

    fn end<E: From<LaunchError>>(
        &mut self,
        position: usize,
        verdict: Option<Result<Verdict, LaunchError>>,
        report: &mut dyn FnMut(Event<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        self.running -= 1;
        match verdict.transpose()? {
            None => self.is_over = true,
            Some(Verdict::NeedsQuiet) => {
                *self.company = Company::Alone;
                self.waiting.insert(position);
            }
            Some(Verdict::ClocksDisagree) => {
                self.waiting = (0..self.combinations.len()).collect();
                self.ended.clear();
                self.reported = 0;
                self.failed_points.clear();
                *self.company = Company::Alone;
                report(Event::Restarted)?;
            }
            // Another run has ended the rehearsal.
            Some(Verdict::Done { run: Run { outcome: Outcome::Interrupted, .. }, .. }) if self.is_over => {}
            Some(Verdict::Done { run, can_share }) => {
                if *self.company == Company::First {
                    let shares = can_share && self.shared.isolates_runs() && self.shared.settings.threads > 1;
                    *self.company = if shares { Company::SideBySide } else { Company::Alone };
                }
                self.is_over |= matches!(run.outcome, Outcome::Interrupted) || run.outcome.may_have_reached_provider();
                self.ended.insert(position, Some(run));
            }
        }

        while let Some(run) = self.ended.remove(&self.reported) {
            self.report_run(self.reported, run, report)?;
            self.reported += 1;
        }
        Ok(())
    }

    /// Reports the runs that have ended after one that was stopped.
    fn report_rest<E>(&mut self, report: &mut dyn FnMut(Event<'_>) -> Result<(), E>) -> Result<(), E> {
        for (position, run) in std::mem::take(&mut self.ended) {
            self.report_run(position, run, report)?;
        }
        Ok(())
    }

    fn report_run<E>(
        &mut self,
        position: usize,
        run: Option<Run>,
        report: &mut dyn FnMut(Event<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let Some(run) = run else { return Ok(()) };
        let ends_rehearsal = matches!(run.outcome, Outcome::Interrupted) || run.outcome.may_have_reached_provider();
        // On one thread, this run would not have started.
        if self.is_left_out(position) && !ends_rehearsal {
            return Ok(());
        }

        let combination = &self.combinations[position];
        if matches!(run.outcome, Outcome::Distrusted(_)) {
            self.failed_points.insert((&combination.axes, combination.size()));
        }
        report(Event::Finished(combination, run))
    }
}
