//! What a file keeps of the steps. Of requests, it has only salted hashes of wholes.

use serde::{Deserialize, Serialize};

use super::wording::Wording;
use crate::replies::hash::{hex, short_digest};
use crate::replies::request::Request;
use crate::replies::shape::Shape;

/// The calls with one name and one shape. A step whose shape follows the size has an entry for each shape.
#[derive(Clone, Deserialize, Serialize)]
pub(in crate::replies) struct Step {
    pub(in crate::replies) name: String,
    pub(super) shape: Shape,
    /// Hashes of the call path, without and with its lines.
    pub(super) functions: u16,
    pub(super) lines: u16,
    /// Hashes of the openings of its system prompts. Empty if there are so many that any opening belongs to the step.
    pub(super) openings: Vec<u16>,
    /// One for each run in which it made calls.
    pub(super) wordings: Vec<Wording>,
}

/// The place of a reply among the steps.
#[derive(Clone, Default, Deserialize, Serialize)]
pub(in crate::replies) struct StepPlace {
    /// A position in the header's steps.
    pub(in crate::replies) step: usize,
    /// The order in which the replies of a run are used.
    pub(super) rank: usize,
    /// A hash of the system prompt and all messages.
    #[serde(with = "hex")]
    pub(in crate::replies) prompt: u64,
    /// The position of the previous reply of its task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) follows: Option<usize>,
    /// The most tokens that its request allowed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cap: Option<u32>,
    /// The words of the reply with which it picks an agent or a label that its request offered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(in crate::replies) names: Vec<String>,
}

/// The hashes by which a request finds its step.
#[derive(Clone, Copy)]
pub(super) struct Marks {
    pub(super) functions: u16,
    pub(super) lines: u16,
    pub(super) opening: u16,
}

impl Marks {
    pub(super) fn new(salt: &str, request: &Request) -> Marks {
        // Whether a comprehension has a frame depends on the version of Python.
        let frames = request.code.iter().filter(|frame| !frame.function.ends_with("comp>"));
        let functions: Vec<_> = frames.clone().map(|frame| (&frame.file, &frame.function)).collect();
        let lines: Vec<_> = frames.map(|frame| (&frame.file, frame.line)).collect();
        Marks {
            functions: short_digest(salt, &functions),
            lines: short_digest(salt, &lines),
            opening: short_digest(salt, &request.prompt.opening),
        }
    }
}
