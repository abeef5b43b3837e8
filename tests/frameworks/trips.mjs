// The application of trips.py in the Vercel AI SDK. check.py copies it and the recorder to the installed packages.

import { writeFileSync } from "node:fs";
import { createOpenAI } from "@ai-sdk/openai";
import { OpenTelemetry } from "@ai-sdk/otel";
import { generateText, jsonSchema, registerTelemetry, stepCountIs, tool } from "ai";
import { record, request, step } from "./recorder.mjs";

record("spans.jsonl");
registerTelemetry(new OpenTelemetry());

const model = createOpenAI({ baseURL: process.env.OPENAI_BASE_URL })("gpt-4.1");
const search = tool({ inputSchema: jsonSchema({ type: "object" }), execute: async () => "three offers" });

function ask(name, prompt, tools) {
  return step(name, () => generateText({ model, prompt, tools, stopWhen: stepCountIs(3) }));
}

async function serve(prompt) {
  const start = performance.now();
  await ask("planner", prompt);
  await Promise.all([ask("flights", prompt, { search }), ask("hotels", prompt, { search })]);
  await ask("writer", prompt);
  return (performance.now() - start) / 1000;
}

const seconds = [];
for (const number of [0, 1, 2]) {
  seconds.push(await request(() => serve(`Plan trip ${number}.`)));
}
writeFileSync("seconds.json", JSON.stringify(seconds));
