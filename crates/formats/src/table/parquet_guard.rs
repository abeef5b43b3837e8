//! Keeps a damaged Parquet file from ending the process.
//!
//! The crate `parquet` panics on some damage, and allocates whatever size a page claims. A panic is caught here. A
//! failed allocation cannot be caught, so the claimed sizes are checked before the crate uses them.

use std::cell::Cell;
use std::panic::{self, UnwindSafe};
use std::sync::{Arc, Once};

use bytes::Bytes;
use parquet::basic::Encoding;
use parquet::column::page::{Page, PageMetadata, PageReader};
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::ColumnChunkMetaData;
use parquet::file::reader::{ChunkReader, Length};
use parquet::file::serialized_reader::SerializedPageReader;

/// The largest decompressed size of a page, in bytes. Writers aim at 1 to 100 MB.
const MAX_PAGE: u64 = 128 << 20;
/// In a page header, this byte precedes a 32-bit field that follows the previous field.
const NEXT_I32: u8 = 0x15;

thread_local! {
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
}

/// Runs `read`, and turns a panic into an error without printing it.
pub(super) fn catch_panic<T>(read: impl FnOnce() -> Result<T, String> + UnwindSafe) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            // A program that aborts on panics cannot catch them, and still needs the message.
            if !IS_CATCHING.get() || cfg!(panic = "abort") {
                print(info);
            }
        }));
    });

    IS_CATCHING.set(true);
    let result = panic::catch_unwind(read);
    IS_CATCHING.set(false);
    result.unwrap_or_else(|_| Err("the file is damaged".to_owned()))
}

/// Returns the pages of one column in one row group.
pub(super) fn checked_pages(file: &Bytes, chunk: &ColumnChunkMetaData, rows: usize) -> Result<Box<dyn PageReader>> {
    if chunk.file_path().is_some() {
        return Err(ParquetError::NYI("values in another file".to_owned()));
    }

    // Some writers mark a missing dictionary with the offset 0.
    let dictionary = chunk.dictionary_page_offset().filter(|offset| *offset > 0);
    let chunk = chunk.clone().into_builder().set_dictionary_page_offset(dictionary).build()?;
    let pages = SerializedPageReader::new(Arc::new(CheckedFile(file.clone())), &chunk, rows, None)?;
    Ok(Box::new(CheckedPages { pages, has_levels: chunk.column_descr().max_def_level() > 0 }))
}

/// Returns the number at a position in a sequence of varints. A varint has seven bits per byte, lowest first, and the
/// top bit is set if another byte follows.
fn nth_varint(bytes: &[u8], position: usize) -> u64 {
    let varint = bytes.split_inclusive(|byte| *byte < 0x80).nth(position).unwrap_or_default();
    varint.iter().rev().fold(0, |value: u64, byte| value.saturating_mul(0x80) | u64::from(byte & 0x7f))
}

/// A file that checks the decompressed size in each page header, which the crate does not expose.
struct CheckedFile(Bytes);

impl Length for CheckedFile {
    fn len(&self) -> u64 {
        self.0.len() as u64
    }
}

impl ChunkReader for CheckedFile {
    type T = <Bytes as ChunkReader>::T;

    /// The crate calls this at the start of each header.
    fn get_read(&self, start: u64) -> Result<Self::T> {
        // The lowest bit of the size is its sign.
        if let Some([NEXT_I32, _page_type, NEXT_I32, size @ ..]) = self.0.get(start as usize..)
            && nth_varint(size, 0) / 2 > MAX_PAGE
        {
            return Err(ParquetError::General("a page claims more than 128 MiB, which is the limit".to_owned()));
        }
        self.0.get_read(start)
    }

    fn get_bytes(&self, start: u64, length: usize) -> Result<Bytes> {
        self.0.get_bytes(start, length)
    }
}

/// Pages whose numbers of values are checked before they are decoded.
struct CheckedPages {
    pages: SerializedPageReader<CheckedFile>,
    /// True if the values of a page follow definition levels, which mark the missing values.
    has_levels: bool,
}

impl CheckedPages {
    /// Returns true if the crate would allocate room for more values than the page can have.
    fn claims_too_many_values(&self, page: &Page) -> bool {
        let bytes = page.buffer();
        let level_bytes = match page {
            // Every entry takes at least one byte.
            Page::DictionaryPage { num_values, .. } => return *num_values as usize > bytes.len(),
            // The levels start with their length in four bytes.
            Page::DataPage { .. } if self.has_levels => {
                bytes.first_chunk().map_or(0, |length| u32::from_le_bytes(*length).saturating_add(4))
            }
            Page::DataPage { .. } => 0,
            Page::DataPageV2 { def_levels_byte_len, .. } => *def_levels_byte_len,
        };

        // These encodings state a count of their own, as the third number of their header.
        let has_count = matches!(page.encoding(), Encoding::DELTA_LENGTH_BYTE_ARRAY | Encoding::DELTA_BYTE_ARRAY);
        let values = bytes.get(level_bytes as usize..).unwrap_or_default();
        has_count && nth_varint(values, 2) > u64::from(page.num_values())
    }
}

impl PageReader for CheckedPages {
    fn get_next_page(&mut self) -> Result<Option<Page>> {
        match self.pages.get_next_page()? {
            Some(page) if self.claims_too_many_values(&page) => {
                Err(ParquetError::General("a page claims more values than it has".to_owned()))
            }
            page => Ok(page),
        }
    }

    fn peek_next_page(&mut self) -> Result<Option<PageMetadata>> {
        self.pages.peek_next_page()
    }

    fn skip_next_page(&mut self) -> Result<()> {
        self.pages.skip_next_page()
    }
}

impl Iterator for CheckedPages {
    type Item = Result<Page>;

    fn next(&mut self) -> Option<Result<Page>> {
        self.get_next_page().transpose()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn panic_of_a_reader_becomes_an_error() {
        let result: Result<(), String> = super::catch_panic(|| panic!("index out of bounds"));
        assert_eq!(result.unwrap_err(), "the file is damaged");
    }
}
