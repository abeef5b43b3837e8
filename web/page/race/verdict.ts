// Who won the run that is shown, and whether the other runs agree. Causes come from reruns; see reasons.ts.
import { dollars, duration, percent, plural } from '../format';
import type { Race, RunResult, Team } from './answers';
import { type History, type Snapshot, sum } from './history';
import { LETTERS, hasRoles } from './names';

export interface Verdict {
  /** Undefined for a tie, or if neither team finished. */
  faster: number | undefined;
  /** The team that a remedy should help: the slower one, unless the faster one has lost work. */
  worse?: number;
  sentence: string;
  reason: string;
}

/** The least difference between two shares that is named. */
const NOTABLE = 0.05;

export const timeOf = ({ time }: RunResult): number => time ?? Infinity;

export function verdict(race: Race, histories: History[]): Verdict {
  const { teams, stream } = race;
  const finals = histories.map((history) => history.at(history.team.end));
  const times = race.times.map((time) => time ?? Infinity);
  const faster = race.faster ?? undefined;
  const recorded = teams.findIndex(({ recording }) => recording !== undefined);
  if (recorded >= 0 && teams[1 - recorded]!.setup && times.every(Number.isFinite)) {
    const sentence = `Simulated: ${duration(times[1 - recorded]!)}. Recorded: ${duration(times[recorded]!)}.`;
    return { faster, sentence, reason: 'The simulation only approximates the recorded agents, so part of the difference is its error.' };
  }

  if (faster === undefined) {
    const tie = `A tie: both teams ${stream ? 'answer in' : 'take'} about ${duration(times[0]!)}.`;
    const reasons = finals.map(losses);
    if (teams[0].digest !== undefined && teams[0].digest === teams[1].digest) {
      reasons.unshift('All their figures are the same. “Change” shows the settings of each team.');
    }
    return { faster, sentence: times[0] === Infinity ? 'Neither team finishes this run.' : tie, reason: reasons.join(' ').trim() };
  }

  const slower = 1 - faster;
  const [winner, loser] = [LETTERS[faster]!, LETTERS[slower]!];
  const against = `${duration(times[faster]!)} against ${duration(times[slower]!)}`;
  if (count(finals[faster]!, 'lost') > count(finals[slower]!, 'lost')) {
    return { faster, worse: faster, sentence: `${winner} is faster (${against}), but its result is incomplete.`, reason: losses(finals[faster]!, faster) };
  }

  const sentence =
    times[slower] === Infinity
      ? `${winner} wins: ${loser} ${teams[slower]!.ending === 'stalled' ? 'gets stuck' : 'reaches its limit'} with ${finals[slower]!.done} of ${teams[slower]!.tasks.length} tasks done.`
      : `${winner} wins this run${stream ? ' on mean response time' : ''}: ${against}.`;
  const reasons = [
    stream ? queueing(teams[slower]!, finals[slower]!, loser) : '',
    losses(finals[slower]!, slower),
    errors(finals[faster]!, finals[slower]!, winner),
  ];
  return { faster, worse: slower, sentence, reason: reasons.filter(Boolean).join(' ') };
}

const count = ({ tasks }: Snapshot, wanted: string) => tasks.filter(({ stage }) => stage === wanted).length;

/** Divides the mean response time of a stream. */
function queueing(team: Team, final: Snapshot, letter: string): string {
  const worked = sum(team.steps.filter(({ kind }) => kind === 'Work').map(({ start, end }) => end - start)) / team.tasks.length;
  const queued = (final.response ?? 0) - worked;
  return queued > 0 ? `In ${letter}, a task spent ${duration(queued)} in a queue on average, and ${duration(worked)} being done.` : '';
}

function losses(final: Snapshot, side: number): string {
  const lost = count(final, 'lost');
  return lost > 0 ? `${LETTERS[side]} overwrote ${lost} of its ${final.tasks.length} tasks and never repeated ${lost === 1 ? 'it' : 'them'}.` : '';
}

function errors(winner: Snapshot, loser: Snapshot, letter: string): string {
  const [own, other] = [winner, loser].map(({ tasks }) => tasks.filter(({ stage, isWrong }) => stage === 'done' && isWrong).length);
  return own! > other! ? `But ${letter} has more errors that nobody noticed: ${own} against ${other}.` : '';
}

export function median(times: number[]): number {
  const sorted = times.toSorted((a, b) => (a === b ? 0 : a - b));
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

export function medianTime({ teams }: Race, side: number): number {
  return median(teams[side]!.runs.map(timeOf));
}

/** A team's median time just before a remedy was applied to it. */
export interface BeforeRemedy {
  side: number;
  median: number;
}

/** Compares medians, because the run that plays after a remedy is usually not the one that played before it. */
export function remedyResult(race: Race, before: BeforeRemedy): string {
  const after = medianTime(race, before.side);
  if (!Number.isFinite(before.median) || !Number.isFinite(after)) return '';

  const figure = race.stream ? 'median response time' : 'median time';
  return `With the fix, ${LETTERS[before.side]}’s ${figure} went from ${duration(before.median)} to ${duration(after)}.`;
}

/** Answers "Was that luck?" from all runs. */
export function luck(race: Race): string {
  const { teams, tally, faster } = race;
  const runs = Math.max(...teams.map((team) => team.runs.length));
  if (runs === 0) return 'Each recording is one run, so there is no way to tell.';
  if (!tally) return `A recording is one run. The dots are ${plural(runs, 'simulated run')} of the same work.`;

  const { wins, ties, leader } = tally;
  const qualities = teams.map((team) => sum(team.runs.map(({ quality }) => quality)) / runs) as [number, number];
  const areAllDone = teams.every((team) => team.runs.every(({ time }) => time !== null));
  const quality =
    areAllDone && Math.abs(qualities[0] - qualities[1]) >= NOTABLE
      ? ` On average, ${percent(qualities[0])} of A’s tasks are right in the end, and ${percent(qualities[1])} of B’s.`
      : '';
  const more = hasRoles(race) ? `${quality} ${meanRequest(teams)}` : quality;

  if (wins[0] + wins[1] === 0) return `Neither team was faster in any of ${plural(runs, 'run')}.${more}`;
  const others = `A was faster in ${wins[0]} and B in ${wins[1]}.${more}`;
  const answer = race.is_exception ? 'Yes: this run is an exception.' : 'No.';
  if (tally.is_tied) return `${answer} Of ${plural(runs, 'run')}, ${ties} were ties. ${others}`;
  if (faster === null && ties > 0) return `It may be. Of ${plural(runs, 'run')}, ${ties} ${ties === 1 ? 'was a tie' : 'were ties'}. ${others}`;
  if (faster === null || leader === null) return `It may be. Of ${plural(runs, 'run')}, ${others}`;
  const share = wins[leader] === runs ? `all ${runs}` : `${wins[leader]} of ${runs}`;
  return `${answer} ${LETTERS[leader]} was faster in ${share} runs.${more}`;
}

/** Compares what a request takes in each workflow. */
function meanRequest(teams: Team[]): string {
  const [first, second] = teams.map(({ runs }) => {
    const calls = sum(runs.map((run) => run.calls)) / runs.length;
    const cost = sum(runs.map((run) => run.cost)) / runs.length;
    return `${calls.toFixed(1)} calls${cost > 0 ? ` for ${dollars(cost)}` : ''}`;
  });
  return `On average, A makes ${first}, and B ${second}.`;
}
