//! Converts the values of a Parquet column to cells.

use half::f16;
use parquet::basic::{ConvertedType, LogicalType, TimeUnit as StoredUnit, Type as Physical};
use parquet::schema::types::ColumnDescriptor;

use super::cells::CellValue;
use crate::engine::Time;
use crate::problem::{TimeUnit, shifted};

/// What the integers or byte arrays of a column mean.
#[derive(Clone, Copy)]
pub(super) enum Content {
    /// Whole numbers, or text.
    Plain,
    /// A decimal, with its number of digits after the point.
    Decimal(i32),
    Float16,
    Timestamp(TimeUnit),
    Duration(TimeUnit),
    /// Months, days and milliseconds, in four bytes each.
    Interval,
    /// Bytes that are not read, such as a UUID.
    Opaque,
}

impl Content {
    pub(super) fn of_column(column: &ColumnDescriptor) -> Content {
        // Converted types are the older form of logical types. The crate fills them in wherever one exists.
        match (column.converted_type(), column.logical_type_ref()) {
            (ConvertedType::DECIMAL, _) => Content::Decimal(column.type_scale()),
            (ConvertedType::INTERVAL, _) => Content::Interval,
            (_, Some(LogicalType::Float16)) => Content::Float16,
            (_, Some(LogicalType::Timestamp(stamp))) => Content::Timestamp(match stamp.unit {
                StoredUnit::MILLIS => TimeUnit::Millisecond,
                StoredUnit::MICROS => TimeUnit::Microsecond,
                StoredUnit::NANOS => TimeUnit::Nanosecond,
            }),
            (ConvertedType::TIMESTAMP_MILLIS, _) => Content::Timestamp(TimeUnit::Millisecond),
            (ConvertedType::TIMESTAMP_MICROS, _) => Content::Timestamp(TimeUnit::Microsecond),
            _ if column.physical_type() == Physical::FIXED_LEN_BYTE_ARRAY => Content::Opaque,
            _ => Content::Plain,
        }
    }

    pub(super) fn integer_cell(self, integer: i64) -> CellValue {
        match self {
            Content::Decimal(scale) => decimal_cell(integer.into(), scale),
            Content::Duration(unit) => duration_cell(integer as f64, unit),
            Content::Timestamp(TimeUnit::Nanosecond) => time_cell(integer / 1000),
            Content::Timestamp(unit) => time_cell(integer.saturating_mul(unit.micros() as i64)),
            _ => CellValue::Int(integer),
        }
    }

    pub(super) fn bytes_cell(self, bytes: &[u8]) -> CellValue {
        let cell = match self {
            Content::Plain => str::from_utf8(bytes).ok().map(CellValue::from_any_text),
            Content::Decimal(scale) => big_endian_integer(bytes).map(|digits| decimal_cell(digits, scale)),
            Content::Float16 => {
                bytes.try_into().ok().map(|bits| CellValue::from_number(f16::from_le_bytes(bits).into()))
            }
            Content::Interval => interval_cell(bytes),
            _ => None,
        };
        cell.unwrap_or_default()
    }
}

/// Returns the cell for microseconds since 1970. It is empty for an earlier time.
pub(super) fn time_cell(micros: i64) -> CellValue {
    u64::try_from(micros).map_or(CellValue::Nothing, |micros| CellValue::Time(Time::from_us(micros)))
}

fn decimal_cell(digits: i128, scale: i32) -> CellValue {
    match i64::try_from(digits) {
        Ok(whole) if scale == 0 => CellValue::Int(whole),
        _ => CellValue::from_number(shifted(digits as f64, scale.saturating_neg())),
    }
}

/// Reads an integer of any width in two's complement. Returns `None` if it needs more than 128 bits.
fn big_endian_integer(bytes: &[u8]) -> Option<i128> {
    let (first, rest) = bytes.split_first()?;
    let mut integer = i128::from(first.cast_signed());
    for byte in rest {
        integer = integer.checked_mul(256)? + i128::from(*byte);
    }
    Some(integer)
}

fn interval_cell(bytes: &[u8]) -> Option<CellValue> {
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
fn duration_cell(number: f64, unit: TimeUnit) -> CellValue {
    CellValue::from_text(&format!("{}s", unit.to_micros(number) / TimeUnit::Second.micros()))
}
