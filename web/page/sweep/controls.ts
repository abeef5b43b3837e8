import type { Architecture } from '../answers';
import { byId, make } from '../dom';

interface Slider {
  name: string;
  label: string;
  min: number;
  max: number;
  step: number;
  show: (value: number) => string;
  /** Unit in the scenario. */
  unit?: string;
  /** True if one further step at the right end switches the setting off. */
  canBeOff?: boolean;
}

interface Choice {
  name: string;
  label: string;
  values: string[];
}

interface Group {
  title: string;
  open: boolean;
  controls: (Slider | Choice)[];
}

/** The value of a slider that is switched off. */
const OFF = 'none';

const percent = (value: number) => `${Math.round(100 * value)} %`;
const seconds = (value: number) => `${value} s`;
const agents = (value: number) => (value === 1 ? '1 agent' : `${value} agents`);
const plain = (value: number) => String(value);

/** Names are those of src/controls.rs. */
const GROUPS: Group[] = [
  {
    title: 'What takes speedup',
    open: true,
    controls: [
      { name: 'errors', label: 'Wrong replies', min: 0, max: 0.6, step: 0.01, show: percent },
      { name: 'conflicts', label: 'Conflicts between tasks', min: 0, max: 0.6, step: 0.01, show: percent },
      { name: 'limit', label: 'Limit on output tokens', min: 2000, max: 20000, step: 500, show: (n) => `${n} a minute`, canBeOff: true },
    ],
  },
  {
    title: 'Team and work',
    open: true,
    controls: [
      { name: 'largest', label: 'Largest team', min: 1, max: 64, step: 1, show: agents },
      { name: 'tasks', label: 'Tasks', min: 1, max: 200, step: 1, show: plain },
      { name: 'parallel', label: 'Parallel share', min: 0, max: 1, step: 0.05, show: percent },
      { name: 'latency', label: 'Time of a task', min: 1, max: 300, step: 1, show: seconds },
      { name: 'spread', label: 'Spread of that time', min: 0, max: 3, step: 0.1, show: (cv) => `± ${percent(cv)}` },
    ],
  },
  {
    title: 'Crashes and shared files',
    open: false,
    controls: [
      { name: 'crashes', label: 'Calls that crash', min: 0, max: 0.6, step: 0.01, show: percent },
      {
        name: 'consistency',
        label: 'Writes to the same file',
        values: ['last_writer_wins', 'lock', 'optimistic', 'advisory', 'crdt'],
      },
    ],
  },
  {
    title: 'Messages',
    open: false,
    controls: [
      { name: 'message', label: 'Length of a message', min: 0, max: 5000, step: 20, show: (n) => `${n} tokens` },
      { name: 'delay', label: 'Delay of a message', min: 0, max: 60, step: 1, show: seconds, unit: 's' },
      { name: 'topology', label: 'Links between agents', values: ['mesh', 'star', 'ring', 'tree', 'hybrid'] },
    ],
  },
];

/** Receives the new value of a control. */
type Moved = (name: string, value: string) => void;

const idOf = (name: string) => `control-${name}`;

function slider(control: Slider, moved: Moved): HTMLElement {
  const { name, label, min, max, step, show, unit = '' } = control;
  const input = make('input', { type: 'range', id: idOf(name) });
  Object.assign(input, { min: String(min), max: String(max), step: String(step) });
  const output = make('output', {});
  output.htmlFor.add(input.id);
  input.oninput = () => {
    const isOff = control.canBeOff && input.value === input.max;
    output.value = isOff ? OFF : show(input.valueAsNumber);
    input.setAttribute('aria-valuetext', output.value);
    moved(name, isOff ? OFF : `${input.value}${unit}`);
  };
  return make('div', { className: 'control' }, make('label', { htmlFor: input.id }, label, ' ', output), input);
}

function choice({ name, label, values }: Choice, moved: Moved): HTMLElement {
  const select = make('select', { id: idOf(name) }, ...values.map((value) => make('option', {}, value)));
  select.onchange = () => moved(name, select.value);
  return make('div', { className: 'control' }, make('label', { htmlFor: select.id }, label), select);
}

/** Adds all controls to the page, and the list of architectures, which `compared` receives. */
export function draw(moved: Moved, compared: (values: string[]) => void): void {
  const groups = GROUPS.map(({ title, open, controls }) => {
    const items = controls.map((control) => ('show' in control ? slider(control, moved) : choice(control, moved)));
    return make('details', { open }, make('summary', {}, title), ...items);
  });
  const architectures = make('fieldset', { id: 'architectures' }, make('legend', {}, 'Side by side'));
  architectures.onchange = () => {
    const boxes = [...architectures.querySelectorAll('input')];
    compared(boxes.filter((box) => box.checked).map((box) => box.value));
  };
  const summary = make('summary', {}, 'Architectures');
  byId('sliders').replaceChildren(...groups, make('details', {}, summary, architectures));
}

/** Moves a slider to a value, and lengthens the slider if the value lies beyond it. */
function showSlider(input: HTMLInputElement, { max, step, show: describe, canBeOff }: Slider, value: string): void {
  const isOff = value === OFF;
  const number = isOff ? max : parseFloat(value);
  const largest = Math.max(max, number);
  input.max = String(canBeOff ? (Math.ceil(largest / step) + 1) * step : largest);
  input.value = isOff ? input.max : String(number);

  const shown = isOff ? OFF : describe(number);
  input.parentElement!.querySelector('output')!.value = shown;
  input.setAttribute('aria-valuetext', shown);
}

/** Shows the values of a scenario. Controls without a value in it are hidden. */
export function show(values: Record<string, string | null>): void {
  for (const control of GROUPS.flatMap((group) => group.controls)) {
    const value = values[control.name] ?? null;
    const input = byId<HTMLInputElement | HTMLSelectElement>(idOf(control.name));
    input.parentElement!.hidden = value === null;
    if (value === null) continue;
    if ('show' in control) {
      showSlider(input as HTMLInputElement, control, value);
    } else {
      const select = input as HTMLSelectElement;
      if (![...select.options].some((option) => option.value === value)) select.append(make('option', {}, value));
      select.value = value;
    }
  }
}

/** Shows the architectures to choose from. `compared` is newer than the answer; if empty, those of the scenario are chosen. */
export function showArchitectures(all: Architecture[], compared: string[]): void {
  const fieldset = byId('architectures');
  const known = [...fieldset.querySelectorAll('input')].map((box) => box.value);
  if (known.join('\n') !== all.map(({ value }) => value).join('\n')) {
    const items = all.map(({ value, label, about }) => {
      const box = make('input', { type: 'checkbox', value });
      return make('label', { title: about ?? '' }, box, ' ', label);
    });
    fieldset.replaceChildren(fieldset.querySelector('legend')!, ...items);
  }
  const boxes = [...fieldset.querySelectorAll('input')];
  boxes.forEach((box, index) => {
    box.checked = compared.length > 0 ? compared.includes(box.value) : all[index]!.chosen;
  });
}
