// The moment at which a race pauses: the first collision, or else the first time that one team's rule makes agents wait.
import { capitalised, inWords } from '../format';
import type { Race, Team } from './answers';
import type { History } from './history';

export interface Moment {
  side: number;
  at: number;
  /** What the button that returns to it is called. */
  name: string;
  /** What happened, and why it could happen. */
  sentence: string;
  reason: string;
  /** The causes whose remedies prevent it, and the lesson on it. */
  causes: string[];
  lesson: string | undefined;
}

type Finding = Omit<Moment, 'side'>;

/** The fewest tasks that must wait for one agent, while another is idle, to be worth a pause. */
const LONG_QUEUE = 2;

export function firstMoment(race: Race, histories: History[]): Moment | undefined {
  const collisions = histories.flatMap((history, side) => {
    const found = [duplicate(history), overwrite(history), conflict(history)];
    return found.flatMap((finding) => (finding ? [{ ...finding, side }] : []));
  });
  // If both teams collide at once, B is the one to repair.
  if (collisions.length > 0) return collisions.toSorted((a, b) => a.at - b.at || b.side - a.side)[0];

  const [first, second] = histories.map((history) => history.at(history.team.end).response ?? 0) as [number, number];
  const side = race.stream ? Number(second >= first) : Number(race.teams[1].end >= race.teams[0].end);
  const history = histories[side]!;
  const isOnlyOneInRounds = history.team.setup?.rounds && !race.teams[1 - side]!.setup?.rounds;
  const wait = race.stream ? longQueue(history) : isOnlyOneInRounds ? barrier(history.team) : undefined;
  return wait && { ...wait, side };
}

function taskName(team: Team, task: number): string {
  const { name, number } = team.tasks[task]!;
  return number ? name : `“${name}”`;
}

const agentName = (team: Team, agent: number) => team.agents[agent] ?? 'the harness';

/** Several agents did one task. */
function duplicate({ team, attempts }: History): Finding | undefined {
  const wasted = attempts.flatMap((own, task) => {
    const lost = own.filter(({ verdict, classes }) => classes.has('duplicated') && (verdict ?? 'LostClaim') === 'LostClaim');
    return lost.map((attempt) => ({ ...attempt, task }));
  });
  const first = wasted.toSorted((a, b) => a.step.end - b.step.end)[0];
  if (!first) return undefined;

  const rivals = attempts[first.task]!.filter(({ step }) => step.start < first.step.end && first.step.start < step.end);
  const agents = new Set(rivals.map(({ step }) => step.agent)).size;
  const thrown = wasted.filter(({ task, step }) => task === first.task && rivals.some((rival) => rival.step === step)).length;
  const task = taskName(team, first.task);
  const result = `so ${thrown === 1 ? 'one answer is' : `${inWords(thrown)} answers are`} thrown away`;

  const everybody = agents === 2 ? 'Both' : `All ${inWords(agents)}`;
  const who = `${agents === team.agents.length ? everybody : capitalised(inWords(agents))} agents`;
  const isRace = agents > 1 && team.setup?.claims === 'at_commit';
  return {
    at: Math.max(first.step.end, ...rivals.map(({ step }) => step.end)),
    name: 'First collision',
    sentence:
      agents > 1
        ? `${who} ${first.verdict ? 'picked' : 'worked on'} ${task}, ${result}.`
        : `${capitalised(agentName(team, first.step.agent))} worked on ${task}, which was already taken, ${result}.`,
    reason: isRace ? 'Each read the board before the others had written to it: a race condition.' : '',
    causes: ['late_claims', 'stale_board'],
    lesson: 'claims',
  };
}

/** A write replaced finished work. */
function overwrite({ team }: History): Finding | undefined {
  const index = team.events.findIndex(({ kind }) => kind === 'Overwritten');
  const event = team.events[index];
  if (!event) return undefined;

  const completions = team.events.slice(0, index).filter(({ kind }) => kind === 'Completed');
  const victim = completions.findLast(({ task }) => task === event.task);
  const culprit = completions.findLast(({ agent, at }) => agent === event.agent && at === event.at);
  const written = culprit ? team.tasks[culprit.task]!.writes : [];
  const file = team.tasks[event.task]!.writes.find((name) => written.includes(name));

  const owner = victim && victim.agent !== event.agent ? `${agentName(team, victim.agent)}’s` : 'the';
  const action = file ? `saved ${file} and erased` : 'erased';
  return {
    at: event.at,
    name: 'First collision',
    sentence: `${capitalised(agentName(team, event.agent))} ${action} ${owner} finished work on ${taskName(team, event.task)}.`,
    reason: 'It started from a copy that lacked that work: a lost update.',
    causes: ['conflicts'],
    lesson: 'lost-updates',
  };
}

/** An attempt was refused, because its files had changed. */
function conflict({ team }: History): Finding | undefined {
  const event = team.events.find(({ kind }) => kind === 'Conflicted');
  if (!event) return undefined;

  const work = `${capitalised(agentName(team, event.agent))}’s work on ${taskName(team, event.task)}`;
  return {
    at: event.at,
    name: 'First collision',
    sentence: `${work} conflicts with a change by another agent, and is rejected.`,
    reason: 'The check keeps the result correct, but the task must be done again.',
    causes: ['conflicts'],
    lesson: 'lost-updates',
  };
}

/** Agents waited for the slowest one of a round. */
function barrier(team: Team): Finding | undefined {
  const waits = team.lanes.flat().filter(({ cause }) => cause === 'Barrier');
  const at = waits.reduce((first, { end }) => Math.min(first, end), Infinity);
  const slowest = team.steps.find(({ end }) => end === at);
  if (!slowest) return undefined;

  const count = waits.filter(({ end }) => end === at).length;
  const who = count === 1 ? 'One agent' : `${capitalised(inWords(count))} agents`;
  return {
    at,
    name: 'First barrier',
    sentence: `${who} finished early and had to wait for ${agentName(team, slowest.agent)}.`,
    reason: 'Nobody starts a new task until the slowest agent of the round is done.',
    causes: ['rounds', 'variance'],
    lesson: 'stragglers',
  };
}

/** Tasks queued at one agent while another had nothing to do. */
function longQueue(history: History): Finding | undefined {
  const { team } = history;
  // Each look at the queues goes through the whole run, so only the first arrivals are tried.
  for (const { at } of team.events.filter(({ kind }) => kind === 'Assigned').slice(0, 200)) {
    const { queues } = history.at(at);
    const longest = Math.max(...queues);
    const busy = new Set(team.steps.filter(({ start, end }) => start <= at && at < end).map(({ agent }) => agent));
    const idle = queues.filter((length, agent) => length === 0 && !busy.has(agent)).length;
    if (longest < LONG_QUEUE || idle === 0) continue;

    const others = idle === 1 ? 'another agent has' : `${inWords(idle)} other agents have`;
    return {
      at,
      name: 'First long queue',
      sentence: `${capitalised(inWords(longest))} tasks wait for ${agentName(team, queues.indexOf(longest))}, while ${others} nothing to do.`,
      reason: '',
      causes: ['assignment'],
      lesson: 'scheduling',
    };
  }
  return undefined;
}
