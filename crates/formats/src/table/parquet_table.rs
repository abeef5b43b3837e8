//! Parquet tables, read with the crate `parquet`.
//!
//! Supported are columns of numbers, text, booleans, times and durations, also inside of structures. Lists and other
//! types are not.

use bytes::Bytes;
use parquet::basic::Compression;
use parquet::column::reader::{ColumnReader, ColumnReaderImpl, get_column_reader};
use parquet::data_type::DataType;
use parquet::errors::ParquetError;
use parquet::file::metadata::{
    ColumnChunkMetaData, FooterTail, ParquetMetaData, ParquetMetaDataOptions, ParquetMetaDataReader,
    ParquetStatisticsPolicy,
};

use super::arrow_schema;
use super::cells::{CellValue, DataTable, MAX_CELLS, MAX_COLUMNS, PARQUET};
use super::parquet_cells::{Content, time_cell};
use super::parquet_guard::{catch_panic, checked_pages};
use crate::problem::TimeUnit;

/// The largest footer, in bytes.
const MAX_FOOTER: usize = 16 << 20;
/// Rows that are decoded at a time.
const BATCH: usize = 4096;

/// Returns the names of the columns. `bytes` are the file, or as much of its end as contains the footer.
pub(super) fn names(bytes: &[u8]) -> Result<Vec<String>, String> {
    catch_panic(|| Ok(column_names(&read_footer(bytes)?)))
}

/// Reads columns by name. Missing columns and unsupported types give [`CellValue::Nothing`].
pub(super) fn read(bytes: &[u8], wanted: &[String]) -> Result<DataTable, String> {
    catch_panic(|| read_columns(&Bytes::copy_from_slice(bytes), wanted))
}

/// Parses the footer: the last part of the file, before its length and the magic number.
fn read_footer(bytes: &[u8]) -> Result<ParquetMetaData, String> {
    let (rest, tail) = bytes
        .split_last_chunk()
        .filter(|(_, tail)| tail.ends_with(PARQUET))
        .ok_or("the magic number at the end is missing; the file may be truncated")?;
    let length = FooterTail::try_new(tail).map_err(damaged)?.metadata_length();
    if length > MAX_FOOTER {
        return Err(format!("a footer of {length} bytes; the limit is 16 MiB"));
    }
    let start = rest.len().checked_sub(length).ok_or("the footer is longer than the file")?;

    let options = ParquetMetaDataOptions::new().with_column_stats_policy(ParquetStatisticsPolicy::SkipAll);
    let footer =
        ParquetMetaDataReader::decode_metadata_with_options(&rest[start..], Some(&options)).map_err(damaged)?;
    if footer.file_metadata().schema_descr().num_columns() > MAX_COLUMNS {
        return Err("more than 10,000 columns, which is the limit".to_owned());
    }
    Ok(footer)
}

fn damaged(error: ParquetError) -> String {
    match error {
        ParquetError::General(reason) | ParquetError::EOF(reason) => format!("the file is damaged: {reason}"),
        other => format!("the file cannot be read: {other}"),
    }
}

/// The name of a nested column is its path, joined by dots.
fn column_names(footer: &ParquetMetaData) -> Vec<String> {
    footer.file_metadata().schema_descr().columns().iter().map(|column| column.path().string()).collect()
}

/// Returns the name and the unit of each column of durations.
fn duration_units(footer: &ParquetMetaData) -> Result<Vec<(String, TimeUnit)>, String> {
    let mut pairs = footer.file_metadata().key_value_metadata().into_iter().flatten();
    match pairs.find(|pair| pair.key == arrow_schema::KEY).and_then(|pair| pair.value.as_ref()) {
        Some(schema) => arrow_schema::durations(schema.as_bytes()).ok_or("the Arrow schema is damaged".to_owned()),
        None => Ok(Vec::new()),
    }
}

/// Returns the number of rows that the footer claims, unless they would exceed the limit of a table of this width.
fn claimed_rows(footer: &ParquetMetaData, width: usize) -> Result<usize, String> {
    let mut rows = 0_usize;
    for group in footer.row_groups() {
        let in_group = usize::try_from(group.num_rows()).map_err(|_| "the footer is damaged")?;
        rows = rows.saturating_add(in_group);
    }

    let max_rows = MAX_CELLS / width.max(1);
    if rows > max_rows {
        return Err(format!("more than {max_rows} rows of {width} columns, which is the limit"));
    }
    Ok(rows)
}

fn read_columns(file: &Bytes, wanted: &[String]) -> Result<DataTable, String> {
    let footer = read_footer(file)?;
    let rows = claimed_rows(&footer, wanted.len())?;
    let names = column_names(&footer);
    let duration_units = duration_units(&footer)?;
    let schema = footer.file_metadata().schema_descr();

    let mut table = DataTable::new(wanted.len());
    for (column, name) in wanted.iter().enumerate() {
        let index = names.iter().position(|known| known == name);
        let is_list = index.is_some_and(|index| schema.column(index).max_rep_level() > 0);
        let (Some(index), false) = (index, is_list) else {
            for _ in 0..rows {
                table.push(column, CellValue::Nothing)?;
            }
            continue;
        };

        let content = match duration_units.iter().find(|(known, _)| known == name) {
            Some(&(_, unit)) => Content::Duration(unit),
            None => Content::of_column(&schema.column(index)),
        };
        for group in footer.row_groups().iter().filter(|group| group.num_rows() > 0) {
            let mut cells = ChunkCells {
                rows: group.num_rows() as usize,
                present_level: schema.column(index).max_def_level(),
                table: &mut table,
                column,
            };
            cells.read(file, group.column(index), content).map_err(|error| format!("column {name:?}: {error}"))?;
        }
    }

    table.positions = (1..=rows as u32).collect();
    Ok(table)
}

/// Appends a *chunk*, the values of one column in one row group, to a column of a table.
struct ChunkCells<'a> {
    rows: usize,
    /// The definition level of a row that has a value. It is 0 if every row has one.
    present_level: i16,
    table: &'a mut DataTable,
    column: usize,
}

impl ChunkCells<'_> {
    fn read(&mut self, file: &Bytes, chunk: &ColumnChunkMetaData, content: Content) -> Result<(), String> {
        if matches!(chunk.compression(), Compression::BROTLI(_) | Compression::LZO) {
            return Err("compressed with Brotli or LZO, which are not supported; use zstd or snappy".to_owned());
        }

        let pages = checked_pages(file, chunk, self.rows).map_err(damaged)?;
        match get_column_reader(chunk.column_descr_ptr(), pages) {
            ColumnReader::BoolColumnReader(values) => self.append(values, |&flag| CellValue::Int(flag.into())),
            ColumnReader::Int32ColumnReader(values) => self.append(values, |&int| content.integer_cell(int.into())),
            ColumnReader::Int64ColumnReader(values) => self.append(values, |&int| content.integer_cell(int)),
            ColumnReader::Int96ColumnReader(values) => self.append(values, |time| time_cell(time.to_micros())),
            ColumnReader::FloatColumnReader(values) => self.append(values, |&real| CellValue::from_number(real.into())),
            ColumnReader::DoubleColumnReader(values) => self.append(values, |&real| CellValue::from_number(real)),
            ColumnReader::ByteArrayColumnReader(values) => self.append(values, |text| content.bytes_cell(text.data())),
            ColumnReader::FixedLenByteArrayColumnReader(values) => {
                self.append(values, |bytes| content.bytes_cell(bytes.data()))
            }
        }
    }

    fn append<T: DataType>(
        &mut self,
        mut reader: ColumnReaderImpl<T>,
        to_cell: impl Fn(&T::T) -> CellValue,
    ) -> Result<(), String> {
        let mut rows_left = self.rows;
        while rows_left > 0 {
            let mut levels = Vec::new();
            let mut values = Vec::new();
            let (rows, ..) =
                reader.read_records(rows_left.min(BATCH), Some(&mut levels), None, &mut values).map_err(damaged)?;
            if rows == 0 {
                return Err(format!("the file is damaged: {rows_left} of {} values are missing", self.rows));
            }
            rows_left -= rows;

            // `values` has only the values that are present.
            let mut present = values.iter();
            for row in 0..rows {
                let is_present = self.present_level == 0 || levels.get(row) == Some(&self.present_level);
                let value = if is_present { present.next() } else { None };
                self.table.push(self.column, value.map_or_default(&to_cell))?;
            }
        }
        Ok(())
    }
}
