//! The companies that make models. Some of them also resell the models of others.

use super::counted_tokens::CountedTokens;
use super::model_name;

/// A maker of models, with the rules of its rate limits.
pub struct Maker {
    /// The name of the company.
    pub name: &'static str,
    /// The maker's names in price catalogues.
    providers: &'static [&'static str],
    /// Further prefixes under which libraries call the maker's own API, in lower case and without punctuation.
    prefixes: &'static [&'static str],
    /// The beginnings of its models' names.
    families: &'static [&'static str],
    /// True if input that is read from the prompt cache counts toward the maker's limits on tokens.
    counts_cached: bool,
    /// True if a call counts toward those limits as at least its `max_tokens`.
    counts_max_tokens: bool,
}

const fn maker(name: &'static str, providers: &'static [&'static str], families: &'static [&'static str]) -> Maker {
    Maker { name, providers, prefixes: &[], families, counts_cached: false, counts_max_tokens: false }
}

static MAKERS: [Maker; 11] = [
    maker("Anthropic", &["anthropic"], &["claude"]),
    Maker {
        prefixes: &["openaichat", "openairesponses"],
        counts_cached: true,
        counts_max_tokens: true,
        ..maker("OpenAI", &["openai"], &["gpt", "chatgpt", "codex", "o1", "o3", "o4"])
    },
    Maker {
        prefixes: &["models", "googlegenai", "googlegla", "googlevertex", "googlevertexai", "vertexai"],
        counts_cached: true,
        ..maker("Google", &["google", "gemini"], &["gemini", "gemma"])
    },
    maker("xAI", &["xai"], &["grok"]),
    Maker {
        prefixes: &["mistralai", "codestral"],
        ..maker(
            "Mistral",
            &["mistral"],
            &["mistral", "codestral", "devstral", "magistral", "ministral", "mixtral", "pixtral"],
        )
    },
    maker("DeepSeek", &["deepseek"], &["deepseek"]),
    maker("Moonshot", &["moonshot", "moonshotai"], &["kimi", "moonshot"]),
    maker("Z.ai", &["zai", "zhipuai"], &["glm"]),
    maker("MiniMax", &["minimax"], &["minimax"]),
    Maker { prefixes: &["qwen"], ..maker("Alibaba", &["dashscope", "alibaba"], &["qwen", "qwq"]) },
    Maker { prefixes: &["coherechat"], ..maker("Cohere", &["cohere", "cohere_chat"], &["command"]) },
];

impl Maker {
    /// Returns the maker that has this name in price catalogues.
    pub fn from_provider(provider: &str) -> Option<&'static Maker> {
        MAKERS.iter().find(|maker| maker.providers.contains(&provider))
    }

    /// Returns the maker of a model, whoever serves it.
    pub fn from_model(model: &str) -> Option<&'static Maker> {
        MAKERS.iter().find(|maker| maker.makes(model))
    }

    /// Returns the maker of a model if cached input counts toward its limits on tokens.
    pub fn counting_cached(model: &str) -> Option<&'static Maker> {
        Maker::from_model(model).filter(|maker| maker.counts_cached)
    }

    /// Returns the tokens that a limit on a model's input, its output or both counts under the rules of its maker.
    pub fn counted_tokens(model: &str, input: bool, output: bool) -> CountedTokens {
        let maker = Maker::from_model(model);
        CountedTokens {
            input,
            cached: input && maker.is_some_and(|maker| maker.counts_cached),
            output,
            max_tokens: output && maker.is_some_and(|maker| maker.counts_max_tokens),
        }
    }

    /// Returns true if the name of a model belongs to one of this maker's families.
    pub fn makes(&self, model: &str) -> bool {
        let model = model_name::normalised(model);
        self.families.iter().any(|family| model.starts_with(family))
    }

    /// Returns true if the name of one of this maker's models starts with another provider, as `azure/gpt-4o` does.
    pub fn is_resold(&self, model: &str) -> bool {
        let prefix = model.strip_suffix(model_name::without_provider(model)).unwrap_or_default();
        // Only Amazon Bedrock writes a dot after the maker, as in `anthropic.claude-sonnet-5`.
        if prefix.ends_with('.') {
            return true;
        }
        prefix.split(['/', ':']).any(|provider| !provider.is_empty() && !self.is_own_prefix(provider))
    }

    fn is_own_prefix(&self, provider: &str) -> bool {
        let letters = provider.to_ascii_lowercase().replace(['-', '_', '.'], "");
        self.providers.contains(&letters.as_str()) || self.prefixes.contains(&letters.as_str())
    }
}
