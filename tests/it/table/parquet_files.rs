//! Parquet tables. A damaged file gives an error, never a panic.

use std::sync::Arc;

use brooks::internal::engine::Time;
use brooks::internal::table::{CellValue, DataTable, ImportContext, MAX_CELLS, SourceFile, names, read};
use parquet::basic::{Compression, Encoding};
use parquet::data_type::{BoolType, ByteArray, ByteArrayType, DoubleType, FixedLenByteArrayType, Int32Type, Int64Type};
use parquet::file::properties::{WriterProperties, WriterVersion};
use parquet::file::writer::SerializedFileWriter;
use parquet::schema::parser::parse_message_type;

use crate::support::binary::brooks;

fn read_all(bytes: impl Into<Vec<u8>>) -> (Vec<String>, DataTable, ImportContext) {
    let mut context = ImportContext::default();
    let file = SourceFile { path: "table".to_owned(), bytes: bytes.into() };
    let names = names(&file, &mut context).unwrap_or_default();
    let table = read(&file, &names, &mut context);
    (names, table, context)
}

/// Options of a written Parquet file.
#[derive(Clone, Copy, Debug)]
struct Encodings {
    version: WriterVersion,
    packed: Compression,
    dictionary: bool,
    delta: bool,
}

const ROWS: usize = 300;
/// Damaged variants of each file.
const ROUNDS: usize = 50;

fn all_encodings() -> Vec<Encodings> {
    let mut all = Vec::new();
    for version in [WriterVersion::PARQUET_1_0, WriterVersion::PARQUET_2_0] {
        for packed in [
            Compression::UNCOMPRESSED,
            Compression::SNAPPY,
            Compression::GZIP(parquet::basic::GzipLevel::default()),
            Compression::ZSTD(parquet::basic::ZstdLevel::default()),
            Compression::LZ4_RAW,
        ] {
            for (dictionary, delta) in [(true, false), (false, false), (false, true)] {
                all.push(Encodings { version, packed, dictionary, delta });
            }
        }
    }
    all
}

fn parquet_file(how: Encodings) -> Vec<u8> {
    let schema = "message table {
        required int64 id;
        optional binary agent (UTF8);
        required int64 ts (TIMESTAMP(MICROS, true));
        optional double seconds;
        optional int32 tokens;
        required boolean ok;
        optional group usage { optional int64 out; }
        optional group calls (LIST) { repeated group list { optional int32 element; } }
    }";

    let properties = WriterProperties::builder()
        .set_writer_version(how.version)
        .set_compression(how.packed)
        .set_dictionary_enabled(how.dictionary)
        .set_data_page_row_count_limit(100)
        .set_write_batch_size(50);
    let plain = |column: &str| parquet::schema::types::ColumnPath::from(vec![column.to_owned()]);
    let numbers = if how.delta { Encoding::DELTA_BINARY_PACKED } else { Encoding::PLAIN };
    let (text, split) = if how.delta {
        (Encoding::DELTA_LENGTH_BYTE_ARRAY, Encoding::BYTE_STREAM_SPLIT)
    } else {
        (Encoding::PLAIN, Encoding::PLAIN)
    };
    let properties = properties.set_column_encoding(plain("agent"), text).set_column_encoding(plain("seconds"), split);
    let properties = ["id", "ts", "tokens"]
        .iter()
        .fold(properties, |properties, column| properties.set_column_encoding(plain(column), numbers));

    let schema = Arc::new(parse_message_type(schema).expect("a schema"));
    let mut writer = SerializedFileWriter::new(Vec::new(), schema, Arc::new(properties.build())).expect("memory");
    for group in 0..2_i64 {
        let mut rows = writer.next_row_group().expect("memory");
        let defined: Vec<i16> = (0..ROWS).map(|row| i16::from(row % 3 != 0)).collect();
        let present_rows = || (0..ROWS as i64).filter(|row| row % 3 != 0);
        let mut columns = Vec::new();
        while let Some(mut column) = rows.next_column().expect("memory") {
            let index = columns.len();
            columns.push(index);
            let levels = Some(&defined[..]);
            let done = match index {
                0 => {
                    let ids: Vec<i64> = (0..ROWS as i64).map(|row| group * 1000 + row).collect();
                    column.typed::<Int64Type>().write_batch(&ids, None, None)
                }
                1 => {
                    let names: Vec<ByteArray> =
                        present_rows().map(|row| ByteArray::from(format!("agent-{}", row % 7).as_str())).collect();
                    column.typed::<ByteArrayType>().write_batch(&names, levels, None)
                }
                2 => {
                    let times: Vec<i64> = (0..ROWS as i64).map(|row| 1_700_000_000_000_000 + row * 17).collect();
                    column.typed::<Int64Type>().write_batch(&times, None, None)
                }
                3 => {
                    let seconds: Vec<f64> = present_rows().map(|row| row as f64 / 8.0).collect();
                    column.typed::<DoubleType>().write_batch(&seconds, levels, None)
                }
                4 => {
                    let tokens: Vec<i32> = present_rows().map(|row| row as i32 * 11).collect();
                    column.typed::<Int32Type>().write_batch(&tokens, levels, None)
                }
                5 => {
                    let flags: Vec<bool> = (0..ROWS).map(|row| row % 5 == 0).collect();
                    column.typed::<BoolType>().write_batch(&flags, None, None)
                }
                6 => {
                    let levels: Vec<i16> = defined.iter().map(|defined| defined * 2).collect();
                    let out: Vec<i64> = present_rows().collect();
                    column.typed::<Int64Type>().write_batch(&out, Some(&levels), None)
                }
                _ => {
                    let levels = vec![3_i16; ROWS];
                    let repeats = vec![0_i16; ROWS];
                    let values = vec![1_i32; ROWS];
                    column.typed::<Int32Type>().write_batch(&values, Some(&levels), Some(&repeats))
                }
            };
            done.expect("memory");
            column.close().expect("memory");
        }
        rows.close().expect("memory");
    }
    writer.into_inner().expect("memory")
}

#[test]
fn parquet_is_read_in_all_common_encodings() {
    for how in all_encodings() {
        let (names, table, context) = read_all(parquet_file(how));
        assert!(context.problems.is_empty(), "{how:?}: {}", context.problems);
        let expected = ["id", "agent", "ts", "seconds", "tokens", "ok", "usage.out", "calls.list.element"];
        assert_eq!(names, expected);
        assert_eq!(table.rows(), 2 * ROWS);
        assert_eq!(table.cell(ROWS + 4, 0), &CellValue::Int(1004), "{how:?}");
        assert_eq!(table.cell(4, 1), &CellValue::Text("agent-4".into()));
        assert!(table.cell(3, 1).is_nothing());
        assert_eq!(table.cell(4, 2), &CellValue::Time(Time::from_us(1_700_000_000_000_068)));
        assert_eq!((table.cell(4, 3), table.cell(4, 4)), (&CellValue::Number(0.5), &CellValue::Int(44)));
        assert_eq!((table.cell(5, 5), table.cell(4, 5)), (&CellValue::Int(1), &CellValue::Int(0)));
        assert_eq!((table.cell(299, 6), table.cell(3, 6)), (&CellValue::Int(299), &CellValue::Nothing));
        assert!(table.column(7).iter().all(CellValue::is_nothing), "lists are not read");
    }
}

/// Deterministic pseudo-random numbers.
struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        ((self.0 >> 33) as usize) % limit
    }
}

#[test]
fn damaged_parquet_never_panics() {
    let mut dice = Dice(1);
    for how in all_encodings() {
        let whole = parquet_file(how);
        for length in [0, 4, 8, 12, whole.len() / 2, whole.len() - 9, whole.len() - 1] {
            let (_, _, context) = read_all(&whole[..length]);
            assert!(!context.problems.is_empty(), "{length} bytes");
        }

        let footer = u32::from_le_bytes(whole[whole.len() - 8..whole.len() - 4].try_into().expect("four")) as usize;
        for _ in 0..ROUNDS {
            let mut damaged = whole.clone();
            for _ in 0..=dice.below(4) {
                // Headers and footers are damaged most often.
                let index = match dice.below(3) {
                    0 => damaged.len() - 8 - footer + dice.below(footer + 8),
                    1 => 4 + dice.below(64),
                    _ => dice.below(damaged.len()),
                };
                damaged[index] = match dice.below(4) {
                    0 => 0xff,
                    1 => 0,
                    2 => damaged[index] ^ (1 << dice.below(8)),
                    _ => dice.below(256) as u8,
                };
            }
            let (_, table, _) = read_all(damaged);
            assert!(table.rows() <= MAX_CELLS);
        }
    }
}

/// Bytes of a Parquet file with one column `a` of 32-bit integers and one row, the value 0.
const SMALLEST: &str = "504152311500150815082c15021500150615060000000000001502192c48016d1502001502250018 \
    0161001602191c191c26001c1502192500061918016115001602162a162a2608491c150015001502 \
    000000162a16022608162a1400002800191c1c0000004d00000050415231";

fn smallest() -> Vec<u8> {
    let digits: Vec<u32> = SMALLEST.chars().filter_map(|digit| digit.to_digit(16)).collect();
    digits.chunks(2).map(|pair| (pair[0] << 4 | pair[1]) as u8).collect()
}

#[test]
fn damaged_page_or_size_is_an_error() {
    let (_, table, context) = read_all(smallest());
    assert!(context.problems.is_empty(), "{}", context.problems);
    assert_eq!(table.column(0), [CellValue::Int(0)]);

    // The encoding of the data page becomes PLAIN_DICTIONARY, or the compressed size of the column becomes -1.
    for (index, value) in [(14, 0x04), (69, 0x01)] {
        let mut damaged = smallest();
        damaged[index] = value;
        let ran = brooks("fit -").stdin(&damaged).run().fails(2, "the file is damaged");
        assert!(!ran.stderr.contains("panicked"), "{}", ran.stderr);
    }
}

/// Returns the problems of a file in which the first occurrence of `old` is overwritten, from its start, by `new`.
fn problems_after_edit(mut bytes: Vec<u8>, old: &[u8], new: &[u8]) -> String {
    let start = bytes.windows(old.len()).position(|window| window == old).expect("the bytes to replace");
    bytes[start..start + new.len()].copy_from_slice(new);
    read_all(bytes).2.problems.to_string()
}

#[test]
fn claimed_sizes_are_checked_before_memory_is_allocated() {
    let plain = Encodings {
        version: WriterVersion::PARQUET_1_0,
        packed: Compression::UNCOMPRESSED,
        dictionary: false,
        delta: false,
    };

    let huge_page = problems_after_edit(smallest(), b"PAR1", b"PAR1\x15\x00\x15\xfe\xff\xff\xff\x0f");
    assert!(huge_page.contains("128 MiB"), "{huge_page}");
    let huge_footer = problems_after_edit(smallest(), b"\x4d\0\0\0PAR1", b"\xff\xff\xff\x7f");
    assert!(huge_footer.contains("16 MiB"), "{huge_footer}");

    // The first dictionary has 300 entries, which become 8,191.
    let dictionary = parquet_file(Encodings { dictionary: true, ..plain });
    let many_entries = problems_after_edit(dictionary, b"\x4c\x15\xd8\x04", b"\x4c\x15\xfe\x7f");
    assert!(many_entries.contains("more values than it has"), "{many_entries}");

    // The first page of texts has blocks of 128 in 4 parts, and 66 lengths, which become 2^35 - 1.
    let delta = parquet_file(Encodings { delta: true, ..plain });
    let many_lengths = problems_after_edit(delta, b"\x80\x01\x04\x42", b"\x80\x01\x04\xff\xff\xff\xff\x7f");
    assert!(many_lengths.contains("more values than it has"), "{many_lengths}");
}

#[test]
fn fixed_byte_arrays_are_read_by_their_logical_type() {
    let interval = [0_u32, 1, 1500].map(u32::to_le_bytes).concat();
    for (kind, bytes, expected) in [
        ("DECIMAL(4, 2)", &(-1250_i16).to_be_bytes()[..], CellValue::Number(-12.5)),
        ("FLOAT16", &[0x00, 0x3e], CellValue::Number(1.5)),
        ("INTERVAL", &interval, CellValue::Text("86401.5s".into())),
        ("UUID", b"0123456789abcdef", CellValue::Nothing),
    ] {
        let schema = format!("message table {{ required fixed_len_byte_array({}) a ({kind}); }}", bytes.len());
        let schema = Arc::new(parse_message_type(&schema).expect("a schema"));
        let mut writer = SerializedFileWriter::new(Vec::new(), schema, Arc::default()).expect("memory");
        let mut group = writer.next_row_group().expect("memory");
        let mut column = group.next_column().expect("memory").expect("a column");
        column.typed::<FixedLenByteArrayType>().write_batch(&[bytes.to_vec().into()], None, None).expect("memory");
        column.close().expect("memory");
        group.close().expect("memory");

        let (_, table, _) = read_all(writer.into_inner().expect("memory"));
        assert_eq!(table.column(0), [expected], "{kind}");
    }
}
