//! Recognises secrets by their shape: the keys of common services, private keys, and passwords in addresses.

use std::ops::Range;

/// The starts of keys, first those of model providers. `eyJ` starts a JSON Web Token.
const KEY_PREFIXES: [&str; 41] = [
    "sk-",
    "sk_",
    "AIza",
    "ya29.",
    "gsk_",
    "xai-",
    "pplx-",
    "nvapi-",
    "csk-",
    "fw_",
    "r8_",
    "hf_",
    "tgp_v1_",
    "vck_",
    "ABSK",
    "AKIA",
    "ASIA",
    "tvly-",
    "lsv2_",
    "pcsk_",
    "jina_",
    "dapi",
    "ghp_",
    "gho_",
    "ghr_",
    "ghs_",
    "ghu_",
    "github_pat_",
    "glpat-",
    "npm_",
    "pypi-",
    "rk_live_",
    "rk_test_",
    "whsec_",
    "xapp-",
    "xoxa-",
    "xoxb-",
    "xoxp-",
    "xoxr-",
    "SG.",
    "eyJ",
];
/// No service has fewer characters after the prefix.
const MIN_KEY_CHARS: usize = 16;
/// A part of a name such as `hf_hub_download` or `xai-grok-4-fast` is shorter than this, unless it is a plain word.
const MIN_RANDOM_PART_CHARS: usize = 12;
/// A plain word is shorter than this.
const MAX_WORD_CHARS: usize = 20;
/// A random key of this length has digits and both cases, though hyphens may cut it into short parts.
const MIN_LONG_KEY_CHARS: usize = 30;
/// The user and the password of an address are shorter than this. It bounds the search in a long text.
const MAX_USER_BYTES: usize = 1024;

/// Finds the keys of known services.
pub(super) fn keys(text: &str) -> Vec<Range<usize>> {
    let mut places = Vec::new();
    let mut searched_until = 0;
    for (start, _) in text.match_indices(|c: char| c.is_ascii_alphabetic()) {
        if start < searched_until || !starts_word(&text[..start]) {
            continue;
        }
        let Some(prefix) = KEY_PREFIXES.iter().find(|prefix| text[start..].starts_with(**prefix)) else { continue };

        let rest = &text[start + prefix.len()..];
        let other_characters = match *prefix {
            "eyJ" | "ya29." | "SG." => "-_.",
            "ABSK" => "+/=",
            _ => "-_",
        };
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && !other_characters.contains(c));
        // A full stop at the end belongs to the sentence.
        let key = rest[..length.unwrap_or(rest.len())].trim_end_matches('.');
        searched_until = start + prefix.len() + key.len();

        // Any JSON in Base64 starts like a token, but has no dots.
        if looks_random(key) && (*prefix != "eyJ" || key.contains('.')) {
            places.push(start..searched_until);
        }
    }
    places
}

/// Returns true if a word can start after this text. JSON inside a string has its line breaks as escapes.
fn starts_word(before: &str) -> bool {
    !before.ends_with(|c: char| c.is_ascii_alphanumeric())
        || ["\\n", "\\r", "\\t"].iter().any(|escape| before.ends_with(escape))
}

fn looks_random(key: &str) -> bool {
    let has_random_part = key.split(['-', '_', '.']).any(|part| {
        let is_word = part.len() < MAX_WORD_CHARS && part.bytes().skip(1).all(|byte| byte.is_ascii_lowercase());
        part.len() >= MIN_RANDOM_PART_CHARS && !is_word
    });
    let kinds: [fn(&u8) -> bool; 3] = [u8::is_ascii_digit, u8::is_ascii_lowercase, u8::is_ascii_uppercase];
    let is_long_and_mixed = key.len() >= MIN_LONG_KEY_CHARS && kinds.iter().all(|kind| key.as_bytes().iter().any(kind));
    key.len() >= MIN_KEY_CHARS && (has_random_part || is_long_and_mixed)
}

/// Finds the content of private keys in the PEM format. A key may be cut off.
pub(super) fn private_keys(text: &str) -> Vec<Range<usize>> {
    const DASHES: &str = "-----";
    const TITLE_END: &str = "PRIVATE KEY-----";

    let mut places = Vec::new();
    for (title_end, _) in text.match_indices(TITLE_END) {
        let (_, title) = text[..title_end].rsplit_once(DASHES).unwrap_or_default();
        let start = title_end + TITLE_END.len();
        let rest = &text[start..];
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && !c.is_whitespace() && !"+/=\\".contains(c));
        // A backslash at the end may escape a quote.
        let content = rest[..length.unwrap_or(rest.len())].trim_end_matches('\\');
        if title.starts_with("BEGIN") && content.len() >= MIN_LONG_KEY_CHARS {
            places.push(start..start + content.len());
        }
    }
    places
}

/// Finds the passwords in addresses such as `postgres://bob:PASSWORD@host` and `https://TOKEN@host`.
pub(super) fn passwords(text: &str) -> Vec<Range<usize>> {
    let mut places = Vec::new();
    for (scheme_end, separator) in text.match_indices("://") {
        let start = scheme_end + separator.len();
        let nearby = &text[start..text.floor_char_boundary(start + MAX_USER_BYTES)];
        let address = nearby.split(|c: char| c.is_whitespace() || "\"'`<>\\".contains(c)).next().unwrap_or_default();
        places.extend(password_in(address).map(|place| start + place.start..start + place.end));
    }
    places
}

/// Finds the password in an address without its scheme. Users often leave a `/` or an `@` in it unescaped.
fn password_in(address: &str) -> Option<Range<usize>> {
    let first_at = address.find('@')?;
    let host_end = address[first_at..].find(['/', ',']).map_or(address.len(), |length| first_at + length);
    let end = address[..host_end].rfind('@')?;

    let Some((user, password)) = address[..end].split_once(':') else {
        let token = &address[..end];
        return (!token.contains(['/', '?']) && looks_random(token)).then_some(0..end);
    };
    // In `host:8000/users/bob@example.org`, the colon starts a port.
    let is_port = password.split_once(['/', '?']).is_some_and(|(port, _)| port.parse::<u16>().is_ok());
    let is_variable = password.starts_with(['$', '{']);
    let is_password = !password.is_empty() && !user.contains(['/', '?', '[']) && !is_port && !is_variable;
    is_password.then_some(user.len() + 1..end)
}
