//! Why the run at a size cannot be trusted, and so gets no row, and the warnings on a run that may get one.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{Display, Write as _};

use super::combination::Combination;
use super::no_reply;
use super::proxy::Refusals;
use crate::cli::recordings::record::summary;
use crate::problem::{Note, first_few, one_line, plural};
use crate::replies::ReplyFile;
use crate::report::render::number;
use crate::stand_in::Fault;
use crate::trace::recorder::RecordedProgram;

/// A run is suspect if the recording made more than this many times its calls.
const MAX_RECORDED_PER_CALL: usize = 10;
const MAX_NAMED_HOSTS: usize = 3;
/// Replies are late if they take this share longer than planned, and this many seconds longer on average.
const LATE_SHARE: f64 = 0.15;
const LATE_SECONDS: f64 = 0.1;
/// Frameworks send usage statistics and traces to these domains in the background, and go on if that fails.
const TELEMETRY_DOMAINS: [&str; 12] = [
    "telemetry.crewai.com",
    "smith.langchain.com",
    "langfuse.com",
    "logfire.pydantic.dev",
    "logfire-us.pydantic.dev",
    "logfire-eu.pydantic.dev",
    "os-api.agno.com",
    "agentops.ai",
    "posthog.com",
    "sentry.io",
    "segment.io",
    "scarf.sh",
];

const CACHE: &str = "If the program has a cache or resumes from its own files, clear them before each size with \
    --prepare COMMAND.";
const STOPPED: &str = "Its calls may have reached the provider, so the rehearsal stops here.";

pub(super) enum Distrust {
    Stopped(Fault),
    PreparationFailed {
        code: i32,
        last_lines: Vec<String>,
    },
    ProgramFailed {
        code: i32,
        last_lines: Vec<String>,
        rate_limited: usize,
    },
    /// No process has loaded a hook. The exit code is that of a failure.
    NoHook {
        code: Option<i32>,
        last_lines: Vec<String>,
    },
    /// The program tried to reach a model at these hosts, in a way that the stand-in cannot answer.
    RefusedModel(BTreeSet<String>),
    /// Tools could not reach these hosts, so their time and their results are missing.
    RefusedTools(BTreeMap<String, usize>),
    /// The hooks could not write all calls, so the run would look faster and cheaper than it was.
    LostCalls,
    /// These calls were answered by something other than the stand-in.
    NotRedirected(usize),
    NoCalls,
    FewCalls {
        made: usize,
        recorded: usize,
    },
}

impl Distrust {
    /// Looks for signs that calls have bypassed the stand-in, however the run has ended.
    pub(super) fn of_escape(calls: &RecordedProgram, code: Option<i32>, last_lines: &[String]) -> Option<Distrust> {
        if !calls.hooks.is_loaded && calls.hooks.loss.is_none() {
            return Some(Distrust::NoHook { code: code.filter(|&code| code != 0), last_lines: last_lines.to_vec() });
        }
        let answers = calls.unrehearsed_answers();
        (answers > 0).then_some(Distrust::NotRedirected(answers))
    }

    /// Takes the refused connections that may have changed the run out of `refusals`.
    pub(super) fn of_refusals(refusals: &mut Refusals, file: &ReplyFile) -> Option<Distrust> {
        let tools = refusals.others.extract_if(.., |host, _| !is_telemetry(host) && !file.was_unreachable(host));
        let tools: BTreeMap<String, usize> = tools.collect();
        (!tools.is_empty()).then_some(Distrust::RefusedTools(tools))
    }

    /// Returns true if another run could cost money.
    pub(super) fn may_have_reached_provider(&self) -> bool {
        matches!(self, Distrust::NoHook { .. } | Distrust::NotRedirected(_))
    }

    /// Judges a run that has ended successfully, in which the stand-in has answered `made` calls.
    pub(super) fn of_calls(calls: &RecordedProgram, made: usize, file: &ReplyFile, size: u32) -> Option<Distrust> {
        if calls.hooks.loss.is_some() {
            return Some(Distrust::LostCalls);
        }
        if calls.is_empty() || made == 0 {
            return Some(Distrust::NoCalls);
        }
        let recorded = file.fewest_calls_up_to(size)?;
        (made * MAX_RECORDED_PER_CALL < recorded).then_some(Distrust::FewCalls { made, recorded })
    }

    pub(super) fn describe(&self, run: &Combination, file: &ReplyFile) -> String {
        let reason = match self {
            Distrust::Stopped(fault) => describe_fault(fault, run.size(), file),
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
}

fn is_telemetry(host: &str) -> bool {
    let mut subdomains = TELEMETRY_DOMAINS.iter().filter_map(|domain| host.strip_suffix(domain));
    subdomains.any(|subdomain| subdomain.is_empty() || subdomain.ends_with('.'))
}

fn describe_fault(fault: &Fault, size: u32, file: &ReplyFile) -> String {
    match fault {
        Fault::NoReply(mismatch) => no_reply::describe(mismatch, size, file),
        Fault::UnreadableRequest => {
            "there is no reply for a call whose body is not JSON, because --replies cannot keep such calls.".to_owned()
        }
        Fault::TooManyCalls { limit } => format!(
            "the program was stopped after {limit} calls, 100 times as many as were recorded. It may be waiting for a \
             reply that the recording lacks. Record it with --replies at a size closer to this one."
        ),
        Fault::FileChanged => "the file of replies changed during the rehearsal.".to_owned(),
    }
}

fn quoted(last_lines: &[String]) -> String {
    let mut text = String::from(if last_lines.is_empty() { "" } else { " Its output ends with:" });
    for line in last_lines {
        let _ = write!(text, "\n  | {line}");
    }
    text
}

/// Compares the summed times of the calls with those that the stand-in had planned.
pub(super) fn note_on_late_replies(run: &dyn Display, calls: usize, [planned, measured]: [f64; 2]) -> Option<Note> {
    let delay = measured - planned;
    if calls == 0 || delay <= (LATE_SHARE * planned).max(LATE_SECONDS * calls as f64) {
        return None;
    }
    let [planned, measured] = [planned, measured].map(|seconds| number::seconds(seconds / calls as f64));
    let text = format!(
        "at {run}, a call took {measured} instead of the recorded {planned}. The machine may have been busy, so \
         that this size seems too slow"
    );
    Some(Note::warning("rehearsal", text))
}

/// Advises `--allow-network` only for the hosts of tools. If calls have escaped the hook, any host may be the model's.
pub(super) fn note_on_refusals(run: &dyn Display, refusals: &Refusals, has_escaped: bool) -> Option<Note> {
    let Refusals { models, others } = refusals;
    let text = if has_escaped && !(models.is_empty() && others.is_empty()) {
        format!("at {run}, refused connections to {}", first_hosts(models.iter().chain(others.keys())))
    } else if others.is_empty() {
        return None;
    } else {
        format!(
            "at {run}, refused {} to {}. If the program's tools need the network, add --allow-network",
            plural(others.values().sum::<usize>(), "connection"),
            first_hosts(others.keys())
        )
    };
    Some(Note::warning("rehearsal", text))
}

fn first_hosts<'a>(hosts: impl Iterator<Item = &'a String>) -> String {
    first_few(hosts.map(|host| one_line(host).into_owned()), MAX_NAMED_HOSTS).join(", ")
}

#[cfg(test)]
mod tests {
    use super::note_on_late_replies;

    #[test]
    fn replies_are_late_only_beyond_both_limits() {
        for (seconds, is_late) in [([10.0, 12.0], true), ([10.0, 11.2], false), ([1.0, 1.9], false)] {
            assert_eq!(note_on_late_replies(&"size 8", 10, seconds).is_some(), is_late, "{seconds:?}");
        }
    }
}
