// The answers of a race; the other side is src/race/. Times are in seconds.
import type { Architecture, ClassifiedSpan, Pair } from '../answers';

export interface Race {
  teams: [Team, Team];
  replication: number;
  typical: number;
  /** The time by which each team's shown run is ranked. Null if the run did not finish. */
  times: [number | null, number | null];
  /** The winner of that run. Null for a tie, or if neither team finished. */
  faster: number | null;
  /** True if that winner goes against the tally. The typical run is never an exception. */
  is_exception: boolean;
  /** Null beside a recording. */
  tally: Tally | null;
  /** True if tasks keep arriving. The teams are then judged by their response time. */
  stream: boolean;
  agents: number;
  controls: Record<string, string | null>;
  architectures: Architecture[];
  notes: string[];
  /** Null beside a recording. */
  command: string | null;
}

export interface Tally {
  wins: [number, number];
  ties: number;
  /** True if most runs are ties. */
  is_tied: boolean;
  /** The team that wins more often, if its lead is more than chance. */
  leader: number | null;
}

export interface Team {
  /** The name of a recorded run. It has no `setup`, no `digest` and no other `runs`. */
  recording?: string;
  setup?: TeamSetup;
  digest?: string;
  /** Set for a simulated workflow, whose `agents` are its roles or its requests. */
  lanes_of?: 'Role' | 'Request' | null;
  runs: RunResult[];
  agents: string[];
  end: number;
  ending: 'completed' | 'stalled' | 'out_of_time';
  lanes: ClassifiedSpan[][];
  steps: Step[];
  tasks: Task[];
  events: TaskEvent[];
  /** In a recording, each write to a file of a task. */
  edits?: { at: number; task: number; agent: number }[];
}

export interface Task {
  name: string;
  /** Set by the page for a generated task, which it calls by its number. */
  number?: number;
  writes: string[];
  release: number;
}

export interface TeamSetup {
  /** The name that the scenario gives itself. */
  scenario: string;
  architecture: string;
  /** A title and a sentence, if the architecture has its own. */
  description: [string, string] | null;
  /** The architecture with its parameters, as in a scenario file. */
  written: string | null;
  claims: string | null;
  dispatch: string | null;
  rounds: boolean;
  consistency: string;
}

export interface RunResult {
  /** The time by which the run is ranked. Null if it did not finish. */
  time: number | null;
  quality: number;
  calls: number;
  /** In dollars. */
  cost: number;
}

export interface Step {
  agent: number;
  start: number;
  end: number;
  /** A variant of `StepKind`. */
  kind: string;
  /** The first of its tasks, and their number. */
  task: number | null;
  tasks: number;
  tokens: number;
}

export interface TaskEvent {
  at: number;
  task: number;
  agent: number;
  /** A variant of `TaskEventKind`. */
  kind: string;
  /** True for a completion whose error nobody noticed. */
  wrong: boolean;
}

/** A change that was simulated and helped. A gain is null if it may be chance. */
export interface Remedy {
  cause: string;
  against: string;
  settings: Pair[];
  time: number | null;
  cost: number | null;
  quality: number | null;
  completion: number | null;
}

/** How much slower one team is over many runs: `factor` is the product of the factors of its parts. */
export interface Gap {
  slower: 0 | 1;
  runs: number;
  factor: number;
  /** The same teams with one agent each. Null for streams and workflows, where `added` is the whole gap. */
  alone: GapPart | null;
  /** What the team adds. Null if both sides have one agent. */
  added: GapPart | null;
}

export interface GapPart {
  factor: number;
  /** True if the factor differs from 1 by more than chance. */
  clear: boolean;
  sentence: string;
  /** Means of the slower team and of the faster one. */
  seconds: [number, number];
  calls: [number, number];
  /** The largest first, with the factor of the part in reruns without the cause. */
  causes: { cause: string; name: string; factor_without: number }[];
}
