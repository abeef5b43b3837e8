//! `brooks compare A B`: compares several designs, each of which is a scenario file or a recording.

use std::sync::Arc;

use crate::cli::args::{PriceArgs, ScenarioArgs};
use crate::cli::choosing::compare_args::CompareArgs;
use crate::cli::choosing::compare_timeline::{self};
use crate::cli::input::{self, Input};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::commands::{design_assumptions, design_notes};
use crate::prediction::designs::{Contender, DesignComparison};
use crate::prediction::what_if::RecordedSession;
use crate::report::selection::designs;
use crate::scenario::ScenarioFile;

/// One of the scenarios or recordings that are compared.
struct Design<'a> {
    /// The name or path as typed.
    argument: &'a str,
    input: Input,
    /// The scenario with `--set` and `-n` applied.
    file: ScenarioFile,
    /// Set for a session that is shown as recorded.
    session: Option<Arc<RecordedSession>>,
}

/// Compares the first scenario with the others.
pub(in crate::cli) fn compare(console: &Console, args: &CompareArgs) -> CommandResult {
    refuse_unsupported_flags(args)?;
    // With `--set` or `-n`, a recording is simulated rather than shown as recorded.
    let is_changed = !args.scenario.set.is_empty() || args.scenario.agents.is_some();
    let opened = open_designs(console, args, is_changed)?;

    let contenders: Vec<Contender<'_>> = opened.iter().map(|design| contender(design, &opened, is_changed)).collect();
    for (contender, design) in contenders.iter().zip(&opened) {
        for note in design_notes(contender, design.input.recording.is_some(), opened[0].file.seed())? {
            console.tell(note);
        }
    }

    let comparison = DesignComparison::new(&contenders, args.reps)?;
    let replications = args.reps.unwrap_or_else(|| opened[0].file.replications());
    args.timeline.write(console, "Designs", || compare_timeline::designs(&contenders), replications)?;
    if opened.iter().any(|design| design.input.recording.is_some()) {
        args.timeline.tell_simulated(console);
    }

    let assumed = design_assumptions(&contenders);
    let report = designs::report(&comparison, &contenders);
    console.emit_assuming(&report, assumed.as_deref(), Some(comparison.seed), args.page.html.as_deref())
}

/// Opens the scenarios in the order of the command line.
fn open_designs<'a>(console: &Console, args: &'a CompareArgs, is_changed: bool) -> Result<Vec<Design<'a>>, Failure> {
    let arguments: Vec<&str> =
        std::iter::once(&args.scenario.scenario).chain(&args.others).map(String::as_str).collect();
    let has_recording = arguments.iter().any(|argument| input::is_recording(argument));

    let mut designs = Vec::new();
    for argument in arguments {
        // `--prices` applies only to the recordings. If no argument is a recording, pass it on anyway, so that opening
        // a scenario reports the error.
        let is_priced = !has_recording || input::is_recording(argument);
        let own_prices = if is_priced { args.prices.clone() } else { PriceArgs::default() };
        let options = args.input_flags.options().asking(&args.scenario.set, None, None);
        let mut input = Input::open_priced(argument, &options, &own_prices)?;

        // Taking the session out of the input suppresses the note on how well a simulation reproduces it. A session
        // that is shown as recorded needs no such note.
        let session = match &mut input.recording {
            Some(recording) if !is_changed => recording.scenario.session.take(),
            _ => None,
        };

        let file =
            input.point(console, &ScenarioArgs { scenario: argument.to_owned(), ..args.scenario.clone() }, None)?;
        input.job(file.clone()).refuse_pilot("compare")?;
        designs.push(Design { argument, input, file, session });
    }
    Ok(designs)
}

/// Refuses the flags that apply only to a single scenario, and `--reps 0`.
fn refuse_unsupported_flags(args: &CompareArgs) -> CommandResult {
    let given = [
        ("--architectures", !args.architectures.is_empty()),
        ("--between", args.between.is_some()),
        ("--precision", args.precision.is_some()),
    ];
    if let Some((flag, _)) = given.into_iter().find(|(_, is_given)| *is_given) {
        return Err(Failure::Usage(format!("{flag} applies to one scenario; with several, use --set, -n and --reps")));
    }
    if args.reps == Some(0) {
        return Err(Failure::Usage("--reps 0: expected at least one run".to_owned()));
    }
    Ok(())
}

/// Labels a design for the comparison. `all` holds every design, including this one.
fn contender<'a>(design: &'a Design<'_>, all: &[Design<'_>], is_changed: bool) -> Contender<'a> {
    // Copies of a file often keep the scenario's name. The argument then serves as the label.
    let is_unique = all.iter().filter(|other| other.file.name() == design.file.name()).count() == 1;
    let recording = design.input.recording.as_ref();
    let label = if is_unique && recording.is_none() { design.file.name() } else { design.argument };
    Contender {
        label: label.to_owned(),
        file: &design.file,
        is_as_recorded: recording.is_some() && !is_changed,
        session: design.session.as_deref(),
    }
}
