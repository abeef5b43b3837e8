//! Storage for a protocol's own types that lasts for one run.

use std::any::Any;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use crate::engine::Stream;

/// One value of each type that a protocol asks for. The explorer's copies of a run share it, so it must only grow.
#[derive(Clone, Default)]
pub(crate) struct ProtocolMemory {
    values: OnceLock<Arc<Mutex<Values>>>,
    /// The source of the handlers' random numbers; `None` in an explored run.
    pub(crate) random: Option<Stream>,
}

type Values = Vec<Box<dyn Any + Send>>;

impl ProtocolMemory {
    pub(crate) fn with<T: Any + Default + Send, R>(&self, access: impl FnOnce(&mut T) -> R) -> R {
        let mut values = self.values.get_or_init(Arc::default).lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(value) = values.iter_mut().find_map(|value| value.downcast_mut()) {
            return access(value);
        }
        let mut value = T::default();
        let result = access(&mut value);
        values.push(Box::new(value));
        result
    }
}
