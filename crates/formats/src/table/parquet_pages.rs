//! Decodes Parquet pages. A page has definition levels, which mark the missing values, and then the present values in
//! one of Parquet's encodings, such as plain, dictionary or delta. Damaged input gives an error, never a panic.

use parquet::basic::{Encoding, Type as Physical};
use parquet::column::page::Page;

use super::cells::CellValue;
use super::thrift::{varint, zigzag};
use crate::engine::Time;
use crate::problem::TimeUnit;

/// Julian day of 1970-01-01, as used by INT96.
const EPOCH_DAY: u64 = 2_440_588;
const DAY_US: u64 = 86_400_000_000;
const TOO_SHORT: &str = "a page is too short";
/// The largest number of values in a block of the delta encoding.
const MAX_DELTA_BLOCK: usize = 1 << 20;

/// How the values of a column are stored.
#[derive(Clone, Copy)]
pub(super) struct Storage {
    pub(super) physical: Physical,
    /// The length of a byte array of fixed length.
    pub(super) length: usize,
    pub(super) content: ByteContent,
}

/// What the byte arrays of a column hold.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum ByteContent {
    #[default]
    Text,
    /// The digits of a decimal, as a big-endian integer in two's complement.
    Decimal,
    Float16,
    /// Months, days and milliseconds, in four bytes each.
    Interval,
}

impl ByteContent {
    fn cell(self, bytes: &[u8]) -> CellValue {
        let cell = match self {
            ByteContent::Text => Some(text_of(bytes)),
            ByteContent::Decimal => big_endian_integer(bytes),
            ByteContent::Float16 => float16(bytes),
            ByteContent::Interval => interval(bytes),
        };
        cell.unwrap_or_default()
    }
}

fn big_endian_integer(bytes: &[u8]) -> Option<CellValue> {
    let (first, rest) = bytes.split_first()?;
    let mut integer = i128::from(first.cast_signed());
    for byte in rest {
        integer = integer.checked_mul(256)? + i128::from(*byte);
    }
    Some(i64::try_from(integer).map_or(CellValue::Number(integer as f64), CellValue::Int))
}

/// Decodes one sign bit, five bits of exponent and ten bits of fraction. Infinities and NaN give `None`.
fn float16(bytes: &[u8]) -> Option<CellValue> {
    let bits = u16::from_le_bytes(bytes.try_into().ok()?);
    let fraction = u64::from(bits & 0x3ff);
    // The magnitude as a multiple of the smallest number, 2^-24.
    let steps = match (bits >> 10) & 0x1f {
        0x1f => return None,
        0 => fraction,
        exponent => (0x400 + fraction) << (exponent - 1),
    };
    let magnitude = steps as f64 / f64::from(1_u32 << 24);
    Some(CellValue::Number(if bits >> 15 == 0 { magnitude } else { -magnitude }))
}

fn interval(bytes: &[u8]) -> Option<CellValue> {
    let (&[months, days, millis], _) = bytes.as_chunks::<4>() else { return None };
    let [months, days, millis] = [months, days, millis].map(u32::from_le_bytes);
    // A month has no fixed length, so such a value becomes a text that readers refuse.
    if months > 0 {
        return Some(CellValue::from_text(&format!("{months} months")));
    }
    let total_millis = f64::from(days) * TimeUnit::Day.seconds() * 1e3 + f64::from(millis);
    Some(duration_cell(total_millis, TimeUnit::Millisecond))
}

/// Returns a duration as a text with its unit, which every reader prefers to a unit in the name of the column.
pub(super) fn duration_cell(number: f64, unit: TimeUnit) -> CellValue {
    CellValue::from_text(&format!("{}s", unit.to_micros(number) / TimeUnit::Second.micros()))
}

/// Decoder of the pages of a column in a row group.
pub(super) struct PageDecoder {
    storage: Storage,
    /// Definition level of a present value.
    present_level: i16,
    dictionary: Option<Vec<CellValue>>,
}

impl PageDecoder {
    pub(super) fn new(storage: Storage, present_level: i16) -> PageDecoder {
        PageDecoder { storage, present_level, dictionary: None }
    }

    /// Emits the values of a page, but at most `rows_left`, and subtracts their number from `rows_left`. A dictionary
    /// page emits nothing and is kept for the pages that follow.
    pub(super) fn read(
        &mut self,
        page: &Page,
        rows_left: &mut usize,
        emit: impl FnMut(CellValue) -> Result<(), String>,
    ) -> Result<(), String> {
        match page {
            Page::DictionaryPage { buf, num_values, encoding, .. } => {
                let is_plain = matches!(encoding, Encoding::PLAIN | Encoding::PLAIN_DICTIONARY);
                if !is_plain || self.storage.physical == Physical::BOOLEAN || self.dictionary.is_some() {
                    return Err("the dictionary is not plain, or there are two".to_owned());
                }
                let mut plain = Plain::new(buf, self.storage);
                // Collected one by one: the page may contain fewer values than it states.
                let values: Option<Vec<CellValue>> = (0..*num_values).map(|_| plain.next()).collect();
                self.dictionary = Some(values.ok_or(TOO_SHORT)?);
                Ok(())
            }
            Page::DataPage { buf, num_values, encoding, def_level_encoding, .. } => {
                let (levels, values) = if self.present_level == 0 {
                    (&[][..], &buf[..])
                } else if *def_level_encoding == Encoding::RLE {
                    split_length_prefixed(buf).ok_or(TOO_SHORT)?
                } else {
                    return Err("definition levels in an obsolete encoding".to_owned());
                };
                self.emit_values(levels, values, *encoding, *num_values, rows_left, emit)
            }
            Page::DataPageV2 { buf, num_values, encoding, def_levels_byte_len, rep_levels_byte_len, .. } => {
                // No repetition levels: lists are not read.
                let after = buf.get(*rep_levels_byte_len as usize..).ok_or(TOO_SHORT)?;
                let (levels, values) = after.split_at_checked(*def_levels_byte_len as usize).ok_or(TOO_SHORT)?;
                self.emit_values(levels, values, *encoding, *num_values, rows_left, emit)
            }
        }
    }

    /// Decodes the `count` entries of a data page from its encoded definition `levels` and its encoded `values`.
    fn emit_values(
        &self,
        levels: &[u8],
        values: &[u8],
        encoding: Encoding,
        count: u32,
        rows_left: &mut usize,
        mut emit: impl FnMut(CellValue) -> Result<(), String>,
    ) -> Result<(), String> {
        // A level takes as many bits as the highest level needs.
        let width = u16::BITS - (self.present_level as u16).leading_zeros();
        let mut levels = Hybrid::new(levels, width);
        let count = (count as usize).min(*rows_left);
        let mut values = Values::new(self, values, encoding, count)?;

        for _ in 0..count {
            let is_present = self.present_level == 0 || levels.next().ok_or(TOO_SHORT)? == self.present_level as u32;
            emit(if is_present { values.next().ok_or(TOO_SHORT)? } else { CellValue::Nothing })?;
            *rows_left -= 1;
        }
        Ok(())
    }
}

/// The present values of a page, with a variant for each encoding.
enum Values<'a> {
    Plain(Plain<'a>),
    /// The entries of the dictionary, and the indices into it.
    Dictionary(&'a [CellValue], Hybrid<'a>),
    Booleans(Hybrid<'a>),
    Delta(Delta<'a>),
    /// The lengths of the remaining texts, and their bytes one after another.
    Texts(std::vec::IntoIter<i64>, &'a [u8]),
    /// Byte stream split: the first bytes of all numbers, then the second bytes, and so on.
    Split {
        bytes: &'a [u8],
        /// Bytes per number.
        size: usize,
        /// The index of the next number.
        position: usize,
        storage: Storage,
    },
}

impl<'a> Values<'a> {
    fn new(decoder: &'a PageDecoder, bytes: &'a [u8], encoding: Encoding, count: usize) -> Result<Values<'a>, String> {
        Ok(match (encoding, decoder.storage.physical) {
            (Encoding::PLAIN, _) => Values::Plain(Plain::new(bytes, decoder.storage)),
            (Encoding::RLE_DICTIONARY | Encoding::PLAIN_DICTIONARY, _) => {
                let dictionary = decoder.dictionary.as_ref().ok_or("the dictionary is missing")?;
                // A page without values may have no width.
                let (width, rest) = bytes.split_first().unwrap_or((&0, &[]));
                Values::Dictionary(dictionary, Hybrid::new(rest, u32::from(*width)))
            }
            (Encoding::RLE, Physical::BOOLEAN) => {
                let (flags, _) = split_length_prefixed(bytes).ok_or(TOO_SHORT)?;
                Values::Booleans(Hybrid::new(flags, 1))
            }
            (Encoding::DELTA_BINARY_PACKED, Physical::INT32 | Physical::INT64) => {
                Values::Delta(Delta::new(bytes, decoder.storage.physical).ok_or(TOO_SHORT)?)
            }
            (Encoding::DELTA_LENGTH_BYTE_ARRAY, Physical::BYTE_ARRAY)
                if decoder.storage.content == ByteContent::Text =>
            {
                let mut delta = Delta::new(bytes, Physical::INT32).ok_or(TOO_SHORT)?;
                if delta.left > count as u64 {
                    return Err("there are more lengths than values".to_owned());
                }
                let lengths: Option<Vec<i64>> = (0..delta.left).map(|_| delta.next()).collect();
                Values::Texts(lengths.ok_or(TOO_SHORT)?.into_iter(), delta.bytes)
            }
            (Encoding::BYTE_STREAM_SPLIT, Physical::FLOAT | Physical::INT32) => {
                Values::Split { bytes, size: 4, position: 0, storage: decoder.storage }
            }
            (Encoding::BYTE_STREAM_SPLIT, Physical::DOUBLE | Physical::INT64) => {
                Values::Split { bytes, size: 8, position: 0, storage: decoder.storage }
            }
            (Encoding::BYTE_STREAM_SPLIT, Physical::FIXED_LEN_BYTE_ARRAY) => {
                Values::Split { bytes, size: decoder.storage.length, position: 0, storage: decoder.storage }
            }
            (other, _) => {
                return Err(format!("the encoding {other} is not supported; use plain or dictionary encoding"));
            }
        })
    }

    fn next(&mut self) -> Option<CellValue> {
        match self {
            Values::Plain(plain) => plain.next(),
            Values::Dictionary(cells, indices) => cells.get(indices.next()? as usize).cloned(),
            Values::Booleans(flags) => flags.next().map(|flag| CellValue::Int(i64::from(flag))),
            Values::Delta(delta) => delta.next().map(CellValue::Int),
            Values::Texts(lengths, bytes) => {
                let (text, rest) = bytes.split_at_checked(usize::try_from(lengths.next()?).ok()?)?;
                *bytes = rest;
                Some(text_of(text))
            }
            Values::Split { bytes, size, position, storage } => {
                let count = bytes.len() / *size;
                if *position >= count {
                    return None;
                }
                let number: Option<Vec<u8>> =
                    (0..*size).map(|part| bytes.get(part * count + *position).copied()).collect();
                *position += 1;
                Plain::new(&number?, *storage).next()
            }
        }
    }
}

/// Splits off a part that starts with its length in four bytes. Returns the part and the rest.
fn split_length_prefixed(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk::<4>()?;
    rest.split_at_checked(u32::from_le_bytes(*length) as usize)
}

fn text_of(bytes: &[u8]) -> CellValue {
    std::str::from_utf8(bytes).map_or(CellValue::Nothing, CellValue::from_any_text)
}

/// Plain values, one after another.
struct Plain<'a> {
    rest: &'a [u8],
    /// Next bit, for booleans.
    bit: u32,
    storage: Storage,
}

impl<'a> Plain<'a> {
    fn new(rest: &'a [u8], storage: Storage) -> Plain<'a> {
        Plain { rest, bit: 0, storage }
    }

    fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        let (taken, rest) = self.rest.split_first_chunk::<N>()?;
        self.rest = rest;
        Some(*taken)
    }

    fn next(&mut self) -> Option<CellValue> {
        Some(match self.storage.physical {
            Physical::BOOLEAN => {
                let flag = (self.rest.first()? >> self.bit) & 1;
                self.bit = (self.bit + 1) % 8;
                if self.bit == 0 {
                    self.take::<1>()?;
                }
                CellValue::Int(i64::from(flag))
            }
            Physical::INT32 => CellValue::Int(i64::from(i32::from_le_bytes(self.take()?))),
            Physical::INT64 => CellValue::Int(i64::from_le_bytes(self.take()?)),
            Physical::INT96 => {
                // An INT96 is a timestamp: the nanoseconds since midnight, then the Julian day.
                let nanos = u64::from_le_bytes(self.take()?);
                let day = u64::from(u32::from_le_bytes(self.take()?));
                let midnight_us = day.checked_sub(EPOCH_DAY).and_then(|days| days.checked_mul(DAY_US));
                let us = midnight_us.and_then(|us| us.checked_add(nanos / 1000));
                us.map_or(CellValue::Nothing, |us| CellValue::Time(Time::from_us(us)))
            }
            Physical::FLOAT => CellValue::from_number(f64::from(f32::from_le_bytes(self.take()?))),
            Physical::DOUBLE => CellValue::from_number(f64::from_le_bytes(self.take()?)),
            Physical::BYTE_ARRAY => {
                let (text, rest) = split_length_prefixed(self.rest)?;
                self.rest = rest;
                self.storage.content.cell(text)
            }
            Physical::FIXED_LEN_BYTE_ARRAY => {
                let (bytes, rest) = self.rest.split_at_checked(self.storage.length)?;
                self.rest = rest;
                self.storage.content.cell(bytes)
            }
        })
    }
}

/// Hybrid encoding of small numbers: runs of one number, and bit-packed numbers of fixed width.
struct Hybrid<'a> {
    rest: &'a [u8],
    width: u32,
    /// The current run: how many numbers are left, and their value.
    run_left: u64,
    run_value: u32,
    /// The current bit-packed bytes, and the next bit to read.
    packed: &'a [u8],
    next_bit: usize,
}

impl<'a> Hybrid<'a> {
    fn new(rest: &'a [u8], width: u32) -> Hybrid<'a> {
        Hybrid { rest, width, run_left: 0, run_value: 0, packed: &[], next_bit: 0 }
    }

    fn next(&mut self) -> Option<u32> {
        if self.width > 32 {
            return None;
        }

        loop {
            if self.run_left > 0 {
                self.run_left -= 1;
                return Some(self.run_value);
            }
            if !self.packed.is_empty()
                && let Some(value) = read_bits(self.packed, self.next_bit, self.width)
            {
                self.next_bit += self.width as usize;
                return u32::try_from(value).ok();
            }

            self.begin_section()?;
        }
    }

    /// Reads the header of the next section, which is either a run or bit-packed numbers.
    fn begin_section(&mut self) -> Option<()> {
        self.packed = &[];
        self.next_bit = 0;

        let header = varint(&mut self.rest)?;
        let is_run = header & 1 == 0;
        // This is the length of a run, or else the number of bit-packed groups of eight numbers.
        let count = header >> 1;
        if is_run {
            let (value, rest) = self.rest.split_at_checked(self.width.div_ceil(8) as usize)?;
            self.run_left = count;
            self.run_value = value.iter().rev().fold(0_u32, |value, &byte| value << 8 | u32::from(byte));
            self.rest = rest;
        } else if self.width == 0 {
            // Numbers of width 0 take no bytes, and are all zero.
            self.run_left = count.saturating_mul(8);
            self.run_value = 0;
        } else {
            // A group takes `width` bytes. The last group may be truncated.
            let length = usize::try_from(count).ok()?.saturating_mul(self.width as usize);
            (self.packed, self.rest) = self.rest.split_at(length.min(self.rest.len()));
        }
        Some(())
    }
}

/// Reads a number of `width` bits, at most 64, from the bit `position` on. Returns `None` if the bytes end too early.
fn read_bits(bytes: &[u8], position: usize, width: u32) -> Option<u64> {
    let end = position.checked_add(width as usize)?;
    let covering = bytes.get(position / 8..end.div_ceil(8))?;
    // Join the little-endian bytes, shift out the bits before `position`, and keep the lowest `width` bits.
    let word = covering.iter().rev().fold(0_u128, |word, &byte| word << 8 | u128::from(byte));
    Some((word >> (position % 8)) as u64 & (1_u128 << width).wrapping_sub(1) as u64)
}

/// Delta encoding: blocks of differences, each stored relative to the smallest difference of its block.
struct Delta<'a> {
    bytes: &'a [u8],
    is_32_bit: bool,
    /// Miniblocks per block.
    miniblocks: usize,
    /// Numbers per miniblock.
    miniblock_length: usize,
    /// Remaining numbers.
    left: u64,
    /// The number that was returned last. At the start, it is the first number, which the header contains.
    last: i64,
    /// True until the first number has been returned.
    is_first: bool,
    /// The smallest difference of the current block.
    min_difference: i64,
    /// The bit widths of the block's remaining miniblocks.
    widths: &'a [u8],
    /// The current miniblock, its next bit, and how many numbers it has left.
    miniblock: &'a [u8],
    next_bit: usize,
    left_in_miniblock: usize,
    width: u32,
}

impl<'a> Delta<'a> {
    fn new(mut bytes: &'a [u8], physical: Physical) -> Option<Delta<'a>> {
        let block = usize::try_from(varint(&mut bytes)?).ok()?;
        let miniblocks = usize::try_from(varint(&mut bytes)?).ok()?;
        let left = varint(&mut bytes)?;
        let last = zigzag(varint(&mut bytes)?);

        let divides_evenly = miniblocks > 0 && block % miniblocks == 0;
        if !divides_evenly || block > MAX_DELTA_BLOCK {
            return None;
        }
        // A miniblock must fill whole bytes at every bit width.
        let miniblock_length = block / miniblocks;
        if !miniblock_length.is_multiple_of(8) {
            return None;
        }

        Some(Delta {
            bytes,
            is_32_bit: physical == Physical::INT32,
            miniblocks,
            miniblock_length,
            left,
            last,
            is_first: true,
            min_difference: 0,
            widths: &[],
            miniblock: &[],
            next_bit: 0,
            left_in_miniblock: 0,
            width: 0,
        })
    }

    fn next(&mut self) -> Option<i64> {
        self.left = self.left.checked_sub(1)?;
        if self.is_first {
            self.is_first = false;
            return Some(self.last);
        }

        if self.left_in_miniblock == 0 {
            self.begin_miniblock()?;
        }
        let delta = read_bits(self.miniblock, self.next_bit, self.width)? as i64;
        self.next_bit += self.width as usize;
        self.left_in_miniblock -= 1;
        self.last = self.last.wrapping_add(self.min_difference).wrapping_add(delta);
        if self.is_32_bit {
            // Wrap around as 32-bit arithmetic would.
            self.last = i64::from(self.last as i32);
        }
        Some(self.last)
    }

    fn begin_miniblock(&mut self) -> Option<()> {
        if self.miniblock_length == 0 {
            return None;
        }
        if self.widths.is_empty() {
            self.min_difference = zigzag(varint(&mut self.bytes)?);
            (self.widths, self.bytes) = self.bytes.split_at_checked(self.miniblocks)?;
        }

        let (&width, widths) = self.widths.split_first()?;
        self.widths = widths;
        if u32::from(width) > u64::BITS {
            return None;
        }
        self.width = u32::from(width);

        // The last miniblock may be truncated.
        let length = (self.miniblock_length / 8 * usize::from(width)).min(self.bytes.len());
        let (miniblock, rest) = self.bytes.split_at(length);
        self.miniblock = miniblock;
        self.next_bit = 0;
        self.left_in_miniblock = self.miniblock_length;
        self.bytes = rest;
        Some(())
    }
}
