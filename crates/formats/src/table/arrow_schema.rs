//! Finds the columns of durations in a Parquet file.
//!
//! Parquet has no type for durations. pandas, Polars and pyarrow store them as plain integers, and record the unit in
//! an Arrow schema in the footer. That schema is a `FlatBuffers` message in base64.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_PAD_INDIFFERENT;

use crate::problem::TimeUnit;

/// The key of the schema among the metadata of the file.
pub(super) const KEY: &str = "ARROW:schema";
/// The bytes before the length of a message. Old writers omit them.
const CONTINUATION: [u8; 4] = [0xff; 4];
/// At most this many fields are visited, because the offsets of a damaged schema may repeat them.
const MAX_FIELDS: usize = 20_000;
/// The longest name of a column, in bytes.
const MAX_NAME: usize = 1000;

// The positions of fields in the tables of Message.fbs and Schema.fbs.
const MESSAGE_HEADER: usize = 2;
const SCHEMA_FIELDS: usize = 1;
const FIELD_NAME: usize = 0;
const FIELD_TYPE_CODE: usize = 2;
const FIELD_TYPE: usize = 3;
const FIELD_CHILDREN: usize = 5;
const DURATION_UNIT: usize = 0;
/// The code of `Duration` in the union `Type`.
const DURATION: u8 = 18;

/// Returns the name and the unit of each column of durations, or `None` if the schema is damaged. The name of a nested
/// column is its path, joined by dots.
pub(super) fn durations(encoded: &[u8]) -> Option<Vec<(String, TimeUnit)>> {
    let decoded = STANDARD_PAD_INDIFFERENT.decode(encoded).ok()?;
    let (_length, message) = decoded.strip_prefix(&CONTINUATION).unwrap_or(&decoded).split_first_chunk::<4>()?;
    let schema = Table::referenced_at(message, 0)?.table(MESSAGE_HEADER)?;

    let mut durations = Vec::new();
    let mut visited = 0;
    // Each entry is the prefix of some names, a table, and the position of its list of fields.
    let mut parents = vec![(String::new(), schema, SCHEMA_FIELDS)];
    while let Some((prefix, parent, list)) = parents.pop() {
        for field in parent.tables(list)? {
            visited += 1;
            let name = format!("{prefix}{}", field.text(FIELD_NAME).unwrap_or_default());
            if visited > MAX_FIELDS || name.len() > MAX_NAME {
                return None;
            }

            if field.byte(FIELD_TYPE_CODE) == Some(DURATION) {
                durations.push((name, duration_unit(field.table(FIELD_TYPE)?)?));
            } else {
                parents.push((name + ".", field, FIELD_CHILDREN));
            }
        }
    }
    Some(durations)
}

fn duration_unit(duration: Table<'_>) -> Option<TimeUnit> {
    match duration.byte(DURATION_UNIT) {
        Some(0) => Some(TimeUnit::Second),
        // The default is not stored.
        Some(1) | None => Some(TimeUnit::Millisecond),
        Some(2) => Some(TimeUnit::Microsecond),
        Some(3) => Some(TimeUnit::Nanosecond),
        Some(_) => None,
    }
}

/// A table of `FlatBuffers`. It starts with the distance back to a list of the offsets of its fields.
#[derive(Clone, Copy)]
struct Table<'a> {
    bytes: &'a [u8],
    start: usize,
}

impl<'a> Table<'a> {
    fn referenced_at(bytes: &'a [u8], position: usize) -> Option<Table<'a>> {
        Some(Table { bytes, start: follow(bytes, position)? })
    }

    /// Returns the position of a field's value, or `None` if the field has its default.
    fn field(self, index: usize) -> Option<usize> {
        let distance = i32::from_le_bytes(chunk(self.bytes, self.start)?);
        let offsets = self.start.checked_add_signed((distance as isize).checked_neg()?)?;

        // The list begins with its own size and the size of the table.
        let entry = 4 + 2 * index;
        if entry >= usize::from(u16::from_le_bytes(chunk(self.bytes, offsets)?)) {
            return None;
        }
        let offset = u16::from_le_bytes(chunk(self.bytes, offsets + entry)?);
        (offset > 0).then(|| self.start + usize::from(offset))
    }

    /// Returns the lowest byte of an integer.
    fn byte(self, index: usize) -> Option<u8> {
        self.bytes.get(self.field(index)?).copied()
    }

    fn table(self, index: usize) -> Option<Table<'a>> {
        Table::referenced_at(self.bytes, self.field(index)?)
    }

    /// Returns the position of the first item of a vector, and the number of its items.
    fn vector(self, index: usize) -> Option<(usize, usize)> {
        let start = follow(self.bytes, self.field(index)?)?;
        let length = u32::from_le_bytes(chunk(self.bytes, start)?);
        Some((start + 4, length as usize))
    }

    fn text(self, index: usize) -> Option<&'a str> {
        let (start, length) = self.vector(index)?;
        std::str::from_utf8(self.bytes.get(start..)?.get(..length)?).ok()
    }

    /// Returns the tables in a vector, or `None` if it is damaged.
    fn tables(self, index: usize) -> Option<Vec<Table<'a>>> {
        let (start, length) = self.vector(index).unwrap_or_default();
        (0..length).map(|item| Table::referenced_at(self.bytes, start + 4 * item)).collect()
    }
}

/// Returns the position that the offset at `position` points to.
fn follow(bytes: &[u8], position: usize) -> Option<usize> {
    position.checked_add(u32::from_le_bytes(chunk(bytes, position)?) as usize)
}

fn chunk<const N: usize>(bytes: &[u8], position: usize) -> Option<[u8; N]> {
    bytes.get(position..)?.first_chunk().copied()
}
