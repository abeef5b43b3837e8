//! Why the run at a size cannot be trusted, and so gets no row.

use std::fmt::Write as _;

use super::stand_in::Fault;
use crate::cli::recordings::record::summary;
use crate::problem::{one_line, plural};
use crate::trace::recorder::RecordedProgram;
use crate::trace::rehearsal::ReplyFile;

/// A run is suspect if the recording made more than this many times its calls.
const MAX_RECORDED_PER_CALL: usize = 10;

const RECORD_AGAIN: &str = "Record the program again with --replies.";
const CACHE: &str = "If the program has a cache or resumes from its own files, clear them before each size with \
    --prepare COMMAND.";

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
    NoHook,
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
    /// Judges a run that has ended successfully, in which the stand-in has answered `made` calls.
    pub(super) fn of_calls(calls: &RecordedProgram, made: usize, file: &ReplyFile, size: u32) -> Option<Distrust> {
        if calls.hooks.loss.is_some() {
            return Some(Distrust::LostCalls);
        }
        if !calls.hooks.is_loaded {
            return Some(Distrust::NoHook);
        }
        if calls.unrehearsed_answers() > 0 {
            return Some(Distrust::NotRedirected(calls.unrehearsed_answers()));
        }
        if calls.is_empty() || made == 0 {
            return Some(Distrust::NoCalls);
        }
        let recorded = file.fewest_calls_up_to(size)?;
        (made * MAX_RECORDED_PER_CALL < recorded).then_some(Distrust::FewCalls { made, recorded })
    }

    pub(super) fn describe(&self, size: u32, file: &ReplyFile) -> String {
        let reason = match self {
            Distrust::Stopped(fault) => describe_fault(fault, file),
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
            Distrust::NoHook => format!("no call was rehearsed.\n{}", summary::NOT_LOADED),
            Distrust::NotRedirected(calls) => {
                format!("{} could not be redirected, and got a reply from elsewhere.", plural(*calls, "call"))
            }
            Distrust::LostCalls => "some calls could not be recorded.".to_owned(),
            Distrust::NoCalls => format!("the program made no model call. {CACHE}"),
            Distrust::FewCalls { made, recorded } => {
                format!("the program made only {}, and the recording has {recorded}. {CACHE}", plural(*made, "call"))
            }
        };
        format!("No result at size {size}: {reason}")
    }
}

fn describe_fault(fault: &Fault, file: &ReplyFile) -> String {
    match fault {
        Fault::NoReply { endpoint, model } => {
            let difference = if file.has_model(model) {
                "its recorded calls differ in the endpoint, streaming, tools, schema, effort or a similar setting"
            } else {
                "that model was not recorded"
            };
            let model = if model.is_empty() { "an unnamed model".into() } else { one_line(model) };
            format!("there is no reply for a call to {model} ({}), as {difference}. {RECORD_AGAIN}", one_line(endpoint))
        }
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
