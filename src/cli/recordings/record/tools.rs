//! The flag `--tool`, and what `brooks record` says about the program's tools.

use std::collections::{BTreeMap, BTreeSet};

use crate::cli::terminal::console::Console;
use crate::problem::{Note, first_few, one_line};
use crate::recorder::RecordedTotals;
use crate::replies::ToolExchange;
use crate::report::wording::ledger::counted;
use crate::runner::{is_token_server, may_be_tool};

const MAX_NAMED_HOSTS: usize = 10;

/// Reads a host with an optional port, as the hooks write it. A whole address stands for its host.
pub(super) fn parse_host(text: &str) -> Result<String, String> {
    let address = text.trim().to_ascii_lowercase();
    let server = address.split_once("://").map_or(&*address, |(_, rest)| rest);
    let server = server.split(['/', '?']).next().unwrap_or_default();
    let host = server.strip_suffix(":443").or(server.strip_suffix(":80")).unwrap_or(server);

    if host.is_empty() || !host.chars().all(|letter| letter.is_ascii_alphanumeric() || ".-_:".contains(letter)) {
        return Err("expected one host, such as api.tavily.com or localhost:8000".to_owned());
    }
    if is_token_server(host) {
        return Err("its replies are credentials, which brooks does not store".to_owned());
    }
    Ok(host.to_owned())
}

/// The number of replies from each tool that the user has named.
pub(super) struct ToolCounts(BTreeMap<String, usize>);

impl ToolCounts {
    pub(super) fn new(hosts: &[String]) -> ToolCounts {
        ToolCounts(hosts.iter().map(|host| (host.clone(), 0)).collect())
    }

    pub(super) fn add(&mut self, exchanges: &[ToolExchange]) {
        for host in exchanges.iter().filter_map(ToolExchange::host) {
            *self.0.entry(host.to_owned()).or_default() += 1;
        }
    }

    /// Says what was kept, and which other hosts could be.
    pub(super) fn print(&self, console: &Console, runs: &[RecordedTotals]) {
        for (host, &count) in &self.0 {
            if count == 0 {
                console.tell(Note::warning("recorder", format!("--tool {host}: no request to this host got a reply")));
            } else {
                console.status(&format!("Kept {} with the tool {host}.", counted(count, "exchange")));
            }
        }

        let mut others = BTreeSet::new();
        for run in runs {
            let serves_model = |host: &str| run.local_ports.iter().any(|port| host.ends_with(&format!(":{port}")));
            others.extend(run.called.iter().filter(|host| may_be_tool(host) && !serves_model(host)));
        }
        if let Some(first) = others.first() {
            let hosts = first_few(others.iter().map(|host| one_line(host).into_owned()), MAX_NAMED_HOSTS).join(", ");
            console.status(&format!(
                "The program also called {hosts}. To rehearse without a host, record its replies too: --tool {}",
                one_line(first)
            ));
        }
    }
}
