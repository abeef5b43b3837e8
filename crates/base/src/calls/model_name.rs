//! Reduces the many spellings of a model's name to one, by removing the parts that do not identify the model.

/// Suffixes that platforms append: Claude Code the size of the context window, Bedrock its own version, and Vertex AI
/// an alias.
const PLATFORM_SUFFIXES: [&str; 4] = ["[1m]", "-v1:0", "-v2:0", "@default"];

/// The providers that are servers on the user's own hardware, in lower case and without punctuation.
const LOCAL_SERVERS: [&str; 12] = [
    "ollama",
    "ollamachat",
    "vllm",
    "hostedvllm",
    "sglang",
    "lmstudio",
    "llamacpp",
    "llamafile",
    "localai",
    "local",
    "mlx",
    "gpt4all",
];

/// Removes provider prefixes such as `openrouter/anthropic/`, `us.anthropic.` and `openai:`.
pub fn without_provider(name: &str) -> &str {
    let mut name = name.rsplit('/').next().unwrap_or(name);
    while let Some((prefix, rest)) = name.split_once(['.', ':']) {
        let is_word = prefix.bytes().all(|byte| byte.is_ascii_alphabetic() || b"-_".contains(&byte));
        // `ft:` marks a fine-tuned model, which has its own prices.
        let may_be_provider = is_word && prefix != "ft";
        // In `mistral:latest` the model comes first. The rest counts as a model only if it has a version number.
        let rest_is_model = rest.starts_with(char::is_alphabetic) && rest.contains(|c: char| c.is_ascii_digit());
        if !may_be_provider || !rest_is_model {
            break;
        }
        name = rest;
    }
    name
}

/// Returns the spelling under which providers agree: no provider, lower case, and `4-5` for `4.5`.
pub fn normalised(name: &str) -> String {
    let mut bare = without_provider(name.trim());
    for suffix in PLATFORM_SUFFIXES {
        bare = bare.strip_suffix(suffix).unwrap_or(bare);
    }
    let is_bedrock_name = name.contains("anthropic.");
    if is_bedrock_name {
        bare = bare.strip_suffix("-v1").unwrap_or(bare);
    }

    let hyphenated = bare.to_ascii_lowercase().replace(['.', '@'], "-");
    with_family_first(&hyphenated).unwrap_or(hyphenated)
}

/// Turns `claude-4-5-sonnet` into `claude-sonnet-4-5`. Providers use both orders for the same model. Returns `None` if
/// the name does not have the first form.
fn with_family_first(name: &str) -> Option<String> {
    let after_claude = name.strip_prefix("claude-")?;
    let family_start = after_claude.find(|c: char| c.is_ascii_alphabetic())?;
    let (version, after_version) = after_claude.split_at(family_start);
    let version = version.strip_suffix('-')?;

    let family_end = after_version.find('-').unwrap_or(after_version.len());
    let (family, rest) = after_version.split_at(family_end);
    Some(format!("claude-{family}-{version}{rest}"))
}

/// Returns true for a provider that is a server on the user's own hardware.
pub fn is_local_server(provider: &str) -> bool {
    let letters = provider.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase());
    LOCAL_SERVERS.iter().any(|server| server.chars().eq(letters.clone()))
}

/// Returns true if the provider in front of a name is a local server, as in `ollama/llama3.1`.
pub fn is_local(name: &str) -> bool {
    name.split_once(['/', ':']).is_some_and(|(provider, _)| is_local_server(provider))
}

/// Removes `-20260131` or `-2026-01-31` from a normalised name.
pub fn undated(name: &str) -> &str {
    strip_pattern(name, "-20######").or_else(|| strip_pattern(name, "-20##-##-##")).unwrap_or(name)
}

/// Removes a suffix that matches `pattern`, in which `#` matches any digit.
fn strip_pattern<'a>(name: &'a str, pattern: &str) -> Option<&'a str> {
    let stem_length = name.len().checked_sub(pattern.len())?;
    let (stem, suffix) = name.split_at_checked(stem_length)?;
    let mut pairs = suffix.bytes().zip(pattern.bytes());
    let is_match = pairs.all(|(byte, wanted)| if wanted == b'#' { byte.is_ascii_digit() } else { byte == wanted });
    is_match.then_some(stem)
}

/// Returns true if two names differ at most in their provider, their spelling and their date.
pub fn is_same(one: &str, other: &str) -> bool {
    undated(&normalised(one)) == undated(&normalised(other))
}
