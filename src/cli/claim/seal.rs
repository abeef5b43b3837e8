//! The first line of a saved scenario, which holds the checksums of the saved files.

use crate::experiment::sweep::fingerprint::sha256;

pub(super) const SEAL: &str = "# Saved by brooks, which never replaces your edits. Checksums:";
/// The hexadecimal digits of a checksum that are stored.
const CHECKSUM_DIGITS: usize = 8;

/// Returns the checksum of a file without its line of checksums. Git may change the line ends, so they do not count.
pub(super) fn checksum(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
    let body = match text.split_once('\n') {
        Some((first, rest)) if first.starts_with(SEAL) => rest,
        _ => &text,
    };
    sha256(body.as_bytes())[..CHECKSUM_DIGITS].to_owned()
}
