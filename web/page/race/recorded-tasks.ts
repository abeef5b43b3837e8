// Some recordings, such as the paper's, count completed tasks without naming them. The files that a call wrote tell which they were.
import type { Race, Step, Team } from './answers';

const INFERRED = 'A recording does not name the tasks of its calls, so they are inferred from the files that each call wrote.';

/** Completes the recordings of a race in which no task is ever completed. */
export function inferRecordedTasks(race: Race): void {
  for (const team of race.teams) {
    const namesCompletions = team.events.some(({ kind }) => kind === 'Completed');
    if (!team.edits?.length || namesCompletions) continue;

    inferTasks(team);
    if (!race.notes.includes(INFERRED)) race.notes.push(INFERRED);
  }
}

function inferTasks(team: Team): void {
  for (const [index, step] of team.steps.entries()) {
    const tasks = editedTasks(team, step);
    if (tasks.length === 0) continue;

    const spans = team.lanes[step.agent]!.filter((span) => span.step === index);
    const isDuplicate = spans.some((span) => span.class === 'duplicated');

    // In a run that failed, a written file may never have passed its tests.
    const isCompletion = team.ending === 'completed' && spans.some((span) => span.class === 'useful');
    if (!isDuplicate && !isCompletion) continue;

    const kind = isDuplicate ? 'LostClaim' : 'Completed';
    step.task = tasks[0]!;
    step.tasks = tasks.length;
    team.events.push(...tasks.map((task) => ({ at: step.end, task, agent: step.agent, kind, wrong: false })));
  }
  team.events.sort((a, b) => a.at - b.at);
}

function editedTasks({ edits = [] }: Team, step: Step): number[] {
  return [...new Set(edits.filter(({ agent, at }) => agent === step.agent && at === step.end).map(({ task }) => task))];
}
