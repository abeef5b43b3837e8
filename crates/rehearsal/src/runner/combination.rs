//! One run of a rehearsal: a size, a value on each other axis, and a repeat.

use std::ffi::{OsStr, OsString};
use std::fmt;

use crate::calls::Axes;
use crate::replies::RunConditions;

/// The name that stands for the size in a command.
pub const SIZE: &str = "n";

#[derive(Clone, Debug)]
pub struct Combination {
    /// The size, and how the provider behaves.
    pub conditions: RunConditions,
    /// The values of `--axis`, which go into the command.
    pub arguments: Axes,
    /// The arguments, and the provider's settings that vary in this rehearsal.
    pub axes: Axes,
    /// Counts from zero.
    pub repeat: u64,
}

impl Combination {
    pub fn size(&self) -> u32 {
        self.conditions.size
    }

    /// Replaces `{n}` and the names of the arguments in braces. Other text in braces stays, and so do braces in a value.
    pub fn fill(&self, text: &str) -> String {
        let size = self.size().to_string();
        let mut pieces = text.split('{');
        let mut filled = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let replacement = piece.split_once('}').and_then(|(name, rest)| {
                let value = if name == SIZE { &size } else { self.arguments.get(name)? };
                Some([value, rest])
            });
            filled.extend(replacement.unwrap_or(["{", piece]));
        }
        filled
    }

    /// Like [`Combination::fill`]. A word that is not Unicode stays as it is.
    pub fn fill_word(&self, word: &OsStr) -> OsString {
        word.to_str().map_or_else(|| word.to_owned(), |text| self.fill(text).into())
    }
}

/// Writes `size 4`, or `size 4, rounds=2, repeat 3`.
impl fmt::Display for Combination {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.axes.appended_to(&format!("size {}", self.size())))?;
        if self.repeat > 0 {
            write!(formatter, ", repeat {}", self.repeat + 1)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fills_only_the_size_and_the_arguments() {
        let arguments = Axes::default().with("rounds", "2").with("style", "{n}");
        let axes = arguments.clone().with("call_time", "2x");
        let combination = Combination { conditions: RunConditions::as_recorded(4), arguments, axes, repeat: 0 };

        for (text, expected) in [
            ("{n}x{rounds}/{n}", "4x2/4"),
            (r#"{"agents": {n}, "topic": "{topic}"}"#, r#"{"agents": 4, "topic": "{topic}"}"#),
            ("{{rounds}} {} { {rounds", "{2} {} { {rounds"),
            ("{style} {call_time}", "{n} {call_time}"),
        ] {
            assert_eq!(combination.fill(text), expected);
        }
    }
}
