//! Recognises the hosts of model providers and the requests to models, which a rehearsal never passes on.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use http::Uri;
use serde_json::Value;

use crate::launch::KEY_VARIABLES;

/// A host may have one `*`, which stands for any text.
const KNOWN_HOSTS: [&str; 43] = [
    "*.api.cognitive.microsoft.com",
    "*.cognitiveservices.azure.com",
    "*.endpoints.huggingface.cloud",
    "*.inference.ai.azure.com",
    "*.models.ai.azure.com",
    "*.openai.azure.com",
    "*.services.ai.azure.com",
    "*aiplatform.googleapis.com",
    "*api.openai.com",
    "ai-gateway.vercel.sh",
    "aiplatform.*.rep.googleapis.com",
    "api-inference.huggingface.co",
    "api.anthropic.com",
    "api.cerebras.ai",
    "api.cohere.ai",
    "api.cohere.com",
    "api.deepinfra.com",
    "api.deepseek.com",
    "api.fireworks.ai",
    "api.groq.com",
    "api.mistral.ai",
    "api.moonshot.ai",
    "api.moonshot.cn",
    "api.perplexity.ai",
    "api.portkey.ai",
    "api.replicate.com",
    "api.sambanova.ai",
    "api.together.ai",
    "api.together.xyz",
    "api.voyageai.com",
    "api.x.ai",
    "api.z.ai",
    "bedrock*.amazonaws.com",
    "bedrock*.api.aws",
    "codestral.mistral.ai",
    "dashscope*.aliyuncs.com",
    "gateway.ai.cloudflare.com",
    "generativelanguage.googleapis.com",
    "integrate.api.nvidia.com",
    "models.github.ai",
    "ollama.com",
    "openrouter.ai",
    "router.huggingface.co",
];
/// Frameworks send usage statistics and traces to these domains in the background, and go on if that fails.
const TELEMETRY_DOMAINS: [&str; 12] = [
    "telemetry.crewai.com",
    "smith.langchain.com",
    "langfuse.com",
    "logfire.pydantic.dev",
    "logfire-us.pydantic.dev",
    "logfire-eu.pydantic.dev",
    "os-api.agno.com",
    "agentops.ai",
    "posthog.com",
    "sentry.io",
    "segment.io",
    "scarf.sh",
];
const TOKEN_SERVERS: [&str; 7] = [
    "169.254.169.254",
    "accounts.google.com",
    "iamcredentials.googleapis.com",
    "login.microsoftonline.com",
    "metadata.google.internal",
    "oauth2.googleapis.com",
    "sts.googleapis.com",
];
/// With the name of a provider before them, these variables hold the address of its API.
const ADDRESS_SUFFIXES: [&str; 4] = ["_BASE_URL", "_API_BASE", "_ENDPOINT", "_HOST"];

/// Only providers have these paths. They include the APIs that the hooks do not record.
const MODEL_PATHS: [&str; 20] = [
    "/v1/models",
    "/messages/count_tokens",
    ":counttokens",
    "/chat/completions",
    "/v1/completions",
    "/v1/embeddings",
    "/v1/batches",
    "/messages/batches",
    "/images/generations",
    "/images/edits",
    "/audio/speech",
    "/audio/transcriptions",
    "/audio/translations",
    "/converse",
    "/converse-stream",
    "/invoke-with-response-stream",
    "generatecontent",
    "rawpredict",
    "embedcontent",
    "embedcontents",
];
/// Other services have these paths too, but their requests name no model.
const SHARED_PATHS: [&str; 9] = [
    "/completions",
    "/embeddings",
    "/messages",
    "/responses",
    "/interactions",
    "/invoke",
    "/api/chat",
    "/api/generate",
    "/api/embed",
];

/// The known hosts, and those at which this program reaches its models over HTTPS. Without encryption, the path of a
/// request shows what it is for, so such a host may also serve the program's tools.
pub(super) struct ProviderHosts(Mutex<BTreeSet<String>>);

impl ProviderHosts {
    /// Includes the hosts in variables such as `OPENAI_BASE_URL`.
    pub(super) fn from_environment() -> ProviderHosts {
        let hosts = ProviderHosts(Mutex::new(KNOWN_HOSTS.map(str::to_owned).into()));
        for (_, address) in std::env::vars_os().filter(|(name, _)| names_provider(&name.to_string_lossy())) {
            hosts.add(&address.to_string_lossy());
        }
        hosts
    }

    /// Adds the host of a model's address, if that uses HTTPS.
    pub(super) fn add(&self, address: &str) {
        let address: Uri = address.parse().unwrap_or_default();
        if address.scheme_str() == Some("https") {
            self.patterns().extend(host_of(&address));
        }
    }

    fn patterns(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The host must be in the form that [`host_of`] returns.
    pub(super) fn contains(&self, host: &str) -> bool {
        self.patterns().iter().any(|pattern| match pattern.split_once('*') {
            Some((start, end)) => host.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
            None => host == pattern,
        })
    }

    /// Returns the hosts as the guards in the hooks read them.
    pub(super) fn variable(&self) -> String {
        self.patterns().iter().map(String::as_str).collect::<Vec<_>>().join(",")
    }
}

/// Returns true for a variable such as `OPENAI_BASE_URL`.
pub(super) fn names_provider(variable: &str) -> bool {
    let mut providers = ADDRESS_SUFFIXES.iter().filter_map(|end| variable.strip_suffix(end));
    providers.any(|provider| KEY_VARIABLES.contains(&format!("{provider}_API_KEY").as_str()))
}

/// Returns true for a server from which the clients of Vertex or Azure fetch their credentials.
pub fn is_token_server(host: &str) -> bool {
    TOKEN_SERVERS.contains(&host)
}

pub(super) fn is_telemetry(host: &str) -> bool {
    let mut subdomains = TELEMETRY_DOMAINS.iter().filter_map(|domain| host.strip_suffix(domain));
    subdomains.any(|subdomain| subdomain.is_empty() || subdomain.ends_with('.'))
}

/// Returns true if a host that a recorded program has called may be one of its tools. It may have a port.
pub fn may_be_tool(host: &str) -> bool {
    !is_token_server(host) && !is_telemetry(host) && !ProviderHosts::from_environment().contains(host)
}

/// Returns the host in lower case, without a final dot or the brackets of an IPv6 address.
pub(super) fn host_of(address: &Uri) -> Option<String> {
    Some(address.host()?.trim_matches(['[', ']']).trim_end_matches('.').to_ascii_lowercase())
}

pub(super) fn is_for_model(path: &str, body: &[u8]) -> bool {
    let path = path.trim_end_matches('/').to_ascii_lowercase();
    if MODEL_PATHS.iter().any(|end| path.ends_with(end)) {
        return true;
    }

    // A chat service may be told the name of a model too, but it takes no list of messages with it.
    let names_model = |request: Value| {
        request["model"].is_string() && (!path.ends_with("/messages") || request["messages"].is_array())
    };
    // Azure and Bedrock name the model in the path.
    SHARED_PATHS.iter().any(|end| path.ends_with(end))
        && (path.contains("/deployments/")
            || path.starts_with("/model/")
            || serde_json::from_slice::<Value>(body).is_ok_and(names_model))
}
