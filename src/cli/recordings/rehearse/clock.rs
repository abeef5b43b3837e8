//! Chooses the clock of each run, and says why a run takes real time. `crate::clock` is the clock itself.

use std::cell::{Cell, RefCell};
use std::ffi::OsString;
use std::path::Path;
use std::time::Instant;

use crate::cli::terminal::console::Console;
use crate::clock::{Contact, Findings, Jumps, Obstacle, can_jump};
use crate::problem::{Note, one_line};
use crate::report::render::number;
use crate::trace::recorder::RecordedProgram;

/// An obstacle is named if it has kept the clock from jumping for this long, and for this share of the run.
const NOTABLE_SECONDS: f64 = 5.0;
const NOTABLE_SHARE: f64 = 0.5;
/// Two spans differ if they are further apart than both of these. Repeats usually agree within 1 %.
const SAME_SPAN_SHARE: f64 = 0.05;
const SAME_SPAN_SECONDS: f64 = 0.5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum ClockChoice {
    /// Skip the waits, unless the program reaches a clock that brooks cannot shift
    Auto,
    /// Skip nothing
    Real,
    /// Always skip the waits; for programs whose tools keep no time
    Virtual,
}

/// The time from the start of a run's first call to the end of its last.
#[derive(Clone, Copy)]
pub(super) struct Span {
    seconds: f64,
    /// A busy machine may have added this much.
    queued_seconds: f64,
}

impl Span {
    pub(super) fn new(run: &RecordedProgram) -> Span {
        let queued_seconds = run.label.and_then(|label| label.queued_seconds).unwrap_or(0.0);
        Span { seconds: run.totals().seconds, queued_seconds }
    }

    fn agrees_with(self, other: Span) -> bool {
        let (shorter, longer) = if self.seconds < other.seconds { (self, other) } else { (other, self) };
        let difference = longer.seconds - longer.queued_seconds - shorter.seconds;
        difference <= SAME_SPAN_SECONDS.max(SAME_SPAN_SHARE * other.seconds)
    }
}

/// Why time passes really.
#[derive(Clone, Debug, PartialEq)]
enum Reason {
    Platform,
    /// A run that started again would repeat what its tools have done on other machines.
    Network,
    Contact(Contact),
    Obstacle(Obstacle),
    /// The spans of a run and of the recording that it repeats.
    OtherSpan([f64; 2]),
    /// The spans of one run in virtual and in real time.
    Disagreement([f64; 2]),
}

pub(super) struct Timekeeper<'a> {
    console: &'a Console,
    jumps: Cell<Jumps>,
    /// True once a run in real time has been compared with one in virtual time.
    has_compared: Cell<bool>,
    started: Instant,
    /// The sum of the finished runs, on the program's clock.
    run_seconds: Cell<f64>,
    /// Each reason is given once.
    given_reasons: RefCell<Vec<Reason>>,
}

impl<'a> Timekeeper<'a> {
    pub(super) fn new(console: &'a Console, choice: ClockChoice, allows_network: bool) -> Timekeeper<'a> {
        let jumps = match choice {
            ClockChoice::Auto => Jumps::UntilContact,
            ClockChoice::Real => Jumps::Never,
            ClockChoice::Virtual => Jumps::Always,
        };
        let timekeeper = Timekeeper {
            console,
            jumps: Cell::new(jumps),
            has_compared: Cell::new(false),
            started: Instant::now(),
            run_seconds: Cell::default(),
            given_reasons: RefCell::default(),
        };
        if jumps != Jumps::Never && !can_jump() {
            timekeeper.jumps.set(Jumps::Never);
            timekeeper.explain(Reason::Platform);
        } else if jumps == Jumps::UntilContact && allows_network {
            timekeeper.jumps.set(Jumps::Never);
            timekeeper.explain(Reason::Network);
        }
        timekeeper
    }

    /// Returns the clock with which the next run starts.
    pub(super) fn jumps(&self) -> Jumps {
        self.jumps.get()
    }

    /// Returns true if a run that repeats the recording takes another time, so that the virtual clock must be tested.
    pub(super) fn needs_real_run(&self, span: Span, recorded_seconds: f64) -> bool {
        let recorded = Span { seconds: recorded_seconds, queued_seconds: 0.0 };
        if self.jumps() == Jumps::Never || self.has_compared.get() || span.agrees_with(recorded) {
            return false;
        }
        self.has_compared.set(true);
        if self.jumps() == Jumps::Always {
            let [now, recorded] = [span.seconds, recorded_seconds].map(number::seconds);
            let text = format!(
                "a run made the recorded calls in {now} instead of {recorded}. Unless the program has changed, it \
                 depends on a clock that brooks cannot shift, and --clock virtual gives wrong times"
            );
            self.console.tell(Note::warning("rehearsal", text));
            return false;
        }
        self.explain(Reason::OtherSpan([span.seconds, recorded_seconds]));
        true
    }

    /// Returns true if a run takes the same time by both clocks. Otherwise all further runs take real time.
    pub(super) fn compare_clocks(&self, in_virtual_time: Span, in_real_time: Span) -> bool {
        if in_virtual_time.agrees_with(in_real_time) {
            return true;
        }
        self.jumps.set(Jumps::Never);
        self.run_seconds.set(0.0);
        self.explain(Reason::Disagreement([in_virtual_time.seconds, in_real_time.seconds]));
        false
    }

    pub(super) fn explain_contact(&self, contact: &Contact) {
        self.explain(Reason::Contact(contact.clone()));
    }

    /// Says why a run has taken real time, wholly or for the most part.
    pub(super) fn explain_findings(&self, findings: &Findings, run_seconds: f64) {
        if let Some(contact) = &findings.contact {
            self.explain_contact(contact);
        } else if let Some((obstacle, lost_seconds)) = &findings.main_obstacle
            && *lost_seconds >= NOTABLE_SECONDS.max(NOTABLE_SHARE * run_seconds)
        {
            self.explain(Reason::Obstacle(obstacle.clone()));
        }
    }

    pub(super) fn count_run(&self, seconds: f64) {
        self.run_seconds.update(|sum| sum + seconds);
    }

    /// Says how long the rehearsal has taken, and how long its runs would really take.
    pub(super) fn describe_duration(&self) -> String {
        let wall_seconds = self.started.elapsed().as_secs_f64();
        let took = format!("The rehearsal took {}", number::seconds(wall_seconds));
        if self.run_seconds.get() > wall_seconds {
            format!("{took}, for {} of the program's time.", number::seconds(self.run_seconds.get()))
        } else {
            format!("{took}.")
        }
    }

    fn explain(&self, reason: Reason) {
        let mut given = self.given_reasons.borrow_mut();
        if !given.contains(&reason) {
            self.console.tell(Note::new("rehearsal", describe(&reason)));
            given.push(reason);
        }
    }
}

/// Adds a flag to a command that starts with `node`, which Node accepts neither in `NODE_OPTIONS` nor later. Without it,
/// V8 sets a timer of 8 s after a full garbage collection, and that time passes really.
pub(super) fn without_v8_timer(mut words: Vec<OsString>, jumps: Jumps) -> Vec<OsString> {
    let is_node = words.first().is_some_and(|program| Path::new(program).ends_with("node"));
    if is_node && jumps != Jumps::Never {
        words.insert(1, "--no-memory-reducer".into());
    }
    words
}

fn describe(reason: &Reason) -> String {
    match reason {
        Reason::Platform if cfg!(target_os = "linux") => {
            "the rehearsal takes real time, because this Linux does not show what a program waits for".to_owned()
        }
        Reason::Platform => "the rehearsal takes real time, because the virtual clock needs Linux".to_owned(),
        Reason::Network => {
            "the rehearsal takes real time, because of --allow-network. If other machines do not affect the \
             program's timing, add --clock virtual"
                .to_owned()
        }
        Reason::Contact(contact) => format!(
            "a run takes real time, because the program {}. If that does not affect its timing, add --clock virtual",
            describe_contact(contact)
        ),
        Reason::OtherSpan(spans) => {
            let [now, recorded] = spans.map(number::seconds);
            format!(
                "one run is repeated in real time to test the clock, because it made the recorded calls in {now} \
                 instead of {recorded}"
            )
        }
        Reason::Disagreement(spans) => {
            let [jumping, real] = spans.map(number::seconds);
            format!(
                "all runs take real time, because that run took {real} really and {jumping} by the virtual clock. The \
                 program may depend on a clock that brooks cannot shift"
            )
        }
        Reason::Obstacle(obstacle) => format!("most of a run took real time, because {}", describe_obstacle(obstacle)),
    }
}

fn describe_contact(contact: &Contact) -> String {
    match contact {
        Contact::Server => "talks to another server, whose clock brooks cannot shift".to_owned(),
        Contact::Alarm => "sets an alarm in the kernel".to_owned(),
        Contact::FileTime => "reads the time of a file that was written during the run".to_owned(),
        Contact::Library(name) => format!("uses {}, which may read the real clock", one_line(name)),
        Contact::Command(name) => format!("runs `{}`, which may read the real clock", one_line(name)),
        Contact::Unknown => "may have read the real clock while brooks could not watch it".to_owned(),
    }
}

fn describe_obstacle(obstacle: &Obstacle) -> String {
    match obstacle {
        Obstacle::Computing => "the program was computing".to_owned(),
        Obstacle::Unhooked(name) => format!("`{}` was running, which has no hooks", one_line(name)),
        Obstacle::UnknownWait => "the program was in a wait whose end brooks cannot see".to_owned(),
        Obstacle::Hidden => "this Linux does not show what the program waits for".to_owned(),
    }
}
