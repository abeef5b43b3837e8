import type { Catalogue, Interval, Pair, RunChoice, Setup } from './answers';
import { EXAMPLE } from './job/fields';
import { parse } from './lesson/command';
import { firstVersion } from './lesson/text';
import { type Pairing, pairingOf } from './race/lessons';
import { type Step, stepOf } from './race/steps';

export const VIEWS = ['job', 'race', 'forecast', 'watch', 'sweep'] as const;
export type ViewName = (typeof VIEWS)[number];

/** A crash of one agent, or a cut between two. Agents count from 0. */
export interface Fault extends Interval {
  agents: number[];
}

interface RaceState {
  /** The settings of teams A and B. */
  sides: [Pair[], Pair[]];
  /** The scenario of team A, if it is not that of B. */
  rival?: string | undefined;
  /** The run that plays, unless it is the typical one. */
  run?: number | undefined;
  /** The step of the guided path, counted from 1. */
  step?: number | undefined;
}

/** Everything that a link holds. Dropped files are not part of it. */
export interface State extends Setup {
  view: ViewName;
  lesson?: string;
  /** The index of the lesson's version, and the letter that the reader has guessed. */
  version?: number;
  guess?: string;
  /** A command of the lesson's text, which is open in place of a version. */
  command?: string;
  /** The events that the user has chosen as the adversary; none for a run on the clock. */
  events?: string[];
  /** True if the events come from another version, and are played as far as they are possible. */
  isTried?: boolean;
  /** Runs of each team, if not the scenario's. */
  runs?: number;
  run: RunChoice;
  race: RaceState;
  faults: Fault[];
  /** The second at which the run is paused. */
  time?: number;
}

/** Keys of a link that are no controls. */
const KEYS = 'view lesson version guess command events try scenario yaml set axis compare seed runs run-agents run-architecture run crash cut t a b rival step'.split(' ');

/** What Watch opens with: messages that are slow enough to see, and a team that survives a crash. */
const DEMO: Pair[] = [
  ['workload.amdahl', '{tasks: 16, parallel_fraction: 0.75, size: 400 tokens}'],
  ['network.delay', '4s'],
  ['failure', '{detector: {heartbeat: 10s, timeout: 30s}, reassign: true, failover: true}'],
];

/** The default race: the paper's centralized team against its decentralized one, which is the scenario's own. */
const OPENING: Pairing = { preset: 'paper', sides: [[['architecture', 'preassigned']], []] };

export function fresh(view: ViewName, preset = 'hello'): State {
  return { view, preset, settings: [], axes: [], controls: {}, architectures: [], run: { replication: 0 }, race: { sides: [[], []] }, faults: [] };
}

/** Splits `KEY=VALUE`. */
export function pair(text: string): Pair {
  const [path = '', ...value] = text.split('=');
  return [path, value.join('=')];
}

/** Reads `2_30` (agent 2 from 30 s on) or `0-2_30_90`. The simulator reports what is not a number. */
function fault(text: string): Fault {
  const [agents = '', start, end] = text.split('_');
  return { agents: agents.split('-').map(Number), start: Number(start), end: end === undefined ? null : Number(end) };
}

/** A link that names only a lesson opens its race, if it has one. Any other key belongs to the lesson's other views. */
function isRace(link: URLSearchParams, pairing: Pairing | undefined): boolean {
  if (link.has('view')) return link.get('view') === 'race';
  return pairing !== undefined && [...link.keys()].every((key) => key === 'lesson' || key === 'guess');
}

/** Completes the state of a link that opens a race. */
function raceState(state: State, link: URLSearchParams, pairing: Pairing, run: number | undefined): State {
  const hasScenario = link.has('scenario') || link.has('yaml');
  const given = (key: string) => link.getAll(key).filter(Boolean).map(pair);
  const rival = link.get('rival') || undefined;
  const sides: [Pair[], Pair[]] = link.has('a') || link.has('b') || rival ? [given('a'), given('b')] : structuredClone(pairing.sides);
  return {
    ...state,
    version: undefined,
    command: undefined,
    events: undefined,
    preset: hasScenario ? state.preset : pairing.preset,
    settings: link.getAll('set').map(pair),
    axes: [],
    run: { ...state.run, agents: state.run.agents ?? (hasScenario ? undefined : pairing.agents) },
    race: { sides, rival, run: link.has('a') ? run : (run ?? pairing.run) },
  };
}

/** A step fixes the job and the teams, since its text is about them. */
function guidedState({ agents, remedy = [] }: Step, race: Pick<RaceState, 'step' | 'run'>, time: number | undefined): State {
  const sides = structuredClone<RaceState['sides']>([OPENING.sides[0], remedy]);
  return { ...fresh('race', OPENING.preset), run: { agents, replication: 0 }, race: { ...race, sides }, time };
}

/** A link with any other key describes a race of its own, and leaves the guided path. */
function isGuided(link: URLSearchParams): boolean {
  return link.get('view') === 'race' && [...link.keys()].every((key) => ['view', 'step', 'run', 't'].includes(key));
}

/** The keys of a job's link are the flags of `brooks sweep`. Without any, the link opens the example. */
function jobState(link: URLSearchParams): State {
  const flags = [...link].filter(([key]) => !['view', 'set', 'axis'].includes(key));
  const controls = flags.length > 0 ? Object.fromEntries(flags) : { ...EXAMPLE };
  return { ...fresh('job'), controls, settings: link.getAll('set').map(pair), axes: link.getAll('axis').map(pair) };
}

/** Reads the part of a link after `#`. A link without a scenario gets the setup of its lesson. */
export function fromLink(hash: string, { lessons, presets }: Catalogue): State {
  const link = new URLSearchParams(hash.replace(/^#/, '') || 'view=job');
  if (link.get('view') === 'job') return jobState(link);

  const number = (key: string, isValid = Number.isSafeInteger) => {
    const value = Number(link.get(key) ?? NaN);
    return isValid(value) && value >= 0 ? value : undefined;
  };
  const step = isGuided(link) ? stepOf(number('step')) : undefined;
  if (step) return guidedState(step, { step: number('step'), run: number('run') }, number('t', Number.isFinite));

  const hasScenario = link.has('scenario') || link.has('yaml');
  const named = lessons.find(({ name }) => name === link.get('lesson'));
  const command = link.get('command') ?? undefined;
  const version = named && !command ? Math.min(number('version') ?? firstVersion(named), named.versions.length - 1) : undefined;
  const lesson = hasScenario ? undefined : parse(command ?? named?.versions[version!]?.command ?? '', presets);
  const lessonView = lesson && (lesson.verb === 'sweep' ? 'sweep' : 'watch');
  const events = link.get('events') ?? link.get('try') ?? (lesson?.verb === 'explore' ? '' : undefined);
  const view = VIEWS.find((name) => name === link.get('view')) ?? lessonView ?? 'sweep';
  const isDemo = view === 'watch' && !hasScenario && !lesson;
  const state: State = {
    view,
    lesson: link.get('lesson') ?? undefined,
    version,
    guess: link.get('guess') ?? undefined,
    command,
    events: events?.split(',').filter(Boolean),
    isTried: link.has('try'),
    preset: link.get('scenario') ?? lesson?.preset ?? 'hello',
    text: link.get('yaml') ?? undefined,
    settings: [...(isDemo ? DEMO : (lesson?.settings ?? [])), ...link.getAll('set').map(pair)],
    axes: [...(lesson?.axes ?? []), ...link.getAll('axis').map(pair)],
    controls: Object.fromEntries([...link].filter(([key]) => !KEYS.includes(key))),
    architectures: link.getAll('compare'),
    seed: link.get('seed') ?? lesson?.seed,
    runs: number('runs') || lesson?.runs,
    run: {
      agents: number('run-agents') ?? (isDemo ? 5 : undefined),
      architecture: link.get('run-architecture') ?? (isDemo ? 'lead_dynamic' : undefined),
      replication: number('run') ?? 0,
    },
    race: { sides: [[], []] },
    faults: [...link.getAll('crash'), ...link.getAll('cut')].map(fault),
    time: number('t', Number.isFinite),
  };
  const pairing = pairingOf(named, presets);
  return isRace(link, pairing) ? raceState({ ...state, view: 'race' }, link, pairing ?? OPENING, number('run')) : state;
}

type Entry = (string | number | undefined)[];

function raceEntries({ race: { sides, rival, run } }: State): Entry[] {
  const [first, second] = sides.map((settings) => settings.map((setting) => setting.join('=')));
  // Without any of these keys, a link would get the teams of the default race.
  const a = first!.length + second!.length === 0 && !rival ? [''] : first!;
  return [['rival', rival], ...a.map((text) => ['a', text]), ...second!.map((text) => ['b', text]), ['run', run]];
}

function linkOf(entries: Entry[]): string {
  return `#${new URLSearchParams(entries.filter(([, value]) => value !== undefined).map((entry) => entry.map(String)))}`;
}

/** Returns the part of the link after `#`. */
export function toLink(state: State): string {
  if (state.view === 'forecast') return linkOf([['view', 'forecast'], ...Object.entries(state.controls)]);
  const changes = [...state.settings.map((setting) => ['set', setting.join('=')]), ...state.axes.map((axis) => ['axis', axis.join('=')])];
  if (state.view === 'job') return linkOf([['view', 'job'], ...Object.entries(state.controls), ...changes]);

  const { step, run } = state.race;
  if (step !== undefined) return linkOf([['view', 'race'], ['step', step], ['run', run], ['t', state.time]]);

  return linkOf([
    ['view', state.view],
    ['lesson', state.lesson],
    ['version', state.version],
    ['guess', state.guess],
    ['command', state.command],
    ['scenario', state.preset],
    ...changes,
    ...Object.entries(state.controls),
    ...state.architectures.map((value) => ['compare', value]),
    ['seed', state.seed],
    ['runs', state.runs],
    ['run-agents', state.run.agents],
    ['run-architecture', state.run.architecture],
    ...(state.view === 'race' ? raceEntries(state) : [['run', state.run.replication || undefined]]),
    ...state.faults.map(({ agents, start, end }) => [
      agents.length === 1 ? 'crash' : 'cut',
      `${agents.join('-')}_${start}${end === null ? '' : `_${end}`}`,
    ]),
    ['events', state.events?.join()],
    ['t', state.time],
    ['yaml', state.text],
  ]);
}
