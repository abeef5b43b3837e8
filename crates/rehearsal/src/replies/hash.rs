//! The hash functions. Files of replies store their results, so they must never change.

use sha2::{Digest, Sha256};

pub(super) const FNV_PRIME: u64 = 0x0100_0000_01b3;
const FNV_OFFSET: u64 = 0xcbf2_9ce4_8422_2325;

pub(super) fn digest(parts: &[&str]) -> u64 {
    let mut hasher = Sha256::new();
    for part in parts {
        hasher.update(part.as_bytes());
        hasher.update([0]);
    }
    hasher.finalize().iter().take(8).fold(0, |hash, &byte| (hash << 8) | u64::from(byte))
}

/// A hash of 16 bits. It tells a few steps apart, but so many guesses match it that it confirms none.
pub(super) fn short_digest(salt: &str, value: &impl serde::Serialize) -> u16 {
    digest(&[salt, &serde_json::to_string(value).unwrap_or_default()]) as u16
}

/// The FNV-1a hash of a word. It has no salt, so only a digest of a whole list of these may be stored.
pub(crate) fn word_hash(word: &str) -> u32 {
    let hash = word.bytes().fold(FNV_OFFSET, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(FNV_PRIME));
    mix(hash, 0) as u32
}

/// Adds a word to a hash, with the finaliser of `SplitMix64`.
pub(super) fn mix(hash: u64, word: u64) -> u64 {
    let mut hash = hash ^ word;
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ (hash >> 31)
}

/// Writes a hash as text, because many JSON tools round numbers to 53 bits.
pub(super) mod hex {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub(in crate::replies) fn serialize<S: Serializer>(hash: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{hash:016x}"))
    }

    pub(in crate::replies) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        u64::from_str_radix(<&str>::deserialize(deserializer)?, 16).map_err(D::Error::custom)
    }
}
