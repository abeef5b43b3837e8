//! The variables that keep a rehearsed command away from the provider.

use std::process::Command;

use super::proxy::{NetworkPolicy, Proxy};
use crate::engine::digest::mix_key;
use crate::launch::{KEY_VARIABLES, NEW_IN_FORMAT_3};
use crate::replies::{DUMMY_KEY, ReplyFile};

/// These always get a dummy. Without them, a client of AWS would look for keys in the user's files.
const AWS_KEYS: [&str; 2] = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];
const OPTIONAL_AWS_KEYS: [&str; 3] = ["AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN", "AWS_BEARER_TOKEN_BEDROCK"];

const PROXY_VARIABLES: [&str; 3] = ["http_proxy", "https_proxy", "all_proxy"];
const EXEMPT_HOSTS: &str = "localhost,127.0.0.1,::1";
/// gRPC would prefer these to the usual variables.
const GRPC_VARIABLES: [&str; 2] = ["grpc_proxy", "no_grpc_proxy"];

pub(super) fn replace_keys(command: &mut Command, replies: &ReplyFile) {
    // A program may choose its provider by the keys that it finds.
    for (position, name) in KEY_VARIABLES.into_iter().enumerate() {
        let is_unknown = position >= NEW_IN_FORMAT_3 && replies.version() < 3;
        if replies.had_variable(name) || (is_unknown && std::env::var_os(name).is_some()) {
            command.env(name, DUMMY_KEY);
        } else {
            command.env_remove(name);
        }
    }

    command.envs(replies.tools().variables.iter().map(|name| (name, DUMMY_KEY)));

    let optional_keys = OPTIONAL_AWS_KEYS.into_iter().filter(|name| std::env::var_os(name).is_some());
    for name in AWS_KEYS.into_iter().chain(optional_keys) {
        command.env(name, DUMMY_KEY);
    }
}

/// Tells the guards in the hooks which hosts to refuse, and sends all other clients to the proxy.
pub(super) fn guard_network(command: &mut Command, policy: &NetworkPolicy, proxy: &Proxy) {
    let refused_hosts = if policy.routes.is_some() { policy.providers.variable() } else { "*".to_owned() };
    command.env("BROOKS_REFUSED_HOSTS", refused_hosts);

    for name in PROXY_VARIABLES {
        set_in_both_cases(command, name, &proxy.url());
    }
    set_in_both_cases(command, "no_proxy", EXEMPT_HOSTS);
    for name in GRPC_VARIABLES {
        command.env_remove(name);
    }
    command.envs(proxy.gateway_variables());
    // Node ignores the variables without this.
    command.env("NODE_USE_ENV_PROXY", "1");

    // The OpenAI Agents SDK uploads traces to the provider by default, which would leave every size without a result.
    command.env("OPENAI_AGENTS_DISABLE_TRACING", "1");
    if policy.routes.is_none() {
        // LiteLLM would try to download these tables, which looks like the request of a tool.
        command.env("LITELLM_LOCAL_MODEL_COST_MAP", "True").env("LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS", "True");
    }
}

/// Makes the hooks seed the program's random numbers, and fixes the order of Python's sets unless the user has.
pub(super) fn seed_chance(command: &mut Command, seed: u64) {
    command.env("BROOKS_CHANCE", seed.to_string());
    if std::env::var_os("PYTHONHASHSEED").is_none_or(|value| value.is_empty()) {
        command.env("PYTHONHASHSEED", (mix_key(seed, 0) as u32).to_string());
    }
}

fn set_in_both_cases(command: &mut Command, name: &str, value: &str) {
    command.env(name, value).env(name.to_ascii_uppercase(), value);
}
