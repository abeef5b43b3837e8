//! Hints that tell the user which line of code would complete a recording.

/// What to do instead of describing a log that brooks cannot read, or may have misread.
pub const RECORDER: &str = "To avoid guessing, let brooks log a Python or Node program: brooks record -- python job.py";

/// How to record model calls.
pub(super) const MODEL_CALLS: &str = "spans of the model's client: for OpenAI's, `pip install openinference-instrumentation-openai` \
    and add `OpenAIInstrumentor().instrument()`, as examples/recorder.py does";

/// How to put one span around each request.
pub(super) const REQUEST_SPAN: &str = "`with tracer.start_as_current_span(\"request\"):`, or `with recorder.request():` from \
    examples/recorder.py";

/// What to do about the console output of OpenTelemetry for Node.
pub(super) const NODE_CONSOLE: &str = "this is the output of Node's ConsoleSpanExporter, which is not JSON; copy \
    examples/recorder.mjs and call `record(\"spans.jsonl\")` instead";
