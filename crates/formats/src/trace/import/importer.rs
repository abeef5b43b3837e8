//! The type of the rows of [`IMPORTERS`](super::IMPORTERS), and what most importers share.
//!
//! To *sniff* a file is to detect its format from its first and last bytes. A *unit* is a set of files that are read
//! together. A *mark* is a hash of a fact in a file, such as a session id. Units that share a mark are joined.

use std::collections::BTreeMap;

use crate::engine::Digest;
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::formats::Format;
use crate::trace::import::session::identifier;
use crate::trace::model::Trace;

/// `values` looks for the closing quote of a string within this many bytes.
const MAX_VALUE_BYTES: usize = 200;

/// A recording format that brooks reads.
pub struct Importer {
    /// Name on the command line.
    pub name: &'static str,
    /// One line for help: the recordings that the format covers.
    pub about: &'static str,
    /// Instructions to obtain such a file.
    pub obtain: &'static str,
    /// Values that the source records exactly.
    pub exact: &'static str,
    /// Values that the importer infers or estimates, each with its rule.
    pub inferred: &'static str,
    /// Keys that are typical of the format, for the message about a file that matches no format.
    pub keys: &'static [&'static str],
    /// Format detection from the first and last bytes of a file: the evidence, or `None` if the format does not match.
    pub sniff: fn(&Head<'_>) -> Option<&'static str>,
    /// Files and folders to read along with a file that was named on its own, if they exist.
    pub companions: fn(&str) -> Vec<String>,
    /// Grouping of the given paths into units that are read one at a time.
    pub units: fn(&[String]) -> Vec<ImportUnit>,
    /// Fingerprints of facts in the first and last bytes of a file. Units with a common one are read together, such as
    /// a session and its continuation.
    pub marks: fn(&Head<'_>) -> Vec<u64>,
    /// Reads the files of a unit and reports their errors to the [`ImportContext`].
    pub read: fn(&[SourceFile], &mut ImportContext) -> Vec<Trace>,
}

impl Importer {
    /// Returns the importer of a format in which each file stands alone. It detects and reads nothing yet.
    pub(super) const fn with_defaults(format: &Format) -> Importer {
        Importer {
            name: format.name,
            about: format.about,
            obtain: format.obtain,
            exact: format.exact,
            inferred: format.inferred,
            keys: format.keys,
            sniff: |_| None,
            companions: |_| Vec::new(),
            units: |paths| paths.iter().map(|path| ImportUnit { paths: vec![path.clone()] }).collect(),
            marks: |_| Vec::new(),
            read: |_, _| Vec::new(),
        }
    }
}

/// Files that are read together, such as a session and its subagents. The first is the main one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportUnit {
    /// Paths of the files.
    pub paths: Vec<String>,
}

/// Puts the paths with equal keys into one unit. Units are in the order of their first paths.
pub(super) fn units_by_key(paths: &[String], key_of: impl Fn(&str) -> String) -> Vec<ImportUnit> {
    let mut units: Vec<ImportUnit> = Vec::new();
    let mut index_of: BTreeMap<String, usize> = BTreeMap::new();
    for path in paths {
        let index = *index_of.entry(key_of(path)).or_insert(units.len());
        if index == units.len() {
            units.push(ImportUnit { paths: Vec::new() });
        }
        units[index].paths.push(path.clone());
    }
    units
}

/// Groups the elements that share a mark, directly or through other elements. Returns for each element the index of the
/// first element of its group: the marks `[[1], [2], [1, 3], [3]]` give `[0, 1, 0, 0]`.
pub fn connected(marks: &[Vec<u64>]) -> Vec<usize> {
    fn first_of_group(links: &[usize], mut element: usize) -> usize {
        while links[element] != element {
            element = links[element];
        }
        element
    }

    // Union-find: each element links to an earlier element of its group, or to itself if it is the first.
    let mut links: Vec<usize> = (0..marks.len()).collect();
    let mut first_with_mark: BTreeMap<u64, usize> = BTreeMap::new();
    for (element, element_marks) in marks.iter().enumerate() {
        for &mark in element_marks {
            let other = *first_with_mark.entry(mark).or_insert(element);
            let other_group = first_of_group(&links, other);
            let own_group = first_of_group(&links, element);
            // Join the two groups by linking the later one to the earlier one.
            links[own_group.max(other_group)] = own_group.min(other_group);
        }
    }
    (0..links.len()).map(|element| first_of_group(&links, element)).collect()
}

/// Returns the root of each element of a forest, from the parents. An element in or below a cycle, which only a broken
/// file contains, is its own root.
pub(super) fn roots(parents: &[Option<usize>]) -> Vec<usize> {
    let mut children: Vec<Vec<usize>> = vec![Vec::new(); parents.len()];
    for (index, parent) in parents.iter().enumerate() {
        if let Some(children) = parent.and_then(|parent| children.get_mut(parent)) {
            children.push(index);
        }
    }

    // Pass each root down to its descendants. No root leads into a cycle, so its elements keep their own indices.
    let mut roots: Vec<usize> = (0..parents.len()).collect();
    let mut to_visit: Vec<usize> = (0..parents.len()).filter(|&index| parents[index].is_none()).collect();
    while let Some(index) = to_visit.pop() {
        for &child in &children[index] {
            roots[child] = roots[index];
            to_visit.push(child);
        }
    }
    roots
}

/// Returns the trees of a forest, from the parents: the elements of each, its root first.
pub(super) fn families(parents: &[Option<usize>]) -> Vec<Vec<usize>> {
    let mut families: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (index, root) in roots(parents).into_iter().enumerate() {
        let family = families.entry(root).or_insert_with(|| vec![root]);
        if index != root {
            family.push(index);
        }
    }
    families.into_values().collect()
}

/// Returns the mark of a fact, such as an id. `kind` keeps equal facts of different kinds apart.
pub(super) fn mark(kind: &str, fact: &str) -> u64 {
    let mut digest = Digest::default();
    digest.add_text(kind);
    digest.add_text(fact);
    digest.value()
}

/// Returns the string values of a key in JSON text that may be cut off at both ends.
pub(super) fn values<'a>(bytes: &'a [u8], key: &'a str) -> impl Iterator<Item = &'a str> {
    memchr::memmem::find_iter(bytes, key).filter_map(move |at| {
        // The match counts only if it is a whole key in quotes, followed by a colon and a string.
        bytes.get(..at)?.strip_suffix(b"\"")?;
        let rest = bytes.get(at + key.len()..)?.strip_prefix(b"\"")?.trim_ascii_start().strip_prefix(b":")?;
        let rest = rest.trim_ascii_start().strip_prefix(b"\"")?;
        let end = rest.iter().take(MAX_VALUE_BYTES).position(|&byte| byte == b'"')?;
        identifier(std::str::from_utf8(rest.get(..end)?).ok()?)
    })
}

/// Returns the digits of the first number under a key in JSON text that may be cut off at both ends.
pub(super) fn first_number<'a>(bytes: &'a [u8], key: &str) -> Option<&'a str> {
    let quoted_key = format!("\"{key}\"");
    let at = memchr::memmem::find(bytes, quoted_key.as_bytes())?;
    let rest = bytes.get(at + quoted_key.len()..)?.trim_ascii_start().strip_prefix(b":")?.trim_ascii_start();
    let digits = rest.split(|byte| !byte.is_ascii_digit()).next().filter(|digits| !digits.is_empty())?;
    std::str::from_utf8(digits).ok()
}
