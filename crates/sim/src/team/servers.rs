//! Model servers that calls share.

use crate::scaling::shared_server::SharedServer;

/// An entry of `servers`.
#[derive(Clone, Debug, PartialEq)]
pub struct ServerSpec {
    /// The name of the profile whose calls this server takes. In a workflow, it is the name of a model instead. With
    /// `None`, the server takes all calls for which no other server is named.
    pub model: Option<String>,
    /// How the server performs under load.
    pub server: SharedServer,
}

impl ServerSpec {
    /// Returns the index of the server that takes the calls of a model.
    pub fn serving(servers: &[ServerSpec], model: Option<&str>) -> Option<usize> {
        let position_of = |name: Option<&str>| servers.iter().position(|server| server.model.as_deref() == name);
        position_of(model).or_else(|| position_of(None))
    }
}
