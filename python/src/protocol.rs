//! Protocols written in Python. `brooks._host.Host` calls the class; this file carries its values through the library.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use brooks::internal::architecture::{AgentContext, AgentEvent, Hosted, Protocol, ProtocolResult, Registry};
use brooks::internal::engine::Time;
use brooks::internal::team::AgentId;
use brooks::internal::workload::TaskId;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::random::Draws;

/// An immutable Python object, identified by its canonical text.
#[derive(Clone)]
struct Frozen(Arc<(String, Py<PyAny>)>);

impl Frozen {
    fn new(pair: &Bound<'_, PyAny>) -> PyResult<Frozen> {
        Ok(Frozen(Arc::new((pair.get_item(0)?.extract()?, pair.get_item(1)?.unbind()))))
    }

    fn text(&self) -> &str {
        &self.0.0
    }

    fn object(&self) -> &Py<PyAny> {
        &self.0.1
    }
}

impl PartialEq for Frozen {
    fn eq(&self, other: &Frozen) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Frozen {}

impl Hash for Frozen {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.text().hash(hasher);
    }
}

impl fmt::Debug for Frozen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

/// The first violation since the last [`Protocols::raise_failure`], and the exception behind it.
#[derive(Default)]
struct Failure {
    violation: Option<String>,
    cause: Option<PyErr>,
}

/// The protocol classes of a scenario.
pub(crate) struct Protocols {
    pub(crate) classes: Vec<Py<PyAny>>,
    failure: Mutex<Failure>,
}

impl Protocols {
    pub(crate) fn new(classes: Vec<Py<PyAny>>) -> Arc<Protocols> {
        Arc::new(Protocols { classes, failure: Mutex::default() })
    }

    /// Returns a registry with every class under its name.
    pub(crate) fn registry(self: &Arc<Self>, py: Python<'_>) -> PyResult<Registry> {
        let mut registry = Registry::default();
        for (index, class) in self.classes.iter().enumerate() {
            let name: String = class.bind(py).getattr("__name__")?.extract()?;
            let protocols = Arc::clone(self);
            let registered = registry.register(&name, move |parameters| {
                let arguments = (&protocols.classes[index], parameters.take_json());
                let host =
                    Python::attach(|py| py.import("brooks._host")?.call_method1("Host", arguments).map(Bound::unbind))?;
                Ok(Hosted::new(PythonProtocol { host, protocols: Arc::clone(&protocols) }))
            });
            registered.map_err(|error| PyValueError::new_err(error.to_string()))?;
        }
        Ok(registry)
    }

    fn with_failure<R>(&self, access: impl FnOnce(&mut Failure) -> R) -> R {
        access(&mut self.failure.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Raises the recorded violation as a `ProtocolError` and forgets it.
    pub(crate) fn raise_failure(&self, py: Python<'_>) -> PyResult<()> {
        let Failure { violation: Some(violation), cause } = self.with_failure(std::mem::take) else { return Ok(()) };
        let error = PyErr::from_value(py.import("brooks._protocol")?.call_method1("ProtocolError", (violation,))?);
        error.set_cause(py, cause);
        Err(error)
    }

    /// Forgets the recorded violation, but raises a Ctrl-C that occurred inside a handler.
    pub(crate) fn clear_failure(&self, py: Python<'_>) -> PyResult<()> {
        let cause = self.with_failure(std::mem::take).cause;
        cause.filter(|cause| cause.is_instance_of::<pyo3::exceptions::PyKeyboardInterrupt>(py)).map_or(Ok(()), Err)
    }
}

struct PythonProtocol {
    host: Py<PyAny>,
    protocols: Arc<Protocols>,
}

impl PythonProtocol {
    fn call<T>(&self, code: impl FnOnce(&Bound<'_, PyAny>) -> PyResult<T>) -> ProtocolResult<T> {
        Python::attach(|py| {
            let host = self.host.bind(py);
            code(host).map_err(|error| {
                let text = host.call_method1("explain", (error.value(py), error.traceback(py)));
                let text = text.map_or_else(|_| error.to_string(), |text| text.to_string());
                self.protocols.with_failure(|failure| {
                    failure.cause.get_or_insert(error);
                });
                text.into()
            })
        })
    }

    /// Runs a handler with the agent's random numbers, carries out its effects and returns the new state.
    fn run_handler(
        &self,
        cx: &mut AgentContext<'_, Frozen>,
        handler: impl for<'py> FnOnce(&Bound<'py, PyAny>, ContextArguments) -> PyResult<Bound<'py, PyAny>>,
    ) -> ProtocolResult<Frozen> {
        self.call(|host| {
            let draws = Bound::new(host.py(), Draws(cx.random().clone()))?;
            let tasks = cx.tasks().iter().map(|task| task.get()).collect();
            let result = handler(host, (cx.me().get(), cx.agents(), tasks, draws.clone().unbind()));
            // Keep the generator's state even after an exception, which may be due to an outcome that the explorer has
            // yet to choose.
            cx.random().clone_from(&draws.borrow().0);
            apply(&result?, cx)
        })
    }
}

/// The arguments of a `brooks.Context`.
type ContextArguments = (u32, u32, Vec<u32>, Py<Draws>);

/// Carries out the effects in a handler's result and returns the new state.
fn apply(result: &Bound<'_, PyAny>, cx: &mut AgentContext<'_, Frozen>) -> PyResult<Frozen> {
    for effect in result.get_item(1)?.try_iter()? {
        let effect = effect?;
        let number = effect.get_item(1)?;
        let payload = effect.get_item(2)?;
        match effect.get_item(0)?.extract::<String>()?.as_str() {
            "send" => cx.send(AgentId::new(number.extract()?), Frozen::new(&payload)?),
            "broadcast" => cx.broadcast(Frozen::new(&payload)?),
            "timer" => cx.set_timer(Time::from_secs(number.extract()?), Frozen::new(&payload)?),
            "work" => cx.work(TaskId::new(number.extract()?)),
            "lead" => cx.lead(number.extract()?),
            other => return Err(PyValueError::new_err(format!("unknown effect {other}"))),
        }
    }
    Frozen::new(&result.get_item(0)?)
}

impl Protocol for PythonProtocol {
    type State = Frozen;
    type Message = Frozen;

    fn start(&self, cx: &mut AgentContext<'_, Frozen>) -> ProtocolResult<Frozen> {
        self.run_handler(cx, |host, context| host.call_method1("start", (context,)))
    }

    fn on(&self, state: &mut Frozen, event: AgentEvent<Frozen>, cx: &mut AgentContext<'_, Frozen>) -> ProtocolResult {
        let agent = state.object();
        *state = match &event {
            AgentEvent::Message(from, message) => self.run_handler(cx, |host, context| {
                host.call_method1("handle", (agent, context, "on_message", from.get(), message.object()))
            }),
            AgentEvent::Timer(payload) => self.run_handler(cx, |host, context| {
                host.call_method1("handle", (agent, context, "on_timer", payload.object()))
            }),
            AgentEvent::Done(task) => self
                .run_handler(cx, |host, context| host.call_method1("handle", (agent, context, "on_done", task.get()))),
            _ => return Ok(()),
        }?;
        Ok(())
    }

    fn describe_state(&self, state: &Frozen) -> ProtocolResult<Vec<(String, String)>> {
        self.call(|host| host.call_method1("describe", (state.object(),))?.extract())
    }

    fn invariant(&self, states: &[&Frozen]) -> ProtocolResult {
        let agents: Vec<_> = states.iter().map(|state| state.object()).collect();
        self.call(|host| host.call_method1("check", (agents,)).map(drop))
    }

    fn falsify(&self, message: &Frozen) -> ProtocolResult<Frozen> {
        self.call(|host| Frozen::new(&host.call_method1("falsify", (message.object(),))?))
    }

    fn report(&self, violation: &str) {
        self.protocols.with_failure(|failure| {
            failure.violation.get_or_insert_with(|| violation.to_owned());
        });
    }
}
