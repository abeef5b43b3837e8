// The progress of a long sweep, and the button that stops it.
import type { Answer, Question } from '../answers';
import { byId } from '../dom';
import { showErrors } from '../results';
import type { Simulator } from '../simulator';

/** Milliseconds before the progress appears. Most answers come sooner. */
const DELAY = 600;

export const STOPPED = 'Stopped. Change the input to start again.';

const bar = byId<HTMLProgressElement>('progress-bar');

function show(share: number): void {
  const hasAllRuns = share >= 1;
  // A bar without a value only shows that the work goes on.
  if (hasAllRuns) bar.removeAttribute('value');
  else bar.value = share;
  byId('progress-text').textContent = hasAllRuns ? 'Refining the advice…' : `Simulating: ${Math.floor(100 * share)} %`;
}

/** The number of the last question, which alone may use the bar. */
let latest = 0;

/** Asks a question, and shows its progress while it is current. Undefined if it was stopped. */
export async function askWithProgress<Result>(
  simulator: Simulator,
  question: Question,
  files: Uint8Array[],
  isCurrent: () => boolean,
): Promise<Answer<Result> | undefined> {
  const number = ++latest;
  bar.removeAttribute('value');
  byId('progress-text').textContent = 'Simulating…';
  byId('progress-stop').onclick = () => {
    simulator.stop();
    showErrors([{ line: null, text: STOPPED }], undefined, byId('error-slot'));
  };
  const timer = setTimeout(() => isCurrent() && (byId('progress').hidden = false), DELAY);

  const answer = await simulator.ask<Result>(question, false, files, (share) => isCurrent() && show(share));
  clearTimeout(timer);
  if (number === latest) byId('progress').hidden = true;
  return answer;
}
