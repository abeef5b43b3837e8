import type { Answer, Question } from './answers';
import type { Asked } from './worker';
import SimulatorWorker from './worker?worker&inline';
import moduleUrl from './brooks.wasm?url';

/** Returns the compiled module: from the page itself if it is one file, else from beside it. */
async function load(): Promise<WebAssembly.Module> {
  const embedded = document.getElementById('module')?.textContent;
  if (!embedded) {
    const response = await fetch(moduleUrl);
    if (!response.ok) throw new Error(`${moduleUrl}: ${response.status}`);
    return WebAssembly.compile(await response.arrayBuffer());
  }

  // `Uint8Array.from` iterates over the characters, which is slow enough for megabytes to delay the start.
  const text = atob(embedded);
  const packed = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) packed[index] = text.charCodeAt(index);

  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return WebAssembly.compile(await new Response(stream).arrayBuffer());
}

/** Number of workers: more than this gain little, and each has a simulator of its own. */
const WORKERS = Math.min(navigator.hardwareConcurrency || 1, 8);

/** Receives the share of a sweep's runs that has finished. */
type Progress = (share: number) => void;

/** Simulator in workers, which answers one question at a time and can be stopped. */
export class Simulator {
  private workers: Worker[] = [];
  /** Ends the current question; none if the simulator is free. */
  private settle: ((answer: Uint8Array | undefined) => void) | undefined;
  private current: Promise<Uint8Array | undefined> = Promise.resolve(undefined);

  constructor(private readonly module = load()) {}

  /** Returns a simulator with workers of its own, which shares the compiled module. */
  sibling(): Simulator {
    return new Simulator(this.module);
  }

  /** Asks a question. All workers share the points of a long curve. Undefined if it was stopped. */
  async ask<Result>(question: Question, isLong = false, files: Uint8Array[] = [], progress?: Progress): Promise<Answer<Result> | undefined> {
    const module = await this.module;
    while (this.settle) await this.current;
    this.current = new Promise((settle, fail) => {
      this.settle = settle;
      this.answer(module, question, isLong ? WORKERS : 1, files, progress).then(settle, fail);
    });
    try {
      const answer = await this.current;
      return answer && JSON.parse(new TextDecoder().decode(answer));
    } catch (error) {
      this.end();
      const text = `the simulator ended unexpectedly (${error}); please report this scenario`;
      return { errors: [{ line: null, text }] } as Answer<Result>;
    } finally {
      this.settle = undefined;
    }
  }

  /** Waits until the current question is answered, but not longer than this. */
  async free(milliseconds: number): Promise<void> {
    const timer = setTimeout(() => this.stop(), milliseconds);
    await this.current.catch(() => undefined);
    clearTimeout(timer);
  }

  /** Gives up the current question. */
  stop(): void {
    if (!this.settle) return;
    this.end();
    this.settle(undefined);
  }

  /** Lets so many workers run a part of the points each, and the first of them answer. */
  private async answer(module: WebAssembly.Module, question: Question, count: number, files: Uint8Array[], progress?: Progress): Promise<Uint8Array> {
    while (this.workers.length < count) this.workers.push(start(module));
    const workers = this.workers.slice(0, count);
    const part = (worker: Worker, number: number) => send(worker, { question: { ...question, part: [number, count] } });
    const parts = count > 1 ? await Promise.all(workers.map(part)) : files;
    return send(workers[0]!, { question, parts }, progress);
  }

  private end(): void {
    this.workers.forEach((worker) => worker.terminate());
    this.workers = [];
  }
}

function start(module: WebAssembly.Module): Worker {
  const worker = new SimulatorWorker();
  worker.postMessage(module);
  return worker;
}

/** Sends a question to a worker; fails if the module ends in a trap. */
function send(worker: Worker, asked: Asked, progress?: Progress): Promise<Uint8Array> {
  return new Promise((settle, fail) => {
    worker.onmessage = ({ data }: MessageEvent<Uint8Array | string | number>) => {
      if (typeof data === 'number') progress?.(data);
      else if (typeof data === 'string') fail(data);
      else settle(data);
    };
    worker.postMessage(asked);
  });
}
