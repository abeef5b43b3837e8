//! What `brooks record` says after the program has ended. All of it goes to stderr.

use std::collections::BTreeMap;
use std::path::Path;

use super::output::{OutputFile, shown};
use super::steps::StepsBySize;
use crate::cli::args::{PriceArgs, TraceArgs};
use crate::cli::input::prices::Billing;
use crate::cli::input::traces;
use crate::cli::terminal::console::{Console, Failure, shell_os_word};
use crate::problem::{Note, listed, one_line, plural};
use crate::recorder::{HookReport, LimitKind, LossCause, OtherLimit, RecordedTotals, UnrecordedApi};
use crate::report::render::number;
use crate::report::wording::ledger::counted;
use crate::trace::Bill;

pub(in crate::cli) const NOT_LOADED: &str = "\
No Python or Node process loaded the recorder. It cannot record other programs, such as curl, nor
Python before 3.8, with -I, -E or -S, in a container, or under a replaced PYTHONPATH.";
const NO_CALLS: &str = "\
The recorder was loaded, but saw no request to a model. It sees httpx, aiohttp, requests, urllib,
fetch and node:http, but not Bedrock, gRPC, a model inside the process, or cached replies.";
const PASS_LIMITS: &str = "to simulate it, pass all your limits to brooks sweep with --rate-limit";

pub(super) fn nothing_recorded(path: &Path, hooks: &HookReport) -> String {
    let effect = if path.exists() { "is unchanged" } else { "was not written" };
    format!("no model calls were recorded, so {} {effect}.\n{}", shown(path), cause_of_no_calls(hooks))
}

pub(super) fn cause_of_no_calls(hooks: &HookReport) -> &'static str {
    let has_fault =
        !hooks.unhooked.is_empty() || !hooks.failures.is_empty() || hooks.damaged > 0 || hooks.loss.is_some();
    if has_fault {
        "The recorder was loaded, but did not work properly."
    } else if !hooks.is_loaded {
        NOT_LOADED
    } else if !hooks.unrecorded.is_empty() || !hooks.unseen.is_empty() || hooks.skipped > 0 {
        "The recorder was loaded, but saw only requests that it cannot record."
    } else {
        NO_CALLS
    }
}

pub(in crate::cli) fn notes_on_hooks(hooks: &HookReport) -> Vec<Note> {
    let mut notes = Vec::new();
    for library in &hooks.unhooked {
        let text = format!("this version of {library} could not be hooked, so calls may be missing or wrongly grouped");
        notes.push(Note::warning("recorder", text));
    }
    for (error, &count) in &hooks.failures {
        let text =
            format!("the recorder failed {} ({error}), so calls or tokens may be missing", counted(count, "time"));
        notes.push(Note::warning("recorder", text));
    }
    notes.extend(hooks.loss.map(loss_warning));
    notes.extend(hooks.unrecorded.iter().copied().map(unrecorded_warning));
    if hooks.damaged > 0 {
        let records = counted(hooks.damaged, "record");
        notes.push(Note::warning("recorder", format!("left out {records} that the recorder could not finish writing")));
    }
    if hooks.skipped > 0 {
        notes
            .push(Note::new("recorder", format!("left out {} to an unknown model", counted(hooks.skipped, "request"))));
    }
    notes
}

pub(super) fn note_on_unseen(hooks: &HookReport) -> Option<Note> {
    let clients: Vec<String> = hooks.unseen.iter().map(|client| one_line(client).into_owned()).collect();
    let text = format!(
        "the program used {}, whose model calls brooks cannot see. The recording lacks them, so it gives no advice, no \
         baseline and no rehearsal",
        listed(&clients)
    );
    (!clients.is_empty()).then(|| Note::warning("recorder", text))
}

fn loss_warning(cause: LossCause) -> Note {
    let text = match cause {
        LossCause::FullFolder => {
            "calls are missing, because the temporary folder was full; free some space, or choose another with TMPDIR"
        }
        LossCause::NoDescriptor => {
            "calls are missing, because the program had used up its file descriptors; allow more with ulimit -n"
        }
        LossCause::Unknown => "calls are missing, because the recorder could not write to its temporary folder",
    };
    Note::warning("recorder", text)
}

fn unrecorded_warning(api: UnrecordedApi) -> Note {
    let text = match api {
        UnrecordedApi::WebSocket => "the program opened a WebSocket to a model; the calls over it are not recorded",
        UnrecordedApi::Batch => "the program submitted a batch; the calls in it are not recorded",
        UnrecordedApi::Background => "the program asked for background responses, which are not recorded",
        UnrecordedApi::Other => {
            "the program asked a model for a compaction, a decision, an image or audio; such calls and their cost are \
             not recorded"
        }
        UnrecordedApi::Advisor => "Claude consulted an advisor model, whose tokens and cost are not recorded",
    };
    Note::warning("recorder", text)
}

pub(super) fn note_on_missing_replies(calls: usize) -> Note {
    let text = format!(
        "could not keep the reply of {}, so a rehearsal will lack it. This happens if a request's body is a stream or \
         is compressed",
        counted(calls, "call")
    );
    Note::warning("recorder", text)
}

/// Says where the files are that an output has replaced.
pub(super) fn print_earlier_files(console: &Console, file: &OutputFile) {
    for earlier in &file.earlier {
        console.status(&format!("The earlier {} is now {}.", shown(&file.path), shown(earlier)));
    }
}

fn counted_replies(count: usize) -> String {
    format!("{} {}", number::count(count as u64), if count == 1 { "reply" } else { "replies" })
}

/// Says that the replies of a bad run are at `path`, and not in the file `good`.
pub(super) fn print_replies_beside(console: &Console, path: &Path, count: usize, good: &Path) {
    console.status(&format!(
        "Kept {} in {}, because the run did not finish or most of its calls failed. {} still has the good replies.",
        counted_replies(count),
        shown(path),
        shown(good)
    ));
}

pub(super) fn print_kept_replies(console: &Console, path: &Path, count: usize, can_rehearse: bool) {
    console.status(&format!(
        "Kept {} in {}. Read the file before you commit it: known keys are masked, but the replies may quote your \
         prompts.",
        counted_replies(count),
        shown(path)
    ));
    if !can_rehearse {
        return;
    }
    console.status(&format!(
        "To run other sizes offline, put {{n}} for the size in your command: brooks rehearse {} -n 2,4,8 -- COMMAND",
        shell_os_word(path.as_os_str())
    ));
}

/// Prints the line of one run of a series.
pub(super) fn print_run(console: &Console, size: u32, totals: &RecordedTotals) {
    console.status(&format!("Size {size}: {}, {}.", answered_calls(totals), pace(totals)));
}

/// Counts the calls that did not fail, as all other commands do.
fn answered_calls(totals: &RecordedTotals) -> String {
    counted(totals.calls - totals.failed, "call")
}

/// Formats the peak and the time: `4 at once, 11.1 s`.
fn pace(totals: &RecordedTotals) -> String {
    format!("{} at once, {}", number::count(totals.peak as u64), number::seconds(totals.seconds))
}

/// Adds the counts and the limits of a later run.
fn add_run(mut total: RecordedTotals, run: RecordedTotals) -> RecordedTotals {
    total.calls += run.calls;
    total.failed += run.failed;
    total.without_tokens += run.without_tokens;
    total.limits.extend(run.limits);
    total.ignored_limits.extend(run.ignored_limits);
    total.other_limits.extend(run.other_limits);
    total
}

pub(super) fn print(console: &Console, path: &Path, runs: Vec<RecordedTotals>) {
    let run_count = runs.len();
    let Some(totals) = &runs.into_iter().reduce(add_run) else { return };
    if console.quiet {
        return;
    }

    // Other commands report the cost of the file in the same way. If it cannot be read, they also say why.
    let (bill, steps) = read_costs(path).unwrap_or_default();
    let is_known =
        totals.without_tokens == 0 && bill.unknown.is_empty() && (bill.calls > 0 || bill.has_only_embeddings());
    let cost = if is_known { number::money(bill.cost()) } else { "cost unknown".to_owned() };
    let calls = answered_calls(totals);
    console.status(&if run_count == 1 {
        format!("Recorded {calls} in {} to {}: {}, {cost}.", counted(totals.tasks, "task"), shown(path), pace(totals))
    } else {
        format!("Recorded {calls} in {run_count} runs to {}: {cost}.", shown(path))
    });
    steps.print(console);
    if totals.failed > 0 {
        let other_call = if totals.failed < totals.calls { "other call" } else { "call" };
        console.status(&format!("{} failed or did not finish.", counted(totals.failed, other_call)));
    }

    for (model, limits) in &totals.limits {
        let subject =
            if totals.limits.len() == 1 { "Your".to_owned() } else { format!("For {}, your", one_line(model)) };
        console.status(&format!("{subject} provider allows {} a minute.", allowance(limits)));
    }
    for note in notes_on_gaps(totals, &bill) {
        console.tell(note);
    }
}

pub(super) fn print_sweep_hint(console: &Console, path: &Path, run_count: usize) {
    let purpose = if run_count == 1 { "predict other numbers of workers" } else { "compare the sizes" };
    console.status(&format!("To {purpose}: brooks sweep {}", shell_os_word(path.as_os_str())));
}

fn read_costs(path: &Path) -> Result<(Bill, StepsBySize), Failure> {
    let mut billing = Billing::new(&PriceArgs { prices: None })?;
    let mut total = Bill::default();
    let mut steps = StepsBySize::default();
    let args = TraceArgs { traces: vec![path.to_owned()], ..TraceArgs::default() };
    traces::each(&Console::silent(), &args, |trace| {
        total.add(&billing.bill(&trace).unwrap_or_default());
        steps.add(&trace);
        Ok(())
    })?;
    Ok((total, steps))
}

/// Says why the cost is unknown, and which limits the file lacks.
fn notes_on_gaps(totals: &RecordedTotals, bill: &Bill) -> Vec<Note> {
    let mut notes = Vec::new();
    if totals.without_tokens > 0 {
        let text = format!(
            "token counts are missing for {}. A stream has them only if it is read to its end, and OpenAI's also needs \
             stream_options={{\"include_usage\": true}}",
            counted(totals.without_tokens, "call")
        );
        notes.push(Note::new("recorder", text));
    }
    if !bill.unknown.is_empty() {
        let text = format!("no price for {}; brooks sweep takes your own with --prices FILE", bill.unknown_models());
        notes.push(Note::new("prices", text));
    }
    for &kind in &totals.ignored_limits {
        let text = format!(
            "left out a stated limit on {}s, because it is not known to be per minute; {PASS_LIMITS}",
            unit(kind)
        );
        notes.push(Note::new("recorder", text));
    }
    for &OtherLimit { kind, period, limit } in &totals.other_limits {
        let mut text =
            format!("left out the stated limit of {} per {period}", allowance(&BTreeMap::from([(kind, limit)])));
        // The flag has no such period.
        if period != "month" {
            text = format!("{text}; {PASS_LIMITS}");
        }
        notes.push(Note::new("recorder", text));
    }
    notes
}

/// Formats limits: `500 requests and 200 k tokens`.
fn allowance(limits: &BTreeMap<LimitKind, u64>) -> String {
    let mut parts = Vec::new();
    for (&kind, &limit) in limits {
        let amount = if kind == LimitKind::Requests { number::count(limit) } else { number::tokens(limit as f64) };
        parts.push(plural(amount, unit(kind)));
    }
    listed(&parts)
}

fn unit(kind: LimitKind) -> &'static str {
    match kind {
        LimitKind::Requests => "request",
        LimitKind::Tokens => "token",
        LimitKind::InputTokens => "input token",
        LimitKind::OutputTokens => "output token",
    }
}
