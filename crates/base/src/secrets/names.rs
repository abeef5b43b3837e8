//! Recognises secrets by the name of their variable, option or header.

use std::ops::Range;

/// A shorter value of a variable may be an ordinary word.
pub(super) const MIN_SECRET_CHARS: usize = 16;
/// A shorter credential is a placeholder for a local server, such as `EMPTY` or `sk-1234`.
const MIN_CREDENTIAL_CHARS: usize = 8;
/// A word with one of these endings names a secret, as in `OPENAI_API_KEY`, `x-api-key` and `PGPASSWORD`.
const SECRET_ENDINGS: [&str; 10] = [
    "key",
    "keys",
    "token",
    "secret",
    "password",
    "passwd",
    "passphrase",
    "credential",
    "credentials",
    "authorization",
];
/// These name a secret only as whole words.
const SECRET_WORDS: [&str; 4] = ["auth", "pass", "pat", "pwd"];
/// A name that ends in one of these words says where a secret is, as in `SSH_AUTH_SOCK` and `TOKEN_FILE`.
const PLACE_WORDS: [&str; 9] = ["dir", "endpoint", "file", "host", "name", "path", "sock", "uri", "url"];
/// In a command, the value of a name with one of these endings is secret however short it is.
const PASSWORD_ENDINGS: [&str; 5] = ["password", "passwd", "passphrase", "_pass", "_pwd"];
const QUOTES: [char; 2] = ['"', '\''];

pub(super) fn is_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let words: Vec<&str> = name.split(|c: char| !c.is_ascii_alphabetic()).collect();
    let names_secret =
        |word: &&str| SECRET_WORDS.contains(word) || SECRET_ENDINGS.iter().any(|ending| word.ends_with(ending));
    // The variable `PWD` is the working directory.
    let names_place = name == "pwd" || words.last().is_some_and(|word| PLACE_WORDS.contains(word));
    // Whoever has the address of a webhook can post to it.
    words.contains(&"webhook") || (words.iter().any(names_secret) && !names_place)
}

/// Returns false for a value that is too short, or too much like a word or a number, to be masked wherever it occurs.
pub(super) fn is_credential(value: &str) -> bool {
    let is_mixed = value.contains(char::is_alphabetic) && value.contains(char::is_numeric);
    value.chars().count() >= if is_mixed { MIN_CREDENTIAL_CHARS } else { MIN_SECRET_CHARS }
}

/// Finds the secret values in a command, as in `API_KEY=VALUE`, `--password VALUE` and `Authorization: Bearer VALUE`.
pub(super) fn values_in_command(command: &str) -> Vec<Range<usize>> {
    let mut places = Vec::new();
    let mut name_start = 0;
    for (name_end, separator) in command.match_indices(|c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '_') {
        let name = &command[name_start..name_end];
        name_start = name_end + separator.len();

        let is_user_option = matches!(name, "-u" | "--user");
        if !is_user_option && !is_secret(name) {
            continue;
        }
        let Some(place) = value_after(command, name_end, name.starts_with('-')) else { continue };
        let value = &command[place.clone()];
        if is_user_option {
            // curl takes `user:password`.
            places.extend(value.find(':').map(|colon| place.start + colon + 1..place.end));
        } else if is_credential(value) || is_password(name) {
            places.push(place);
        }
    }
    // A reference to a variable is not secret.
    places.retain(|place| !place.is_empty() && !command[place.clone()].starts_with('$'));
    places
}

fn is_password(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    PASSWORD_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Returns the place of the value whose name ends at `name_end`, without its quotes and its scheme.
fn value_after(command: &str, name_end: usize, is_option: bool) -> Option<Range<usize>> {
    let after_name = command[name_end..].trim_start_matches(QUOTES);
    let mut rest = if let Some(rest) = after_name.strip_prefix('=') {
        rest
    } else if let Some(rest) = after_name.strip_prefix(':') {
        rest.trim_start()
    } else if is_option && after_name.starts_with(' ') && !after_name.trim_start().starts_with('-') {
        after_name.trim_start()
    } else {
        return None;
    };

    let quote = rest.chars().next().filter(|c| QUOTES.contains(c));
    rest = rest.trim_start_matches(QUOTES);
    if let Some((scheme, credential)) = rest.split_once(' ')
        && ["basic", "bearer", "token"].iter().any(|known| scheme.eq_ignore_ascii_case(known))
    {
        rest = credential;
    }
    let length = match quote {
        Some(quote) => rest.find(quote),
        None => rest.find(|c: char| c.is_whitespace() || QUOTES.contains(&c) || "&,;".contains(c)),
    };
    let start = command.len() - rest.len();
    Some(start..start + length.unwrap_or(rest.len()))
}
