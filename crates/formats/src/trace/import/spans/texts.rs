//! Finds the calls whose prompts quote the replies of earlier calls, which shows that they depend on them.
//!
//! No text is kept. Each word is reduced to a 16-bit hash, and five words in a row make a *phrase*. A prompt quotes a
//! reply if it contains a phrase that this reply was the first to use. A trace stores only the resulting dependencies.

use serde_json::Value;

use crate::engine::{Digest, Time};

/// Odd multiplier that spreads the bits of a hash: 2^64 divided by the golden ratio.
const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;
/// Limit on the quoted calls that are stored for a call, since a conversation quotes all its earlier replies.
const MAX_QUOTED: usize = 16;
/// Marks the end of a text, or a JSON key, in a list of words. No phrase extends across this mark.
const BREAK: u16 = 0;
/// The first code point of the scripts that are written without spaces: Chinese and Japanese.
const FIRST_UNSPACED: char = '\u{2e80}';
/// A reply can be quoted at most this many microseconds before its recorded end.
const MAX_EARLY_QUOTE_US: u64 = 10_000;
/// Maps each byte of an ASCII word to a value that ignores case, and every other byte to zero.
const ASCII_LETTERS: [u8; 256] = {
    let mut letters = [0; 256];
    let mut byte = 0_u8;
    while byte < 128 {
        if byte.is_ascii_alphanumeric() || byte == b'_' {
            letters[byte as usize] = byte | 0x20;
        }
        byte += 1;
    }
    letters
};

/// Fingerprints of the texts of a span: a short hash of each word.
#[derive(Clone, Debug, Default)]
pub(in crate::trace) struct TextPrints {
    prompt: Box<[u16]>,
    reply: Box<[u16]>,
    /// Hash of the whole input.
    pub(super) input_hash: Option<u64>,
}

impl TextPrints {
    /// Adds the fingerprints of the prompt and the reply of a model call. Parts that are already known are kept.
    pub(super) fn add_call(&mut self, prompt: Option<&Value>, reply: Option<&Value>) {
        let prompt = words(prompt);
        let reply = words(reply);
        self.complete(TextPrints { input_hash: hash(&prompt), prompt: prompt.into(), reply: reply.into() });
    }

    /// Stores the hash of the input of a span that is not a model call, unless a hash is already known.
    pub(super) fn add_input(&mut self, input: Option<&Value>) {
        self.input_hash = self.input_hash.or_else(|| hash(&words(input)));
    }

    /// Copies the missing parts from another record of the same call.
    pub(super) fn complete(&mut self, other: TextPrints) {
        if self.prompt.is_empty() {
            self.prompt = other.prompt;
        }
        if self.reply.is_empty() {
            self.reply = other.reply;
        }
        self.input_hash = self.input_hash.or(other.input_hash);
    }
}

fn hash(words: &[u16]) -> Option<u64> {
    let mut digest = Digest::default();
    for &word in words {
        digest.add(word.into());
    }
    (!words.is_empty()).then_some(digest.value())
}

/// Returns a hash of each word in the texts and numbers of a value.
fn words(value: Option<&Value>) -> Vec<u16> {
    let mut words = Vec::new();
    if let Some(value) = value {
        add_value(value, &mut words);
    }
    words
}

fn add_value(value: &Value, words: &mut Vec<u16>) {
    match value {
        Value::String(text) => add_words(text, words),
        Value::Number(number) => add_words(&number.to_string(), words),
        Value::Array(list) => {
            for item in list {
                add_value(item, words);
            }
        }
        Value::Object(map) => {
            for (_, item) in map.iter().filter(|(key, _)| *key != "id") {
                add_value(item, words);
            }
        }
        Value::Null | Value::Bool(_) => {}
    }
}

/// Returns true if `text` starts with the word `id`, and not with a longer word such as `idea`.
fn starts_with_id(text: &[u8]) -> bool {
    matches!(text, [b'i', b'd', next, ..] if !next.is_ascii_alphanumeric())
}

/// Adds the words of a text, which can be JSON at any depth of escaping. Keys end a phrase, and ids are left out, since
/// they differ between runs of one request.
///
/// For example, `{"id": "x7", "text": "Hello world"}` adds the hashes of `hello` and `world`, and a `BREAK`.
fn add_words(text: &str, words: &mut Vec<u16>) {
    let bytes = text.as_bytes();
    let mut at = 0;
    let mut is_in_id = false;
    while at < bytes.len() {
        let start = at;
        let word_hash = scan_word(text, &mut at);
        if word_hash == 0 {
            continue;
        }

        // `at` is now past the separator that ended the word. A key ends in a closing quote, and a colon follows.
        let ends_in_quote = matches!(bytes[at - 1], b'"' | b'\'');
        let is_key = ends_in_quote && bytes.get(at) == Some(&b':');
        if is_key {
            // The value of the key `id` is skipped, up to the next key.
            is_in_id = starts_with_id(&bytes[start..]);
            end_phrase(words);
        } else if !is_in_id {
            // Keep the upper 16 bits, and avoid zero, which is `BREAK`.
            words.push(((word_hash >> 16) as u16).max(1));
        }
    }
    end_phrase(words);
}

/// Hashes the word at byte `at`, and moves `at` past the word and its separator. Returns zero if there is no word.
#[inline]
fn scan_word(text: &str, at: &mut usize) -> u32 {
    let bytes = text.as_bytes();
    let mut word_hash = 0;
    loop {
        while let Some(letter) = bytes.get(*at).map(|&byte| ASCII_LETTERS[usize::from(byte)])
            && letter != 0
        {
            word_hash = mix_letter(word_hash, letter.into());
            *at += 1;
        }

        // A backslash or a non-ASCII byte may start another letter of the same word.
        let (letter, length) = match bytes.get(*at) {
            Some(b'\\' | 0x80..) => decode_letter(&text[*at..]),
            Some(_) => (None, 1),
            None => (None, 0),
        };
        *at += length;
        let Some(letter) = letter else { return word_hash };

        word_hash = mix_letter(word_hash, letter.into());
        // In scripts without spaces, each character counts as a word.
        if letter >= FIRST_UNSPACED {
            return word_hash;
        }
    }
}

/// Adds a letter to the hash of a word. One bit is always set, so that zero can stand for "no word".
fn mix_letter(word: u32, letter: u32) -> u32 {
    /// A prime near 2^32 divided by the golden ratio.
    const SPREAD_32: u32 = 0x9e37_79b1;
    const NONZERO_BIT: u32 = 1 << 8;
    (word ^ letter).wrapping_mul(SPREAD_32) | NONZERO_BIT
}

fn end_phrase(words: &mut Vec<u16>) {
    if words.last().is_some_and(|&last| last != BREAK) {
        words.push(BREAK);
    }
}

/// Returns the letter or the escape at the start of a text, and its length. The letter is `None` for a separator.
fn decode_letter(text: &str) -> (Option<char>, usize) {
    let rest = text.trim_start_matches('\\');
    let slashes = text.len() - rest.len();
    let Some(first) = rest.chars().next() else { return (None, slashes) };

    let is_escape = slashes > 0;
    let (letter, length) = if is_escape {
        match first {
            'u' if rest.get(1..5).is_some() => (from_hex(&rest[1..5]), "u0000".len()),
            'n' | 'r' | 't' | '"' | '\'' => (None, 1),
            // The backslashes alone are the separator.
            _ => (None, 0),
        }
    } else {
        (Some(first), first.len_utf8())
    };
    (letter.filter(|letter| letter.is_alphanumeric()), slashes + length)
}

/// Returns the character with the code point in an escape such as `\u00e9`, given its digits.
fn from_hex(digits: &str) -> Option<char> {
    char::from_u32(u32::from_str_radix(digits, 16).ok()?)
}

/// Mixes the packed hashes of four words and the hash of a fifth word into the hash of a phrase.
fn phrase_hash(previous_words: u64, word: u16) -> u64 {
    let mixed_previous = previous_words.wrapping_mul(SPREAD).rotate_left(32);
    (mixed_previous ^ u64::from(word)).wrapping_mul(SPREAD)
}

/// Returns a hash of each phrase: five words in a row.
fn phrases(words: &[u16]) -> impl Iterator<Item = u64> {
    // The hashes of the previous four words, 16 bits each, with the oldest at the top. A break clears the window. No
    // word hashes to zero, so the top 16 bits are nonzero exactly if four words have passed since the last break.
    let mut window = 0_u64;
    words.iter().filter_map(move |&word| {
        let previous = window;
        window = if word == BREAK { 0 } else { (window << 16) | u64::from(word) };
        let hash = phrase_hash(previous, word);
        let has_four_previous = previous >> 48 != 0;
        (word != BREAK && has_four_previous).then_some(hash)
    })
}

/// Where a phrase came from.
#[derive(Clone, Copy)]
enum PhraseOrigin {
    /// The phrase has not occurred so far.
    Unseen,
    /// The reply of the call `author` introduced the phrase. `last_user` is the latest call that used the phrase.
    Reply { author: u32, last_user: u32 },
    /// The phrase is no evidence: it occurred in a prompt first, or several calls came up with it.
    Common,
}

/// A hash table of the phrases of all replies. `index` is too large for the processor's cache, so a look-up first tries
/// two shortcuts: `next` finds a phrase that continues a quotation, and `filter` rejects most unknown phrases.
struct PhraseTable {
    /// Phrases in the order of their first occurrence. In a quotation, each phrase therefore follows the previous one.
    list: Vec<(u64, PhraseOrigin)>,
    /// Slots with open addressing. Each holds a position in `list` plus one, or zero if it is empty.
    index: Vec<u32>,
    /// Eight bits for each slot of the index. A phrase whose bit is clear is not in the list.
    filter: Vec<u8>,
    /// Position in `list` after the latest phrase that was found.
    next: usize,
}

impl PhraseTable {
    fn new(phrases: impl Iterator<Item = u64>, capacity: usize) -> PhraseTable {
        // At most two thirds of the slots are filled, which keeps searches short.
        let slots = (capacity + capacity / 2 + 1).next_power_of_two();
        let mut table =
            PhraseTable { list: Vec::with_capacity(capacity), index: vec![0; slots], filter: vec![0; slots], next: 0 };
        for phrase in phrases {
            let (home, bit) = table.home(phrase);
            let slot = table.slot(phrase);
            if table.index[slot] == 0 {
                table.list.push((phrase, PhraseOrigin::Unseen));
                table.index[slot] = table.list.len() as u32;
                table.filter[home] |= bit;
            }
        }
        table
    }

    /// Returns the slot at which the search for a phrase starts, and the bit of the phrase in that slot's filter byte.
    fn home(&self, phrase: u64) -> (usize, u8) {
        let slot = (phrase >> 32) as usize & (self.index.len() - 1);
        // The top three bits of the hash select one of the eight bits.
        let filter_bit = 1 << (phrase >> 61);
        (slot, filter_bit)
    }

    /// Returns the slot of a phrase, or the empty one where it belongs.
    fn slot(&self, phrase: u64) -> usize {
        let (mut slot, _) = self.home(phrase);
        while self.index[slot] != 0 && self.phrase_in(slot) != phrase {
            slot = (slot + 1) & (self.index.len() - 1);
        }
        slot
    }

    /// Returns the phrase in an occupied slot.
    fn phrase_in(&self, slot: usize) -> u64 {
        let (phrase, _) = self.list[self.index[slot] as usize - 1];
        phrase
    }

    /// Returns the origin of a phrase, or `None` if no reply contains the phrase.
    fn origin(&mut self, phrase: u64) -> Option<&mut PhraseOrigin> {
        let continues_quotation = self.list.get(self.next).is_some_and(|(known, _)| *known == phrase);
        if !continues_quotation {
            let (home, bit) = self.home(phrase);
            if self.filter[home] & bit == 0 {
                return None;
            }
            let stored_position = self.index[self.slot(phrase)] as usize;
            let is_empty_slot = stored_position == 0;
            if is_empty_slot {
                return None;
            }
            self.next = stored_position - 1;
        }
        self.next += 1;
        let (_, origin) = &mut self.list[self.next - 1];
        Some(origin)
    }

    /// Updates the origins of the phrases in a prompt or a reply. Returns the calls whose replies that text quotes.
    fn record_use(&mut self, words: &[u16], event: TextEvent) -> Vec<u32> {
        let TextEvent { call, is_reply, .. } = event;
        let mut quoted_calls = Vec::new();
        for phrase in phrases(words) {
            let Some(origin) = self.origin(phrase) else { continue };
            *origin = match *origin {
                PhraseOrigin::Unseen if is_reply => PhraseOrigin::Reply { author: call, last_user: call },
                // A prompt quotes the phrase, or a reply repeats it after the same call has already used it.
                PhraseOrigin::Reply { author, last_user } if !is_reply || last_user == call => {
                    if quoted_calls.last() != Some(&author) {
                        quoted_calls.push(author);
                    }
                    PhraseOrigin::Reply { author, last_user: call }
                }
                // The phrase is new in a prompt, a second call has come up with it by itself, or it is already common.
                PhraseOrigin::Unseen | PhraseOrigin::Reply { .. } | PhraseOrigin::Common => PhraseOrigin::Common,
            };
        }
        quoted_calls
    }
}

/// The moment at which a prompt is sent or a reply becomes quotable. Events are ordered by time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct TextEvent {
    time: Time,
    /// Position of the call in the list of calls.
    call: u32,
    is_reply: bool,
}

/// A model call whose prompt may quote other calls, and whose reply may be quoted.
pub(super) struct CallTexts<'a> {
    pub(super) span_index: usize,
    pub(super) start: Time,
    pub(super) end: Time,
    pub(super) texts: &'a TextPrints,
}

impl CallTexts<'_> {
    /// Returns the time from which the reply can be quoted. Times are rounded and spans close late, so this is a tenth
    /// of the call's duration before its end, but at most `MAX_EARLY_QUOTE_US` before.
    fn quotable_from(&self) -> Time {
        let tenth_us = (self.end - self.start).as_us() / 10;
        self.end - Time::from_us(tenth_us.min(MAX_EARLY_QUOTE_US))
    }
}

/// Returns, for each of `span_count` spans, the span indices of the latest calls whose replies its prompt quotes. The
/// entry is `None` for a span without a prompt.
pub(super) fn quotations(calls: &[CallTexts<'_>], span_count: usize) -> Vec<Option<Vec<usize>>> {
    let reply_words = calls.iter().map(|call| call.texts.reply.len()).sum::<usize>();
    let mut table = PhraseTable::new(calls.iter().flat_map(|call| phrases(&call.texts.reply)), reply_words);

    let mut quotes = vec![None; span_count];
    for event in events_in_order(calls) {
        let call = &calls[event.call as usize];
        if event.is_reply {
            table.record_use(&call.texts.reply, event);
        } else if !call.texts.prompt.is_empty() {
            let quoted = table.record_use(&call.texts.prompt, event);
            quotes[call.span_index] = Some(latest_quoted_spans(calls, quoted));
        }
    }
    quotes
}

/// Returns an event for the prompt and an event for the reply of each call, sorted by time.
fn events_in_order(calls: &[CallTexts<'_>]) -> Vec<TextEvent> {
    let mut events = Vec::new();
    for (position, call) in (0_u32..).zip(calls) {
        events.push(TextEvent { time: call.start, call: position, is_reply: false });
        events.push(TextEvent { time: call.quotable_from(), call: position, is_reply: true });
    }
    events.sort_by_key(|event| *event);
    events
}

/// Returns the span indices of the `MAX_QUOTED` quoted calls that ended last. `quoted` holds positions in `calls`.
fn latest_quoted_spans(calls: &[CallTexts<'_>], mut quoted: Vec<u32>) -> Vec<usize> {
    quoted.sort_by_key(|&position| (calls[position as usize].end, position));
    quoted.dedup();

    let latest = &quoted[quoted.len().saturating_sub(MAX_QUOTED)..];
    latest.iter().map(|&position| calls[position as usize].span_index).collect()
}
