//! Says why a run has no result.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use super::{no_reply, steering};
use crate::cli::recordings::record::output::shown;
use crate::cli::recordings::record::summary;
use crate::cli::terminal::console::shell_os_word;
use crate::clock::Place;
use crate::problem::{first_few, one_line, plural};
use crate::replies::ReplyFile;
use crate::report::render::number;
use crate::runner::{Combination, Distrust, is_token_server};
use crate::stand_in::Stop;

const MAX_NAMED_HOSTS: usize = 3;
const MAX_NAMED_PLACES: usize = 5;

const CACHE: &str = "If the program has a cache or resumes from its own files, clear them before each size with \
    --prepare COMMAND.";
/// Programs report in these words that the kernel has refused a write.
const DENIALS: [&str; 4] = ["permission denied", "eacces", "readonly database", "unable to open database"];
const STOPPED: &str = "Its calls may have reached the provider, so the rehearsal stops here.";

pub(super) fn describe(distrust: &Distrust, run: &Combination, file: &ReplyFile) -> String {
    format!("No result at {run}: {}", reason(distrust, run, file))
}

pub(super) fn reason(distrust: &Distrust, run: &Combination, file: &ReplyFile) -> String {
    match distrust {
        Distrust::RefusedWrites { paths, ending } => {
            format!("brooks {}.\nAfter that, {}", describe_writes(paths), reason(ending, run, file))
        }
        Distrust::Stopped(stop) => describe_stop(stop, run.size(), file),
        Distrust::Steered(found) => steering::describe(found, run.size()),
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
            "brooks refused {} to {}, so the program may have skipped work. {}",
            plural(hosts.values().sum::<usize>(), "connection"),
            first_hosts(hosts.keys()),
            remedy_for_refusals(hosts) + "."
        ),
        Distrust::LostServers(servers) => format!(
            "the program could not reach {}, unlike in the recording, so it may have skipped work. Start that server, \
             or record its replies too with record --tool HOST.",
            first_hosts(servers.iter())
        ),
        Distrust::UnseenClients(clients) => format!(
            "the program calls a model through {}, which brooks can neither record nor answer. Make those calls with \
             a client in Python or Node, and record the program again.",
            first_hosts(clients.iter())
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
    }
}

pub(super) fn describe_writes(paths: &BTreeSet<PathBuf>) -> String {
    // Many programs write a new file beside the old one, so they need the folder.
    let folder = paths.first().and_then(|path| path.ancestors().skip(1).find(|folder| folder.is_dir()));
    format!(
        "refused a write outside the copy, to {}. To let the program change the real files, add --allow-write {}",
        first_few(paths.iter().map(|path| shown(path)), MAX_NAMED_PLACES).join(", "),
        shell_os_word(folder.unwrap_or(Path::new("PATH")).as_os_str())
    )
}

/// Returns a sentence without its full stop.
pub(super) fn remedy_for_refusals(hosts: &BTreeMap<String, usize>) -> String {
    match hosts.keys().find(|host| is_token_server(host)) {
        Some(host) => format!(
            "{host} issues the tokens of Vertex or Azure. Give your client a fixed token or an API key during the \
             rehearsal, or add --allow-network"
        ),
        None => "If its tools need the network, record them with record --tool HOST, or add --allow-network".to_owned(),
    }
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
        Stop::NoToolReply { tool, method, path } => format!(
            "there is no reply for {} {} at {}, because no such request was recorded. Record this size with --tool.",
            one_line(method),
            one_line(path),
            one_line(tool)
        ),
        Stop::FileChanged => "the file of replies changed during the rehearsal.".to_owned(),
    }
}

fn quoted(last_lines: &[String]) -> String {
    let mut text = String::from(if last_lines.is_empty() { "" } else { " Its output ends with:" });
    for line in last_lines {
        let _ = write!(text, "\n  | {line}");
    }
    let lowercase = text.to_lowercase();
    if DENIALS.iter().any(|words| lowercase.contains(words)) && !text.contains("brooks rehearse refused") {
        text.push_str("\nA rehearsal cannot write outside its copy. If that is the cause, add --allow-write PATH.");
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
