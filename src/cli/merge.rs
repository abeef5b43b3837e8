//! `brooks merge`: shards of a sweep as one result, byte for byte the result of one process.

use std::path::{Path, PathBuf};

use crate::cli::args::{Format, MergeArgs};
use crate::cli::atomic_file;
use crate::cli::console::{CommandResult, Console, Failure, repeat};
use crate::cli::sweep::{self, FolderLock, PlanFile, Shard};
use crate::cli::what_if::{self, WhatIfSweep};
use crate::experiment::Sweep;
use crate::scenario::ScenarioFile;

pub(super) fn merge(console: &Console, args: &MergeArgs) -> CommandResult {
    let mut shards: Vec<(PathBuf, PlanFile)> = Vec::new();
    for folder in &args.folders {
        let paths = sweep::shards(folder)?;
        if paths.is_empty() {
            let folder = folder.display();
            return Err(Failure::Usage(format!(
                "{folder}: no plan.json in this folder or its shard-* subfolders; expected the folder of a sweep"
            )));
        }
        for path in paths {
            if let Some(plan) = PlanFile::read(&path)? {
                shards.push((path, plan));
            }
        }
    }
    let Some((_, plan)) = shards.first().cloned() else {
        return Err(Failure::Usage("no shards".to_owned()));
    };
    let output = std::fs::canonicalize(&args.output).ok();
    if output.is_some() && shards.iter().any(|(path, _)| std::fs::canonicalize(path).ok() == output) {
        let output = args.output.display();
        return Err(Failure::Usage(format!(
            "-o {output}: this is one of the input folders; expected a different folder"
        )));
    }
    PlanFile::agree(&shards)?;
    if let Some(note) = plan.model_note() {
        console.note(&note);
    }
    let missing = PlanFile::missing(&shards);
    if !missing.is_empty() {
        let (numbers, of) = (sweep::ranges(&missing), plan.shard.of);
        let (shards, are, them) = if missing.len() == 1 { ("shard", "is", "it") } else { ("shards", "are", "them") };
        return Err(Failure::Incomplete(format!(
            "{shards} {numbers} of {of} {are} missing or unfinished; run {them} with --resume and --shard I/{of} (sbatch \
             --array={numbers} with --shard auto/{of})"
        )));
    }
    let _lock = FolderLock::take(&args.output)?;
    // An unfinished copy of a finished shard is not needed.
    let folders: Vec<PathBuf> = shards.into_iter().filter(|(_, plan)| plan.complete).map(|(path, _)| path).collect();
    let assembled = sweep::assemble(console, &plan, &folders, &args.output, &mut |_| ())?;
    if assembled.duplicates > 0 {
        console.status(&format!("{} duplicate points had identical results", assembled.duplicates));
    }
    save_plan(plan.clone(), &args.output)?;
    let workflow = carry_over_workflow(console, args, &plan)?.filter(|_| console.format != Format::Csv);
    if let Some(file) = &workflow {
        let (sweep, command) = (&Sweep::new(file, plan.replications), &repeat(plan.seed));
        let what_if = WhatIfSweep { file, sweep, session: None, command };
        what_if.report(&assembled.result, |report| console.emit(report, None))?;
    } else if console.format == Format::Json && !assembled.result.rows.is_empty() {
        console.print_json(&sweep::stored_model::to_json(
            &assembled.result,
            &plan.focus,
            &repeat(plan.seed),
            plan.model_version,
        ));
    } else {
        sweep::show(console, &assembled.result, &plan.focus, &assembled.total, Some(&args.output), &repeat(plan.seed))?;
    }
    assembled.total.check_complete(args.require_complete)
}

/// Returns the workflow that the shards are of, if any, and stores it with their result.
fn carry_over_workflow(console: &Console, args: &MergeArgs, plan: &PlanFile) -> Result<Option<ScenarioFile>, Failure> {
    if let Some(file) = what_if::open_stored(&args.output, plan)? {
        return Ok(Some(file));
    }
    // It lies beside the folders of the shards.
    for folder in args.folders.iter().flat_map(|folder| [folder.clone(), folder.join("..")]) {
        if let Some(file) = what_if::open_stored(&folder, plan)? {
            what_if::store_workflow(console, &file, &what_if::stored_workflow(&args.output, &plan.plan))?;
            return Ok(Some(file));
        }
    }
    Ok(None)
}

/// Writes the plan of the whole sweep beside its result.
fn save_plan(plan: PlanFile, output: &Path) -> CommandResult {
    let whole = PlanFile { shard: Shard::WHOLE, complete: true, ..plan };
    Ok(atomic_file::write(output.join("plan.json"), whole.to_text().as_bytes())?)
}
