//! A server on a free port of 127.0.0.1 with a thread for each connection, for the hooks of one run.

use std::io::Result as IoResult;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;

/// The standard library allows 128 waiting connections. Any more would each be delayed by a second.
const BACKLOG: i32 = 4096;
/// The pause after a connection could not be accepted, as when too many files are open.
const PAUSE_AFTER_ERROR: Duration = Duration::from_millis(10);

/// What the handler of a connection knows of its server.
pub struct Session {
    /// Only the program knows this, so a handler ignores a client without it.
    pub secret: String,
    is_over: AtomicBool,
}

impl Session {
    pub fn is_over(&self) -> bool {
        self.is_over.load(Ordering::SeqCst)
    }
}

/// It stops listening when it is dropped.
pub struct LocalServer {
    address: SocketAddr,
    session: Arc<Session>,
    /// It returns the threads of the connections that are still open.
    acceptor: Option<JoinHandle<Vec<JoinHandle<()>>>>,
}

impl LocalServer {
    pub fn start(handle: impl Fn(&TcpStream, &Session) + Send + Sync + 'static) -> IoResult<LocalServer> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        socket2::SockRef::from(&listener).listen(BACKLOG)?;
        let address = listener.local_addr()?;

        let session = Arc::new(Session { secret: random_name() + &random_name(), is_over: AtomicBool::new(false) });
        let shared = Arc::clone(&session);
        let acceptor = Builder::new().spawn(move || accept_all(&listener, &shared, &Arc::new(handle)))?;
        Ok(LocalServer { address, session, acceptor: Some(acceptor) })
    }

    pub fn port(&self) -> u16 {
        self.address.port()
    }

    /// Returns the port and the secret as the hooks read them.
    pub fn variable(&self) -> String {
        format!("{}/{}", self.address.port(), self.session.secret)
    }

    /// Stops listening, and waits for the handlers of all connections that were made before.
    pub fn finish(mut self) {
        for thread in self.stop() {
            let _ = thread.join();
        }
    }

    fn stop(&mut self) -> Vec<JoinHandle<()>> {
        let Some(acceptor) = self.acceptor.take() else { return Vec::new() };
        self.session.is_over.store(true, Ordering::SeqCst);
        // A connection wakes the thread. It has ended already if that is refused.
        let _ = TcpStream::connect(self.address);
        acceptor.join().unwrap_or_default()
    }
}

impl Drop for LocalServer {
    fn drop(&mut self) {
        self.stop();
    }
}

/// Returns 16 unpredictable characters.
///
/// # Panics
/// If the operating system has no random numbers.
pub fn random_name() -> String {
    format!("{:016x}", getrandom::u64().expect("the operating system has random numbers"))
}

fn accept_all<H>(listener: &TcpListener, session: &Arc<Session>, handle: &Arc<H>) -> Vec<JoinHandle<()>>
where
    H: Fn(&TcpStream, &Session) + Send + Sync + 'static,
{
    let mut threads: Vec<JoinHandle<()>> = Vec::new();
    loop {
        // Once the session is over, only the connections that are already waiting are accepted.
        let is_over = session.is_over();
        if is_over && listener.set_nonblocking(true).is_err() {
            return threads;
        }
        match listener.accept() {
            Ok((stream, _)) => {
                // On some systems, a connection inherits the mode of its listener.
                let _ = stream.set_nonblocking(false);
                let handle = Arc::clone(handle);
                let session = Arc::clone(session);
                threads.retain(|thread| !thread.is_finished());
                threads.extend(Builder::new().spawn(move || handle(&stream, &session)));
            }
            Err(_) if is_over => return threads,
            Err(_) => std::thread::sleep(PAUSE_AFTER_ERROR),
        }
    }
}
