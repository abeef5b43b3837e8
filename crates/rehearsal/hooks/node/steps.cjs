// Reduces a request to the salted hashes by which brooks groups calls into steps. steps.py does the same for Python.
"use strict";

const { Strings, digest } = require("./content.cjs");

const SYSTEM_KEYS = ["system", "instructions", "systemInstruction", "system_instruction"];
// The keys that hold tools or the schema of a reply.
const SHAPE_KEYS = ["tools", "functions", "response_format", "text", "format", "output_config", "generationConfig"];
const OPENING_WORDS = 12;
const OPENING_CHARACTERS = 2000;
// Shorter words are mostly grammar.
const LONG_WORD = /\p{L}{4,}/gu;

/**
 * Returns the names of the tools and of the fields in a definition.
 * @param {any} value
 * @returns {string[]}
 */
function namesIn(value) {
  if (!value || typeof value !== "object") return [];
  const name = typeof value.name === "string" ? [value.name] : [];
  return [...name, ...Object.keys(value.properties ?? {}), ...Object.values(value).flatMap(namesIn)];
}

/**
 * @param {string} model
 * @param {Record<string, any>} request
 */
function shape(model, request) {
  const names = namesIn(SHAPE_KEYS.map((key) => request[key])).map((name) => name.replace(/\d+/g, "#"));
  return digest(JSON.stringify([model, [...new Set(names)].sort()]));
}

/**
 * Hashes the first long words of the system prompt.
 * @param {Record<string, any>} request
 */
function opening(request) {
  const system = new Strings();
  system.addAll(SYSTEM_KEYS.map((key) => request[key]));
  const messages = request.messages ?? request.input;
  for (const message of Array.isArray(messages) ? messages : []) {
    if (message?.role === "system" || message?.role === "developer") system.addAll(message.content);
  }

  const words = system.text.slice(0, OPENING_CHARACTERS).toLowerCase().match(LONG_WORD) ?? [];
  return [...new Set(words.slice(0, OPENING_WORDS))].sort().map((word) => digest(word));
}

/**
 * Returns the first name of a tool, a schema or a field.
 * @param {Record<string, any>} request
 */
function firstTool(request) {
  const [name] = namesIn(SHAPE_KEYS.map((key) => request[key]));
  return name && Buffer.from(name).toString();
}

/** Returns the name of the running agent or node of LangGraph. */
function agentName() {
  const run = Reflect.get(globalThis, Symbol.for("ls:tracing_async_local_storage"))?.getStore?.();
  const metadata = run?.extra?.[Symbol.for("lc:child_config")]?.metadata;
  const name = metadata?.lc_agent_name ?? metadata?.langgraph_node;
  return typeof name === "string" ? Buffer.from(name).toString() : undefined;
}

module.exports = { agentName, firstTool, opening, shape };
