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
const INET_DIAG_REQ_BYTECODE: u16 = 1;
const INET_DIAG_BC_JMP: u8 = 1;
const INET_DIAG_BC_S_EQ: u8 = 11;
const INET_DIAG_BC_D_EQ: u8 = 12;
/// `TCP_ESTABLISHED` and `TCP_SYN_SENT`.
const OPEN_STATES: u32 = 1 << 1 | 1 << 2;
const HEADER_BYTES: usize = 16;
const REQUEST_BYTES: usize = HEADER_BYTES + 56;
const MESSAGE_BYTES: usize = 72;
/// The kernel sends no larger datagram.
const DATAGRAM_BYTES: usize = 1 << 15;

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
    count_ends_of_new_connection().is_ok_and(|count| count >= 1)
}

fn count_ends_of_new_connection() -> IoResult<usize> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = listener.local_addr()?;
    let _client = TcpStream::connect(address)?;
    Ok(ends(AF_INET, Some(address.port()))?.len())
}

/// Returns the inodes of the program's connections to the stand-in, or `None` if the stand-in has yet to read a byte, or
/// one is under way. Even the loopback device may deliver late.
pub(super) fn settled_connections(port: u16) -> IoResult<Option<BTreeSet<u64>>> {
    let (servers, clients): (Vec<End>, _) =
        ends(AF_INET, Some(port))?.into_iter().partition(|end| end.local_port == port);

    let at_server: BTreeMap<_, _> = servers.iter().map(|end| (end.remote_port, (end.received, end.written))).collect();
    let at_client: BTreeMap<_, _> = clients.iter().map(|end| (end.local_port, (end.written, end.received))).collect();
    let is_settled = at_server == at_client && servers.iter().all(|end| end.unread == 0);
    Ok(is_settled.then(|| clients.iter().map(|end| end.inode).collect()))
}

/// Returns the inodes of the connections that involve none of these ports.
pub(super) fn other_connections(ports: &[u16]) -> BTreeSet<u64> {
    // A kernel may lack IPv6.
    let all = [AF_INET, AF_INET6].into_iter().flat_map(|family| ends(family, None).unwrap_or_default());
    let others = all.filter(|end| !ports.contains(&end.remote_port) && !ports.contains(&end.local_port));
    others.map(|end| end.inode).collect()
}

/// Returns both ends of all connections, or of those with this port. The kernel walks its whole table for each request.
fn ends(family: u8, port: Option<u16>) -> IoResult<Vec<End>> {
    let mut kernel = Socket::new(Domain::from(AF_NETLINK), Type::DGRAM, Some(Protocol::from(NETLINK_SOCK_DIAG)))?;
    kernel.send(&request(family, port))?;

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

/// Returns an `nlmsghdr`, an `inet_diag_req_v2` and the filter.
fn request(family: u8, port: Option<u16>) -> Vec<u8> {
    let filter = port.map_or_default(port_filter);
    let mut request = Vec::with_capacity(REQUEST_BYTES + filter.len());
    request.extend(((REQUEST_BYTES + filter.len()) as u32).to_ne_bytes());
    request.extend(SOCK_DIAG_BY_FAMILY.to_ne_bytes());
    request.extend(DUMP_REQUEST.to_ne_bytes());
    request.resize(HEADER_BYTES, 0);

    request.extend([family, IPPROTO_TCP, 1 << (INET_DIAG_INFO - 1), 0]);
    request.extend(OPEN_STATES.to_ne_bytes());
    request.resize(REQUEST_BYTES, 0);
    request.extend(filter);
    request
}

/// Returns the attribute with a program that accepts a socket if either of its ports is this one.
///
/// Each `inet_diag_bc_op` has a code, and the bytes to skip if it is true or false. A comparison is followed by its
/// operand. The program accepts by reaching its end, and rejects by skipping beyond it.
fn port_filter(port: u16) -> Vec<u8> {
    let operations =
        [(INET_DIAG_BC_S_EQ, 8, 12), (0, 0, port), (INET_DIAG_BC_JMP, 4, 12), (INET_DIAG_BC_D_EQ, 8, 12), (0, 0, port)];
    let mut attribute = Vec::new();
    attribute.extend((4 + 4 * operations.len() as u16).to_ne_bytes());
    attribute.extend(INET_DIAG_REQ_BYTECODE.to_ne_bytes());
    for (code, if_true, if_false) in operations {
        attribute.extend([code, if_true]);
        attribute.extend(u16::to_ne_bytes(if_false));
    }
    attribute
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

/// This runs ten times for each socket before each event, and the slice methods are slow in an unoptimised build.
fn field<const BYTES: usize>(bytes: &[u8], start: usize) -> Option<[u8; BYTES]> {
    if start + BYTES > bytes.len() {
        return None;
    }
    let mut value = [0; BYTES];
    let mut position = 0;
    while position < BYTES {
        value[position] = bytes[start + position];
        position += 1;
    }
    Some(value)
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
