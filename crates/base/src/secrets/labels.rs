//! Masks the secrets in commands and other labels, and finds the masked labels again in a later run.
//!
//! A secret becomes `[masked]`, so a label still matches after a key has been changed. If labels differ only in their
//! secrets, each mask gets a *tag* from the start of the secret's hash, as in `[masked-3f]`. The tag is as short as
//! possible, because a long one would confirm a guessed password.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use sha2::{Digest as _, Sha256};

use super::{Secrets, names};

const MASK_START: &str = "[masked";
/// Different secrets are taken to differ in this many bytes of their hashes.
const MAX_TAG_BYTES: usize = 8;

/// Masks the labels of one baseline.
pub struct LabelMask<'a> {
    secrets: &'a Secrets,
    tag_bytes: usize,
}

impl<'a> LabelMask<'a> {
    /// Returns a mask under which these labels stay distinct.
    pub fn new(secrets: &'a Secrets, labels: &BTreeSet<&str>) -> LabelMask<'a> {
        let mut mask = LabelMask { secrets, tag_bytes: 0 };
        while mask.tag_bytes < MAX_TAG_BYTES && !mask.keeps_distinct(labels) {
            mask.tag_bytes += 1;
        }
        mask
    }

    fn keeps_distinct(&self, labels: &BTreeSet<&str>) -> bool {
        let masked: BTreeSet<String> = labels.iter().map(|label| self.apply(label)).collect();
        masked.len() == labels.len()
    }

    /// Masks a label. A label that is masked already stays as it is.
    pub fn apply(&self, label: &str) -> String {
        let mut places = self.secrets.find(label);
        places.extend(names::values_in_command(label));
        places.retain(|place| !label[place.clone()].starts_with(MASK_START));
        places.sort_by_key(|place| place.start);

        // Overlapping places are one secret.
        places.dedup_by(|next, place| {
            let overlaps = next.start <= place.end;
            if overlaps {
                place.end = place.end.max(next.end);
            }
            overlaps
        });

        let mut masked = String::new();
        let mut copied = 0;
        for place in places {
            masked.push_str(&label[copied..place.start]);
            copied = place.end;
            masked.push_str(&mask_for(&label[place], self.tag_bytes));
        }
        masked + &label[copied..]
    }
}

fn mask_for(secret: &str, tag_bytes: usize) -> String {
    let mut mask = MASK_START.to_owned();
    if tag_bytes > 0 {
        mask.push('-');
    }
    for byte in Sha256::digest(secret).iter().take(tag_bytes) {
        let _ = write!(mask, "{byte:02x}");
    }
    mask + "]"
}

/// Returns true if `label` has a word in the place of each mask in `masked`, and is otherwise the same. The secrets need
/// not be known, because the environment of a check may lack them.
pub fn is_mask_of(masked: &str, label: &str) -> bool {
    let mut pieces = masked.split(MASK_START).peekable();
    let Some(mut rest) = label.strip_prefix(pieces.next().unwrap_or_default()) else { return false };
    while let Some(piece) = pieces.next() {
        let Some((tag, text)) = piece.split_once(']') else { return false };
        let parts = if pieces.peek().is_some() { rest.split_once(text) } else { rest.strip_suffix(text).zip(Some("")) };
        let Some((secret, after)) = parts else { return false };

        let is_word = !secret.is_empty() && !secret.contains(char::is_whitespace);
        // A tag is a hyphen and two digits for each byte.
        if !is_word || mask_for(secret, tag.len() / 2) != format!("{MASK_START}{tag}]") {
            return false;
        }
        rest = after;
    }
    rest.is_empty()
}
