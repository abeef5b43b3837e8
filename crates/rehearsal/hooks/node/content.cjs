// Reduces the bodies of a request and its reply to numbers and salted hashes. content.py gives the same hashes.
"use strict";

const { crc32 } = require("node:zlib");

/** @typedef {Record<string, any>} JsonObject */

// The keys of a reply's text and tool arguments, in the APIs of OpenAI, Anthropic, Gemini and Ollama.
const TEXT_KEYS = new Set(["content", "text", "delta", "arguments", "partial_json", "response"]);
// The keys of tool arguments that are objects. Every string in them is text.
const ARGUMENT_KEYS = new Set(["input", "args", "arguments"]);
const ID_KEYS = new Set([
  "id", "call_id", "tool_call_id", "tool_use_id", "previous_response_id", "previous_interaction_id",
  "previous_message_id",
]);
// Definitions, labels and binary data cannot quote a reply.
const IGNORED_KEYS = new Set([
  "tools", "role", "type", "data", "url", "image_url", "signature", "encrypted_content", "embedding",
]);
const END_OF_STREAM = /\ndata: \[DONE\]|\nevent: (message_stop|response\.completed|interaction\.completed)/;
// Some servers send no event for the end of a stream. One of these then shows that the model has finished.
const END_OF_REPLY = new RegExp(
  '"(finish_reason|finishReason|stop_reason|blockReason)":\\s*"\\w|"done":\\s*true|"completion_tokens"' +
    '|"(message_stop|(response|interaction)\\.(completed|incomplete))"',
);
// Anthropic's counts of the input, which add up to the whole prompt.
const INPUT_KEYS = ["input_tokens", "cache_read_input_tokens", "cache_creation_input_tokens"];
// The only texts that are kept from a usage object. They label the entries of its lists.
const LABELS = new Set(["compaction", "AUDIO", "audio"]);

// A long text is cut to its start and its end, which bounds the time that a call spends here.
const HEAD_CHARACTERS = 16_000;
const TAIL_CHARACTERS = 48_000;
const WORDS_PER_RUN = 5;
// A shorter reply would too often match a request by chance.
const MIN_WORDS = 7;
// Chinese and Japanese have no spaces, so their commas and full stops also end a word.
const WORD = /[a-z0-9\u0080-\u3000\u3003-\uff0b\uff0d-\uffff]+/g;

const SALT = crc32(process.env.BROOKS_RECORD_SALT ?? "");

/**
 * Returns 53 bits.
 * @param {string} text
 */
function digest(text) {
  const bytes = Buffer.from(text);
  return crc32(bytes, SALT) * 2 ** 21 + (crc32(bytes.toReversed(), SALT) >>> 11);
}

/**
 * Hashes about half of the runs of five words: those whose first word has no greater hash than their second. The choice
 * depends only on the run itself, so a text that quotes another has all of its fingerprints.
 * @param {string} text
 */
function fingerprints(text) {
  if (text.length > HEAD_CHARACTERS + TAIL_CHARACTERS) {
    text = `${text.slice(0, HEAD_CHARACTERS)} ${text.slice(-TAIL_CHARACTERS)}`;
  }
  const plain = text.replaceAll("\\n", " ").replace(/[A-Z]+/g, (capitals) => capitals.toLowerCase());
  const words = plain.match(WORD) ?? [];
  if (words.length < MIN_WORDS) return [];

  const codes = words.map((word) => crc32(word, SALT));
  const chosen = [];
  for (let start = 0; start + WORDS_PER_RUN <= codes.length; start++) {
    if (codes[start] <= codes[start + 1]) chosen.push(crc32(words.slice(start, start + WORDS_PER_RUN).join(" "), SALT));
  }
  return chosen;
}

/**
 * Writes each hash as eight bytes.
 * @param {number[]} hashes
 */
function packed(hashes) {
  return Buffer.from(BigUint64Array.from(hashes, BigInt).buffer).toString("base64");
}

/**
 * @param {unknown} value
 * @returns {value is JsonObject}
 */
function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * @param {string} text
 * @returns {unknown}
 */
function parseOrNull(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/**
 * Returns the objects in one JSON document, in server-sent events, or in JSON lines.
 * @param {string} body
 * @returns {JsonObject[]}
 */
function parse(body) {
  const whole = parseOrNull(body);
  if (whole !== null) return [whole].flat().filter(isObject);

  const lines = body.split("\n").map((line) => line.replace(/^data:\s*/, ""));
  return lines.filter((line) => line.startsWith("{")).map(parseOrNull).filter(isObject);
}

/** The texts and the ids in a request or a reply. */
class Strings {
  text = "";
  /** @type {Set<string>} */
  ids = new Set();

  /**
   * Adds every string in a request, or in the arguments of a tool.
   * @param {unknown} value
   */
  addAll(value, key = "") {
    if (isObject(value)) {
      for (const [name, inner] of Object.entries(value)) {
        if (!IGNORED_KEYS.has(name)) this.addAll(inner, name);
      }
    } else if (Array.isArray(value)) {
      for (const inner of value) this.addAll(inner, key);
    } else if (typeof value === "string" && ID_KEYS.has(key)) {
      this.ids.add(value);
    } else if (typeof value === "string") {
      this.text += ` ${value} `;
    }
  }

  /**
   * Adds what the model wrote. The texts of a stream are parts of words, so nothing separates them.
   * @param {JsonObject} part
   */
  addReply(part) {
    for (const [key, value] of Object.entries(part)) {
      if (typeof value === "string") {
        if (TEXT_KEYS.has(key)) this.text += value;
        else if (ID_KEYS.has(key)) this.ids.add(value);
      } else if (isObject(value)) {
        if (ARGUMENT_KEYS.has(key)) this.addAll(value);
        else this.addReply(value);
      } else if (Array.isArray(value) && !IGNORED_KEYS.has(key)) {
        for (const inner of value.filter(isObject)) this.addReply(inner);
      }
    }
  }

  hashes() {
    return { text: packed(fingerprints(this.text)), ids: packed([...this.ids].filter(Boolean).map(digest)) };
  }
}

/**
 * Adds the usage in an event. The counts in a stream are running totals, so the latest is kept.
 * @param {JsonObject} total
 * @param {JsonObject} usage
 */
function mergeCounts(total, usage) {
  // Some servers fill the counts that an event does not repeat with zeros.
  const restatesInput = INPUT_KEYS.some((key) => usage[key]);
  for (const [key, value] of Object.entries(usage)) {
    const isRestatedZero = value === 0 && restatesInput && INPUT_KEYS.includes(key);
    // Even a key without a value tells which provider's convention applies.
    total[key] = value || isRestatedZero ? value : (total[key] ?? value);
  }
}

/**
 * Returns a usage object without any text that could be private.
 * @param {JsonObject} usage
 * @returns {JsonObject}
 */
function onlyCounts(usage) {
  const counts = Object.create(null);
  for (const [key, value] of Object.entries(usage)) {
    if (isObject(value)) counts[key] = onlyCounts(value);
    else if (Array.isArray(value)) counts[key] = value.filter(isObject).map(onlyCounts);
    else if (value === null || Number.isInteger(value) || LABELS.has(value)) counts[key] = value;
  }
  return counts;
}

/** What the events of a reply say about its call. */
class Reply {
  strings = new Strings();
  /** @type {JsonObject} */
  usage = Object.create(null);
  /** @type {unknown} */
  tier = null;
  /** @type {string | null} */
  model = null;
  hasError = false;
  hasAdvisor = false;

  /** @param {string} body */
  constructor(body) {
    this.body = body;
    this.isComplete = END_OF_STREAM.test(body);
    for (const event of parse(body)) {
      // The last event of OpenAI's Responses API repeats the whole reply.
      if (event.type === "response.completed") this.strings = new Strings();
      this.strings.addReply(event);
      this.hasError ||= Boolean(event.error) || event.type === "error" || event.type === "response.failed";

      const parts = [event, event.message, event.response, event.interaction, event.x_groq];
      for (const part of parts.filter(isObject)) this.readBilling(part);
      // Anthropic starts a stream with a provisional count.
      if (event.type === "message_start") delete this.usage.output_tokens;
    }

    this.readIterations();
    this.usage = onlyCounts(this.usage);
  }

  hasLastEvent() {
    return this.isComplete || END_OF_REPLY.test(this.body);
  }

  /** Reads Anthropic's list of the model calls behind a reply. A stream names a fallback model only there. */
  readIterations() {
    for (const { type, model } of [this.usage.iterations].flat().filter(isObject)) {
      this.hasAdvisor ||= type === "advisor_message";
      if (type === "fallback_message" && typeof model === "string") this.model = model;
    }
  }

  /** @param {JsonObject} part */
  readBilling(part) {
    const model = part.model || part.modelVersion;
    if (model && typeof model === "string") this.model = model;
    this.tier = part.service_tier || this.tier;
    this.hasError ||= part.status === "failed";

    const usage = part.usage ?? part.usageMetadata;
    if (isObject(usage)) {
      mergeCounts(this.usage, usage);
      const speed = usage.speed === "fast" ? "fast" : null;
      this.tier = speed || usage.service_tier || usage.serviceTier || usage.trafficType || this.tier;
    } else if ("eval_count" in part || "prompt_eval_count" in part) {
      // Ollama has no usage object.
      mergeCounts(this.usage, { prompt_eval_count: part.prompt_eval_count, eval_count: part.eval_count });
    }
  }
}

module.exports = { Reply, Strings, digest, parse };
