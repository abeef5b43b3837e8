//! Measures and wraps the text of a figure. An SVG cannot wrap text itself, so the widths are those of its font.

use unicode_width::UnicodeWidthChar;

use crate::report::render::table::with_units;

/// The widths of Helvetica and Arial, as shares of the type size.
const WIDTHS: [(&str, f64); 11] = [
    ("'ijl", 0.22),
    (" \u{a0}!,./:;I[]ft", 0.28),
    ("()-r", 0.33),
    ("Jcksvxyz", 0.5),
    ("FTZσ", 0.61),
    ("&ABEKPSVXY", 0.67),
    ("CDHNRUw", 0.72),
    ("GOQ", 0.78),
    ("Mm", 0.83),
    ("%", 0.89),
    ("W@…", 1.0),
];
/// The width of a digit, and of every character that `WIDTHS` does not list.
const USUAL_WIDTH: f64 = 0.56;
/// Bold type is wider by about this factor.
const BOLD: f64 = 1.1;

/// A kind of type of the style sheet, given by the pixels that a width of 1 takes.
#[derive(Clone, Copy)]
pub(super) struct Font(f64);

impl Font {
    pub(super) const PLAIN: Font = Font(12.0);
    pub(super) const LABEL: Font = Font(12.0 * BOLD);
    pub(super) const PANEL_TITLE: Font = Font(13.0 * BOLD);
    pub(super) const TITLE: Font = Font(16.0 * BOLD);

    pub(super) fn width(self, text: &str) -> f64 {
        self.0 * text.chars().map(character_width).sum::<f64>()
    }

    /// Shortens a text to `room` pixels, with an ellipsis.
    pub(super) fn cut(self, text: &str, room: f64) -> String {
        if self.width(text) <= room {
            return text.to_owned();
        }

        let mut used = self.width("…");
        let fitting = text.chars().take_while(|&character| {
            used += self.0 * character_width(character);
            used <= room
        });
        fitting.chain(['…']).collect()
    }

    /// Breaks a text into at most `max_lines` lines of `room` pixels, and shortens what does not fit.
    pub(super) fn wrap(self, text: &str, room: f64, max_lines: usize) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        for word in with_units(text.split(' ').filter(|word| !word.is_empty())) {
            let is_last_line = lines.len() == max_lines;
            match lines.last_mut() {
                Some(line) if is_last_line || self.width(&format!("{line} {word}")) <= room => {
                    line.extend([" ", &word]);
                }
                _ => lines.push(word),
            }
        }
        lines.iter().map(|line| self.cut(line, room)).collect()
    }
}

fn character_width(character: char) -> f64 {
    match WIDTHS.iter().find(|(characters, _)| characters.contains(character)) {
        Some((_, width)) => *width,
        None => USUAL_WIDTH * character.width().unwrap_or(1) as f64,
    }
}
