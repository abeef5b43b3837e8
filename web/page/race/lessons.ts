// The lessons that compare two teams, and so open on a race.
import type { Catalogue, Lesson, Pair } from '../answers';
import { byId, make } from '../dom';
import { parse } from '../lesson/command';

/** A scenario, and the settings of teams A and B. B is the one to repair. */
export interface Pairing {
  preset: string;
  sides: [Pair[], Pair[]];
  agents?: number;
  /** The run that plays first, if not the typical one. */
  run?: number;
}

/** Lessons whose correct version races their broken one. */
const BY_VERSIONS = ['claims', 'stragglers', 'lost-updates'];

/** This lesson compares its teams in a sweep, so its versions do not name them. */
const SCHEDULING: Pairing = {
  preset: 'load-balancing',
  sides: [[['architecture', '{dispatcher: {to: two_choices}}']], [['architecture', '{dispatcher: {to: random}}']]],
};

const isSize = ([path]: Pair) => path === 'team.agents';

export function pairingOf(lesson: Lesson | undefined, presets: Catalogue['presets']): Pairing | undefined {
  if (lesson?.name === 'scheduling') return SCHEDULING;
  if (!lesson || !BY_VERSIONS.includes(lesson.name)) return undefined;

  const [correct, broken] = ['correct', 'broken'].map((wanted) => parse(lesson.versions.find(({ kind }) => kind === wanted)?.command ?? '', presets));
  if (!correct || correct.preset !== broken?.preset) return undefined;

  // The size is left to the slider, which moves both teams.
  const size = correct.settings.find(isSize);
  const own = (settings: Pair[]) => settings.filter((setting) => !isSize(setting));
  // The text of the lesson is about the first run.
  return { preset: correct.preset, sides: [own(correct.settings), own(broken.settings)], agents: size && Number(size[1]), run: 0 };
}

/** What the button needs of the session. */
interface Page {
  catalogue: Catalogue;
  state: { view: string; guess?: string };
  go(link: string, keepsScroll: boolean): void;
}

/** Returns the button that opens the race on a lesson's switch, if the lesson has a race. */
export function raceButton(page: Page, lesson: Lesson): HTMLElement[] {
  if (!pairingOf(lesson, page.catalogue.presets)) return [];

  const onclick = () => {
    page.go(`#${new URLSearchParams({ lesson: lesson.name, guess: page.state.guess ?? 'none' })}`, true);
    byId('version-race').focus({ preventScroll: true });
  };
  return [make('button', { id: 'version-race', className: 'version', ariaPressed: String(page.state.view === 'race'), onclick }, 'Race two teams')];
}
