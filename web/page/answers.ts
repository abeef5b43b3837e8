// Questions to the simulator and its answers; the other side is src/question.rs.

export type Pair = [string, string];

/** Scenario with the changes of the page. All values are texts, as they are in a link. */
export interface Setup {
  preset: string;
  /** Text of an edited scenario. */
  text?: string | undefined;
  /** Paths and values, as in `--set` and `--axis`. */
  settings: Pair[];
  axes: Pair[];
  /** Values of the moved controls. */
  controls: Record<string, string>;
  /** Architectures side by side; empty for those of the scenario. */
  architectures: string[];
  seed?: string | undefined;
}

export type Question =
  | { ask: 'catalogue' }
  | ({ ask: 'race' } & RaceQuestion)
  | { ask: 'remedies'; race: RaceQuestion; side: number }
  | { ask: 'gap'; race: RaceQuestion }
  | { ask: 'stated'; setup: Setup; paths: string[] }
  | { ask: 'saved'; run: Setup & Partial<RunChoice> & { crashes?: string[]; cuts?: string[] }; runs?: number }
  | { ask: 'job'; flags: Pair[]; settings: Pair[]; axes: Pair[]; is_first: boolean; is_narrow: boolean }
  | { ask: 'forecast'; files: [string, number][]; swept: readonly string[]; options: Record<string, string>; settings: Pair[]; axes: Pair[]; is_narrow: boolean }
  | ({ ask: 'curve'; runs?: number; replications?: number; is_first: boolean; is_narrow: boolean; details: boolean } & Setup)
  | ({ ask: 'run'; crashes: string[]; cuts: string[]; clocks: boolean; find_failure: boolean; events?: string[]; search: boolean; time_outs?: number; repeats_command: boolean; invariant?: Invariant } & RunChoice & Setup);

/** What the invariant of a lesson is about. */
export interface Invariant {
  versions: Experiment[];
  /** True if the invariant is that the job can still finish. */
  is_about_progress: boolean;
}

export interface RaceQuestion {
  setup: Setup;
  agents: number | undefined;
  sides: { preset?: string | undefined; settings: Pair[]; files: [string, number][] }[];
  /** Undefined for the typical run. */
  replication: number | undefined;
}

export interface RunChoice {
  agents?: number;
  architecture?: string;
  replication: number;
}

export interface Mistake {
  line: number | null;
  /** The flag of a job, or the option of a forecast, that is wrong. */
  field?: string;
  /** The path of the file that is wrong. */
  file?: string;
  /** The kind of a problem in a file, as in the JSON of the command line. */
  code?: string;
  text: string;
}

/** Result of a question, or its errors. */
export type Answer<Result> = (Result & { errors?: undefined }) | { errors: Mistake[] };

export interface Catalogue {
  version: string;
  /** Style sheet of pictures and tables. */
  style: string;
  /** Only a starter has a `question` outside its text. */
  presets: { name: string; group: string; text: string; question?: string }[];
  lessons: Lesson[];
  /** Prices are in dollars per million tokens. */
  models: { name: string; input: number; output: number }[];
  architectures: { name: string; about: string }[];
  profiles: string[];
}

export interface Lesson {
  name: string;
  title: string;
  /** Markdown: the text up to the options of the guess, the replies to them, and the explanation. */
  parts: string[];
  versions: Version[];
  /** Markdown: the answer to the exercise. */
  answer: string;
}

/** One side of a lesson's switch. */
export interface Version {
  kind: 'broken' | 'correct' | 'blocked' | 'version';
  label: string;
  /** Its command in the manual. */
  command: string;
}

/** A command of a lesson that the page can run. */
export interface Experiment extends Pick<Setup, 'preset' | 'settings' | 'axes' | 'seed'> {
  command: string;
  verb: 'run' | 'sweep' | 'explore';
  runs?: number;
  /** The time-outs that a search may fire early. */
  timeOuts?: number;
}

export interface Table {
  columns: { title: string; numeric: boolean }[];
  rows: string[][];
}

export interface Team {
  agents: number;
  setup: string;
  advised: boolean;
  /** Mean seconds and dollars. */
  time: number;
  cost: number | null;
  /** What 8 in 10 jobs need. */
  timeRange: [number, number];
  costRange: [number, number] | null;
}

export type Block =
  | { kind: 'heading' | 'text' | 'warning' | 'verbatim'; text: string }
  | { kind: 'list'; label: string; items: string[] }
  | { kind: 'labelled'; lines: Pair[] }
  | { kind: 'table'; caption: string; table: Table };

/** A default that matters. */
export interface Assumed {
  text: string;
  /** The words of a command that try another value, such as `--set` and `latency.cv=1`. */
  arguments: string[];
  effect: string;
  team: string;
}

/** What `brooks sweep` prints; see src/screen.rs. */
export interface Screen {
  /** The headline, followed by its reasons and caveats. */
  answer: string[];
  sections: Block[][];
  assumed: Assumed[];
  warnings: string[];
  notes: string[];
  /** HTML parts. A small chart fits beside the table. Each further picture has a heading, which may be empty. */
  small_chart?: string;
  chart?: string;
  pictures: Pair[];
  points?: string;
  /** For a recording, the flags of a job of equal tasks that is like it. */
  similar_job?: Pair[] | null;
  command: string;
}

export interface JobScreen extends Screen {
  /** The runs of each team, if this is only a first estimate. */
  first_runs: number | null;
}

/** The answer to dropped files that hold no plan. */
export interface SweptFiles {
  plan: null;
  /** The file or folder that the answer is about. */
  input: string;
  /** The options of a forecast that apply to this input too. */
  options: string[];
  unused: string[];
  /** SVG, or empty. */
  graph: string;
  screen: Screen;
}

export interface Forecast {
  /** The file that was read as the plan. */
  plan: string;
  unused: string[];
  advice: string[];
  findings: string[];
  assumptions: string[];
  warnings: string[];
  teams: Team[];
  /** The deadline in seconds, and the budget in dollars. */
  limits: { deadline: number | null; budget: number | null };
  table: Table;
  /** SVG. */
  graph: string;
  /** YAML, set to the advised team. */
  scenario: string;
  command: string;
}

export interface Architecture {
  /** As in a scenario file. */
  value: string;
  label: string;
  about: string | null;
  chosen: boolean;
}

export interface Curve {
  question: string;
  advice: string[];
  notes: string[];
  warnings: string[];
  table: Table;
  /** What was measured, without advice. */
  finding: string | null;
  /** A paragraph on each law, as in the terminal. */
  laws: string[];
  /** HTML parts. `stack` is the speedup stack, unless `chart` shows it. */
  stack: string | null;
  law_chart: string | null;
  chart: string | null;
  pictures: string | null;
  points: string;
  replications: number;
  wanted: number;
  runs: number;
  digest: string;
  seed: string;
  command: string;
  /** Value of every control; null where the scenario has no such value. */
  controls: Record<string, string | null>;
  architectures: Architecture[];
}

export interface Run {
  /** The lines that open the screen of the same run in a terminal. */
  advice: string[];
  /** The team's speedup beside its scaling law. */
  law?: string | null;
  /** What holds the team back, and the notes on the scenario. A run with chosen events has none. */
  remarks?: string[];
  completed: boolean;
  /** True if the run has the protocol of the lesson whose invariant was asked about. */
  has_invariant: boolean;
  /** The invariant that is broken. */
  fault: string | null;
  /** Attempts that lost their claim, and finished tasks that were overwritten. */
  repeated?: number;
  overwritten?: number;
  /** Null if the run has too many events. */
  scene: Scene | null;
  /** SVG. */
  timeline?: string;
  diagram: string | null;
  agents: number;
  architectures: Architecture[];
  replication: number;
  digest?: string;
  command: string;
  /** Present if the user is the adversary; see src/adversary.rs. `can_finish` is null if it is unknown or was not asked. */
  guided?: { events: string[]; next: NextEvent[]; property: string | null; can_finish: boolean | null; search: { found: boolean; verdict: string; assumed: string | null } | null };
}

export interface NextEvent {
  name: string;
  verb: string;
  subject: string;
  fault: boolean;
  agent: number | null;
  /** The sender of a message. */
  from: number | null;
}

/** An agent's own state from a time on. */
export interface Status {
  agent: number;
  at: number;
  fields: Pair[];
  /** Whom it believes to lead. */
  leader: number | null;
  timers: { label: string; at: number }[];
  holds: string[];
  awaits: { lock: string; holder: number } | null;
  step: string | null;
  crashed: boolean;
  /** Its copy of a replicated log. */
  log: LogEntry[] | null;
  /** The reads and writes that it has observed. Their beginnings and ends are numbered, and called moments. */
  history: { initial: string; moments: number; operations: Operation[] } | null;
}

export interface LogEntry {
  term: number;
  text: string;
  /** The time at which a lead commits it, if one does. */
  committed: number | null;
}

export interface Operation {
  agent: number;
  write: boolean;
  value: string | null;
  begin: number;
  end: number | null;
  /** True if it breaks the invariant. */
  fails: boolean;
}

/** In seconds. Without an end, it lasts for the rest of the run. */
export interface Interval {
  start: number;
  end: number | null;
}

export interface Span extends Interval {
  agent: number;
  end: number;
  /** A variant of `StepKind` or `WaitCause`. */
  kind: string;
  task: number | null;
}

export type SpanClass = 'useful' | 'duplicated' | 'overwritten' | 'wrong' | 'interrupted' | 'service' | 'coordination' | 'waiting';

/** A part of an agent's time that has one class. */
export interface ClassifiedSpan {
  start: number;
  end: number;
  class: SpanClass;
  /** The index of its step; null for waits and services. */
  step: number | null;
  /** A variant of `WaitCause`. */
  cause: string | null;
  /** True for useful time whose result was overwritten and never repeated. */
  lost: boolean;
  /** The class in words. For a conflict, it says whether the work was overwritten, refused or repaired. */
  name: string;
}

export interface Flight extends Interval {
  /** The harness has the number after the last agent. */
  from: number;
  to: number;
  label: string;
  lost: boolean;
}

/** See src/scene.rs. */
export interface Scene {
  /** True if times only count events. */
  untimed: boolean;
  /** True if the agents are the roles or the requests of a workflow. */
  workflow: boolean;
  /** True if a worker discards its change in an atomic commit. */
  aborted: boolean;
  end: number;
  agents: { name: string; lead: boolean }[];
  tasks: { name: string; after: number[]; states: { at: number; stage: string; owner: number | null; overwritten: boolean }[] }[];
  spans: Span[];
  /** By agent; empty without a clock. */
  lanes: ClassifiedSpan[][];
  leaders: { at: number; agent: number }[];
  flights: Flight[];
  outages: (Interval & { groups: number[][]; cut: boolean })[];
  statuses: Status[];
  story: { at: number; text: string }[];
}
