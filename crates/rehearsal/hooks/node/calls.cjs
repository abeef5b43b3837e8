// One HTTP attempt at a model, from its start to its event.
"use strict";

const { threadId } = require("node:worker_threads");
const { callPath } = require("./call_paths.cjs");
const content = require("./content.cjs");
const endpoints = require("./endpoints.cjs");
const { append, report } = require("./events.cjs");
const flows = require("./flows.cjs");
const replies = require("./replies.cjs");
const steps = require("./steps.cjs");
const stopwatch = require("./stopwatch.cjs");
const tools = require("./tools.cjs");

const IS_REHEARSAL = Boolean(process.env.BROOKS_STAND_IN);

const LIMIT_HEADER = /^(retry-after(-ms)?|(x|anthropic)-ratelimit-[a-z-]+)$/;
// A count, or a duration such as 2m59.5s.
const LIMIT_VALUE = /^[0-9][0-9.hms]{0,19}$/;
const RETRY_HEADERS = ["retry-after", "retry-after-ms", "x-should-retry"];
const TIER = /^[A-Za-z_]{1,30}$/;
const STREAM_TYPE = /^(text\/event-stream|application\/x-ndjson)/;
const LOCAL_HOST = /^(localhost|127\.[0-9.]+|0\.0\.0\.0|\[?::1\]?)$/;

/** @typedef {"error" | "error_cancelled"} Failure */

/** @type {Set<Call>} */
const openCalls = new Set();

/**
 * Runs a part of the recorder. A failure is reported to brooks, and never reaches the program.
 * @template T
 * @param {string} name
 * @param {() => T} action
 * @returns {T | undefined}
 */
function safely(name, action) {
  try {
    return action();
  } catch (error) {
    report("failed", `${error instanceof Error ? error.name : "Error"} in ${name}`);
    return undefined;
  }
}

/**
 * Names the servers for which the period of a rate limit is known.
 * @param {string} host
 * @param {string[]} headerNames
 */
function serverKind(host, headerNames) {
  if (IS_REHEARSAL) return "local";
  if (host.endsWith(".groq.com") || headerNames.some((name) => name.startsWith("x-groq-"))) return "groq";
  if (host.endsWith(".openai.com")) return "openai";
  return LOCAL_HOST.test(host) ? "local" : "other";
}

class Call {
  /** @type {Buffer[]} */
  request = [];
  // The address and the headers hold the credentials of the request.
  address = "";
  /** @type {[string, string][]} */
  headers = [];
  /** @type {Buffer[]} */
  chunks = [];
  /**
   * The seconds after the start at which the headers and each chunk arrived, with the number of bytes of the body.
   * @type {[number, number][]}
   */
  arrivals = [];
  /** @type {number | null} */
  port = null;
  /** @type {number | null} */
  status = null;
  server = "other";
  /** @type {Record<string, string>} */
  limits = {};
  /** @type {Record<string, string>} */
  retryHeaders = {};
  contentType = "";
  location = "";
  method = "POST";
  /**
   * The tool whose reply this is, unless the request turns out to be a model call.
   * @type {string | undefined}
   */
  tool = undefined;
  /**
   * How the stand-in of a rehearsal chose the reply.
   * @type {string | null}
   */
  rehearsed = null;
  /** @type {number | null} */
  standInGroup = null;
  code = callPath();
  agent = steps.agentName();
  /**
   * Undoes the compression of the chunks.
   * @type {(raw: Buffer) => Buffer}
   */
  decode = (raw) => raw;
  // True once the server has ended the body. It stays false if the program stops reading before that.
  hasEnded = false;
  flow = flows.begin();
  clockAtStart = stopwatch.now();
  clockAtFirstChunk = this.clockAtStart;
  clockAtLastChunk = this.clockAtStart;

  /**
   * @param {string} host
   * @param {string} path
   */
  constructor(host, path) {
    this.host = host;
    this.path = path;
    openCalls.add(this);
    replies.prepare();
  }

  restart() {
    this.clockAtStart = stopwatch.now();
  }

  /**
   * @param {number} status
   * @param {[string, unknown][]} headers with names in lower case
   */
  answer(status, headers) {
    this.status = status;
    this.clockAtFirstChunk = this.clockAtLastChunk = stopwatch.now();
    this.noteArrival(0);

    this.server = serverKind(this.host, headers.map(([name]) => name));
    for (const [name, value] of headers) {
      if (LIMIT_HEADER.test(name) && LIMIT_VALUE.test(String(value))) this.limits[name] = String(value);
      if (RETRY_HEADERS.includes(name)) this.retryHeaders[name] = String(value);
      if (name === "content-type") this.contentType = String(value);
      if (name === "location") this.location = String(value);
      if (name === "x-brooks-rehearsed" && IS_REHEARSAL) this.rehearsed = String(value);
      if (name === "x-brooks-group" && IS_REHEARSAL) this.standInGroup = Number(value);
    }
  }

  /** @param {Uint8Array} chunk */
  receive(chunk) {
    // The program may change or detach the original.
    this.chunks.push(Buffer.from(chunk));
    this.clockAtLastChunk = stopwatch.now();
    if (this.chunks.length === 1) this.clockAtFirstChunk = this.clockAtLastChunk;
    this.noteArrival(chunk.length);
  }

  /** @param {number} size */
  noteArrival(size) {
    this.arrivals.push([(this.clockAtLastChunk - this.clockAtStart) / 1000, size]);
  }

  /** Finishes the call at the end of its body. */
  end() {
    this.hasEnded = true;
    this.finish();
  }

  /**
   * Writes the event of the call. Only the first of several attempts to finish it counts.
   * @param {Failure} [failure]
   */
  finish(failure) {
    if (!openCalls.delete(this)) return;
    this.flow.finish();
    safely("write", () => this.write(failure));
    this.request = [];
    this.chunks = [];
  }

  /** @param {Failure} [failure] */
  write(failure) {
    const now = stopwatch.now();
    const body = Buffer.concat(this.request).toString();
    const request = content.parse(body)[0] ?? {};
    const replyBytes = safely("decode", () => this.decode(Buffer.concat(this.chunks))) ?? Buffer.alloc(0);
    const replyBody = replyBytes.toString();
    const reply = new content.Reply(replyBody);

    const model = endpoints.isModelCall(this.method, this.path) && this.modelToRecord(request, reply);
    if (!model) {
      if (this.tool && this.status !== null) this.sendForTool(body, replyBytes);
      return;
    }

    // A program may drop the connection as soon as it has the last event.
    if (reply.isComplete) failure = undefined;
    const hasFailedJustNow = this.status === null || (failure && this.status < 300);
    const end = hasFailedJustNow ? now : this.clockAtLastChunk;
    const tier = reply.tier || request.service_tier || request.serviceTier;
    const asked = new content.Strings();
    asked.addAll(request);
    const call = {
      process: process.pid,
      thread: threadId,
      flow: this.flow.number,
      start: stopwatch.dateOf(this.clockAtStart),
      duration_s: (end - this.clockAtStart) / 1000,
      status: this.outcome(failure, reply.hasError || this.isCutOff(reply)),
      model: Buffer.from(model).toString(),
      response_model: reply.model && Buffer.from(reply.model).toString(),
      is_embedding: endpoints.isEmbedding(this.path),
      usage: reply.usage,
      tier: typeof tier === "string" && TIER.test(tier) ? tier : null,
      server: this.server,
      local_port: LOCAL_HOST.test(this.host) ? this.port : null,
      limits: this.limits,
      rehearsed: this.rehearsed,
      stand_in_group: this.standInGroup,
      site: { code: this.code, shape: steps.shape(model, request), opening: steps.opening(request) },
      agent: this.agent,
      tool: steps.firstTool(request),
      body: content.digest(model + body),
      request: asked.hashes(),
      reply: reply.strings.hashes(),
    };
    append({ call });

    replies.send({
      start: call.start,
      duration_s: call.duration_s,
      status: call.status,
      path: this.path,
      content_type: this.contentType,
      first_byte_s: (this.clockAtFirstChunk - this.clockAtStart) / 1000,
      arrivals: this.arrivals,
      reply_headers: { ...this.limits, ...this.retryHeaders },
      address: this.address,
      code: this.code,
      headers: this.headers,
      request: body,
      reply: replyBody,
    });
  }

  /**
   * @param {string} request
   * @param {Buffer} reply
   */
  sendForTool(request, reply) {
    replies.send({
      tool: this.tool,
      method: this.method,
      address: this.address,
      start: stopwatch.dateOf(this.clockAtStart),
      duration_s: (this.clockAtLastChunk - this.clockAtStart) / 1000,
      status: this.status,
      headers: this.headers,
      request,
      reply_headers: { "content-type": this.contentType || undefined, location: this.location || undefined },
      reply_base64: reply.toString("base64"),
    });
  }

  /**
   * Returns the model of the request, or nothing if the request gets no row.
   * @param {Record<string, any>} request
   * @param {InstanceType<typeof content.Reply>} reply
   */
  modelToRecord(request, reply) {
    const hasUsage = Object.keys(reply.usage).length > 0;
    // A body that is streamed or compressed is unknown, and then only the path and the reply are evidence.
    const isKnown = Object.keys(request).length > 0;
    if (isKnown && !endpoints.hasPrompt(this.path, request) && !(hasUsage && reply.model)) return undefined;
    if (!isKnown && endpoints.isForOtherService(this.path, Buffer.concat(this.request))) return undefined;

    if (request.background === true && this.status === 200 && !hasUsage) {
      // The reply only confirms that the work has been queued.
      report("unrecorded", "background");
      return undefined;
    }
    if (reply.hasAdvisor) report("unrecorded", "advisor");

    const model = request.model || endpoints.modelInPath(this.path) || reply.model;
    if (typeof model === "string") return model;
    report("skipped", "node");
    return undefined;
  }

  /**
   * Returns true if the server has ended a stream before its last event.
   * @param {InstanceType<typeof content.Reply>} reply
   */
  isCutOff(reply) {
    const isStream = STREAM_TYPE.test(this.contentType) || this.path.endsWith(":streamGenerateContent");
    return this.hasEnded && isStream && !reply.hasLastEvent();
  }

  /**
   * @param {Failure | undefined} failure
   * @param {boolean} hasFailedInStream
   */
  outcome(failure, hasFailedInStream) {
    if (this.status === null) return failure ?? "error";
    if (this.status >= 300) return this.status;
    return hasFailedInStream ? "error_in_stream" : (failure ?? this.status);
  }
}

/**
 * Returns a new call if the request goes to a model or a tool.
 * @param {string} method
 * @param {string} server a host, which may have a port
 * @param {string} target the path, with or without a query
 */
function begin(method, server, target) {
  const [path] = target.split(/[?#]/);
  const tool = replies.IS_WANTED ? tools.toolOf(server, path) : undefined;
  if (tool || endpoints.isModelCall(method, path)) {
    return Object.assign(new Call(server.replace(/:\d+$/, ""), path), { method, tool });
  }

  const api = endpoints.unrecordedApi(method, path);
  if (api) report("unrecorded", api);
  else if (replies.IS_WANTED) tools.noteOtherServer(server);
  return undefined;
}

function finishOpenCalls() {
  for (const call of openCalls) call.finish("error_cancelled");
}

module.exports = { IS_REHEARSAL, begin, finishOpenCalls, report, safely };
