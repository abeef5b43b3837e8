// The guided path: five races on the paper's job, each of which adds one idea.
import type { Pair } from '../answers';
import { percent } from '../format';
import type { Gap } from './answers';
import type { Snapshot } from './history';
import type { CountName } from './panel';
import { CAUSES, MEASURING } from './reasons';

/** What a step's conclusion may cite: the final states of A and B, and the reruns once they are measured. */
export interface Evidence {
  a: Snapshot;
  b: Snapshot;
  gap: Gap | null | undefined;
}

export interface Step {
  /** The name in the list of steps. */
  name: string;
  headline: string;
  introduction: string;
  agents?: number;
  /** The settings of team B. The step plays the run that is typical without them, so that nothing else changes. */
  remedy?: Pair[];
  /** True if both teams are the recordings that ship with brooks. */
  isRecorded?: boolean;
  /** Set if the race pauses at the first collision. It goes before the explanation. */
  atCollision?: string;
  /** True if the cause of what the team adds is left for the next step. */
  keepsTeamCause?: boolean;
  counts: CountName[];
  conclusion(evidence: Evidence): string;
  footnote?: string;
}

const MORE_CALLS = CAUSES.batching!('B');
const DUPLICATES = CAUSES.late_claims!('B');

/** Rounds a factor to halves, because its first decimal varies with the seed. */
const roughly = (factor: number) => `about ${Math.round(2 * factor) / 2} times`;

export const STEPS: Step[] = [
  {
    name: 'One agent each',
    headline: 'Should LLM agents pick their own tasks? First, one agent each',
    introduction:
      'Two simulated teams get the same 20 functions to write. A’s agent is handed a list, and B’s agent picks from a board of open tasks. ' +
      'With one agent, nobody gets in anybody’s way. Watch the number of calls to the model.',
    agents: 1,
    counts: ['done', 'calls'],
    conclusion: ({ a, b }) =>
      `Reason 1: ${MORE_CALLS}, here ${b.calls} against ${a.calls}.\n` +
      'Given a list, a model does many tasks in one call; at a board, it mostly takes one. The simulation copies this habit from real models. ' +
      'Each call adds a fixed delay and a test run.',
  },
  {
    name: 'Four agents',
    headline: 'Now four agents in each team',
    introduction:
      'The teams work in rounds: all four agents are called at once, and the next round starts when the slowest has answered. ' +
      'Until then, the others wait. An agent without a task is called too: an idle call.',
    agents: 4,
    keepsTeamCause: true,
    counts: ['done', 'calls', 'waiting'],
    conclusion: ({ gap }) => {
      if (gap === undefined) return MEASURING;
      if (!gap?.alone) return '';
      return (
        `On average, B took ${roughly(gap.alone.factor)} as long as A with one agent, and takes ${roughly(gap.factor)} as long with four. ` +
        'So a team adds a second reason. It is in B’s orange bars.'
      );
    },
  },
  {
    name: 'The first collision',
    headline: 'The same race again: where do the orange bars come from?',
    introduction:
      'An agent claims a task by marking it as taken on the board. In B, that mark only appears with the finished answer. ' +
      'So several agents can pick the same task: a collision.',
    agents: 4,
    atCollision: `Reason 2: ${DUPLICATES}.`,
    counts: ['done', 'calls', 'wasted'],
    conclusion: ({ a, b }) => `Reason 2: ${DUPLICATES}. In this run, B wasted ${percent(b.wasted)} of its work, and A ${percent(a.wasted)}.`,
  },
  {
    name: 'The remedy',
    headline: 'The remedy: claim a task before working on it',
    introduction:
      'Now each of B’s agents marks its task as taken before it starts. Does B catch up? ' +
      'This is the same run as before, with the same luck, so A’s time stays as it was.',
    agents: 4,
    remedy: [['architecture.self_claim.claims', 'at_decision']],
    counts: ['done', 'calls'],
    conclusion: ({ a, b }) => `Reason 2 is gone: no work is duplicated.\nReason 1 remains: ${MORE_CALLS}, here ${b.calls} against ${a.calls}.`,
  },
  {
    name: 'The recorded runs',
    headline: 'The same job, done by real agents',
    introduction:
      'These are recordings from the paper “Language Model Teams as Distributed Systems”, with three GPT-5.2 agents in each team. ' +
      'The tasks of a call are inferred from the files that it wrote. A call is blue if it was credited with any of them, even if it repeats others.',
    isRecorded: true,
    counts: ['done', 'calls', 'wasted'],
    conclusion: ({ a, b }) =>
      `Reason 1 shows here too: ${MORE_CALLS}, ${b.calls} against ${a.calls}.\n` +
      `So does reason 2: ${DUPLICATES}. B wasted ${percent(b.wasted)} of its work, and A ${percent(a.wasted)}.`,
    // A test compares these ranges with `brooks sweep paper`.
    footnote:
      'These are two runs of many. The paper also tried other models and team sizes: ' +
      'B takes 1.7 to 3.3 times as long as A with one agent, and 2.1 to 8.1 times with four.',
  },
];

/** Returns the step with this number, counted from 1. */
export const stepOf = (number: number | undefined): Step | undefined => STEPS[(number ?? 0) - 1];

export const linkOfStep = (number: number, run?: number): string => `#view=race&step=${number}${run === undefined ? '' : `&run=${run}`}`;
