//! Says why a run has no result.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use super::no_reply;
use crate::cli::recordings::record::output::shown;
use crate::cli::recordings::record::summary;
use crate::clock::Place;
use crate::problem::{first_few, one_line, plural};
use crate::replies::ReplyFile;
use crate::report::render::number;
use crate::runner::{Combination, Distrust};
use crate::stand_in::Stop;

const MAX_NAMED_HOSTS: usize = 3;
const MAX_NAMED_PLACES: usize = 5;

const CACHE: &str = "If the program has a cache or resumes from its own files, clear them before each size with \
    --prepare COMMAND.";
const STOPPED: &str = "Its calls may have reached the provider, so the rehearsal stops here.";

pub(super) fn describe(distrust: &Distrust, run: &Combination, file: &ReplyFile) -> String {
    let reason = match distrust {
        Distrust::Stopped(stop) => describe_stop(stop, run.size(), file),
        Distrust::Stalled { quiet_seconds, places } => describe_stall(*quiet_seconds, places),
        Distrust::PreparationFailed { code, last_lines } => {
            format!("the command of --prepare failed with exit code {code}.{}", quoted(last_lines))
        }
        Distrust::ProgramFailed { code, last_lines, rate_limited } => {
            let limit = match *rate_limited {
                0 => String::new(),
                calls => format!(", after {} met the rate limit", plural(calls, "call")),
            };
            format!("the program failed with exit code {code}{limit}.{}", quoted(last_lines))
        }
        Distrust::NoHook { code, last_lines } => {
            let failure = code.map(|code| format!("\nIt failed with exit code {code}.{}", quoted(last_lines)));
            let failure = failure.unwrap_or_default();
            format!("the program ran without the hook. {STOPPED}{failure}\n{}", summary::NOT_LOADED)
        }
        Distrust::RefusedModel(hosts) => format!(
            "brooks refused a request to a model provider, {}. It came from a client without the hook, such as \
                 curl or python -I, or was of a kind that is not recorded, such as for images or a list of models.",
            first_hosts(hosts.iter())
        ),
        Distrust::RefusedTools(hosts) => format!(
            "brooks refused {} to {}, so the program may have skipped work. If its tools need the network, add \
                 --allow-network.",
            plural(hosts.values().sum::<usize>(), "connection"),
            first_hosts(hosts.keys())
        ),
        Distrust::NotRedirected(calls) => format!(
            "{} of the program could not be redirected, and got a reply from elsewhere. {STOPPED}",
            plural(*calls, "call")
        ),
        Distrust::LostCalls => "some calls could not be recorded.".to_owned(),
        Distrust::NoCalls => format!(
            "the hook saw no model call. {CACHE} Calls of a process without the hook may have reached the \
                 provider."
        ),
        Distrust::FewCalls { made, recorded } => {
            format!("the program made only {}, and the recording has {recorded}. {CACHE}", plural(*made, "call"))
        }
    };
    format!("No result at {run}: {reason}")
}

fn describe_stop(stop: &Stop, size: u32, file: &ReplyFile) -> String {
    match stop {
        Stop::NoReply(mismatch) => no_reply::describe(mismatch, size, file),
        Stop::UnreadableRequest => {
            "there is no reply for a call whose body is not JSON, because --replies cannot keep such calls.".to_owned()
        }
        Stop::TooManyCalls { limit } => format!(
            "the program was stopped after {limit} calls, 100 times as many as were recorded. It may be waiting for a \
             reply that the recording lacks. Record it with --replies at a size closer to this one."
        ),
        Stop::FileChanged => "the file of replies changed during the rehearsal.".to_owned(),
    }
}

fn quoted(last_lines: &[String]) -> String {
    let mut text = String::from(if last_lines.is_empty() { "" } else { " Its output ends with:" });
    for line in last_lines {
        let _ = write!(text, "\n  | {line}");
    }
    text
}

fn describe_stall(quiet_seconds: Option<f64>, places: &BTreeMap<Place, usize>) -> String {
    let reason = match quiet_seconds {
        None => "the program is deadlocked. All its threads wait, and no reply or timer is due.".to_owned(),
        Some(seconds) => format!(
            "the program made no call for {}, in which only its timers fired. It may be waiting for something that \
             never happens.",
            number::seconds(seconds)
        ),
    };
    if places.is_empty() {
        return reason;
    }

    let places = places
        .iter()
        .map(|(place, &threads)| format!("{}:{} ({})", shown(&place.file), place.line, plural(threads, "thread")));
    format!("{reason} It waits at {}.", first_few(places, MAX_NAMED_PLACES).join(", "))
}

pub(super) fn first_hosts<'a>(hosts: impl Iterator<Item = &'a String>) -> String {
    first_few(hosts.map(|host| one_line(host).into_owned()), MAX_NAMED_HOSTS).join(", ")
}
