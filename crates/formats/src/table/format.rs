//! Format of a table, inferred from its first bytes, and the reader of each format.

use std::borrow::Cow;

use crate::problem::Problems;
use crate::table::cells::{CellValue, DataTable, PARQUET};
use crate::table::encoding::{self, UTF8_MARK};
#[cfg(feature = "parquet")]
use crate::table::parquet_table;
use crate::table::source::{Head, ImportContext, SourceFile};
use crate::table::text;
#[cfg(feature = "recordings")]
use crate::table::workbook::first_sheet;

/// First bytes of a zip archive, such as an .xlsx file.
const ZIP: &[u8] = b"PK\x03\x04";
/// First bytes of an .xls file, and of an encrypted .xlsx file.
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0";

/// File format of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableFormat {
    /// Values separated by commas, semicolons or tabs, with names in the first line. Excel workbooks are read like
    /// these.
    Csv,
    /// One object per line, or a list of objects.
    Json,
    /// Apache Parquet.
    Parquet,
}

impl TableFormat {
    /// Infers the format from the first bytes of a file.
    pub fn infer(start: &[u8]) -> TableFormat {
        if start.starts_with(PARQUET) {
            return TableFormat::Parquet;
        }
        let without_byte_order_mark = start.strip_prefix(UTF8_MARK).unwrap_or(start);
        match without_byte_order_mark.trim_ascii_start().first() {
            Some(b'{' | b'[') => TableFormat::Json,
            _ => TableFormat::Csv,
        }
    }
}

/// Returns the names of the columns, as far as the start and the end of a file contain them.
pub fn names_of(head: &Head<'_>) -> Vec<String> {
    match TableFormat::infer(head.start) {
        TableFormat::Csv if head.start.starts_with(ZIP) => {
            first_sheet(head.start).and_then(|(csv, _)| text::csv_names(&csv)).unwrap_or_default()
        }
        TableFormat::Csv => text::csv_names(head.start).unwrap_or_default(),
        TableFormat::Json => text::json_names_of_head(head.start),
        #[cfg(feature = "parquet")]
        TableFormat::Parquet => parquet_table::names(head.end).unwrap_or_default(),
        #[cfg(not(feature = "parquet"))]
        TableFormat::Parquet => Vec::new(),
    }
}

/// Returns the names of the columns in order. If the file is invalid, reports a problem and returns `None`.
pub fn names(file: &SourceFile, context: &mut ImportContext) -> Option<Vec<String>> {
    let names = match TableFormat::infer(&file.bytes) {
        TableFormat::Csv => text::csv_names(&as_csv(file, context)?.bytes),
        TableFormat::Json => Ok(text::json_names(&file.bytes)),
        #[cfg(feature = "parquet")]
        TableFormat::Parquet => parquet_table::names(&file.bytes),
        #[cfg(not(feature = "parquet"))]
        TableFormat::Parquet => Err(NO_PARQUET.to_owned()),
    };
    names.map_err(|message| context.bad(&file.path, 0, "", message, "a table in CSV, JSON or Parquet")).ok()
}

/// Reads columns of a table by name. Reports invalid rows and skips them.
pub fn read(file: &SourceFile, wanted: &[String], context: &mut ImportContext) -> DataTable {
    read_comparable(file, wanted, context).without_stand_ins()
}

/// Like [`read`], but prose and lists become cells that can be compared, instead of empty ones.
pub(crate) fn read_comparable(file: &SourceFile, wanted: &[String], context: &mut ImportContext) -> DataTable {
    let mut table = read_cells(file, wanted, context);
    for (column, name) in wanted.iter().enumerate() {
        if let Some(unit) = super::units::of_clock(name) {
            table.replace(column, |cell| match cell {
                CellValue::Text(text) if text.matches(':').count() == 1 && !text.contains(char::is_alphabetic) => {
                    CellValue::Text(format!("{text} {unit}").into())
                }
                other => other.clone(),
            });
        }
    }
    table
}

fn read_cells(file: &SourceFile, wanted: &[String], context: &mut ImportContext) -> DataTable {
    match TableFormat::infer(&file.bytes) {
        TableFormat::Csv => as_csv(file, context).map_or_default(|file| text::read_csv(&file, wanted, context)),
        TableFormat::Json => text::read_json(file, wanted, context),
        #[cfg(feature = "parquet")]
        TableFormat::Parquet => parquet_table::read(&file.bytes, wanted).unwrap_or_else(|message| {
            context.bad(&file.path, 0, "", message, "a whole Parquet file");
            DataTable::default()
        }),
        #[cfg(not(feature = "parquet"))]
        TableFormat::Parquet => {
            context.bad(&file.path, 0, "", NO_PARQUET, "CSV or JSON");
            DataTable::default()
        }
    }
}

/// Reads a CSV file or a workbook as text: the header, and each row with its line. Cells are not shortened, short rows
/// are padded, and a final row of totals is left out.
pub(crate) fn text_rows(file: &SourceFile, context: &mut ImportContext) -> Option<(Vec<String>, Vec<text::TextRow>)> {
    let file = as_csv(file, context)?;
    let names = names(&file, context)?;
    let rows = text::csv_rows(&file, names.len(), context);
    Some((names, rows))
}

/// Returns true for a workbook whose columns are unknown because the start of the file is not all of it.
pub(crate) fn is_large_workbook(head: &Head<'_>) -> bool {
    head.start.starts_with(ZIP)
        && head.start != head.end
        && memchr::memmem::find(head.end, b"xl/workbook.xml").is_some()
}

/// Fails for a file of text that is not in UTF-8 or marked UTF-16. Workbooks and Parquet files pass.
pub(crate) fn check_encoding(path: &str, bytes: &[u8]) -> Result<(), Problems> {
    if ![ZIP, COMPOUND_FILE, PARQUET].iter().any(|magic| bytes.starts_with(magic)) {
        encoding::decode(path, bytes)?;
    }
    Ok(())
}

/// Converts a workbook to CSV, and returns any other file as it is. Returns `None` after reporting a problem.
pub(super) fn as_csv<'a>(file: &'a SourceFile, context: &mut ImportContext) -> Option<Cow<'a, SourceFile>> {
    check_encoding(&file.path, &file.bytes).map_err(|problems| context.problems.append(problems)).ok()?;
    let sheet = match &file.bytes {
        bytes if bytes.starts_with(ZIP) => first_sheet(bytes),
        bytes if bytes.starts_with(COMPOUND_FILE) => Err("an .xls or password-protected workbook".to_owned()),
        _ => return Some(Cow::Borrowed(file)),
    };

    let (bytes, note) =
        sheet.map_err(|why| context.bad(&file.path, 0, "", why, "a table saved as .xlsx or CSV")).ok()?;
    if let Some(note) = note {
        context.remark("sheet-chosen", format!("{}: {note}", file.path));
    }
    Some(Cow::Owned(SourceFile { path: file.path.clone(), bytes }))
}

#[cfg(not(feature = "recordings"))]
fn first_sheet(_: &[u8]) -> Result<(Vec<u8>, Option<String>), String> {
    Err("this build of brooks cannot read workbooks (feature `recordings`)".to_owned())
}

#[cfg(not(feature = "parquet"))]
const NO_PARQUET: &str = "this brooks was built without the feature `parquet`";
