// Decides which requests are model calls. endpoints.py does the same for Python.
"use strict";

const { parse } = require("./content.cjs");

const ENDPOINT = new RegExp(
  "(/completions|/responses|/messages|/embeddings|/api/(chat|generate|embed)|/v1\\w*(/projects/.*)?/interactions" +
    "|:(streamG|g)enerateContent|(?<!/count-tokens):(streamR|r)awPredict|:embedContent|:batchEmbedContents)/?$",
);
const EMBEDDING_ENDPOINT = /(\/embeddings|\/embed|[eE]mbedContents?)\/?$/;
const MESSAGES_ENDPOINT = /\/messages\/?$/;
// Google and Azure name the model in the path. No other service has these paths.
const MODEL_IN_PATH = /\/models\/([^/:]+):\w+$|\/deployments\/([^/:]+)\/(?:(?:chat\/)?completions|embeddings)\/?$/;
// A request to a model has one of these.
const PROMPT_KEYS = [
  "messages", "prompt", "input", "previous_response_id", "conversation", "contents", "content", "requests",
];

const BATCH_ENDPOINT = new RegExp(
  "(/(v1|openai)/(messages/)?batches|/v1/batch/jobs|/batchPredictionJobs" +
    "|:batchGenerateContent|:asyncBatchEmbedContent)/?$",
);
const OTHER_ENDPOINT = /(\/responses\/compact|\/v1\/(decisions|images\/\w+|audio\/\w+)|\/models\/[^/]+:predict)\/?$/;
// These paths accept a GET only to open a WebSocket.
const WEBSOCKET_ENDPOINT = /(\/(v1|openai)\/(realtime|responses)|BidiGenerate\w+)\/?$/;

/**
 * Decides both what may be recorded and what a rehearsal redirects.
 * @param {string} method
 * @param {string} path without a query or a fragment
 */
function isModelCall(method, path) {
  return method.toUpperCase() === "POST" && ENDPOINT.test(path);
}

/** @param {string} path */
function isEmbedding(path) {
  return EMBEDDING_ENDPOINT.test(path);
}

/**
 * Names the way of using a model that this request starts, if it is one that cannot be recorded.
 * @param {string} method
 * @param {string} path
 */
function unrecordedApi(method, path) {
  if (method.toUpperCase() === "POST" && BATCH_ENDPOINT.test(path)) return "batch";
  if (method.toUpperCase() === "POST" && OTHER_ENDPOINT.test(path)) return "other";
  if (method.toUpperCase() === "GET" && WEBSOCKET_ENDPOINT.test(path)) return "websocket";
  return undefined;
}

/** @param {string} path */
function modelInPath(path) {
  const found = path.match(MODEL_IN_PATH);
  return found?.[1] ?? found?.[2];
}

/**
 * Returns true if a request has the shape of one to a model. Other services have the same paths.
 * @param {string} path
 * @param {Record<string, unknown>} request
 */
function hasPrompt(path, request) {
  if (!MESSAGES_ENDPOINT.test(path)) return PROMPT_KEYS.some((key) => key in request);
  // Chat services also take a list of messages.
  return Array.isArray(request.messages) && ("model" in request || "max_tokens" in request);
}

/**
 * Returns true if the body shows that a request is for a tool, such as an MCP server, a chat or a mail service. A body
 * that is streamed or compressed shows nothing.
 * @param {string} path
 * @param {unknown} body
 */
function isForOtherService(path, body) {
  const kind = Object(body)[Symbol.toStringTag];
  if (kind === "FormData" || kind === "URLSearchParams") return true;

  const isBytes = body instanceof ArrayBuffer || body instanceof Uint8Array;
  const text = isBytes ? new TextDecoder().decode(body) : body;
  if (typeof text !== "string" || text === "") return false;
  // Compressed data is not valid UTF-8. A multipart form may hold a binary file.
  if (!/^\s*[{[]/.test(text)) return text.startsWith("--") || !text.includes("\ufffd");
  if (text.includes('"model"') && !MESSAGES_ENDPOINT.test(path)) return false;
  return parse(text).some((request) => !hasPrompt(path, request));
}

module.exports = { hasPrompt, isEmbedding, isForOtherService, isModelCall, modelInPath, unrecordedApi };
