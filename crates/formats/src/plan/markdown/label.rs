//! The numbering at the start of a heading or list item, in any language: `Phase 2:`, `U1.`, `1.2`, `T001`, `第一步`.

const SEPARATORS: &str = ":：.．)）]—–-(（|、·→";
const CJK_DIGITS: &str = "一二三四五六七八九十";
/// The most characters before the number.
const MAX_PREFIX: usize = 24;

#[derive(Clone, Copy, Debug)]
pub(super) struct Label<'a> {
    /// `Phase`, `T`, or empty.
    pub(super) prefix: &'a str,
    pub(super) number: &'a str,
    /// The number, with the prefix if they are one word: `2` for `Phase 2`, but `T001`.
    pub(super) id: &'a str,
    pub(super) rest: &'a str,
    /// True if punctuation or the end of the text follows.
    pub(super) is_separated: bool,
}

impl Label<'_> {
    /// Returns false for what may be the start of a sentence, such as "Add 2 buttons" or "3 retries".
    pub(super) fn is_distinct(&self) -> bool {
        let is_code = self.id != self.number && self.prefix.chars().all(|c| c.is_ascii_uppercase());
        let is_short = !self.prefix.contains(' ') && (self.is_separated || self.number.contains('.'));
        is_code || is_short || self.prefix == "Task"
    }

    /// Returns the letter of `B2`, `B.2`, `B-Step 2` and `Task B.2`.
    pub(super) fn letter(&self) -> Option<u8> {
        match *self.prefix.as_bytes() {
            [letter] | [letter, b'-', ..] | [.., b' ', letter] if letter.is_ascii_uppercase() => Some(letter),
            _ => None,
        }
    }

    /// Recognises Spec Kit's `T001`.
    pub(super) fn is_t_number(&self) -> bool {
        self.prefix == "T" && self.id != self.number
    }

    /// Recognises `1` and `1.2`.
    pub(super) fn is_plain_number(&self) -> bool {
        self.prefix.is_empty() && self.number.starts_with(|c: char| c.is_ascii_digit())
    }

    /// Returns true for an id that is meant to be unique in the plan: `T001` or `1.2`.
    pub(super) fn is_task_id(&self) -> bool {
        self.is_t_number() || self.is_plain_number() && self.number.contains('.')
    }
}

/// Skips emphasis, emoji and the tag `[P]`.
fn undecorated(text: &str) -> &str {
    text.trim_start_matches("[P]").trim_start_matches(|c: char| !c.is_alphanumeric())
}

pub(super) fn parse(text: &str) -> Option<Label<'_>> {
    let text = undecorated(text);
    with_digits(text).or_else(|| with_letter(text))
}

/// Returns the label of `3. text`.
pub(super) fn of_list_item<'a>(line: &'a str, text: &'a str) -> Option<Label<'a>> {
    let number = &line[..line.find(|c: char| !c.is_ascii_digit()).filter(|&end| end > 0)?];
    Some(Label { prefix: "", number, id: number, rest: text, is_separated: true })
}

/// Splits `api: Add routes` into the name and the rest.
pub(super) fn name(text: &str) -> Option<(&str, &str)> {
    let text = undecorated(text);
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    let name = word.trim_end_matches(|c: char| !c.is_alphanumeric());
    let is_name = word[name.len()..].contains(':') && name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    is_name.then_some((name, rest))
}

fn with_digits(text: &str) -> Option<Label<'_>> {
    if let Some(after) = text.strip_prefix('第') {
        let end = text.len() - after.trim_start_matches(|c| CJK_DIGITS.contains(c)).len();
        if end > '第'.len_utf8() {
            return Some(Label { is_separated: true, ..label(text, '第'.len_utf8(), end) });
        }
    }
    let (start, _) = text.char_indices().take(MAX_PREFIX).find(|(_, c)| c.is_ascii_digit())?;
    let before = &text[..start];
    // `A.1` numbers the first item of part A.
    let is_lettered = matches!(before.as_bytes(), [.., b' ', b'A'..=b'Z', b'.'] | [b'A'..=b'Z', b'.']);
    if !is_lettered && !before.chars().all(|c| c.is_alphabetic() || " -#".contains(c))
        || before.split_whitespace().count() > 2
    {
        return None;
    }
    let bytes = text.as_bytes();
    let is = |at: usize, test: fn(&u8) -> bool| bytes.get(at).is_some_and(test);
    let mut end = start;
    while is(end, u8::is_ascii_digit) || is(end, |byte| b".-".contains(byte)) && is(end + 1, u8::is_ascii_digit) {
        end += 1;
    }
    end += usize::from(is(end, u8::is_ascii_alphabetic) && !is(end + 1, u8::is_ascii_alphanumeric));
    let is_date = text[start..end].find('-').is_some_and(|dash| dash == 4);
    (!is_date && !is(end, |byte| byte.is_ascii_alphanumeric() || b"%/_".contains(byte)))
        .then(|| label(text, start, end))
}

/// Parses `A.`, `Phase B:` and `Part II -`.
fn with_letter(text: &str) -> Option<Label<'_>> {
    let second = text.split_once(' ').filter(|(word, _)| word.chars().all(char::is_alphabetic));
    [Some(0), second.map(|(word, _)| word.len() + 1)].into_iter().flatten().find_map(|start| {
        let letters = text[start..].split(|c: char| !c.is_alphanumeric()).next()?;
        let is_roman = (2..=4).contains(&letters.len()) && letters.chars().all(|c| "IVX".contains(c));
        let is_letter = letters.len() == 1 && letters.starts_with(|c: char| c.is_ascii_uppercase());
        let end = start + letters.len();
        let starts_word =
            text[end..].chars().nth(1).is_some_and(char::is_alphanumeric) && text[end..].starts_with(['-', '.']);
        ((is_roman || is_letter) && !starts_word).then(|| label(text, start, end)).filter(|label| label.is_separated)
    })
}

fn label(text: &str, start: usize, end: usize) -> Label<'_> {
    // In Chinese and Korean, the noun follows the number.
    let tail =
        ["阶段", "階段", "步", "단계"].iter().find_map(|noun| text[end..].strip_prefix(noun)).unwrap_or(&text[end..]);
    let after = tail.trim_start_matches(['*', '_', '`', '~', ' ']);
    let is_separated = after.chars().next().is_none_or(|c| SEPARATORS.contains(c));
    let is_one_word = text[..start].chars().all(|c| c.is_ascii_alphabetic() || "-.".contains(c));
    Label {
        prefix: text[..start].trim_end_matches([' ', '-', '#', '.']),
        number: &text[start..end],
        id: &text[if is_one_word { 0 } else { start }..end],
        rest: tail.trim_start_matches('`').trim_start_matches(|c| " *:：.．)]—–-、".contains(c)),
        is_separated,
    }
}
