// The headline of a run: the state of a lesson's invariant, or else the verdict of the simulator.
import type { Invariant, Run } from '../answers';
import { plural } from '../format';
import { parse } from '../lesson/command';
import { read } from '../lesson/text';
import type { Session } from '../session';

export interface Headline {
  question: string;
  /** The headline itself, and the reason. */
  advice: string[];
  notes: string[];
  verdict?: 'holds' | 'broken';
}

/** The lessons whose invariant is that the job finishes. In the others, a team that is stuck is still safe. */
const ABOUT_PROGRESS = ['crashes'];

const OTHER_PROTOCOL = 'This run has another protocol than the lesson, so the lesson’s invariant is not checked.';

/** Returns what the simulator needs to judge a run by the invariant of the open lesson, if that has one. */
export function invariantOf({ lesson, catalogue }: Session): Invariant | undefined {
  if (!lesson || read(lesson).invariant === undefined) return undefined;
  const versions = lesson.versions.flatMap(({ command }) => parse(command, catalogue.presets) ?? []);
  return { versions, is_about_progress: ABOUT_PROGRESS.includes(lesson.name) };
}

function moment({ guided: run }: Run): string {
  return run!.events.length > 0 ? `after ${plural(run!.events.length, 'event')}` : 'at the start';
}

function guided(run: Run, invariant = 'No violation so far.', isAboutProgress = false): Headline {
  const { fault, completed, scene } = run;
  const { events, property, can_finish: canFinish } = run.guided!;
  const after = moment(run);
  if (!isAboutProgress && property === 'deadlock' && events.some((name) => name.startsWith('drop'))) {
    const reason = 'Nobody sends a dropped message again, so the job cannot finish. That is a failure of progress, not of safety.';
    return { question: `Safe, but stuck ${after}`, advice: [invariant, reason], notes: [] };
  }
  if (fault) return { question: `Invariant broken ${after}`, advice: [fault], notes: [], verdict: 'broken' };
  if (isAboutProgress && canFinish === false) {
    const advice = ['The job can no longer finish.', 'Events are still possible, but no order of them gets all tasks done.'];
    return { question: `Invariant broken ${after}`, advice, notes: [], verdict: 'broken' };
  }
  if (isAboutProgress && canFinish === null) {
    return { question: `No stall ${after}`, advice: ['There are too many orders of events to tell if the job can still finish.'], notes: [] };
  }
  const ending = scene?.aborted ? ', and all changes are rolled back' : ', and all tasks are done';
  return { question: `Invariant holds ${after}${completed ? ending : ''}`, advice: [invariant], notes: [], verdict: 'holds' };
}

/** The headline of a run in a lesson whose invariant is about another protocol. */
function withoutInvariant(run: Run): Headline {
  const notes = run.remarks ?? [];
  const when = run.guided ? moment(run) : 'in this run';
  if (run.fault) return { question: `Violation ${when}`, advice: [run.fault, OTHER_PROTOCOL], notes, verdict: 'broken' };
  return { question: run.guided ? `Another protocol, ${when}` : `Run ${run.replication + 1} of another protocol`, advice: [...run.advice, OTHER_PROTOCOL], notes };
}

export function headline(run: Run, { lesson, version, experiment, state }: Session): Headline {
  const invariant = lesson && read(lesson).invariant;
  const isAboutProgress = lesson !== undefined && ABOUT_PROGRESS.includes(lesson.name);
  if (run.guided?.property === 'deadlock' && run.has_invariant && version?.kind === 'blocked') {
    const question = `Safe, but stuck after ${plural(run.guided.events.length, 'event')}`;
    return { question, advice: [run.fault ?? '', 'That is a failure of progress, not of safety.'], notes: [] };
  }
  if (run.guided?.search && !run.guided.search.found && state.command) {
    return { question: 'The search finds no counterexample', advice: [run.guided.search.verdict], notes: [] };
  }
  if (invariant && !run.has_invariant) return withoutInvariant(run);
  if (run.guided) return guided(run, invariant, isAboutProgress);

  const notes = run.remarks ?? [];
  const isRepeated = invariant && experiment?.verb === 'run' && run.repeated;
  const fault =
    run.fault ??
    (invariant && run.overwritten ? `${plural(run.overwritten, 'finished edit')} overwritten` : undefined) ??
    (isRepeated ? `${plural(run.repeated!, 'call')} spent on a task that another agent also did` : undefined);
  if (fault) return { question: 'Invariant broken in this run', advice: [fault, ...run.advice], notes, verdict: 'broken' };
  if (isAboutProgress && !run.completed) {
    return { question: 'Invariant broken in this run', advice: run.advice, notes, verdict: 'broken' };
  }
  if (invariant && run.completed) return { question: 'Invariant holds in this run', advice: [invariant, ...run.advice], notes, verdict: 'holds' };

  const advice = run.law ? [...run.advice, run.law] : run.advice;
  return { question: `Run ${run.replication + 1} of ${state.preset || 'your scenario'}`, advice, notes };
}
