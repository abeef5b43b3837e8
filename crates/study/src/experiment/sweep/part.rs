//! Format of part files: finished points of an unfinished sweep, exact, compressed and with a checksum.
//!
//! A part has seven magic bytes, a format number, and one zstd frame of postcard data:
//!
//! | format | contents |
//! |---|---|
//! | 1 | plan hash, points in the layout of model 1 |
//! | 2 | plan hash, numbers of the first and last point, points |
//! | 3 | as 2, with the model version and the names of all metrics and incidents before the points |
//!
//! The plan hash identifies the sweep that a part belongs to. The model is the version of the simulation that produced
//! the figures. Figures are matched by name, so adding a column does not invalidate stored parts.

use std::io::{Read, Write};

use serde::{Deserialize, Serialize};

use crate::engine::MODEL_VERSION;
use crate::experiment::PointResult;
use crate::experiment::sweep::model1_part::{StoredRow, StoredRun};
use crate::experiment::sweep::{Finished, model1};
use crate::record::{INCIDENTS, METRICS, Metrics};

/// First bytes of every new part. The last one is the format number.
const MAGIC: &[u8; 8] = b"brooks\x00\x03";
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
/// A point in a part: its number, its row and its single runs.
type StoredPoint = (usize, PointResult, Vec<Metrics>);

/// Model and column names of the points in a part.
#[derive(Serialize, Deserialize)]
struct PartLayout<'a> {
    model: u32,
    #[serde(borrow)]
    metrics: Vec<&'a str>,
    #[serde(borrow)]
    incidents: Vec<&'a str>,
}

impl PartLayout<'_> {
    fn current() -> Self {
        PartLayout {
            model: MODEL_VERSION,
            metrics: METRICS.iter().map(|metric| metric.name).collect(),
            incidents: INCIDENTS.iter().map(|row| row.name).collect(),
        }
    }

    /// Puts the figures of stored points into the order of `METRICS` and `INCIDENTS`. A figure that was not stored is
    /// unknown.
    fn arrange(&self, points: Vec<StoredPoint>) -> Vec<Finished> {
        // For each current metric and incident, its position in a stored row.
        let metric_positions: Vec<Option<usize>> =
            METRICS.iter().map(|metric| self.metrics.iter().position(|name| *name == metric.name)).collect();
        // `INCIDENTS` only grows at its end, so all incidents after the first missing one are missing too.
        let incident_positions: Vec<usize> =
            INCIDENTS.iter().map_while(|row| self.incidents.iter().position(|name| *name == row.name)).collect();

        let mut arranged = Vec::with_capacity(points.len());
        for (number, mut row, runs) in points {
            let stored_metric = |position: usize| row.metrics.get(position).copied().flatten();
            row.metrics = metric_positions.iter().map(|position| position.and_then(stored_metric)).collect();
            // A row stores further data after its incidents.
            let appended = row.appended_after(self.incidents.len());
            row.incidents =
                incident_positions.iter().map_while(|&position| row.incidents.get(position).copied()).collect();
            row.set_appended(appended);
            arranged.push(Finished { number, row, runs });
        }
        arranged
    }
}

/// Encodes points.
///
/// # Errors
///
/// The error of the compressor or the encoder.
pub fn encode(plan_hash: &str, points: Vec<Finished>) -> Result<Vec<u8>, String> {
    let first = points.first().map_or(0, |point| point.number);
    let last = points.last().map_or(0, |point| point.number);
    let head = (plan_hash, first, last);
    let points: Vec<StoredPoint> = points.into_iter().map(|point| (point.number, point.row, point.runs)).collect();
    let plain = postcard::to_allocvec(&(head, PartLayout::current(), points)).map_err(|error| error.to_string())?;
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
    if format == 1 {
        // Format 1 does not store the numbers in its head, so all points must be read.
        let (plan, points) = parse_model1(&unpack(frame, MAX_BYTES)?)?;
        let first = points.first().map_or(0, |(number, ..)| *number);
        let last = points.last().map_or(0, |(number, ..)| *number);
        return Ok((plan, first, last));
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
#[doc(hidden)]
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

    let (layout, points) = parse_points(format, &plain)?;
    Ok((layout.model, layout.arrange(points)))
}

/// Parses the unpacked bytes of a part. The older formats store no layout, so theirs is supplied here.
fn parse_points(format: u8, plain: &[u8]) -> Result<(PartLayout<'_>, Vec<StoredPoint>), String> {
    match format {
        1 => {
            let (_plan, points) = parse_model1(plain)?;
            let layout = PartLayout { model: 1, metrics: model1::METRIC_NAMES.to_vec(), incidents: Vec::new() };
            Ok((layout, points))
        }
        2 => {
            let (_head, points): (PartHead, _) = parse(plain)?;
            // The metrics and incidents of model 2 are prefixes of the current lists.
            Ok((PartLayout { model: 2, ..PartLayout::current() }, points))
        }
        _ => {
            let (_head, layout, points): (PartHead, _, _) = parse(plain)?;
            Ok((layout, points))
        }
    }
}

/// Returns true if the bytes start a part in a format of a later version.
#[doc(hidden)]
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

/// Parses the unpacked bytes of a part of format 1. Returns its plan hash, and its points in the current types.
fn parse_model1(plain: &[u8]) -> Result<(String, Vec<StoredPoint>), String> {
    type Model1Point = (usize, StoredRow, Vec<StoredRun>);

    let (plan_hash, points): (String, Vec<Model1Point>) = parse(plain)?;
    let mut upgraded = Vec::with_capacity(points.len());
    for (number, row, runs) in points {
        upgraded.push((number, row.upgrade(), runs.into_iter().map(StoredRun::upgrade).collect()));
    }
    Ok((plan_hash, upgraded))
}

#[cfg(test)]
mod tests {
    use super::{PartLayout, decode, encode, pack};
    use crate::experiment::Sweep;
    use crate::experiment::sweep::{Control, Finished};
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
        let original = points().remove(0).row;
        let mut row = original.clone();
        row.metrics = vec![original.cost().copied(), original.metrics[1], original.metrics[0]];

        let layout = PartLayout { metrics: vec!["cost", "added_later", "makespan_s"], ..PartLayout::current() };
        let stored = (("plan", 0_usize, 0_usize), layout, vec![(0_usize, row, Vec::<()>::new())]);
        let bytes = pack(&postcard::to_allocvec(&stored).unwrap()).unwrap();
        let row = decode("plan", &bytes[..]).unwrap().remove(0).row;

        assert_eq!(row.cost(), original.cost());
        assert_eq!(row.makespan(), original.makespan());
        assert_eq!(row.metric("rounds"), None);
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
