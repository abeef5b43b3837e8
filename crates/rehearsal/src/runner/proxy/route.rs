//! Connects to a host as the program would have done: directly, or through the proxy in the user's variables.

use std::io::Result as IoResult;
use std::net::{IpAddr, TcpStream};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::Uri;
use ipnet::IpNet;

use crate::runner::providers::host_of;

const HTTP_PORT: u16 = 80;

#[derive(Debug, thiserror::Error)]
#[error("--allow-network can only use a proxy of the form http://HOST:PORT; change or unset {variable}")]
pub struct UnsupportedProxy {
    variable: String,
}

pub struct Routes {
    for_plain_requests: Option<UserProxy>,
    for_tunnels: Option<UserProxy>,
    /// The entries of `no_proxy`.
    exempt: Vec<String>,
}

struct UserProxy {
    host: String,
    port: u16,
    /// The line of a request that logs in, or nothing.
    login: String,
}

/// A connection to a host, or to the proxy before it.
pub(super) struct Server {
    pub(super) stream: TcpStream,
    pub(super) is_proxy: bool,
    pub(super) login: String,
}

impl Routes {
    pub fn from_environment() -> Result<Routes, UnsupportedProxy> {
        let exempt = variable("no_proxy").map_or_default(|(_, list)| list.to_ascii_lowercase());
        Ok(Routes {
            for_plain_requests: UserProxy::from_variable("http_proxy")?,
            for_tunnels: UserProxy::from_variable("https_proxy")?,
            exempt: exempt.split([',', ' ']).filter(|entry| !entry.is_empty()).map(str::to_owned).collect(),
        })
    }

    pub(super) fn has_login(&self) -> bool {
        self.for_plain_requests.iter().chain(&self.for_tunnels).any(|proxy| !proxy.login.is_empty())
    }

    pub(super) fn connect(&self, host: &str, port: Option<u16>, is_tunnel: bool) -> IoResult<Server> {
        let port = port.unwrap_or(HTTP_PORT);
        let proxy = if is_tunnel { &self.for_tunnels } else { &self.for_plain_requests };
        let server = match proxy {
            Some(proxy) if !self.exempt.iter().any(|entry| exempts(entry, host, port)) => {
                let stream = TcpStream::connect((proxy.host.as_str(), proxy.port))?;
                Server { stream, is_proxy: true, login: proxy.login.clone() }
            }
            _ => Server { stream: TcpStream::connect((host, port))?, is_proxy: false, login: String::new() },
        };
        server.stream.set_nodelay(true)?;
        Ok(server)
    }
}

impl UserProxy {
    fn from_variable(name: &str) -> Result<Option<UserProxy>, UnsupportedProxy> {
        let Some((variable, address)) = variable(name).or_else(|| variable("all_proxy")) else { return Ok(None) };
        UserProxy::parse(&address).map(Some).ok_or(UnsupportedProxy { variable })
    }

    fn parse(address: &str) -> Option<UserProxy> {
        let address: Uri = address.trim_end_matches('/').parse().ok()?;
        if address.scheme_str().is_some_and(|scheme| scheme != "http") {
            return None;
        }

        let mut login = String::new();
        if let Some((user_and_password, _)) = address.authority()?.as_str().rsplit_once('@') {
            let decoded: Vec<u8> = percent_encoding::percent_decode_str(user_and_password).collect();
            login = format!("proxy-authorization: {}\r\n", basic_credentials(&decoded));
        }
        Some(UserProxy { host: host_of(&address)?, port: address.port_u16().unwrap_or(HTTP_PORT), login })
    }
}

pub(super) fn basic_credentials(user_and_password: &[u8]) -> String {
    format!("Basic {}", STANDARD.encode(user_and_password))
}

/// Returns the name and the value of a variable that is not empty. As in curl, the lower case wins.
fn variable(name: &str) -> Option<(String, String)> {
    [name.to_owned(), name.to_ascii_uppercase()].into_iter().find_map(|name| {
        let value = std::env::var(&name).ok()?;
        (!value.is_empty()).then_some((name, value))
    })
}

/// An entry of `no_proxy` is `*`, a network, or a host with its subdomains and an optional port.
fn exempts(entry: &str, host: &str, port: u16) -> bool {
    if let Ok(network) = entry.parse::<IpNet>() {
        return host.parse::<IpAddr>().is_ok_and(|address| network.contains(&address));
    }
    let domain = entry.strip_suffix(&format!(":{port}")).unwrap_or(entry).trim_start_matches(['*', '.']);
    entry == "*" || host == domain || host.ends_with(&format!(".{domain}"))
}
