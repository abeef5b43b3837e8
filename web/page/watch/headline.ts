// The headline of a run: the state of a lesson's invariant, or else the verdict of the simulator.
import type { Run } from '../answers';
import { plural } from '../format';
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

function guided({ fault, completed, scene, guided: run }: Run, invariant = 'No violation so far.'): Headline {
  const { events, property } = run!;
  const after = events.length > 0 ? `after ${plural(events.length, 'event')}` : 'at the start';
  if (property === 'deadlock' && events.some((name) => name.startsWith('drop'))) {
    const reason = 'Nobody sends a dropped message again, so the job cannot finish. That is a failure of progress, not of safety.';
    return { question: `Safe, but stuck ${after}`, advice: [invariant, reason], notes: [] };
  }
  if (fault) return { question: `Invariant broken ${after}`, advice: [fault], notes: [], verdict: 'broken' };
  const ending = scene?.aborted ? ', and all changes are rolled back' : ', and all tasks are done';
  return { question: `Invariant holds ${after}${completed ? ending : ''}`, advice: [invariant], notes: [], verdict: 'holds' };
}

export function headline(run: Run, { lesson, version, experiment, state }: Session): Headline {
  const invariant = lesson && read(lesson).invariant;
  if (run.guided?.property === 'deadlock' && version?.kind === 'blocked') {
    const question = `Safe, but stuck after ${plural(run.guided.events.length, 'event')}`;
    return { question, advice: [run.fault ?? '', 'That is a failure of progress, not of safety.'], notes: [] };
  }
  if (run.guided?.search && !run.guided.search.found && state.command) {
    return { question: 'The search finds no counterexample', advice: [run.guided.search.verdict], notes: [] };
  }
  if (run.guided) return guided(run, invariant);

  const notes = run.remarks ?? [];
  const isRepeated = invariant && experiment?.verb === 'run' && run.repeated;
  const fault =
    run.fault ??
    (invariant && run.overwritten ? `${plural(run.overwritten, 'finished edit')} overwritten` : undefined) ??
    (isRepeated ? `${plural(run.repeated!, 'call')} spent on a task that another agent also did` : undefined);
  if (fault) return { question: 'Invariant broken in this run', advice: [fault, ...run.advice], notes, verdict: 'broken' };
  if (lesson && ABOUT_PROGRESS.includes(lesson.name) && !run.completed) {
    return { question: 'Invariant broken in this run', advice: run.advice, notes, verdict: 'broken' };
  }
  if (invariant && run.completed) return { question: 'Invariant holds in this run', advice: [invariant, ...run.advice], notes, verdict: 'holds' };

  const advice = run.law ? [...run.advice, run.law] : run.advice;
  return { question: `Run ${run.replication + 1} of ${state.preset || 'your scenario'}`, advice, notes };
}
