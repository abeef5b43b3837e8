//! Parquet tables.
//!
//! The crate `parquet` (version 60) only locates and decompresses pages. On damaged files its other parts can panic,
//! recurse or allocate without bound (docs/reference/DESIGN.md). The footer is parsed in this file, page headers in
//! [`parquet_guard`](super::parquet_guard), and page contents in [`parquet_pages`](super::parquet_pages).
//!
//! Supported are columns of numbers, text, booleans, times and durations, also inside of structures. Lists and other
//! types are not.

use std::sync::Arc;

use bytes::Bytes;
use parquet::basic::{Compression, Type as Physical};
use parquet::column::page::PageReader;
use parquet::file::metadata::ColumnChunkMetaData;
use parquet::file::serialized_reader::SerializedPageReader;
use parquet::schema::types::{ColumnDescriptor, ColumnPath, Type};

use super::arrow_schema::{self, MAX_NAME};
use super::cells::{CellValue, DataTable, MAX_CELLS, MAX_COLUMNS, PARQUET};
use super::parquet_guard::GuardedReader;
use super::parquet_pages::{ByteContent, PageDecoder, Storage, duration_cell};
use super::thrift::{Thrift, kind};
use crate::engine::Time;
use crate::problem::{TimeUnit, shifted};

/// The largest footer, in bytes.
const MAX_FOOTER: usize = 16 << 20;
/// Deepest nesting of columns in structures.
const MAX_NESTING: usize = 16;
/// The lengths of fixed byte arrays that are read. The widest decimal has 32 bytes.
const FIXED_LENGTHS: std::ops::RangeInclusive<usize> = 1..=32;
// Values of `FieldRepetitionType` in parquet.thrift.
const REQUIRED: i64 = 0;
const REPEATED: i64 = 2;
const DAMAGED: &str = "the footer is damaged";

// The ids of fields and the codes of values in parquet.thrift, by the structure or enum that they belong to.
const FILE_SCHEMA: i64 = 2;
const FILE_ROW_GROUPS: i64 = 4;
const FILE_KEY_VALUES: i64 = 5;

const PAIR_KEY: i64 = 1;
const PAIR_VALUE: i64 = 2;

const ELEMENT_TYPE: i64 = 1;
const ELEMENT_LENGTH: i64 = 2;
const ELEMENT_REPETITION: i64 = 3;
const ELEMENT_NAME: i64 = 4;
const ELEMENT_CHILDREN: i64 = 5;
const ELEMENT_CONVERTED_TYPE: i64 = 6;
const ELEMENT_SCALE: i64 = 7;
const ELEMENT_LOGICAL_TYPE: i64 = 10;

const CONVERTED_DECIMAL: i64 = 5;
const CONVERTED_TIMESTAMP_MILLIS: i64 = 9;
const CONVERTED_TIMESTAMP_MICROS: i64 = 10;
const CONVERTED_INTERVAL: i64 = 21;

const LOGICAL_DECIMAL: i64 = 5;
const LOGICAL_TIMESTAMP: i64 = 8;
const LOGICAL_FLOAT16: i64 = 15;

const DECIMAL_SCALE: i64 = 1;

const TIMESTAMP_UNIT: i64 = 2;
const UNIT_MILLIS: i64 = 1;
const UNIT_MICROS: i64 = 2;

const GROUP_COLUMNS: i64 = 1;
const GROUP_ROWS: i64 = 3;

const CHUNK_FILE_PATH: i64 = 1;
const CHUNK_METADATA: i64 = 3;

const METADATA_CODEC: i64 = 4;
const METADATA_VALUES: i64 = 5;
const METADATA_COMPRESSED_SIZE: i64 = 7;
const METADATA_DATA_OFFSET: i64 = 9;
const METADATA_DICTIONARY_OFFSET: i64 = 11;

/// Relevant parts of the footer.
struct Footer {
    leaves: Vec<Leaf>,
    groups: Vec<RowGroup>,
}

/// Leaf column of the schema.
struct Leaf {
    name: String,
    element: Element,
    /// How many of the column and its enclosing structures are optional. A present value has this definition level.
    optional_levels: i16,
    /// True if the column is inside a list.
    is_repeated: bool,
}

/// Element of the schema.
#[derive(Clone, Default)]
struct Element {
    name: String,
    physical: Option<Physical>,
    repetition: i64,
    children: usize,
    /// `None` unless the column holds times.
    time_unit: Option<TimeUnit>,
    /// `None` unless the column holds durations as integers.
    duration_unit: Option<TimeUnit>,
    /// The number of digits after the point of a decimal.
    scale: i32,
    /// The length of a byte array of fixed length.
    length: usize,
    content: ByteContent,
}

/// Row group.
#[derive(Default)]
struct RowGroup {
    rows: i64,
    chunks: Vec<Chunk>,
}

/// Location of the values of a column in a row group.
#[derive(Clone, Default)]
struct Chunk {
    /// True if the values are in another file.
    is_elsewhere: bool,
    /// The code of the compression in parquet.thrift.
    codec: i64,
    /// The number of values.
    values: i64,
    /// The compressed size in bytes.
    compressed_size: i64,
    data_offset: i64,
    dictionary_offset: Option<i64>,
}

/// Returns the names of the columns.
pub(super) fn names(bytes: &[u8]) -> Result<Vec<String>, String> {
    let footer = read_footer(bytes)?;
    Ok(footer.leaves.into_iter().map(|leaf| leaf.name).collect())
}

/// Returns the names of the columns if the last bytes of the file contain the whole footer.
pub(super) fn names_of_tail(end: &[u8]) -> Option<Vec<String>> {
    names(end).ok()
}

/// Reads columns by name. Missing columns and unsupported types give [`CellValue::Nothing`].
pub(super) fn read(bytes: &[u8], wanted: &[String]) -> Result<DataTable, String> {
    let footer = read_footer(bytes)?;
    let file_reader = Arc::new(GuardedReader::new(Bytes::copy_from_slice(bytes)));
    let mut table = DataTable::new(wanted.len());
    let max_rows = MAX_CELLS / wanted.len().max(1);
    let mut rows_read = 0_usize;

    for group in &footer.groups {
        let rows = usize::try_from(group.rows).map_err(|_| DAMAGED)?;
        if rows > max_rows - rows_read {
            return Err(format!("more than {max_rows} rows of {} columns, which is the limit", wanted.len()));
        }
        rows_read += rows;

        for (column, name) in wanted.iter().enumerate() {
            let Some((leaf, chunk)) = footer.readable_column(group, name) else {
                for _ in 0..rows {
                    table.push(column, CellValue::Nothing)?;
                }
                continue;
            };

            let expected = table.column(column).len() + rows;
            read_chunk(&file_reader, leaf, chunk, rows, |cell| table.push(column, cell))
                .map_err(|error| format!("column {name:?}: {error}"))?;
            let actual = table.column(column).len();
            if actual != expected {
                return Err(format!("column {name:?} has {actual} values instead of {expected}"));
            }
        }
    }

    table.positions = (1..=rows_read as u32).collect();
    Ok(table)
}

impl Footer {
    /// Returns the schema of a column and its location in a row group, unless it is missing or has an unsupported type.
    fn readable_column<'a>(&'a self, group: &'a RowGroup, name: &str) -> Option<(&'a Leaf, &'a Chunk)> {
        let (index, leaf) = self.leaves.iter().enumerate().find(|(_, leaf)| leaf.name == name)?;
        let chunk = group.chunks.get(index)?;
        leaf.is_supported().then_some((leaf, chunk))
    }
}

impl Leaf {
    fn is_supported(&self) -> bool {
        let element = &self.element;
        let has_known_type = match element.physical {
            Some(Physical::FIXED_LEN_BYTE_ARRAY) => {
                element.content != ByteContent::Text && FIXED_LENGTHS.contains(&element.length)
            }
            physical => physical.is_some(),
        };
        has_known_type && !self.is_repeated
    }
}

/// Returns the compression that has this code in `CompressionCodec` of parquet.thrift, if it is supported.
fn supported_compression(code: i64) -> Result<Compression, String> {
    let unsupported = |name: &str| Err(format!("compressed with {name}, which is not supported; use zstd or snappy"));
    match code {
        0 => Ok(Compression::UNCOMPRESSED),
        1 => Ok(Compression::SNAPPY),
        2 => Ok(Compression::GZIP(parquet::basic::GzipLevel::default())),
        3 => unsupported("LZO"),
        4 => unsupported("Brotli"),
        5 => unsupported("the old LZ4"),
        6 => Ok(Compression::ZSTD(parquet::basic::ZstdLevel::default())),
        7 => Ok(Compression::LZ4_RAW),
        _ => unsupported("an unknown codec"),
    }
}

impl Chunk {
    /// Returns the offset of the dictionary page, if there is one. No page can start at 0, where the magic number is.
    fn dictionary_start(&self) -> Option<i64> {
        self.dictionary_offset.filter(|offset| *offset > 0)
    }

    /// Returns the offset of the first page.
    fn start(&self) -> i64 {
        self.dictionary_start().unwrap_or(self.data_offset)
    }

    /// Returns true if the chunk lies completely within a file of this length.
    fn lies_within(&self, file_length: usize) -> bool {
        if self.start() < 0 || self.compressed_size < 0 {
            return false;
        }
        self.start().checked_add(self.compressed_size).is_some_and(|end| end as u64 <= file_length as u64)
    }
}

/// Describes a chunk in the form that the page reader of the crate `parquet` requires.
fn chunk_metadata(
    leaf: &Leaf,
    chunk: &Chunk,
    physical: Physical,
    compression: Compression,
) -> parquet::errors::Result<ColumnChunkMetaData> {
    // The name of the column does not matter for reading pages.
    let primitive = Type::primitive_type_builder("value", physical).with_length(leaf.element.length as i32).build()?;
    let path = ColumnPath::new(vec!["value".to_owned()]);
    let column = Arc::new(ColumnDescriptor::new(Arc::new(primitive), leaf.optional_levels, 0, path));
    ColumnChunkMetaData::builder(column)
        .set_compression(compression)
        .set_num_values(chunk.values)
        .set_total_compressed_size(chunk.compressed_size)
        .set_data_page_offset(chunk.data_offset)
        .set_dictionary_page_offset(chunk.dictionary_start())
        .build()
}

/// Emits the values of a column in a row group.
fn read_chunk(
    file_reader: &Arc<GuardedReader>,
    leaf: &Leaf,
    chunk: &Chunk,
    rows: usize,
    mut emit: impl FnMut(CellValue) -> Result<(), String>,
) -> Result<(), String> {
    let physical = leaf.element.physical.ok_or(DAMAGED)?;
    let compression = supported_compression(chunk.codec)?;
    if chunk.is_elsewhere || !chunk.lies_within(file_reader.file_length()) || chunk.values < 0 {
        return Err(DAMAGED.to_owned());
    }

    let metadata = chunk_metadata(leaf, chunk, physical, compression).map_err(|error| error.to_string())?;
    let is_gzip = matches!(compression, Compression::GZIP(_));
    let chunk_reader = Arc::new(file_reader.for_chunk(chunk.start() as u64, chunk.compressed_size as u64, is_gzip));
    let mut page_reader =
        SerializedPageReader::new(chunk_reader, &metadata, rows, None).map_err(|error| error.to_string())?;

    let storage = Storage { physical, length: leaf.element.length, content: leaf.element.content };
    let mut decoder = PageDecoder::new(storage, leaf.optional_levels);
    let mut rows_left = rows;
    while rows_left > 0 {
        let Some(page) = page_reader.get_next_page().map_err(|error| error.to_string())? else { break };
        decoder.read(&page, &mut rows_left, |value| emit(leaf.element.cell(value)))?;
    }
    Ok(())
}

impl Element {
    /// Converts a value by the logical type of the column.
    fn cell(&self, value: CellValue) -> CellValue {
        if self.content == ByteContent::Decimal
            && self.scale != 0
            && let Some(digits) = value.number()
        {
            return CellValue::from_number(shifted(digits, self.scale.saturating_neg()));
        }
        let CellValue::Int(integer) = value else { return value };
        if let Some(unit) = self.duration_unit {
            return duration_cell(integer as f64, unit);
        }

        let micros = match self.time_unit {
            None => return value,
            Some(TimeUnit::Nanosecond) => integer / 1000,
            Some(unit) => integer.saturating_mul(unit.micros() as i64),
        };
        u64::try_from(micros).map_or(CellValue::Nothing, |us| CellValue::Time(Time::from_us(us)))
    }
}

/// Parses the footer: the last part of the file, before its length and the magic number.
fn read_footer(bytes: &[u8]) -> Result<Footer, String> {
    let rest =
        bytes.strip_suffix(PARQUET).ok_or("the magic number at the end is missing; the file may be truncated")?;
    let (rest, length) = rest.split_last_chunk::<4>().ok_or(DAMAGED)?;
    let length = u32::from_le_bytes(*length) as usize;
    if length > MAX_FOOTER {
        return Err(format!("a footer of {length} bytes; the limit is 16 MiB"));
    }
    let start = rest.len().checked_sub(length).ok_or("the footer is longer than the file")?;

    let mut elements: Vec<Element> = Vec::new();
    let mut groups: Vec<RowGroup> = Vec::new();
    let mut pairs: Vec<KeyValue> = Vec::new();
    let mut thrift = Thrift::new(rest.get(start..).unwrap_or_default());
    let parsed = thrift.structure(|thrift, id, kind| match id {
        FILE_SCHEMA => read_schema(thrift, kind, &mut elements),
        FILE_ROW_GROUPS => read_groups(thrift, kind, &mut groups),
        FILE_KEY_VALUES => read_key_values(thrift, kind, &mut pairs),
        _ => thrift.skip(kind),
    });
    parsed.ok_or(DAMAGED)?;

    let mut leaves = leaf_columns(&elements)?;
    if let Some(schema) = pairs.iter().find(|pair| pair.key == arrow_schema::KEY) {
        for (name, unit) in arrow_schema::durations(&schema.value).ok_or(DAMAGED)? {
            if let Some(leaf) = leaves.iter_mut().find(|leaf| leaf.name == name) {
                leaf.element.duration_unit = Some(unit);
            }
        }
    }
    if groups.iter().any(|group| group.chunks.len() != leaves.len() || group.rows < 0) {
        return Err(DAMAGED.to_owned());
    }
    Ok(Footer { leaves, groups })
}

/// An entry of the metadata that the writer has added to the file.
#[derive(Default)]
struct KeyValue {
    key: Vec<u8>,
    value: Vec<u8>,
}

/// Parses the list of `KeyValue`s.
fn read_key_values(thrift: &mut Thrift<'_>, kind: u8, pairs: &mut Vec<KeyValue>) -> Option<()> {
    thrift.structures(kind, |thrift, index, id, kind| {
        match id {
            PAIR_KEY if kind == kind::BINARY => item_at(pairs, index).key = thrift.binary()?.to_vec(),
            PAIR_VALUE if kind == kind::BINARY => item_at(pairs, index).value = thrift.binary()?.to_vec(),
            _ => thrift.skip(kind)?,
        }
        Some(())
    })?;
    Some(())
}

/// Parses the list of `SchemaElement`s.
fn read_schema(thrift: &mut Thrift<'_>, kind: u8, elements: &mut Vec<Element>) -> Option<()> {
    thrift
        .structures(kind, |thrift, index, id, kind| read_element_field(thrift, id, kind, item_at(elements, index)))?;
    Some(())
}

/// Returns an item of a list that is being parsed. The list grows as needed.
fn item_at<T: Default>(items: &mut Vec<T>, index: usize) -> &mut T {
    if items.len() <= index {
        items.resize_with(index + 1, T::default);
    }
    &mut items[index]
}

/// Parses one field of a `SchemaElement`.
fn read_element_field(thrift: &mut Thrift<'_>, id: i64, kind: u8, element: &mut Element) -> Option<()> {
    match id {
        ELEMENT_TYPE => element.physical = physical_type(thrift.int_field(kind)?),
        ELEMENT_LENGTH => element.length = usize::try_from(thrift.int_field(kind)?).unwrap_or(0),
        ELEMENT_SCALE => element.scale = i32::try_from(thrift.int_field(kind)?).ok()?,
        ELEMENT_REPETITION => element.repetition = thrift.int_field(kind)?,
        ELEMENT_NAME if kind == kind::BINARY => element.name = String::from_utf8_lossy(thrift.binary()?).into_owned(),
        ELEMENT_CHILDREN => element.children = usize::try_from(thrift.int_field(kind)?).ok()?,
        ELEMENT_CONVERTED_TYPE => match thrift.int_field(kind)? {
            CONVERTED_DECIMAL => element.content = ByteContent::Decimal,
            CONVERTED_INTERVAL => element.content = ByteContent::Interval,
            CONVERTED_TIMESTAMP_MILLIS => element.time_unit = Some(TimeUnit::Millisecond),
            CONVERTED_TIMESTAMP_MICROS => element.time_unit = Some(TimeUnit::Microsecond),
            _ => {}
        },
        ELEMENT_LOGICAL_TYPE if kind == kind::STRUCT => read_logical_type(thrift, element)?,
        _ => thrift.skip(kind)?,
    }
    Some(())
}

/// Parses a `LogicalType`, of which only decimals, 16-bit floats and timestamps matter.
fn read_logical_type(thrift: &mut Thrift<'_>, element: &mut Element) -> Option<()> {
    thrift.structure(|thrift, id, kind| match id {
        LOGICAL_DECIMAL if kind == kind::STRUCT => read_decimal(thrift, element),
        LOGICAL_FLOAT16 => {
            element.content = ByteContent::Float16;
            thrift.skip(kind)
        }
        LOGICAL_TIMESTAMP if kind == kind::STRUCT => read_timestamp(thrift, element),
        _ => thrift.skip(kind),
    })
}

/// Parses the scale of a column of decimals.
fn read_decimal(thrift: &mut Thrift<'_>, element: &mut Element) -> Option<()> {
    element.content = ByteContent::Decimal;
    thrift.structure(|thrift, id, kind| {
        if id != DECIMAL_SCALE {
            return thrift.skip(kind);
        }
        element.scale = i32::try_from(thrift.int_field(kind)?).ok()?;
        Some(())
    })
}

/// Parses the unit of a time column.
fn read_timestamp(thrift: &mut Thrift<'_>, element: &mut Element) -> Option<()> {
    thrift.structure(|thrift, id, kind| match id {
        TIMESTAMP_UNIT if kind == kind::STRUCT => thrift.structure(|thrift, unit, kind| {
            element.time_unit = Some(match unit {
                UNIT_MILLIS => TimeUnit::Millisecond,
                UNIT_MICROS => TimeUnit::Microsecond,
                _ => TimeUnit::Nanosecond,
            });
            thrift.skip(kind)
        }),
        _ => thrift.skip(kind),
    })
}

fn physical_type(code: i64) -> Option<Physical> {
    let by_code = [
        Physical::BOOLEAN,
        Physical::INT32,
        Physical::INT64,
        Physical::INT96,
        Physical::FLOAT,
        Physical::DOUBLE,
        Physical::BYTE_ARRAY,
        Physical::FIXED_LEN_BYTE_ARRAY,
    ];
    by_code.get(usize::try_from(code).ok()?).copied()
}

/// Parses the list of `RowGroup`s.
fn read_groups(thrift: &mut Thrift<'_>, kind: u8, groups: &mut Vec<RowGroup>) -> Option<()> {
    thrift.structures(kind, |thrift, index, id, kind| read_group_field(thrift, id, kind, item_at(groups, index)))?;
    Some(())
}

/// Parses one field of a `RowGroup`.
fn read_group_field(thrift: &mut Thrift<'_>, id: i64, kind: u8, group: &mut RowGroup) -> Option<()> {
    match id {
        GROUP_COLUMNS => {
            let chunks = &mut group.chunks;
            let count = thrift.structures(kind, |thrift, index, id, kind| {
                read_chunk_field(thrift, id, kind, item_at(chunks, index))
            })?;
            chunks.resize(count, Chunk::default());
        }
        GROUP_ROWS => group.rows = thrift.int_field(kind)?,
        _ => thrift.skip(kind)?,
    }
    Some(())
}

/// Parses one field of a `ColumnChunk`.
fn read_chunk_field(thrift: &mut Thrift<'_>, id: i64, kind: u8, chunk: &mut Chunk) -> Option<()> {
    match id {
        CHUNK_FILE_PATH => {
            chunk.is_elsewhere = true;
            thrift.skip(kind)
        }
        CHUNK_METADATA if kind == kind::STRUCT => thrift.structure(|thrift, id, kind| {
            match id {
                METADATA_CODEC => chunk.codec = thrift.int_field(kind)?,
                METADATA_VALUES => chunk.values = thrift.int_field(kind)?,
                METADATA_COMPRESSED_SIZE => chunk.compressed_size = thrift.int_field(kind)?,
                METADATA_DATA_OFFSET => chunk.data_offset = thrift.int_field(kind)?,
                METADATA_DICTIONARY_OFFSET => chunk.dictionary_offset = Some(thrift.int_field(kind)?),
                _ => thrift.skip(kind)?,
            }
            Some(())
        }),
        _ => thrift.skip(kind),
    }
}

/// A structure of the schema whose children are being read.
struct OpenStructure {
    children_left: usize,
    path: String,
    optional_levels: i16,
    is_repeated: bool,
}

impl OpenStructure {
    /// Returns the column for a child of this structure. The child inherits the path, the optional levels and whether
    /// it is inside a list.
    fn child(&self, element: &Element) -> Leaf {
        let path = &self.path;
        let name = if path.is_empty() { element.name.clone() } else { format!("{path}.{}", element.name) };
        let mut optional_levels = self.optional_levels;
        if element.repetition != REQUIRED {
            optional_levels += 1;
        }
        let is_repeated = self.is_repeated || element.repetition == REPEATED;
        Leaf { name, element: element.clone(), optional_levels, is_repeated }
    }
}

/// Returns the leaf columns of a schema. The schema is a tree whose elements are listed in depth-first order, each with
/// its number of children.
fn leaf_columns(elements: &[Element]) -> Result<Vec<Leaf>, String> {
    let mut open_structures: Vec<OpenStructure> = Vec::new();
    let mut leaves = Vec::new();

    for (index, element) in elements.iter().enumerate() {
        while open_structures.last().is_some_and(|parent| parent.children_left == 0) {
            open_structures.pop();
        }

        let is_root = index == 0;
        let column = match open_structures.last_mut() {
            Some(parent) => {
                parent.children_left -= 1;
                parent.child(element)
            }
            None if is_root => {
                Leaf { name: String::new(), element: element.clone(), optional_levels: 0, is_repeated: false }
            }
            None => return Err(DAMAGED.to_owned()),
        };

        if column.name.len() > MAX_NAME || leaves.len() >= MAX_COLUMNS || open_structures.len() > MAX_NESTING {
            return Err("more than 10,000 columns, or names too long or nested too deep".to_owned());
        }
        if element.children > 0 || is_root {
            open_structures.push(OpenStructure {
                children_left: element.children,
                path: column.name,
                optional_levels: column.optional_levels,
                is_repeated: column.is_repeated,
            });
        } else {
            leaves.push(column);
        }
    }

    if open_structures.iter().any(|parent| parent.children_left > 0) {
        return Err(DAMAGED.to_owned());
    }
    Ok(leaves)
}
