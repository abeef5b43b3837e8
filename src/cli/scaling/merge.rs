//! `brooks merge`: combines the shards of a sweep into one result, byte for byte the same as a single process would
//! write.
//!
//! The *plan* of a shard is its `plan.json`, which describes the sweep and says whether the shard is complete.

use std::path::{Path, PathBuf};

use crate::cli::args::{Format, MergeArgs};
use crate::cli::atomic_file;
use crate::cli::scaling::sweep;
use crate::cli::stored::assemble::Assembly;
use crate::cli::stored::earlier_sweep::EarlierSweep;
use crate::cli::stored::editable_scenario;
use crate::cli::stored::folder_lock::FolderLock;
use crate::cli::stored::own_files::PAGE;
use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::shard::{Shard, ranges};
use crate::cli::stored::{listing, searched_rows, stored_model, stored_scenario};
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat};
use crate::commands::{Job, Studies};
use crate::report::document::Report as _;

pub(in crate::cli) fn merge(console: &Console, args: &MergeArgs) -> CommandResult {
    let shards = read_shards(&args.folders)?;
    let Some((_, plan)) = shards.first().cloned() else {
        return Err(Failure::Usage("no shards".to_owned()));
    };

    refuse_output_among_inputs(&args.output, &shards)?;
    PlanFile::agree(&shards)?;
    if let Some(note) = plan.model_note() {
        console.note(&note);
    }

    check_all_finished(&shards, &plan)?;

    let _lock = FolderLock::take(&args.output)?;
    // A refusal should not have to wait for the assembly.
    EarlierSweep::find(&args.output, Some(&plan))?;
    // An unfinished copy of a finished shard is not needed.
    let folders: Vec<PathBuf> = shards.into_iter().filter(|(_, plan)| plan.complete).map(|(path, _)| path).collect();
    let assembly = Assembly::new(&plan, &folders, &mut |_, _| ())?;
    if assembly.duplicates > 0 {
        console.status(&format!("{} duplicate points had identical results", assembly.duplicates));
    }

    let command = repeat(plan.seed);
    let job = find_scenario(args, &plan, &command)?;
    let mut answer = None;
    if !assembly.result.rows.is_empty() {
        // Only a sweep that is not split into shards has been searched already.
        let searched = if plan.shard == Shard::WHOLE { searched_rows::read(&plan, &folders[0])? } else { None };
        answer = Some(stored_scenario::answer(job.as_ref(), &plan, assembly.result.clone(), searched, &command)?);
    }
    let _list = assembly.write(console, &plan, answer.as_ref(), &args.output)?;
    save_plan(plan.clone(), &args.output)?;
    editable_scenario::carry_over(console, &scenario_folders(args), &args.output, &plan)?;

    let total = &assembly.total;
    let page = args.output.join(PAGE);
    let Some(answer) = answer else {
        sweep::show_totals(console, &assembly.result, total, Some(&args.output), &command, Some(&page))?;
        return total.check_complete(args.require_complete);
    };

    if let Some(job) = &job
        && !stored_scenario::exists(&args.output, &plan)
    {
        stored_scenario::write(console, job.scenario(), &args.output, &plan)?;
    }
    stored_scenario::note_missing_runs(console, job.as_ref(), &plan);
    let needs_search = plan.focus.has_open_sizes || !plan.focus.limits.is_empty();
    if needs_search && job.is_none() && !plan.focus.source.is_known() {
        console
            .note("sizes between the rows were not searched, because the shards do not hold all files of the scenario");
    }
    console.tell_later(answer.notes());
    sweep::write_findings(console, &answer, &args.output)?;
    console.expect_page();

    match console.format {
        // The rows were printed during assembly.
        Format::Csv => console.print_notes_beside_csv(&answer),
        Format::Json => {
            let json = answer.study(Studies::JSON).json();
            let new_rows = stored_model::new_rows(&plan, answer.searched_rows());
            console.print_json(&stored_model::to_json(json, &plan.head(), plan.model_version, new_rows));
        }
        _ => sweep::show(console, &answer)?,
    }
    console.write_html(&page, answer.study(Studies::PAGE).page(&sweep::stored_origin(&plan), console.verbose))?;
    total.check_complete(args.require_complete)?;
    sweep::check_limits_met(Some(answer.end_within_limits()))
}

/// Fails if the output folder is the folder of one of the shards.
fn refuse_output_among_inputs(output: &Path, shards: &[(PathBuf, PlanFile)]) -> CommandResult {
    let Ok(canonical_output) = std::fs::canonicalize(output) else { return Ok(()) };
    let is_input =
        shards.iter().any(|(folder, _)| std::fs::canonicalize(folder).is_ok_and(|folder| folder == canonical_output));
    if is_input {
        let output = output.display();
        return Err(Failure::Usage(format!(
            "-o {output}: this is one of the input folders; expected a different folder"
        )));
    }
    Ok(())
}

/// Returns the folder and the plan of every shard in these folders.
fn read_shards(folders: &[PathBuf]) -> Result<Vec<(PathBuf, PlanFile)>, Failure> {
    let mut shards = Vec::new();
    for folder in folders {
        let paths = listing::shards(folder)?;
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
    Ok(shards)
}

/// Fails with advice on how to finish the sweep if a shard is missing or unfinished.
fn check_all_finished(shards: &[(PathBuf, PlanFile)], plan: &PlanFile) -> CommandResult {
    let missing = PlanFile::missing(shards);
    if missing.is_empty() {
        return Ok(());
    }

    let numbers = ranges(&missing);
    let shard_count = plan.shard.of;
    let (shards, are, them) = if missing.len() == 1 { ("shard", "is", "it") } else { ("shards", "are", "them") };
    let advice = if plan.can_resume() {
        format!(
            "run {them} with --resume and --shard I/{shard_count} (sbatch --array={numbers} with --shard auto/{shard_count})"
        )
    } else {
        plan.how_to_finish().to_owned()
    };
    Err(Failure::Incomplete(format!("{shards} {numbers} of {shard_count} {are} missing or unfinished; {advice}")))
}

/// Returns the scenario that was stored in the output folder or with the shards, if any.
fn find_scenario(args: &MergeArgs, plan: &PlanFile, command: &str) -> Result<Option<Job>, Failure> {
    for folder in std::iter::once(args.output.clone()).chain(scenario_folders(args)) {
        if let Some(job) = stored_scenario::open(&folder, plan, command)? {
            return Ok(Some(job));
        }
    }
    Ok(None)
}

/// Returns the folders that may hold a stored scenario. It is beside the shards' folders, so these are each argument
/// and its parent.
fn scenario_folders(args: &MergeArgs) -> Vec<PathBuf> {
    args.folders.iter().flat_map(|folder| [folder.clone(), folder.join("..")]).collect()
}

/// Writes the plan of the whole sweep beside its result.
fn save_plan(plan: PlanFile, output: &Path) -> CommandResult {
    let whole = PlanFile { shard: Shard::WHOLE, complete: true, ..plan };
    Ok(atomic_file::write(output.join("plan.json"), whole.to_text().as_bytes())?)
}
