//! `brooks sweep -o DIR`: finished points are saved during the run, and assembled when all are finished.

use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::cli::scaling::sweep::answer::{decide, present};
use crate::cli::scaling::sweep::stream::PlannedSweep;
use crate::cli::stored::assemble::Assembly;
use crate::cli::stored::folder::{self, Folder};
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::{self, Shard};
use crate::cli::stored::totals::{SHOWN, SweepTotals};
use crate::cli::stored::{earlier_sweep, editable_scenario, stored_scenario};
use crate::cli::terminal::console::Failure;
use crate::cli::terminal::interrupt;
use crate::problem::quantity::duration;
use crate::report::render::number;
use crate::scenario::{Node, NodeKind};

/// Runs a sweep, or one shard of it, in `output`. Returns no totals for a shard, and for a sweep that was finished
/// before.
pub(super) fn run(planned: PlannedSweep<'_>, output: &Path) -> Result<Option<SweepTotals>, Failure> {
    let PlannedSweep { console, args, job, sweep, .. } = planned;
    let shard = match &args.shard {
        Some(text) => shard::parse(text)?,
        None => Shard::WHOLE,
    };
    let save_interval_s = duration(&args.save_every).map_err(|why| Failure::Usage(format!("--save-every: {why}")))?;
    sweep.check()?;

    let per_run = args.per_run.map(|format| format.name().to_owned());
    let plan = PlanFile::new(sweep, job.stored_focus(sweep), &planned.input.files_read(), per_run, shard);
    let path = if args.shard.is_some() { shard.folder_in(output) } else { output.to_owned() };
    if args.resume && PlanFile::read(&path)?.is_some_and(|stored| stored.focus.limits != job.limits()) {
        let message = "--resume: the sweep was started with another --deadline or --budget; expected the same ones";
        return Err(Failure::Usage(message.to_owned()));
    }
    if args.resume && folder::is_finished(&plan, &path)? {
        let page_hint = if args.page.html.is_some() { "; brooks report writes its page" } else { "" };
        console.status(&format!("{} is already complete{page_hint}", path.display()));
        return Ok(None);
    }

    let resumes_saved_points = args.resume && PlanFile::read(&path)?.is_some();
    if args.shard.is_some() && !resumes_saved_points {
        earlier_sweep::remove_for_shard(output, &plan)?;
    }
    let mut folder = Folder::open(path, plan, args.resume, Duration::from_secs_f64(save_interval_s))?;
    // Only an answer from the rows needs the scenario. A larger sweep gets just a summary.
    if job.needs_scenario() && sweep.points() <= SHOWN {
        stored_scenario::write(console, job.scenario(), output, folder.plan())?;
    }
    if args.describes_job() {
        store_job(planned, output, folder.plan())?;
    }
    let points = run_missing(planned, shard, &mut folder)?;
    if args.shard.is_some() {
        mark_complete(&mut folder)?;
        console.status(&format!(
            "shard {} of {} is complete: {points} of {} points, in {}; after all shards: brooks merge {} -o {}",
            shard.index,
            shard.of,
            sweep.points(),
            folder.path().display(),
            output.display(),
            output.display()
        ));
        return Ok(None);
    }

    assemble_and_answer(planned, &mut folder, output).map(Some)
}

/// Stores the job that the flags describe, with all settings and axes, as a scenario that repeats the sweep.
fn store_job(planned: PlannedSweep<'_>, output: &Path, plan: &PlanFile) -> Result<(), Failure> {
    let mut root = planned.job.scenario().root().clone();
    if let Some(runs) = planned.args.reps {
        root.set("replications", Node::new(NodeKind::Int(runs.into()))).expect("a scenario is a map");
    }
    let working_folder = Path::new("");
    editable_scenario::write(planned.console, &root, working_folder, output, plan)
}

/// Writes the result files from the saved parts, marks the sweep as complete, and prints the answer.
fn assemble_and_answer(planned: PlannedSweep<'_>, folder: &mut Folder, output: &Path) -> Result<SweepTotals, Failure> {
    let PlannedSweep { console, args, .. } = planned;
    let mut totals = SweepTotals::default();
    let plan = folder.plan();
    let folders = [PathBuf::from(output)];
    let assembly = Assembly::new(plan, &folders, &mut |row, focus| totals.add(row, focus, args))?;
    let answer = decide(planned, assembly.result.clone())?;
    let _list = assembly.write(console, plan, answer.as_ref(), output)?;
    mark_complete(folder)?;

    totals.end = present(planned, answer.as_ref(), &assembly.total, Some(output))?;
    Ok(totals)
}

/// Records in `plan.json` that all points of the folder are finished.
fn mark_complete(folder: &mut Folder) -> Result<(), Failure> {
    let is_complete = true;
    folder.save_plan(is_complete)
}

/// Runs the points of a shard that the folder lacks. Returns the number of points of the shard.
fn run_missing(planned: PlannedSweep<'_>, shard: Shard, folder: &mut Folder) -> Result<usize, Failure> {
    let PlannedSweep { console, args, sweep, .. } = planned;
    // A shard's point numbers are expensive to compute, so they are collected once. The whole sweep is a plain range.
    // `Shard` counts from 1, but `Sweep::shard` counts from 0.
    let shard_points: Vec<usize> =
        if shard.of > 1 { sweep.shard(shard.index - 1, shard.of).collect() } else { Vec::new() };
    let point_numbers = || -> Box<dyn Iterator<Item = usize> + Send + '_> {
        if shard.of > 1 { Box::new(shard_points.iter().copied()) } else { Box::new(0..sweep.points()) }
    };

    let missing: usize = point_numbers().filter(|&number| !folder.has(number)).count();
    let points = point_numbers().count();
    if args.resume && missing < points {
        let finished = number::count((points - missing) as u64);
        let points = number::count(points as u64);
        console.status(&format!("{finished} of {points} points are already finished"));
    }

    // The folder is borrowed mutably while the sweep runs, so the ranges of its finished points are copied.
    let finished_ranges = folder.covered().to_vec();
    let mut numbers = point_numbers().filter(|&number| !folder::has(&finished_ranges, number));
    let is_complete = planned.stream(&mut numbers, missing, &mut |finished| {
        // After an interruption, an unfinished point may precede these. A part must not span that gap.
        if interrupt::is_requested() {
            folder.save()?;
        }
        folder.add(finished)
    })?;
    folder.save()?;
    if !is_complete {
        let finished = folder.count(point_numbers())?;
        return Err(Failure::Interrupted(format!(
            "interrupted; {finished} of {points} points are kept in {}: the same command with --resume continues",
            folder.path().display()
        )));
    }
    Ok(points)
}
