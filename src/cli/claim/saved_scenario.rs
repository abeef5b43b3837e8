//! Writes the scenario of `--save`. Its first line holds the checksums of the saved files, so that a later `--save` can
//! tell whether replacing them would lose an edit.

use std::path::Path;

use super::seal::{SEAL, checksum};
use super::{Output, claim};
use crate::cli::input::regular_file;
use crate::cli::terminal::console::{CommandResult, Console};

/// A scenario with its checksums, and the name and contents of the second file that it refers to.
pub(in crate::cli) struct SealedScenario<'a> {
    text: String,
    companion: Option<(&'a str, &'a [u8])>,
    checksums: Vec<String>,
}

impl<'a> SealedScenario<'a> {
    pub(in crate::cli) fn new(yaml: &str, companion: Option<(&'a str, &'a [u8])>) -> SealedScenario<'a> {
        let mut checksums = vec![checksum(yaml.as_bytes())];
        checksums.extend(companion.map(|(_, contents)| checksum(contents)));
        SealedScenario { text: format!("{SEAL} {}\n{yaml}", checksums.join(" ")), companion, checksums }
    }

    /// Returns the size of the scenario's file.
    pub(in crate::cli) fn bytes(&self) -> usize {
        self.text.len()
    }

    /// Writes both files, or neither if one of them would replace work.
    pub(in crate::cli) fn write(&self, console: &Console, path: &Path) -> CommandResult {
        // A file that already has the new contents loses nothing either.
        let known = [stored_checksums(path), self.checksums.clone()].concat();
        claim(path, Output::Saved(&known))?;

        if let Some((name, contents)) = self.companion {
            let companion = path.with_file_name(name);
            claim(&companion, Output::Saved(&known))?;
            console.write(&companion, contents)?;
        }
        console.write(path, self.text.as_bytes())
    }
}

/// Returns the checksums in the first line of a saved scenario. Any other file has none.
fn stored_checksums(path: &Path) -> Vec<String> {
    if !path.is_file() {
        return Vec::new();
    }
    let bytes = regular_file::peek(path).and_then(regular_file::read_all).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let listed = text.lines().next().and_then(|line| line.strip_prefix(SEAL)).unwrap_or_default();
    listed.split_whitespace().map(str::to_owned).collect()
}
