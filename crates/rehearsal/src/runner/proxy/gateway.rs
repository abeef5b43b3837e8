//! Stands before a gateway or a model server on this machine, which the proxy variables do not cover.
//!
//! Each variable that names such a server names this one instead. The hooks redirect model calls whatever their address
//! is, so only a client without a hook sends one here. Other requests are passed on.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Result as IoResult, Write};
use std::net::{IpAddr, TcpStream};
use std::sync::{Mutex, MutexGuard, PoisonError};

use http::Uri;

use super::refusals::Refusals;
use super::relay::{forward, reply};
use super::route::Server;
use crate::recorder::local_server;
use crate::replies::ReplyFile;
use crate::runner::providers::{self, host_of};
use crate::stand_in::wire;

/// The first byte of a connection with TLS.
const TLS_HANDSHAKE: u8 = 0x16;

/// A variable with the address of a model server on this machine.
#[derive(Clone)]
pub(in crate::runner) struct Gateway {
    pub(super) variable: String,
    value: String,
    host: String,
    port: u16,
}

impl Gateway {
    /// Finds the providers' variables, and any other with an address to which recorded calls went.
    pub(in crate::runner) fn find_all(file: &ReplyFile) -> Vec<Gateway> {
        let mut gateways = Vec::new();
        for (variable, value) in variables() {
            let address: Uri = value.parse().unwrap_or_default();
            let Some(host) = host_of(&address).filter(|host| is_local(host)) else { continue };
            let port = address.port_u16().unwrap_or(if address.scheme_str() == Some("https") { 443 } else { 80 });

            let is_recorded = address.scheme().is_some() && file.local_ports().contains(&port.into());
            let is_tool = [host.clone(), format!("{host}:{port}")].iter().any(|name| file.tools().hosts.contains(name));
            let is_proxy = variable.to_ascii_lowercase().ends_with("_proxy");
            if providers::names_provider(&variable) || (is_recorded && !is_tool && !is_proxy) {
                gateways.push(Gateway { variable, value, host, port });
            }
        }
        gateways
    }

    /// Returns the value of the variable with another port of this machine.
    pub(super) fn value_with_port(&self, port: u16) -> String {
        let address: Uri = self.value.parse().unwrap_or_default();
        let authority = address.authority().map_or("", |authority| authority.as_str());
        let server = authority.rsplit('@').next().unwrap_or(authority);
        self.value.replacen(server, &format!("127.0.0.1:{port}"), 1)
    }

    /// Handles one request.
    pub(super) fn serve(&self, refusals: &Mutex<Refusals>, mut client: &TcpStream) -> IoResult<()> {
        let server = format!("{}:{}", self.host, self.port);
        let mut reader = BufReader::new(client);
        if reader.fill_buf()?.first() == Some(&TLS_HANDSHAKE) {
            locked(refusals).models.insert(server);
            return Ok(());
        }
        let Some(head) = wire::read_head(&mut reader) else { return Ok(()) };
        if head.header("expect").is_some() {
            client.write_all(b"HTTP/1.1 100 Continue\r\n\r\n")?;
        }
        let Some(body) = wire::read_body(&mut reader, &head) else { return Ok(()) };

        // A list of models costs nothing.
        if head.header("upgrade").is_some() || (head.method != "GET" && providers::is_for_model(head.path(), &body)) {
            locked(refusals).models.insert(server.clone());
            return reply(403, &format!("brooks rehearse refused a connection to {server}.")).send(&mut client);
        }
        let Ok(stream) = TcpStream::connect((self.host.as_str(), self.port)) else {
            locked(refusals).unreachable.insert(local_server(self.port.into()));
            return Ok(());
        };
        let address = head.target.parse().unwrap_or_default();
        forward(&head, &address, &body, client, &Server { stream, is_proxy: false, login: String::new() })
    }
}

/// Returns the environment, and the variables of the file `.env`, which a program loads unless they are set.
fn variables() -> BTreeMap<String, String> {
    let is_file = std::path::Path::new(".env").is_file();
    let text = if is_file { std::fs::read_to_string(".env").unwrap_or_default() } else { String::new() };
    let mut variables = BTreeMap::new();
    for (name, value) in text.lines().filter_map(|line| line.split_once('=')) {
        let name = name.trim().trim_start_matches("export ");
        let value = value.split_whitespace().next().unwrap_or_default().trim_matches(['"', '\'']);
        if !name.starts_with('#') {
            variables.insert(name.to_owned(), value.to_owned());
        }
    }
    let environment = std::env::vars_os();
    variables.extend(environment.filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok())));
    variables
}

fn locked(refusals: &Mutex<Refusals>) -> MutexGuard<'_, Refusals> {
    refusals.lock().unwrap_or_else(PoisonError::into_inner)
}

fn is_local(host: &str) -> bool {
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback() || address.is_unspecified())
}
