// Sliders and settings apply on top of the scenario file. An edit of the same key in the file is newer, so it replaces them.
import type { Pair } from './answers';
import type { Session } from './session';
import type { State } from './state';

/** What a file itself says; see src/stated.rs. */
interface Stated {
  controls: Record<string, string | null>;
  paths: { value: string | null; axis: string | null }[];
}

const SIZE = 'team.agents';
const ARCHITECTURE = 'architecture';

export class Overrides {
  /** The last valid text of the file; undefined for a built-in scenario. */
  private valid: string | undefined;

  constructor(private readonly session: Session) {}

  /** Starts from the file of a new link. */
  reset(): void {
    this.valid = this.session.state.text;
  }

  /** Drops the overrides of the keys that have changed since the last valid text. */
  async release(): Promise<void> {
    const { state, simulator } = this.session;
    const { text } = state;
    const own = [...state.settings, ...state.axes, ...state.race.sides.flat()];
    const paths = [SIZE, ARCHITECTURE, ...own.map(([path]) => path)];
    const ask = (file: string | undefined) => simulator.ask<Stated>({ ask: 'stated', setup: { ...state, text: file }, paths });

    const after = await ask(text);
    if (!after || after.errors) return;
    const before = await ask(this.valid);
    if (!before || state !== this.session.state) return;

    this.valid = text;
    if (!before.errors) dropEdited(state, paths, before, after);
  }
}

function dropEdited(state: State, paths: string[], before: Stated, after: Stated): void {
  const isEdited = (path: string, part: 'value' | 'axis') => {
    const index = paths.indexOf(path);
    return before.paths[index]?.[part] !== after.paths[index]?.[part];
  };
  const isKept = ([path]: Pair) => !isEdited(path, 'value');

  for (const name of Object.keys(state.controls)) {
    if (before.controls[name] !== after.controls[name]) delete state.controls[name];
  }
  state.settings = state.settings.filter(isKept);
  state.axes = state.axes.filter(([path]) => !isEdited(path, 'axis'));
  if (isEdited(SIZE, 'value')) state.run.agents = undefined;
  if (isEdited(ARCHITECTURE, 'value')) state.run.architecture = undefined;
  if (isEdited(ARCHITECTURE, 'value') || isEdited(ARCHITECTURE, 'axis')) state.architectures = [];

  // In a race, the file describes team B. The settings of A are what makes it the other team.
  state.race.sides[1] = state.race.sides[1].filter(isKept);
}
