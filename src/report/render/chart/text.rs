//! Measures and wraps the text of a chart. An SVG cannot wrap text itself, and the viewer chooses the font. The
//! widths therefore allow for `DejaVu Sans`, a wide font to which Linux commonly falls back.

use unicode_width::UnicodeWidthChar;

use crate::report::render::table::with_units;

/// The widths of characters in plain and in bold type, as shares of the type size. Each is the largest of its group in
/// Helvetica, Arial and `DejaVu Sans`.
const WIDTHS: [(&str, f64, f64); 14] = [
    ("'ijl", 0.28, 0.35),
    (" \u{a0}", 0.32, 0.35),
    (",.I", 0.32, 0.38),
    ("-/:;f|", 0.36, 0.44),
    ("!()[]rt", 0.41, 0.49),
    ("\"*Jsz", 0.53, 0.6),
    ("?_c", 0.56, 0.61),
    ("Lkvxy", 0.59, 0.67),
    ("FTaeo", 0.62, 0.69),
    ("ABEKPSVXYZσ", 0.69, 0.78),
    ("&CDGHNOQRU", 0.79, 0.88),
    ("#+<=>^~×w", 0.84, 0.93),
    ("%Mm", 0.98, 1.04),
    ("@W…", 1.02, 1.11),
];
/// The plain and the bold width of a digit, and of every character that `WIDTHS` does not list.
const USUAL_WIDTHS: (f64, f64) = (0.64, 0.71);

/// A kind of type of the style sheet.
#[derive(Clone, Copy)]
pub(super) struct Font {
    pixels: f64,
    is_bold: bool,
}

impl Font {
    pub(super) const PLAIN: Font = Font { pixels: 12.0, is_bold: false };
    pub(super) const LABEL: Font = Font { pixels: 12.0, is_bold: true };
    pub(super) const PANEL_TITLE: Font = Font { pixels: 13.0, is_bold: true };
    pub(super) const TITLE: Font = Font { pixels: 16.0, is_bold: true };

    pub(super) fn width(self, text: &str) -> f64 {
        text.chars().map(|character| self.character_width(character)).sum()
    }

    fn character_width(self, character: char) -> f64 {
        let listed = WIDTHS.iter().find(|(characters, ..)| characters.contains(character));
        let (plain, bold) = listed.map_or(USUAL_WIDTHS, |&(_, plain, bold)| (plain, bold));
        let columns = character.width().unwrap_or(1) as f64;
        self.pixels * columns * if self.is_bold { bold } else { plain }
    }

    /// Shortens a text to `room` pixels, with an ellipsis.
    pub(super) fn cut(self, text: &str, room: f64) -> String {
        if self.width(text) <= room {
            return text.to_owned();
        }

        let mut used = self.width("…");
        let fitting = text.chars().take_while(|&character| {
            used += self.character_width(character);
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
