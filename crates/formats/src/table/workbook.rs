//! Excel workbooks. A sheet is converted to CSV, so titles, totals and empty rows follow the same rules in both
//! formats.

use std::io::Cursor;

use calamine::{DataRef, ExcelDateTime, Reader, SheetType, SheetVisible, Xlsx, XlsxError};

use crate::table::cells::{MAX_CELLS, MAX_TEXT};

/// Dates and durations of this many days or more are printed as a plain number of days.
const MAX_DAYS: f64 = 1e6;
/// A time of day without a date is stored as a number of days below this limit.
const DAYS_IN_FIRST_YEAR: f64 = 366.0;
const MS_PER_DAY: f64 = 86_400e3;

/// The text of a cell, with its row and column counted from 0.
struct PlacedText {
    row: u32,
    column: u32,
    text: String,
}

/// Returns the first visible sheet with content as CSV, and a note if further sheets follow.
pub(super) fn first_sheet(bytes: &[u8]) -> Result<(Vec<u8>, Option<String>), String> {
    let unpacked = zip::ZipArchive::new(Cursor::new(bytes)).ok().and_then(|archive| archive.decompressed_size());
    if unpacked.is_some_and(|size| size > MAX_TEXT as u128) {
        return Err("the workbook unpacks to more than 1 GiB, which is the limit".to_owned());
    }

    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(|error| unreadable(&error))?;
    let sheets = workbook.sheets_metadata().iter();
    let sheets = sheets.filter(|sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible);
    let names: Vec<String> = sheets.map(|sheet| sheet.name.clone()).collect();

    for (index, name) in names.iter().enumerate() {
        let cells = read_cells(&mut workbook, name)?;
        if !cells.is_empty() {
            let note = format!("only the sheet {name:?} is read; move another one to the front to read that");
            return Ok((to_csv(cells)?, (index + 1 < names.len()).then_some(note)));
        }
    }
    Err("the workbook is empty".to_owned())
}

fn unreadable(error: &XlsxError) -> String {
    format!("not a readable .xlsx workbook: {error}")
}

/// Returns the text and position of every cell of a sheet that is not empty.
fn read_cells(workbook: &mut Xlsx<Cursor<&[u8]>>, sheet: &str) -> Result<Vec<PlacedText>, String> {
    let mut reader = workbook.worksheet_cells_reader(sheet).map_err(|error| unreadable(&error))?;
    let mut cells = Vec::new();
    let mut bytes = 0;
    while let Some(cell) = reader.next_cell().map_err(|error| unreadable(&error))? {
        let text = match cell.get_value() {
            DataRef::Empty => continue,
            DataRef::Int(number) => number.to_string(),
            DataRef::Float(number) => number.to_string(),
            DataRef::Bool(value) => value.to_string(),
            DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text.clone(),
            DataRef::SharedString(text) => (*text).to_owned(),
            DataRef::DateTime(time) => time_text(time),
            DataRef::Error(error) => error.to_string(),
        };

        bytes += text.len() + size_of::<PlacedText>();
        if bytes > MAX_TEXT {
            return Err("the sheet has more than 1 GiB of content, which is the limit".to_owned());
        }
        if !text.is_empty() {
            let (row, column) = cell.get_position();
            cells.push(PlacedText { row, column, text });
        }
    }
    Ok(cells)
}

/// Formats a date as ISO 8601, and a duration or a time of day as `h:mm:ss.mmm`.
fn time_text(time: &ExcelDateTime) -> String {
    let days = time.as_f64();
    if !(0.0..MAX_DAYS).contains(&days) {
        return format!("{days}d");
    }
    if time.is_duration() || days < DAYS_IN_FIRST_YEAR {
        let ms = (days * MS_PER_DAY).round() as u64;
        return format!("{}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60, ms % 1000);
    }

    match time.to_ymd_hms_milli() {
        (year, month, day, 0, 0, 0, 0) => format!("{year}-{month:02}-{day:02}"),
        (year, month, day, h, m, s, ms) => format!("{year}-{month:02}-{day:02} {h:02}:{m:02}:{s:02}.{ms:03}"),
    }
}

/// Writes a line for every row, so that messages have the sheet's row numbers. Empty columns are dropped.
fn to_csv(mut cells: Vec<PlacedText>) -> Result<Vec<u8>, String> {
    cells.sort_by_key(|cell| (cell.row, cell.column));
    cells.dedup_by_key(|cell| (cell.row, cell.column));
    let mut columns: Vec<u32> = cells.iter().map(|cell| cell.column).collect();
    columns.sort_unstable();
    columns.dedup();

    let last_row = cells.last().map_or(0, |cell| cell.row);
    if (last_row as usize).saturating_mul(columns.len()) > MAX_CELLS {
        return Err("the sheet has more than 40 million cells, which is the limit".to_owned());
    }

    let mut writer = csv::Writer::from_writer(Vec::new());
    let mut cells = cells.into_iter().peekable();
    for row in 0..=last_row {
        let mut texts = Vec::with_capacity(columns.len());
        for &column in &columns {
            let cell = cells.next_if(|cell| cell.row == row && cell.column == column);
            texts.push(cell.map_or_default(|cell| cell.text));
        }
        writer.write_record(texts).map_err(|error| error.to_string())?;
    }
    writer.into_inner().map_err(|error| error.to_string())
}
