//! Passes on a request without encryption, or answers it with a line of text.

use std::io::{Result as IoResult, Write};
use std::net::TcpStream;

use http::Uri;

use super::route::Server;
use crate::stand_in::wire::{Head, Response};

/// These headers describe the connection to this proxy, and are not passed on.
const OWN_HEADERS: [&str; 7] = [
    "connection",
    "content-length",
    "expect",
    "keep-alive",
    "proxy-authorization",
    "proxy-connection",
    "transfer-encoding",
];

/// Passes on a plain request, and its response.
pub(super) fn forward(
    head: &Head,
    address: &Uri,
    body: &[u8],
    mut client: &TcpStream,
    server: &Server,
) -> IoResult<()> {
    let path = address.path_and_query().map_or("/", |path| path.as_str());
    let target = if server.is_proxy { head.target.as_str() } else { path };
    let mut request =
        format!("{} {target} HTTP/1.1\r\nconnection: close\r\n{}", head.method, server.login).into_bytes();
    for (name, value) in head.headers.iter().filter(|(name, _)| !OWN_HEADERS.contains(&name.as_str())) {
        request.extend([name.as_bytes(), b": ", value, b"\r\n"].concat());
    }
    if !body.is_empty() || head.header("content-length").is_some() {
        write!(request, "content-length: {}\r\n", body.len())?;
    }
    request.extend(b"\r\n");

    let mut stream = &server.stream;
    stream.write_all(&request)?;
    stream.write_all(body)?;
    std::io::copy(&mut stream, &mut client).map(drop)
}

pub(super) fn reply(status: u16, message: &str) -> Response {
    let headers = [("content-type", "text/plain"), ("connection", "close")];
    let headers = headers.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    Response { status, headers, body: format!("{message}\n") }
}
