//! The value of `--columns`: the parts of a mapping, or the name of a file that has them.

use std::borrow::Cow;
use std::io::Read;
use std::path::Path;

use crate::problem::{Problem, Problems};
use crate::table::ColumnMap;
use crate::table::encoding;
use crate::trace::import::Mapping;
use crate::trace::import::mapping::parts;
use crate::trace::read::error::ReadError;
use crate::trace::read::source::Source;

/// Size limit of a mapping file, far above the size of any real mapping.
const MAX_BYTES: u64 = 64 << 10;

/// Returns the name of the file, if the value of `--columns` is one. Every part of a mapping has a `=`.
pub fn mapping_file(value: &str) -> Option<&str> {
    (!value.contains('=')).then_some(value)
}

/// Returns the parts of the mapping that a value of `--columns` contains or names.
///
/// # Errors
///
/// An unreadable file, or an invalid part.
pub fn columns(source: &dyn Source, value: &str) -> Result<ColumnMap, ReadError> {
    let parts = match mapping_file(value) {
        Some(name) => parts::split(name, &(file_text(source, name)? + "\n")),
        None => parts::split("--columns", value),
    };

    let checked = parts.and_then(|parts| Mapping::parse(&parts).map(|_| parts));
    checked.map_err(|problem: Problem| ReadError::Invalid(Problems::one(problem)))
}

fn file_text(source: &dyn Source, name: &str) -> Result<String, ReadError> {
    let mut bytes = Vec::new();
    let read = source.open(Path::new(name)).and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut bytes));

    let why = match read {
        Ok(length) if length as u64 <= MAX_BYTES => {
            return encoding::decode(name, &bytes).map(Cow::into_owned).map_err(ReadError::Invalid);
        }
        Ok(_) => "more than 64 KiB".to_owned(),
        Err(error) => error.to_string(),
    };
    let expected = "FIELD=COLUMN,.. such as start=begin_ms,end=end_ms, or a file with one such part in each line";
    Err(ReadError::Invalid(Problems::one(Problem::new("trace", name, 0, "", format!("no mapping: {why}"), expected))))
}
