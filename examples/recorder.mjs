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

/** Appends every span to a file as it ends. If the application has registered a provider, its spans are recorded too. */
export function record(path = "spans.jsonl") {
  const writer = spanWriter(path);
  // By default a span keeps 128 attributes, and a long chat would lose its tokens.
  const own = new NodeTracerProvider({ spanProcessors: [writer], spanLimits: { attributeCountLimit: Infinity } });
  own.register();

  const registered = trace.getTracerProvider().getDelegate?.();
  if (registered === own) {
    return;
  }

  // Since version 2, the SDK has no public way to add a processor to a provider.
  const processors = registered?._activeSpanProcessor?._spanProcessors;
  if (registered?.addSpanProcessor) {
    registered.addSpanProcessor(writer);
  } else if (Array.isArray(processors)) {
    processors.push(writer);
  } else {
    process.emitWarning(`nothing is recorded: add spanWriter("${path}") to the spanProcessors of your tracer provider`);
  }
}

/** Returns a span processor that appends to a file, for an application that configures its own provider. */
export function spanWriter(path = "spans.jsonl") {
  let hasWarned = false;
  return {
    onStart() {},
    onEnd(span) {
      if (span.droppedAttributesCount > 0 && !hasWarned) {
        hasWarned = true;
        process.emitWarning("a span lost attributes, perhaps its tokens; raise OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT");
      }

      const { name, startTime, endTime, status, attributes } = span;
      const { traceId, spanId } = span.spanContext();
      const parentSpanId = span.parentSpanContext?.spanId ?? span.parentSpanId ?? null;
      const line = JSON.stringify({ traceId, spanId, parentSpanId, name, startTime, endTime, status, attributes });
      appendFileSync(path, line + "\n");
    },
    async forceFlush() {},
    async shutdown() {},
  };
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
