// The controls that the simulated views share: the choice of a scenario or lesson, and its file.
import type { Mistake, Pair } from './answers';
import { byId, chip, make } from './dom';
import type { Overrides } from './overrides';
import { showErrors } from './results';
import * as saving from './saving';
import type { Session } from './session';
import { type State, fresh } from './state';

const preset = byId<HTMLSelectElement>('preset');
const editor = byId<HTMLTextAreaElement>('text');
const seed = byId<HTMLInputElement>('seed');

const builtIn = ({ catalogue, state }: Session) => catalogue.presets.find(({ name }) => name === state.preset)?.text;

export function connect(session: Session, overrides: Overrides, refresh: () => void): void {
  const { presets, lessons } = session.catalogue;
  const groups = [...new Set(presets.map(({ group }) => group))].map((label) => {
    const own = presets.filter(({ group }) => group === label);
    return make('optgroup', { label }, ...own.map(({ name }) => make('option', {}, name)));
  });
  const titles = lessons.map(({ name, title }) => make('option', { value: `#lesson=${name}` }, title));
  const own = make('option', { value: '', hidden: true }, 'your own');
  preset.replaceChildren(own, make('optgroup', { label: 'Lessons' }, ...titles), ...groups);
  const choose = () => session.go(preset.value.startsWith('#') ? preset.value : fresh(session.state.view, preset.value));
  preset.onchange = choose;
  byId('reset').onclick = () => {
    const { view, text } = session.state;
    if (preset.value === 'hello') session.go(`#view=${view}`);
    else if (preset.value === '') session.go({ ...fresh(view, ''), text });
    else choose();
  };
  editor.oninput = () => {
    session.state.text = editor.value === builtIn(session) ? undefined : editor.value;
    void session.run(async (isCurrent) => {
      await overrides.release();
      if (!isCurrent()) return;
      showSettings(session);
      refresh();
    });
  };
  seed.onchange = () => {
    session.state.seed = seed.value.trim() || undefined;
    refresh();
  };
  saving.connect(session, editor);
}

export function show(session: Session): void {
  const { state, lesson } = session;
  preset.value = lesson ? `#lesson=${lesson.name}` : state.preset;
  editor.value = state.text ?? builtIn(session) ?? '';
  seed.value = state.seed ?? '';
  showSettings(session);
}

function showSettings(session: Session): void {
  const { state } = session;
  const remove = (pair: Pair) => {
    const isKept = (other: Pair) => other !== pair;
    session.go({ ...state, settings: state.settings.filter(isKept), axes: state.axes.filter(isKept) });
  };
  const chips = [...state.settings, ...state.axes].map((pair) => chip(pair.join(' = '), () => remove(pair)));
  byId('settings').replaceChildren(...chips);
  byId('settings-part').hidden = chips.length === 0;
}

export function showMistakes(state: State, mistakes: Mistake[]): void {
  if (state.text === undefined) return showErrors(mistakes);

  const isInFile = document.activeElement === editor || mistakes.some(({ line }) => line !== null);
  if (isInFile) byId<HTMLDetailsElement>('text-part').open = true;
  showErrors(mistakes, editor, isInFile ? byId('text-errors') : undefined);
}
