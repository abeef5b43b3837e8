//! Decides which files in the folder of a sweep were written by brooks. Only those are replaced or removed.
//!
//! The file `.brooks-files` lists the results with their hashes, so a file that the user has added, replaced or edited
//! is recognised. The page is recognised by its start instead, because `brooks report` writes it too.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use sha2::{Digest as _, Sha256};

use crate::cli::atomic_file::{self, UNFINISHED};
use crate::cli::claim::{Output, may_replace};
use crate::cli::input::regular_file;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::problem::{listed, one_line};

/// The name of the page in the folder of a sweep.
pub(in crate::cli) const PAGE: &str = "report.html";
const LIST: &str = ".brooks-files";
/// The results that a sweep may write, besides its page and its table of single runs.
const RESULTS: [&str; 11] = [
    "brief.csv",
    "curve.svg",
    "laws.csv",
    "measured.svg",
    "notes.json",
    "points.csv",
    "searched.csv",
    "stacks.csv",
    "sweep.csv",
    "sweep.parquet",
    "verdicts.csv",
];
const RUN_TABLES: [&str; 3] = ["runs.csv", "runs.jsonl", "runs.parquet"];

/// The hash of each result, by its name. It is `None` while the sweep writes its results.
type Hashes = BTreeMap<String, Option<String>>;

/// Returns the names of the results that a sweep may write. Only a simulated sweep has a plan.
fn result_names(plan: Option<&PlanFile>) -> Vec<String> {
    let runs = plan.and_then(|plan| plan.per_run.as_ref()).map(|format| format!("runs.{format}"));
    RESULTS.map(str::to_owned).into_iter().chain(runs).collect()
}

fn read_hashes(folder: &Path) -> Option<Hashes> {
    let bytes = regular_file::peek(&folder.join(LIST)).and_then(regular_file::read_all).ok()?;
    serde_json::from_slice(&bytes).ok()
}

fn write_hashes(folder: &Path, hashes: &Hashes) -> CommandResult {
    let text = format!("{:#}\n", serde_json::json!(hashes));
    Ok(atomic_file::write(folder.join(LIST), text.as_bytes())?)
}

/// Reads the file in pieces, because a table of single runs can be larger than the memory.
fn hash_of(path: &Path) -> Option<String> {
    let mut reader = BufReader::with_capacity(1 << 16, regular_file::peek(path).ok()?);
    let mut hash = Sha256::new();
    loop {
        let piece = reader.fill_buf().ok()?;
        if piece.is_empty() {
            return Some(BASE64.encode(hash.finalize()));
        }
        hash.update(piece);
        let length = piece.len();
        reader.consume(length);
    }
}

pub(super) fn has_list(folder: &Path) -> bool {
    folder.join(LIST).is_file()
}

/// Returns the files with which brooks has stored the results in a folder, ending with their list. `saved` is the plan
/// in that folder.
pub(super) fn results(folder: &Path, saved: Option<&PlanFile>) -> Vec<PathBuf> {
    // A copy of the folder may lack the list. The plan of a complete sweep then says which results it has.
    let hashes = read_hashes(folder).unwrap_or_else(|| match saved {
        Some(plan) if plan.complete => result_names(saved).into_iter().map(|name| (name, None)).collect(),
        _ => Hashes::new(),
    });

    let mut files = Vec::new();
    for name in RESULTS.into_iter().chain(RUN_TABLES) {
        let path = folder.join(name);
        if let Some(listed) = hashes.get(name)
            && path.is_file()
            && (listed.is_none() || *listed == hash_of(&path))
        {
            files.push(path);
        }
    }
    let page = folder.join(PAGE);
    if page.is_file() && may_replace(&page, Output::Page).unwrap_or(false) {
        files.push(page);
    }
    if has_list(folder) {
        files.push(folder.join(LIST));
    }
    files
}

/// Returns true for the temporary file of something that a sweep writes.
pub(super) fn is_unfinished(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let Some((target, _)) = name.rsplit_once(UNFINISHED) else { return false };
    let is_part = Path::new(target).extension().is_some_and(|ending| ending == "part");
    is_part || RESULTS.into_iter().chain(RUN_TABLES).chain([PAGE, LIST, "plan.json"]).any(|own| own == target)
}

/// Fails if the sweep `plan` could replace an input, or a file that is not among `own`.
pub(super) fn refuse_other_files(folder: &Path, plan: Option<&PlanFile>, own: &[PathBuf]) -> CommandResult {
    let mut others = Vec::new();
    for name in result_names(plan).into_iter().chain([PAGE.to_owned()]) {
        let path = folder.join(&name);
        atomic_file::refuse_input(&path)?;
        if path.symlink_metadata().is_ok() && !own.contains(&path) {
            others.push(name);
        }
    }
    if others.is_empty() {
        return Ok(());
    }

    let (is_changed, them) = if others.len() == 1 { ("it has", "it") } else { ("they have", "them") };
    Err(Failure::Usage(format!(
        "{}: this would replace {}, but brooks did not write {them}, or {is_changed} changed since; move {them}, or \
         choose another folder",
        one_line(&folder.display().to_string()),
        listed(&others)
    )))
}

/// Marks the results in a folder as written by brooks. Keep it until the last result is written.
pub(in crate::cli) struct ResultList {
    folder: PathBuf,
    names: Vec<String>,
}

impl ResultList {
    /// Lists the names in advance, so that a sweep that is killed while it writes can be resumed.
    pub(super) fn start(folder: &Path, plan: Option<&PlanFile>) -> Result<ResultList, Failure> {
        let names = result_names(plan);
        write_hashes(folder, &names.iter().map(|name| (name.clone(), None)).collect())?;
        Ok(ResultList { folder: folder.to_owned(), names })
    }
}

impl Drop for ResultList {
    fn drop(&mut self) {
        let mut hashes = Hashes::new();
        for name in &self.names {
            if let Some(hash) = hash_of(&self.folder.join(name)) {
                hashes.insert(name.clone(), Some(hash));
            }
        }
        // If this fails, the list still has the names.
        let _ = write_hashes(&self.folder, &hashes);
    }
}
