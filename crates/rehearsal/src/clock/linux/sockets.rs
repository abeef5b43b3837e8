//! Asks the kernel about TCP connections through `sock_diag`. `/proc/net/tcp` cannot tell bytes that are under way from
//! those whose acknowledgement is delayed, which takes 40 ms after almost every call.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Error, Read, Result as IoResult};
use std::net::{Ipv4Addr, TcpListener, TcpStream};

use socket2::{Domain, Protocol, Socket, Type};

// The names and layouts are those of linux/netlink.h, linux/inet_diag.h and linux/tcp.h.
const AF_INET: u8 = 2;
const AF_INET6: u8 = 10;
const AF_NETLINK: i32 = 16;
const IPPROTO_TCP: u8 = 6;
const NETLINK_SOCK_DIAG: i32 = 4;
const NLMSG_DONE: u16 = 3;
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const DUMP_REQUEST: u16 = 0x301;
const INET_DIAG_INFO: u16 = 2;
/// `TCP_ESTABLISHED` and `TCP_SYN_SENT`.
const OPEN_STATES: u32 = 1 << 1 | 1 << 2;
const HEADER_BYTES: usize = 16;
const REQUEST_BYTES: usize = HEADER_BYTES + 56;
const MESSAGE_BYTES: usize = 72;
/// The kernel sends no larger datagram.
const DATAGRAM_BYTES: usize = 1 << 15;
const ANY_PORT: u16 = 0;

/// One end of a connection.
struct End {
    local_port: u16,
    remote_port: u16,
    inode: u64,
    unread: u32,
    written: u64,
    received: u64,
}

/// Returns true if the kernel describes a connection that is made for the purpose.
pub(super) fn are_described() -> bool {
    count_ends_of_new_connection().is_ok_and(|count| count == 1)
}

fn count_ends_of_new_connection() -> IoResult<usize> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = listener.local_addr()?;
    let client = TcpStream::connect(address)?;
    Ok(ends(AF_INET, client.local_addr()?.port(), address.port())?.len())
}

/// Returns the inodes of the program's connections to the stand-in, or `None` if the stand-in has yet to read a byte, or
/// one is under way. Even the loopback device may deliver late.
pub(super) fn settled_connections(port: u16) -> IoResult<Option<BTreeSet<u64>>> {
    let servers = ends(AF_INET, port, ANY_PORT)?;
    let clients = ends(AF_INET, ANY_PORT, port)?;

    let at_server: BTreeMap<_, _> = servers.iter().map(|end| (end.remote_port, (end.received, end.written))).collect();
    let at_client: BTreeMap<_, _> = clients.iter().map(|end| (end.local_port, (end.written, end.received))).collect();
    let is_settled = at_server == at_client && servers.iter().all(|end| end.unread == 0);
    Ok(is_settled.then(|| clients.iter().map(|end| end.inode).collect()))
}

/// Returns the inodes of the connections that involve none of these ports.
pub(super) fn other_connections(ports: &[u16]) -> BTreeSet<u64> {
    // A kernel may lack IPv6.
    let all = [AF_INET, AF_INET6].into_iter().flat_map(|family| ends(family, ANY_PORT, ANY_PORT).unwrap_or_default());
    let others = all.filter(|end| !ports.contains(&end.remote_port) && !ports.contains(&end.local_port));
    others.map(|end| end.inode).collect()
}

fn ends(family: u8, local_port: u16, remote_port: u16) -> IoResult<Vec<End>> {
    let mut kernel = Socket::new(Domain::from(AF_NETLINK), Type::DGRAM, Some(Protocol::from(NETLINK_SOCK_DIAG)))?;
    kernel.send(&request(family, local_port, remote_port))?;

    let mut ends = Vec::new();
    let mut datagram = vec![0; DATAGRAM_BYTES];
    loop {
        let length = kernel.read(&mut datagram)?;
        let has_ended = read_datagram(&datagram[..length], &mut ends);
        if has_ended.ok_or_else(|| Error::other("the kernel does not describe its sockets"))? {
            return Ok(ends);
        }
    }
}

/// Returns an `nlmsghdr` and an `inet_diag_req_v2`.
fn request(family: u8, local_port: u16, remote_port: u16) -> Vec<u8> {
    let mut request = Vec::with_capacity(REQUEST_BYTES);
    request.extend((REQUEST_BYTES as u32).to_ne_bytes());
    request.extend(SOCK_DIAG_BY_FAMILY.to_ne_bytes());
    request.extend(DUMP_REQUEST.to_ne_bytes());
    request.resize(HEADER_BYTES, 0);

    request.extend([family, IPPROTO_TCP, 1 << (INET_DIAG_INFO - 1), 0]);
    request.extend(OPEN_STATES.to_ne_bytes());
    request.extend(local_port.to_be_bytes());
    request.extend(remote_port.to_be_bytes());
    request.resize(REQUEST_BYTES, 0);
    request
}

/// Adds the ends in a datagram, and returns whether it is the last. Returns `None` for an error.
fn read_datagram(mut datagram: &[u8], ends: &mut Vec<End>) -> Option<bool> {
    while !datagram.is_empty() {
        let length = u32::from_ne_bytes(field(datagram, 0)?) as usize;
        let message = datagram.get(HEADER_BYTES..length)?;
        match u16::from_ne_bytes(field(datagram, 4)?) {
            SOCK_DIAG_BY_FAMILY => ends.push(read_end(message)?),
            NLMSG_DONE if field(message, 0)? == [0; 4] => return Some(true),
            _ => return None,
        }
        datagram = datagram.get(length.next_multiple_of(4)..)?;
    }
    Some(false)
}

/// Reads an `inet_diag_msg`, and the `tcp_info` among the attributes that follow it.
fn read_end(message: &[u8]) -> Option<End> {
    let mut attributes = message.get(MESSAGE_BYTES..)?;
    let info = loop {
        let length = usize::from(u16::from_ne_bytes(field(attributes, 0)?));
        let value = attributes.get(4..length)?;
        if u16::from_ne_bytes(field(attributes, 2)?) == INET_DIAG_INFO {
            break value;
        }
        attributes = attributes.get(length.next_multiple_of(4)..)?;
    };

    let unsent = u32::from_ne_bytes(field(info, 144)?);
    let sent = u64::from_ne_bytes(field(info, 200)?);
    let sent_again = u64::from_ne_bytes(field(info, 208)?);
    Some(End {
        local_port: u16::from_be_bytes(field(message, 4)?),
        remote_port: u16::from_be_bytes(field(message, 6)?),
        unread: u32::from_ne_bytes(field(message, 56)?),
        inode: u32::from_ne_bytes(field(message, 68)?).into(),
        written: u64::from(unsent) + sent.saturating_sub(sent_again),
        received: u64::from_ne_bytes(field(info, 128)?),
    })
}

fn field<const BYTES: usize>(bytes: &[u8], start: usize) -> Option<[u8; BYTES]> {
    bytes.get(start..)?.first_chunk().copied()
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::{Ipv4Addr, TcpListener, TcpStream};

    use super::{other_connections, settled_connections};

    #[test]
    fn connection_is_unsettled_until_the_server_has_read_the_request() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = listener.local_addr().unwrap().port();
        let mut client = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).unwrap();
        let (mut server, _) = listener.accept().unwrap();

        client.write_all(b"request").unwrap();
        assert_eq!(settled_connections(port).unwrap(), None);

        server.read_exact(&mut [0; 7]).unwrap();
        let inodes = settled_connections(port).unwrap().unwrap();
        assert_eq!(inodes.len(), 1);
        assert!(other_connections(&[]).is_superset(&inodes));
        assert!(other_connections(&[port]).is_disjoint(&inodes));
    }
}
