// The simulator: receives the compiled module first, then one question after the other.
import { type Exports, ask, instantiate } from './boundary';

/** Question, with the parts of a curve that other workers have run. */
export type Asked = { question: object; parts?: Uint8Array[] };

let exports: Promise<Exports> | undefined;

/** The whole percent that the page was told last. A sweep reports far more often. */
let percent = -1;

function progress(share: number): void {
  if (Math.floor(100 * share) !== percent) postMessage(share);
  percent = Math.floor(100 * share);
}

onmessage = async ({ data }: MessageEvent<WebAssembly.Module | Asked>) => {
  if (data instanceof WebAssembly.Module) {
    exports = instantiate(data, progress);
    return;
  }
  percent = -1;
  try {
    const answer = ask(await exports!, data.question, data.parts);
    postMessage(answer, { transfer: [answer.buffer] });
  } catch (error) {
    // A module that has ended in a trap has no defined state: the page starts another worker.
    postMessage(String(error));
  }
};
