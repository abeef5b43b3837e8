//! The proxy that the program's variables name during one run. It guards the clients that have no hook, such as curl.
//!
//! It refuses every request, or under `--allow-network` only those to a model.

mod gateway;
mod refusals;
mod relay;
mod route;

use std::io::{BufReader, Result as IoResult, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use http::Uri;

pub(super) use self::gateway::Gateway;
pub use self::refusals::Refusals;
use self::relay::{forward, reply};
pub use self::route::{Routes, UnsupportedProxy};
use self::route::{Server, basic_credentials};
use super::providers::{self, ProviderHosts};
use crate::stand_in::local_server::{LocalServer, Session};
use crate::stand_in::wire::{self, Head};

/// The user name in the address of the proxy. The password is the secret of its server.
const USER: &str = "brooks";

/// Which connections a rehearsal allows.
pub(super) struct NetworkPolicy {
    pub(super) providers: Arc<ProviderHosts>,
    /// How to reach all other hosts. Without it, they are refused too.
    pub(super) routes: Option<Routes>,
    pub(super) gateways: Vec<Gateway>,
}

pub(super) struct Proxy {
    server: LocalServer,
    /// One for each gateway of the policy.
    gateways: Vec<LocalServer>,
    state: Arc<State>,
}

struct State {
    policy: Arc<NetworkPolicy>,
    refusals: Mutex<Refusals>,
}

impl Proxy {
    pub(super) fn start(policy: &Arc<NetworkPolicy>) -> IoResult<Proxy> {
        let state = Arc::new(State { policy: Arc::clone(policy), refusals: Mutex::default() });
        let shared = Arc::clone(&state);
        let server = LocalServer::start(move |stream, session| drop(shared.serve(stream, session)))?;
        let mut gateways = Vec::new();
        for gateway in &policy.gateways {
            let gateway = gateway.clone();
            let shared = Arc::clone(&state);
            gateways.push(LocalServer::start(move |stream, _| drop(gateway.serve(&shared.refusals, stream)))?);
        }
        Ok(Proxy { server, gateways, state })
    }

    /// Returns the variables that name a gateway, with their new values.
    pub(super) fn gateway_variables(&self) -> impl Iterator<Item = (&str, String)> {
        let gateways = self.state.policy.gateways.iter().zip(&self.gateways);
        gateways.map(|(gateway, server)| (gateway.variable.as_str(), gateway.value_with_port(server.port())))
    }

    /// Returns the value of the proxy variables.
    pub(super) fn url(&self) -> String {
        let variable = self.server.variable();
        let (port, secret) = variable.split_once('/').unwrap_or_default();
        let login = if self.state.needs_password() { format!("{USER}:{secret}@") } else { String::new() };
        format!("http://{login}127.0.0.1:{port}")
    }

    /// Returns the port, unless the proxy passes requests on.
    pub(super) fn refusing_port(&self) -> Option<u16> {
        self.state.policy.routes.is_none().then(|| self.server.port())
    }

    pub(super) fn has_refused_model(&self) -> bool {
        !self.state.refusals().models.is_empty()
    }

    pub(super) fn refusals(&self) -> Refusals {
        self.state.refusals().clone()
    }
}

impl State {
    fn refusals(&self) -> MutexGuard<'_, Refusals> {
        self.refusals.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Other users of this machine must not borrow the login to the user's own proxy. Otherwise there is no password,
    /// because some clients cannot send one.
    fn needs_password(&self) -> bool {
        self.policy.routes.as_ref().is_some_and(Routes::has_login)
    }

    /// Handles one request. The connection then ends, so that no later request passes unseen.
    fn serve(&self, mut client: &TcpStream, session: &Session) -> IoResult<()> {
        let mut reader = BufReader::new(client);
        let Some(head) = wire::read_head(&mut reader) else { return Ok(()) };
        let address: Uri = head.target.parse().unwrap_or_default();
        let Some(host) = providers::host_of(&address) else {
            return reply(400, "This is a proxy, and needs a full address.").send(&mut client);
        };
        if head.header("expect").is_some() {
            client.write_all(b"HTTP/1.1 100 Continue\r\n\r\n")?;
        }
        let Some(body) = wire::read_body(&mut reader, &head) else { return Ok(()) };

        let is_model = self.policy.providers.contains(&host) || providers::is_for_model(address.path(), &body);
        let (Some(routes), false) = (&self.policy.routes, is_model) else {
            if is_model {
                self.refusals().models.insert(host.clone());
            } else {
                self.refusals().add(&host, 1);
            }
            return reply(403, &format!("brooks rehearse refused a connection to {host}.")).send(&mut client);
        };

        let login = basic_credentials(format!("{USER}:{}", session.secret).as_bytes());
        if self.needs_password() && head.header("proxy-authorization") != Some(login.as_bytes()) {
            let mut response = reply(407, "This proxy serves only the program that brooks rehearses.");
            response.headers.push(("proxy-authenticate".to_owned(), "Basic realm=\"brooks\"".to_owned()));
            return response.send(&mut client);
        }

        let is_tunnel = head.method == "CONNECT";
        // The request would go out without the encryption that it asks for.
        if !is_tunnel && address.scheme_str() != Some("http") {
            return reply(501, "This proxy passes on HTTPS only through CONNECT.").send(&mut client);
        }
        match routes.connect(&host, address.port_u16(), is_tunnel) {
            Ok(server) if is_tunnel => tunnel(&head, reader, &server),
            Ok(server) => forward(&head, &address, &body, client, &server),
            Err(error) => {
                self.refusals().unreachable.insert(host.clone());
                reply(502, &format!("brooks rehearse could not reach {host}: {error}")).send(&mut client)
            }
        }
    }
}

/// Answers `CONNECT`, and copies the bytes in both directions until the server ends the connection.
fn tunnel(head: &Head, mut reader: BufReader<&TcpStream>, server: &Server) -> IoResult<()> {
    let mut client = *reader.get_ref();
    let mut stream = &server.stream;
    client.set_nodelay(true)?;
    if server.is_proxy {
        // The user's proxy answers the client.
        let request = format!("CONNECT {0} HTTP/1.1\r\nhost: {0}\r\n{1}\r\n", head.target, server.login);
        stream.write_all(request.as_bytes())?;
    } else {
        client.write_all(b"HTTP/1.1 200 Connection established\r\n\r\n")?;
    }

    std::thread::scope(|scope| {
        std::thread::Builder::new().spawn_scoped(scope, move || {
            let _ = std::io::copy(&mut reader, &mut stream);
            let _ = stream.shutdown(Shutdown::Write);
        })?;
        let _ = std::io::copy(&mut stream, &mut client);
        client.shutdown(Shutdown::Both)
    })
}
