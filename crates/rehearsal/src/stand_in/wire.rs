//! Reads requests and writes responses in HTTP/1.1, as far as the clients of models need it.

use std::fmt::Write as _;
use std::io::{BufRead, ErrorKind, Read, Result as IoResult, Write};

use httparse::Status;

use crate::replies::Piece;

const MAX_HEAD_BYTES: u64 = 1 << 16;
const MAX_HEADERS: usize = 200;
/// No provider accepts a larger request.
const MAX_BODY_BYTES: u64 = 1 << 28;

/// The part of a request before its body.
pub struct Head {
    pub method: String,
    /// A path with its query. In a request to a proxy, it includes the host.
    pub target: String,
    /// The names are in lower case.
    pub headers: Vec<(String, Vec<u8>)>,
}

impl Head {
    /// Returns the target without the query.
    pub fn path(&self) -> &str {
        self.target.split('?').next().unwrap_or_default()
    }

    pub fn header(&self, name: &str) -> Option<&[u8]> {
        self.headers.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_slice())
    }

    /// Returns true if the client wants the connection to be closed after the response.
    pub fn is_last(&self) -> bool {
        self.header("connection").is_some_and(|value| value.eq_ignore_ascii_case(b"close"))
    }
}

/// Returns `None` if the connection has ended, or the request is invalid.
pub fn read_head(reader: &mut dyn BufRead) -> Option<Head> {
    let mut bytes = Vec::new();
    let mut reader = reader.take(MAX_HEAD_BYTES);
    while !bytes.ends_with(b"\r\n\r\n") {
        reader.read_until(b'\n', &mut bytes).ok().filter(|&count| count > 0)?;
    }
    let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut request = httparse::Request::new(&mut headers);
    request.parse(&bytes).ok().filter(Status::is_complete)?;

    let headers =
        request.headers.iter().map(|header| (header.name.to_ascii_lowercase(), header.value.trim_ascii().to_vec()));
    Some(Head { method: request.method?.to_owned(), target: request.path?.to_owned(), headers: headers.collect() })
}

pub fn read_body(reader: &mut dyn BufRead, head: &Head) -> Option<Vec<u8>> {
    let mut reader = reader.take(MAX_BODY_BYTES);
    let mut body = Vec::new();
    if head.header("transfer-encoding").is_none() {
        let length = str::from_utf8(head.header("content-length").unwrap_or(b"0")).ok()?.parse().ok()?;
        return append(&mut reader, length, &mut body).map(|()| body);
    }

    loop {
        let mut line = Vec::new();
        reader.read_until(b'\n', &mut line).ok()?;
        let Ok(Status::Complete((_, length))) = httparse::parse_chunk_size(&line) else { return None };
        append(&mut reader, length, &mut body)?;
        // A line break follows each chunk, also the empty last one.
        reader.read_until(b'\n', &mut line).ok()?;
        if length == 0 {
            return Some(body);
        }
    }
}

fn append(reader: &mut dyn BufRead, length: u64, body: &mut Vec<u8>) -> Option<()> {
    let count = reader.take(length).read_to_end(body).ok()?;
    (count as u64 == length).then_some(())
}

pub struct Response {
    pub status: u16,
    pub headers: Vec<(String, String)>,
    pub body: String,
}

impl Response {
    pub fn send(&self, out: &mut dyn Write) -> IoResult<()> {
        let head = self.head(&format!("content-length: {}", self.body.len()));
        out.write_all((head + &self.body).as_bytes())
    }

    /// Sends the pieces in place of the body, and the head with the first. `wait_until` gets the time of each piece.
    pub fn send_in_pieces(self, mut pieces: Vec<Piece>, out: &mut dyn Write, wait_until: &dyn Fn(f64)) -> IoResult<()> {
        if let [whole] = &mut pieces[..] {
            wait_until(whole.at_s);
            return Response { body: std::mem::take(&mut whole.text), ..self }.send(out);
        }
        self.send_chunks(&pieces, "0\r\n\r\n", out, wait_until)
    }

    /// Like [`Response::send_in_pieces`], but always returns an error, so that the connection is closed in the body.
    pub fn send_without_end(&self, pieces: &[Piece], out: &mut dyn Write, wait_until: &dyn Fn(f64)) -> IoResult<()> {
        self.send_chunks(pieces, "", out, wait_until)?;
        Err(ErrorKind::ConnectionAborted.into())
    }

    fn send_chunks(&self, pieces: &[Piece], end: &str, out: &mut dyn Write, wait_until: &dyn Fn(f64)) -> IoResult<()> {
        let mut text = self.head("transfer-encoding: chunked");
        for (number, piece) in (1..).zip(pieces) {
            text.push_str(&chunk(&piece.text));
            if number == pieces.len() {
                text.push_str(end);
            }
            wait_until(piece.at_s);
            out.write_all(std::mem::take(&mut text).as_bytes())?;
        }
        Ok(())
    }

    fn head(&self, framing: &str) -> String {
        let reason = if self.status < 300 { "OK" } else { "Error" };
        let mut head = format!("HTTP/1.1 {} {reason}\r\n{framing}\r\n", self.status);
        for (name, value) in &self.headers {
            let _ = write!(head, "{name}: {value}\r\n");
        }
        head + "\r\n"
    }
}

fn chunk(text: &str) -> String {
    // An empty chunk would end the body.
    if text.is_empty() { String::new() } else { format!("{:x}\r\n{text}\r\n", text.len()) }
}
