//! Kinds of spans, and the words that each dialect uses for them.

/// Meaning of a span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::trace) enum SpanKind {
    /// A model call.
    Call,
    /// A model call that plans.
    Plan,
    /// A tool call.
    Tool,
    /// A retriever, a reranker, a memory operation, or a span that merely names a tool. It becomes a tool unless it is
    /// inside one.
    Lookup,
    /// A call of an embedding model, which becomes a tool in the same way.
    Embedding,
    /// The lifetime of an agent.
    Agent,
    /// The lifetime of a team.
    Workflow,
    /// A wait for a person, a lock, a queue or an agent. Exported steps that fit no other kind get this kind too.
    Wait,
    /// Anything that is not a step, such as a request or a wrapper.
    #[default]
    Other,
}

impl SpanKind {
    /// Parses the word of any dialect. Returns `None` if the word leaves the kind open.
    pub(in crate::trace) fn from_word(word: &str) -> Option<SpanKind> {
        Some(match word.to_ascii_lowercase().as_str() {
            "chat"
            | "text_completion"
            | "generate_content"
            | "llm"
            | "chat_model"
            | "generation"
            | "completion"
            | "call_llm"
            | "llm_call"
            | "llm_generation"
            | "model_generation"
            | "model_call"
            | "chat_completion"
            | "inference"
            | "inference.framework"
            | "inference.modelapi"
            | "ai.generatetext"
            | "ai.streamtext"
            | "ai.generateobject"
            | "ai.streamobject"
            | "ai.generatetext.dogenerate"
            | "ai.streamtext.dostream"
            | "ai.generateobject.dogenerate"
            | "ai.streamobject.dostream" => SpanKind::Call,
            "plan" => SpanKind::Plan,
            "execute_tool"
            | "tool"
            | "tool_call"
            | "tool_use"
            | "tool_execution"
            | "mcp_tool_call"
            | "ai.toolcall"
            | "agentic.tool.invocation"
            | "agentic.mcp.invocation" => SpanKind::Tool,
            "invoke_agent" | "agent" | "agent_run" | "agentic.invocation" => SpanKind::Agent,
            "invoke_workflow" | "workflow" | "workflow_run" => SpanKind::Workflow,
            "x.human_wait" | "x.lock_wait" | "x.queue_wait" | "x.agent_wait" => SpanKind::Wait,
            "retriever" | "retrieval" | "reranker" | "rerank" | "search_memory" | "create_memory" | "update_memory"
            | "upsert_memory" | "delete_memory" => SpanKind::Lookup,
            "embedding" | "embeddings" | "embedding.modelapi" | "ai.embed" | "ai.embedmany" => SpanKind::Embedding,
            // `fetch_response` returns an earlier reply again, with the token counts of that call.
            "chain" | "task" | "guardrail" | "evaluator" | "prompt" | "parser" | "create_agent" | "fetch_response" => {
                SpanKind::Other
            }
            _ => return None,
        })
    }

    /// Returns true for calls and tools.
    pub(super) fn is_work(self) -> bool {
        self.is_call() || self == SpanKind::Tool
    }

    /// Returns true for model calls.
    pub(super) fn is_call(self) -> bool {
        matches!(self, SpanKind::Call | SpanKind::Plan)
    }
}
