//! Task sizes in Markdown: `(20 min)`, `[est. 20-30 min]`, or a line such as `Time: 1h`.

use crate::plan::draft::PlannedSize;
use crate::problem::quantity;

/// The usual range of a task's time, in seconds. Outside it, a time needs the label `time` or a form of `estimate`.
const USUAL_SECONDS: std::ops::Range<f64> = 60.0..24.0 * 3600.0;

/// The labels of a time. The first match wins, so `estimate` has to come before `est`.
const LABELS: &[&str] =
    &["estimated time", "time estimate", "est. time", "estimated", "estimate", "est", "duration", "effort", "time"];

#[derive(Clone, Copy)]
pub(super) enum SizeNote {
    /// A size with the label `time` or `calls:`, which is always used.
    Explicit(PlannedSize),
    /// Any other plausible size. By default it is used only in a plain checklist, because in the plan of a planning
    /// tool it may be a person's time, or describe the feature.
    Likely(PlannedSize),
    /// Unreadable, or unusual for a task: "(30 days)".
    Doubtful,
}

/// Finds the sizes in round or square brackets. A doubtful size counts only if no word directly follows its brackets.
pub(super) fn in_brackets(text: &str) -> impl Iterator<Item = SizeNote> {
    let brackets = text.split(['(', '[']).skip(1).filter_map(|rest| rest.split_once([')', ']']));
    brackets.flat_map(|(inside, after)| notes_in_one_bracket(inside, after))
}

/// Parses the notes `inside` one pair of brackets. `after` is the text from there to the next opening bracket.
fn notes_in_one_bracket(inside: &str, after: &str) -> impl Iterator<Item = SizeNote> {
    let allows_doubtful = !after.contains(char::is_alphanumeric);
    let parts = inside.split(';').flat_map(|part| part.split(", "));
    parts.filter_map(parse).filter(move |note| allows_doubtful || !matches!(note, SizeNote::Doubtful))
}

/// Reads a line that holds a label and a size.
pub(super) fn on_line(line: &str) -> Option<SizeNote> {
    let line = line.trim_start_matches(['-', '+', '*', '_', ' ']);
    if line.starts_with(char::is_alphabetic) && line.contains(':') { parse(line) } else { None }
}

/// Parses one note, such as `20 min`, `est. 1h` or `12 calls`. Returns `None` for text that is not about a size.
pub(super) fn parse(text: &str) -> Option<SizeNote> {
    // "3M" counts millions or months.
    if text.trim().strip_suffix('M').is_some_and(|count| count.ends_with(|last: char| last.is_ascii_digit())) {
        return None;
    }
    let text = text.to_lowercase().replace(['*', '_', '`'], "");
    let text = text.trim();
    if let Some(calls) = text.strip_suffix("calls").or(text.strip_prefix("calls:")) {
        let size = quantity::number(calls.trim()).ok().filter(|calls| *calls > 0.0).map(PlannedSize::Calls)?;
        return Some(if text.starts_with("calls:") { SizeNote::Explicit(size) } else { SizeNote::Likely(size) });
    }

    let labelled = LABELS.iter().find_map(|&label| Some((label, text.strip_prefix(label)?)));
    let (label, value) = match labelled {
        Some((label, rest)) => (label, rest.trim_start_matches(['.', ':'])),
        None => ("", text),
    };
    let Some(seconds) = mean_seconds(value.trim_start_matches([' ', '~'])).filter(|&seconds| seconds > 0.0) else {
        // "Time: soon" is an unreadable size, but "time zones" is not about a size.
        let has_colon = labelled.is_some_and(|(_, rest)| rest.starts_with(':'));
        return has_colon.then_some(SizeNote::Doubtful);
    };

    let size = PlannedSize::Seconds(seconds);
    let is_labelled_as_estimate = label.contains("est");
    if label == "time" {
        Some(SizeNote::Explicit(size))
    } else if seconds < 1.0 {
        // No task is as short as "(200 ms)", so the note is about something else.
        None
    } else if is_labelled_as_estimate || USUAL_SECONDS.contains(&seconds) {
        Some(SizeNote::Likely(size))
    } else {
        Some(SizeNote::Doubtful)
    }
}

/// Parses a duration, or the middle of a range such as `20-30 min`.
fn mean_seconds(text: &str) -> Option<f64> {
    let Some((low, high)) = text.split_once(['-', '–']).or(text.split_once(" to ")) else {
        return quantity::duration(text).ok();
    };

    let low = low.trim();
    let high = high.trim();
    // In `20-30 min`, the low end takes the unit of the high end.
    let unit = high.trim_start_matches(|c: char| !c.is_alphabetic());
    let low_seconds = quantity::duration(low).or_else(|_| quantity::duration(&format!("{low}{unit}"))).ok()?;
    let high_seconds = quantity::duration(high).ok()?;
    Some(f64::midpoint(low_seconds, high_seconds))
}
