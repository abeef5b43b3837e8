// The lessons that compare two teams, and so open on a race.
import type { Lesson, Pair } from '../answers';
import { byId, make } from '../dom';

/** A scenario, and the settings of teams A and B. B is the one to repair. */
export interface Pairing {
  preset: string;
  sides: [Pair[], Pair[]];
}

/** Lessons whose correct version races their broken one. */
const BY_VERSIONS = ['claims', 'stragglers', 'lost-updates'];

/** This lesson compares its teams in a sweep, so its versions do not name them. */
const SCHEDULING: Pairing = {
  preset: 'load-balancing',
  sides: [[['architecture', '{dispatcher: {to: two_choices}}']], [['architecture', '{dispatcher: {to: random}}']]],
};

export function pairingOf(lesson: Lesson | undefined): Pairing | undefined {
  if (lesson?.name === 'scheduling') return SCHEDULING;
  if (!lesson || !BY_VERSIONS.includes(lesson.name)) return undefined;

  const correct = lesson.versions.find(({ kind }) => kind === 'correct');
  const broken = lesson.versions.find(({ kind }) => kind === 'broken');
  if (!correct || correct.preset !== broken?.preset) return undefined;

  // The size is left to the slider, which moves both teams.
  const own = (settings: Pair[]) => settings.filter(([path]) => path !== 'team.agents');
  return { preset: correct.preset, sides: [own(correct.settings), own(broken.settings)] };
}

/** Returns the team size that the versions of a lesson ask for. */
export function sizeOf(lesson: Lesson | undefined): number | undefined {
  const size = lesson?.versions.flatMap(({ settings }) => settings).find(([path]) => path === 'team.agents');
  return size && Number(size[1]);
}

/** What the button needs of the session. */
interface Page {
  state: { view: string; guess?: string };
  go(link: string, keepsScroll: boolean): void;
}

/** Returns the button that opens the race on a lesson's switch, if the lesson has a race. */
export function raceButton(page: Page, lesson: Lesson): HTMLElement[] {
  if (!pairingOf(lesson)) return [];

  const onclick = () => {
    page.go(`#${new URLSearchParams({ lesson: lesson.name, guess: page.state.guess ?? 'none' })}`, true);
    byId('version-race').focus({ preventScroll: true });
  };
  return [make('button', { id: 'version-race', className: 'version', ariaPressed: String(page.state.view === 'race'), onclick }, 'Race two teams')];
}
