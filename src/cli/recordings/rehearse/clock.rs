//! The flag that chooses the clock, and the words on why a run is not exact or takes real time.

use crate::clock::{Contact, FlowCause, Jumps, Obstacle};
use crate::problem::{Note, one_line};
use crate::report::render::number;
use crate::runner::ClockRemark;

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum ClockChoice {
    /// Skip the waits, unless the program reaches a clock that brooks cannot shift
    Auto,
    /// Skip nothing
    Real,
    /// Always skip the waits; for programs whose tools keep no time
    Virtual,
}

impl ClockChoice {
    pub(super) fn jumps(self) -> Jumps {
        match self {
            ClockChoice::Auto => Jumps::UntilContact,
            ClockChoice::Real => Jumps::Never,
            ClockChoice::Virtual => Jumps::Always,
        }
    }
}

/// Says how long the rehearsal has taken, and how long its runs would really take.
pub(super) fn describe_duration(wall_seconds: f64, run_seconds: f64) -> String {
    let took = format!("The rehearsal took {}", number::seconds(wall_seconds));
    if run_seconds > wall_seconds {
        format!("{took}, for {} of the program's time.", number::seconds(run_seconds))
    } else {
        format!("{took}.")
    }
}

pub(super) fn note(remark: &ClockRemark) -> Note {
    let new = if matches!(remark, ClockRemark::UntestedSpan(_)) { Note::warning } else { Note::new };
    new("rehearsal", describe(remark))
}

fn describe(remark: &ClockRemark) -> String {
    match remark {
        ClockRemark::Platform if cfg!(target_os = "linux") => {
            "the rehearsal takes real time, because this Linux does not show what a program waits for".to_owned()
        }
        ClockRemark::Platform => "the rehearsal takes real time, because the virtual clock needs Linux".to_owned(),
        ClockRemark::Network => {
            "the rehearsal takes real time, because of --allow-network. If other machines do not affect the \
             program's timing, add --clock virtual"
                .to_owned()
        }
        ClockRemark::Contact(contact) => format!(
            "a run takes real time, because the program {}. If that does not affect its timing, add --clock virtual",
            describe_contact(contact)
        ),
        ClockRemark::OtherSpan(spans) => {
            let [now, recorded] = spans.map(number::seconds);
            format!(
                "one run is repeated in real time to test the clock, because it made the recorded calls in {now} \
                 instead of {recorded}"
            )
        }
        ClockRemark::UntestedSpan(spans) => {
            let [now, recorded] = spans.map(number::seconds);
            format!(
                "a run made the recorded calls in {now} instead of {recorded}. Unless the program has changed, it \
                 depends on a clock that brooks cannot shift, and --clock virtual gives wrong times"
            )
        }
        ClockRemark::FailedInVirtualTime => {
            "the first run failed, and is tried once in real time in case the virtual clock is the cause".to_owned()
        }
        ClockRemark::NeedsRealTime => {
            "all runs take real time, because that run then succeeded. To skip the first try, add --clock real"
                .to_owned()
        }
        ClockRemark::Flowed(cause) => {
            format!("a run is not exact, because {}, so a busy machine changes its time", describe_flow(cause))
        }
        ClockRemark::Agreement => {
            "real time gave the same span, apart from waits for a core, so the clock stays virtual".to_owned()
        }
        ClockRemark::Disagreement(spans) => {
            let [jumping, real] = spans.map(number::seconds);
            format!(
                "all runs take real time, because that run took {real} really and {jumping} by the virtual clock. The \
                 program may depend on a clock that brooks cannot shift"
            )
        }
        ClockRemark::Obstacle(obstacle) => {
            format!("a run is not exact, and most of it took real time, because {}", describe_obstacle(obstacle))
        }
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

fn describe_flow(cause: &FlowCause) -> String {
    match cause {
        FlowCause::Obstacle(Obstacle::Computing) => "the program computes too long to leave that out".to_owned(),
        FlowCause::Obstacle(obstacle) => describe_obstacle(obstacle),
        FlowCause::BusyWait => "the program reads the clock in a loop".to_owned(),
        FlowCause::ManyEvents => "the program's timers and replies are too many to deliver one by one".to_owned(),
        FlowCause::Server => "the program talks to another server".to_owned(),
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
