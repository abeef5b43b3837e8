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
  | { ask: 'forecast'; files: [string, number][]; options: Record<string, string> }
  | ({ ask: 'curve'; runs?: number; replications?: number; is_first: boolean; is_narrow: boolean; details: boolean } & Setup)
  | ({ ask: 'run'; crashes: string[]; cuts: string[]; clocks: boolean; find_failure: boolean } & RunChoice & Setup);

export interface RunChoice {
  agents?: number;
  architecture?: string;
  replication: number;
}

export interface Mistake {
  line: number | null;
  /** The option of a forecast that is wrong. */
  field?: string;
  text: string;
}

/** Result of a question, or its errors. */
export type Answer<Result> = (Result & { errors?: undefined }) | { errors: Mistake[] };

export interface Catalogue {
  version: string;
  /** Style sheet of pictures and tables. */
  style: string;
  presets: { name: string; group: string; text: string }[];
  lessons: Lesson[];
}

export interface Lesson extends Pick<Setup, 'preset' | 'settings' | 'axes'> {
  name: string;
  title: string;
  view: 'watch' | 'sweep';
  /** The command behind its picture in the manual. */
  command: string;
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
  /** What 8 in 10 jobs need; absent for a log without a plan. */
  timeRange?: [number, number];
  costRange?: [number, number] | null;
}

export interface Forecast {
  /** The file that was read as the plan; null for a log alone. */
  plan: string | null;
  unused: string[];
  advice: string[];
  findings: string[];
  assumptions: string[];
  warnings: string[];
  teams: Team[];
  table: Table;
  /** SVG. */
  graph: string;
  /** YAML, set to the advised team. */
  scenario: string | null;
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
  table: Table;
  /** HTML parts. */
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
  question: string;
  advice: string[];
  completed: boolean;
  /** Null if the run has too many events. */
  scene: Scene | null;
  /** SVG. */
  timeline: string;
  diagram: string | null;
  agents: number;
  architectures: Architecture[];
  replication: number;
  digest: string;
  command: string;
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

export interface Flight extends Interval {
  /** The harness has the number after the last agent. */
  from: number;
  to: number;
  label: string;
  lost: boolean;
}

/** See src/scene.rs. */
export interface Scene {
  end: number;
  agents: { name: string; lead: boolean }[];
  tasks: { name: string; after: number[]; states: { at: number; stage: string; owner: number | null }[] }[];
  spans: Span[];
  leaders: { at: number; agent: number }[];
  flights: Flight[];
  cuts: (Interval & { between: number[] })[];
  partitions: (Interval & { groups: number[][] })[];
  story: { at: number; text: string }[];
}
