// Why one team is slower. The simulator finds that out by rerunning both teams with one agent each, and without each cause.
import { byId, make } from '../dom';
import { duration, plural } from '../format';
import type { Gap, GapPart } from './answers';
import { LETTERS } from './names';

export const MEASURING = 'Rerunning both teams to find out why…';

/** A factor near 1 gets a second decimal, so that a small gap does not read as "1.0 times". */
const rounded = (factor: number): string => factor.toFixed(factor.toFixed(1) === '1.0' ? 2 : 1);

export const times = (factor: number): string => `${rounded(factor)} times`;

/** Plain words for the causes that the simulator names by key. Each takes the letter of the slower team. */
export const CAUSES: Record<string, (letter: string) => string> = {
  batching: (letter) => `${letter} makes more calls for the same tasks`,
  late_claims: (letter) => `${letter}’s agents duplicate each other’s work`,
};

interface Reason {
  part: GapPart;
  /** The size of the teams, if the gap is divided, and how many times as long the slower one takes at that size. */
  size: string;
  factor: number;
  /** Undefined if the part does not widen the gap, or if no rerun found its cause. */
  cause: string | undefined;
}

function reasonsOf({ slower, factor, alone, added }: Gap): Reason[] {
  const reasons: Reason[] = [];
  if (alone) reasons.push({ part: alone, size: 'With one agent each', factor: alone.factor, cause: causeOf(alone, slower) });
  if (added) reasons.push({ part: added, size: alone ? 'As a team' : '', factor, cause: causeOf(added, slower) });
  return reasons;
}

function causeOf({ factor, clear, causes: [first] }: GapPart, slower: number): string | undefined {
  if (!clear || factor < 1 || !first) return undefined;
  return CAUSES[first.cause]?.(LETTERS[slower]!) ?? first.name;
}

function asLong(letter: string, factor: number): string {
  return factor.toFixed(1) === '1.0' ? 'the gap is gone' : `${letter} takes ${times(factor)} as long`;
}

/** Words the reruns behind a reason. Its factors are those of the teams' times, like the figure beside it. */
function evidenceOf({ part, cause }: Reason, { slower, alone }: Gap): string {
  const [own, other] = [LETTERS[slower]!, LETTERS[1 - slower]!];
  const [first] = part.causes;

  if (cause && first?.cause === 'batching' && part === alone) {
    const calls = `${own} makes ${part.calls[0].toFixed(1)} calls, and ${other} ${part.calls[1].toFixed(1)}.`;
    return `${calls} If both may do only one task per call, ${asLong(own, first.factor_without)}.`;
  }
  // One agent has no rivals, so claiming first leaves its part of the gap as it is.
  if (cause && first?.cause === 'late_claims' && part !== alone) {
    return `If agents claim a task before they work on it, ${asLong(own, (alone?.factor ?? 1) * first.factor_without)}.`;
  }
  if (alone && part !== alone && part.clear && part.factor < 1) {
    const change = (index: 0 | 1) => `from ${duration(alone.seconds[index])} to ${duration(part.seconds[index])}`;
    return `More agents suit ${own} better than ${other}: ${own} goes ${change(0)}, and ${other} ${change(1)}.`;
  }
  return part.sentence;
}

/** Sums up the gap for the note at the finish. */
export function summary(gap: Gap | null | undefined): string {
  if (gap === undefined) return MEASURING;
  if (gap === null) return '';

  const average = `On average, ${LETTERS[gap.slower]} takes ${times(gap.factor)} as long.`;
  const causes = reasonsOf(gap).flatMap(({ cause }) => cause ?? []);
  if (causes.length === 0) return average;
  if (causes.length === 1) return `${average} Reason: ${causes[0]}.`;
  return `${average} Reason 1: ${causes[0]}. Reason 2: ${causes[1]}.`;
}

/** Fills the card with the evidence for each reason. With `namesTeamCause` false, the second reason is kept for later. */
export function showReasons(gap: Gap | null | undefined, namesTeamCause: boolean): void {
  const reasons = gap ? reasonsOf(gap) : [];
  byId('why').hidden = reasons.length < 2 && !reasons[0]?.cause;
  if (!gap) return;

  const items = reasons.map((reason) => {
    const { part, size, factor, cause } = reason;
    const isKept = part === gap.added && !namesTeamCause;
    const heading = make('b', {}, [size, isKept ? 'see the next step' : cause].filter(Boolean).join(': '));
    const evidence = make('p', { className: 'faint' }, isKept ? '' : evidenceOf(reason, gap));
    return make('li', {}, make('b', { className: 'factor' }, `${rounded(factor)}x`), make('div', {}, heading, evidence));
  });
  byId('why-title').textContent = `On average, ${LETTERS[gap.slower]} takes ${times(gap.factor)} as long. Why?`;
  byId('why-runs').textContent = `Each figure comes from ${plural(gap.runs, 'run')} of each team, without the unfinished ones.`;
  byId('reasons').replaceChildren(...items);
}
