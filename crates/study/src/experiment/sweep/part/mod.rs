//! Format of part files: finished points of an unfinished sweep, exact, compressed and with a checksum.
//!
//! A part has seven magic bytes, a format number, and one zstd frame of postcard data. The data are the plan hash,
//! which identifies the sweep, the numbers of the first and last point, the names of all figures, and the points.
//!
//! `stored.rs` has the types that are written, and `migration.rs` converts the earlier formats to those types. Figures
//! are matched by name, so a new metric or incident changes neither file.

mod migration;
mod stored;

use std::io::{Read, Write};

use serde::Deserialize;

use crate::experiment::sweep::Finished;
use stored::{Layout, StoredPoint};

/// First bytes of every new part. The last one is the format number.
const MAGIC: &[u8; 8] = b"brooks\x00\x04";
/// The position of the format number in `MAGIC`.
const FORMAT_POSITION: usize = MAGIC.len() - 1;
/// The format that this version writes.
const CURRENT_FORMAT: u8 = MAGIC[FORMAT_POSITION];
/// The error for a part whose format number is above `CURRENT_FORMAT`. Such a part is not necessarily damaged.
const NEWER_FORMAT: &str = "written by a newer version of brooks";
/// Maximum bytes of an unpacked part: about four times the largest one that is written.
const MAX_BYTES: u64 = 1 << 30;
/// The first this many unpacked bytes contain the plan hash and the numbers of the first and last point.
const HEAD_BYTES: u64 = 256;

/// The plan hash of a part, the number of its first point, and the number of its last point.
pub type PartHead = (String, usize, usize);

/// Encodes points.
///
/// # Errors
///
/// The error of the compressor or the encoder.
pub fn encode(plan_hash: &str, points: Vec<Finished>) -> Result<Vec<u8>, String> {
    let first = points.first().map_or(0, |point| point.number);
    let last = points.last().map_or(0, |point| point.number);
    let head = (plan_hash, first, last);
    let points: Vec<StoredPoint> = points.into_iter().map(StoredPoint::new).collect();
    let plain = postcard::to_vec(&(head, Layout::current(), points)).map_err(|error| error.to_string())?;
    pack(&plain).map_err(|error| error.to_string())
}

/// Compresses encoded points, and returns the bytes of a part file.
///
/// # Errors
///
/// The error of the compressor.
pub fn pack(plain: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut encoder = zstd::Encoder::new(MAGIC.to_vec(), 1)?;
    encoder.include_checksum(true)?;
    encoder.write_all(plain)?;
    encoder.finish()
}

/// Reads the head of a part from its first bytes.
///
/// # Errors
///
/// Fails if the bytes are not a part.
pub fn head(packed: impl Read) -> Result<PartHead, String> {
    let (format, frame) = open(packed)?;
    if !migration::starts_with_head(format) {
        let (head, ..) = migration::upgrade(format, &unpack(frame, MAX_BYTES)?).map_err(|error| error.to_string())?;
        return Ok(head);
    }
    parse(&unpack(frame, HEAD_BYTES)?)
}

/// Decodes the points of a part. `plan` is the plan hash that the part must have.
///
/// # Errors
///
/// A damaged part, or one of another plan.
pub fn decode(plan: &str, packed: impl Read) -> Result<Vec<Finished>, String> {
    decode_with_model(plan, packed).map(|(_, points)| points)
}

/// Decodes a part of this plan: the version of the model that wrote it, and its points.
pub fn decode_with_model(plan: &str, packed: impl Read) -> Result<(u32, Vec<Finished>), String> {
    let (format, mut frame) = open(packed)?;
    let mut plain = unpack(&mut frame, HEAD_BYTES)?;
    // Every format starts with the plan hash.
    let owner: &str = parse(&plain)?;
    if owner != plan {
        return Err(format!("it belongs to plan {owner:?}"));
    }

    frame.take(MAX_BYTES).read_to_end(&mut plain).map_err(|error| error.to_string())?;
    if plain.len() as u64 >= MAX_BYTES {
        return Err("it unpacks to more than 1 GiB".to_owned());
    }

    let (_head, layout, points): (PartHead, Layout, Vec<StoredPoint>) = if format == CURRENT_FORMAT {
        parse(&plain)?
    } else {
        migration::upgrade(format, &plain).map_err(|error| error.to_string())?
    };
    Ok((layout.model, layout.restore(points)))
}

/// Returns true if the bytes start a part in a format of a later version.
pub fn is_newer(packed: impl Read) -> bool {
    format_number(packed).is_some_and(|format| format > CURRENT_FORMAT)
}

/// Reads the first bytes, and returns the format number if they are those of a part.
fn format_number(mut packed: impl Read) -> Option<u8> {
    let mut magic = [0; MAGIC.len()];
    packed.read_exact(&mut magic).ok()?;
    let format = magic[FORMAT_POSITION];
    let is_part = magic[..FORMAT_POSITION] == MAGIC[..FORMAT_POSITION] && format != 0;
    is_part.then_some(format)
}

/// Returns the format number of a part and a reader of its unpacked bytes.
fn open<R: Read>(mut packed: R) -> Result<(u8, impl Read), String> {
    let format = format_number(&mut packed).ok_or("not a part of a sweep")?;
    if format > CURRENT_FORMAT {
        return Err(NEWER_FORMAT.to_owned());
    }
    Ok((format, zstd::Decoder::new(packed).map_err(|error| error.to_string())?))
}

fn unpack(frame: impl Read, limit: u64) -> Result<Vec<u8>, String> {
    let mut plain = Vec::new();
    frame.take(limit).read_to_end(&mut plain).map_err(|error| error.to_string())?;
    Ok(plain)
}

fn parse<'a, T: Deserialize<'a>>(plain: &'a [u8]) -> Result<T, String> {
    postcard::from_bytes(plain).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::{Layout, StoredPoint, decode, encode, pack};
    use crate::experiment::Sweep;
    use crate::experiment::sweep::{Control, Finished};
    use crate::record::Metrics;
    use crate::scenario::ScenarioFile;
    use crate::scenario::library;

    fn points() -> Vec<Finished> {
        let file = ScenarioFile::open("hello", &library::no_files()).expect("built in");
        let mut points = Vec::new();
        let control = Control { keep_runs: true, ..Control::default() };
        Sweep::new(&file, 1).stream(&mut [0, 5].into_iter(), &control, &mut |more| points.extend(more)).expect("valid");
        points
    }

    #[test]
    fn encoding_and_decoding_is_lossless() {
        let before = points();
        // One run has no interval: an infinity that text would lose.
        assert!(before[0].row.metrics[0].is_some_and(|makespan| makespan.half_width == f64::INFINITY));
        let bytes = encode("plan", before.clone()).expect("it fits");
        assert_eq!(bytes, encode("plan", before.clone()).expect("it fits"));
        let after = decode("plan", &bytes[..]).expect("its own bytes");
        for (before, after) in before.iter().zip(&after) {
            assert_eq!((before.number, &before.row, &before.runs), (after.number, &after.row, &after.runs));
        }
    }

    #[test]
    fn decoding_matches_stored_metrics_by_name_rather_than_position() {
        let original = points().remove(0);
        let mut point = StoredPoint::new(original.clone());
        let mut layout = Layout::current();
        for name in layout.metrics.iter_mut().chain(&mut layout.run_numbers).filter(|name| *name == "llm_calls") {
            "added_later".clone_into(name);
        }
        layout.metrics.reverse();
        point.row.metrics.reverse();
        layout.run_numbers.reverse();
        point.runs[0].numbers.reverse();

        let stored = (("plan", 0_usize, 0_usize), layout, vec![point]);
        let bytes = pack(&postcard::to_vec(&stored).unwrap()).unwrap();
        let Finished { row, runs, .. } = decode("plan", &bytes[..]).unwrap().remove(0);

        assert_eq!(row.cost(), original.row.cost());
        assert_eq!(row.makespan(), original.row.makespan());
        assert_eq!(row.llm_calls(), None);
        assert!(original.runs[0].llm_calls > 0);
        assert_eq!(runs, [Metrics { llm_calls: 0, ..original.runs[0] }]);
    }

    #[test]
    fn decode_rejects_damaged_or_truncated_parts() {
        let bytes = encode("plan", points()).expect("it fits");
        assert!(decode("another", &bytes[..]).is_err_and(|why| why == "it belongs to plan \"plan\""));
        for index in 0..bytes.len() {
            let mut damaged = bytes.clone();
            damaged[index] ^= 0x10;
            // Some bits of the zstd header have no effect on the contents.
            if let Ok(points) = decode("plan", &damaged[..]) {
                assert_eq!(encode("plan", points).expect("it fits"), bytes, "byte {index}");
            }
            assert!(decode("plan", &bytes[..index]).is_err(), "cut at {index}");
        }
    }
}
