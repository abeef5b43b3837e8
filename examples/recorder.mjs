// Records an application for brooks. Copy this file; it needs `npm install @opentelemetry/api @opentelemetry/sdk-trace-node`.
//
//     import { record, request, step } from "./recorder.mjs";
//     import { OpenTelemetry } from "@ai-sdk/otel";
//     import { generateText, registerTelemetry } from "ai";
//
//     record("spans.jsonl");                              // once, at the start
//     registerTelemetry(new OpenTelemetry());
//     await request(async () => {                         // around each request
//       await step("planner", () => generateText(...));   // names the calls inside
//     });
//
// Before AI SDK 7, pass `experimental_telemetry: { isEnabled: true }` to each call instead of registering.
// Then run `brooks sweep spans.jsonl`. Spans are appended to the file, and can include prompts and replies.

import { appendFileSync } from "node:fs";
import { SpanStatusCode, trace } from "@opentelemetry/api";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";

/** Appends every span to a file as it ends. */
export function record(path = "spans.jsonl") {
  const writer = {
    onStart() {},
    onEnd(span) {
      const { name, startTime, endTime, status, attributes } = span;
      const { traceId, spanId } = span.spanContext();
      const parentSpanId = span.parentSpanContext?.spanId ?? null;
      const line = JSON.stringify({ traceId, spanId, parentSpanId, name, startTime, endTime, status, attributes });
      appendFileSync(path, line + "\n");
    },
    async forceFlush() {},
    async shutdown() {},
  };
  new NodeTracerProvider({ spanProcessors: [writer] }).register();
}

/** Makes one request of everything that `work` does, and returns its result. */
export function request(work) {
  return inSpan("request", { root: true }, work);
}

/** Names the model calls that `work` makes, and returns its result. */
export function step(name, work) {
  return inSpan(name, { attributes: { "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name } }, work);
}

function inSpan(name, options, work) {
  return trace.getTracer("recorder").startActiveSpan(name, options, async (span) => {
    try {
      return await work();
    } catch (error) {
      span.setStatus({ code: SpanStatusCode.ERROR });
      throw error;
    } finally {
      span.end();
    }
  });
}
