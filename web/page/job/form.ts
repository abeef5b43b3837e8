// Draws the fields of the job, and shows their values and errors.
import type { Catalogue, Mistake } from '../answers';
import { byId, make } from '../dom';
import { type Options, withFields } from '../screen/sentences';
import { FIELDS, type Field, GROUPS } from './fields';

type TextBox = HTMLInputElement | HTMLTextAreaElement;

/** Milliseconds after the last key until a text counts. Most of its beginnings would be errors. */
const TYPING_PAUSE = 500;
/** The factors of the units that a slider's values have. They only place the slider; the simulator reads the text. */
const UNITS: Record<string, number> = { '': 1, '%': 0.01, k: 1000, s: 1, m: 60, h: 3600 };

const box = (name: string) => byId<TextBox>(`job-${name}`);

/** Returns the size of a plain value such as `10%` or `2m`, and otherwise NaN. */
function amount(text: string): number {
  const [, number, unit = ''] = /^([\d.]+)\s*(\D?)$/.exec(text || '0') ?? [];
  return Number(number) * (UNITS[unit] ?? NaN);
}

/** Moves the slider of a field to the stop that is nearest to its text, or to the first value of a list. */
function placeSlider({ name, stops }: Field): void {
  if (!stops) return;
  const slider = byId<HTMLInputElement>(`job-${name}-slider`);
  const first = amount(value(name).split(/,|\.\./)[0]!);
  const distances = stops.map((stop) => Math.abs(amount(stop) - first));
  const nearest = distances.indexOf(Math.min(...distances));
  if (nearest >= 0) slider.value = String(nearest);
  slider.ariaValueText = value(name) || 'empty';
}

function slider({ name, label }: Field, stops: string[], choose: (text: string) => void): HTMLElement {
  const input = make('input', { type: 'range', id: `job-${name}-slider`, min: '0', max: String(stops.length - 1), ariaLabel: `${label}, slider` });
  input.oninput = () => choose(stops[input.valueAsNumber]!);
  return input;
}

/** Creates a list that fills in the field. It shows only its arrow, as the field shows the value. */
function menu({ name, label }: Field, choices: [string, string][], choose: (text: string) => void): HTMLElement {
  const options = choices.map(([text, description]) => make('option', { value: text }, description));
  const select = make('select', { id: `job-${name}-list`, ariaLabel: `${label}, list` }, ...options);
  select.onchange = () => choose(select.value);
  return select;
}

function showHelpers(field: Field): void {
  placeSlider(field);
  if (field.choices) byId<HTMLSelectElement>(`job-${field.name}-list`).value = value(field.name);
}

function control(field: Field, catalogue: Catalogue, changed: () => void): HTMLElement {
  const { name, label, hint, placeholder = '', stops, choices } = field;
  const input: TextBox = field.hasLines ? make('textarea', { rows: 2 }) : make('input', {});
  Object.assign(input, { id: `job-${name}`, placeholder, spellcheck: false, autocomplete: 'off', autocapitalize: 'off' });
  input.setAttribute('aria-describedby', `job-${name}-error job-${name}-hint`);

  let timer = 0;
  const commit = () => {
    clearTimeout(timer);
    showHelpers(field);
    changed();
  };
  input.onchange = commit;
  input.oninput = () => {
    clearTimeout(timer);
    timer = setTimeout(commit, TYPING_PAUSE);
  };
  const choose = (text: string) => {
    input.value = text;
    commit();
  };

  const entry = make('div', { className: 'entry' }, input);
  if (stops) entry.append(slider(field, stops, choose));
  if (choices) entry.append(menu(field, choices(catalogue), choose));
  return make(
    'div',
    { className: field.isWide ? 'field wide' : 'field' },
    make('label', { htmlFor: input.id }, label),
    entry,
    make('div', { id: `job-${name}-error`, className: 'error', role: 'alert' }),
    make('small', { id: `job-${name}-hint` }, hint),
  );
}

/** Adds all fields to the page. `changed` is called when the user may have changed one. */
export function draw(catalogue: Catalogue, changed: () => void): void {
  const groups = GROUPS.map(({ title, isFolded, fields }) => {
    const grid = make('div', { className: 'fields' }, ...fields.map((field) => control(field, catalogue, changed)));
    return isFolded ? make('details', {}, make('summary', {}, title), grid) : make('fieldset', {}, make('legend', {}, title), grid);
  });
  byId('job-fields').replaceChildren(...groups);
}

export function value(name: string): string {
  return box(name).value.trim();
}

/** Fills in all fields, and opens the group of any that has a value. */
export function show(values: Record<string, string>): void {
  for (const field of FIELDS) {
    box(field.name).value = values[field.name] ?? '';
    showHelpers(field);
    if (values[field.name]) unfold(field.name);
  }
}

function unfold(name: string): void {
  box(name).closest('details')?.setAttribute('open', '');
}

export function focus(name: string): void {
  unfold(name);
  box(name).focus();
}

/** Shows each error at its field, and returns those that belong to no field. */
export function showErrors(mistakes: Mistake[], options: Options): Mistake[] {
  for (const { name } of FIELDS) {
    const own = mistakes.filter(({ field }) => field === name);
    byId(`job-${name}-error`).replaceChildren(...own.map(({ text }) => make('p', {}, ...withFields(text, options))));
    box(name).ariaInvalid = own.length > 0 ? 'true' : null;
    if (own.length > 0) unfold(name);
  }
  return mistakes.filter(({ field }) => FIELDS.every(({ name }) => name !== field));
}
