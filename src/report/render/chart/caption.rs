//! The caption of a chart. It shows the most important sentences that fit into four lines. The description of the SVG
//! has all of them.

use super::text::Font;

const MAX_LINES: usize = 4;

/// Decides which sentences are shown if not all of them fit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CaptionPriority {
    /// Always shown, because the chart would mislead without it, or could not be reproduced.
    Required,
    /// The subject of the chart, and the meaning of its marks.
    Main,
    Detail,
    /// Never shown, because it is about something that is not drawn.
    DescriptionOnly,
}

/// Sentences in reading order.
#[derive(Default)]
pub(crate) struct Caption(Vec<(CaptionPriority, String)>);

impl From<String> for Caption {
    fn from(text: String) -> Caption {
        Caption(vec![(CaptionPriority::Required, text)])
    }
}

impl Caption {
    pub(crate) fn add(&mut self, priority: CaptionPriority, sentences: impl IntoIterator<Item = String>) {
        self.0.extend(sentences.into_iter().map(|sentence| (priority, sentence)));
    }

    /// Inserts a required sentence before the last one, which names the source.
    pub(crate) fn warn(&mut self, warning: String) {
        self.add_before_source(CaptionPriority::Required, warning);
    }

    pub(crate) fn add_before_source(&mut self, priority: CaptionPriority, sentence: String) {
        self.0.insert(self.0.len().saturating_sub(1), (priority, sentence));
    }

    pub(crate) fn append(&mut self, other: Caption) {
        self.0.extend(other.0);
    }

    pub(crate) fn full_text(&self) -> String {
        self.join(&vec![true; self.0.len()])
    }

    /// Returns the text to show in lines that are `room` pixels wide.
    pub(super) fn shown_text(&self, room: f64) -> String {
        let mut is_shown: Vec<bool> =
            self.0.iter().map(|(priority, _)| *priority == CaptionPriority::Required).collect();
        for wanted in [CaptionPriority::Main, CaptionPriority::Detail] {
            for (index, (priority, _)) in self.0.iter().enumerate() {
                if *priority == wanted {
                    is_shown[index] = true;
                    let lines = Font::PLAIN.wrap(&self.join(&is_shown), room, usize::MAX);
                    is_shown[index] = lines.len() <= MAX_LINES;
                }
            }
        }
        self.join(&is_shown)
    }

    fn join(&self, is_shown: &[bool]) -> String {
        let shown = self.0.iter().zip(is_shown).filter(|(_, is_shown)| **is_shown);
        shown.map(|((_, sentence), _)| sentence.as_str()).collect::<Vec<_>>().join(" ")
    }
}
