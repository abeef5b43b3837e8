// The controls that change one team: its architecture, any setting, or a recording in its place.
import type { Architecture, Pair } from '../answers';
import { byId, chip, make } from '../dom';
import { type InputFile, fromTransfer, read } from '../forecast/files';
import type { Team } from './answers';
import { LETTERS } from './names';

export interface SideActions {
  set(settings: Pair[]): void;
  unset(path: string): void;
  /** No files put the simulated team back. */
  record(files: Promise<InputFile[]>): void;
}

/** Returns the settings of a side with some more. Another architecture does not keep the parameters of the last one. */
export function merged(settings: Pair[], added: Pair[]): Pair[] {
  const isReplaced = ([path]: Pair) => added.some(([other]) => path === other || path.startsWith(`${other}.`));
  return [...settings.filter((setting) => !isReplaced(setting)), ...added];
}

export class SideEditor {
  readonly element: HTMLDetailsElement;
  private readonly architecture: HTMLSelectElement;
  private readonly picker: HTMLInputElement;
  private readonly chips = make('ul', { className: 'chips' });

  constructor(
    side: number,
    private readonly actions: SideActions,
  ) {
    const letter = LETTERS[side]!;
    const id = (name: string) => `${name}-${letter.toLowerCase()}`;
    const control = (label: string, input: HTMLElement) => make('div', { className: 'control' }, make('label', {}, label, input));

    this.architecture = make('select', { id: id('architecture') });
    this.architecture.onchange = () => actions.set([['architecture', this.architecture.value]]);

    const setting = make('input', { id: id('setting'), placeholder: 'e.g. team.agents=8', pattern: '[^=]+=.+', title: 'KEY=VALUE', autocapitalize: 'off', spellcheck: false });
    setting.onchange = () => {
      if (!setting.value || !setting.reportValidity()) return;
      const [path = '', ...value] = setting.value.split('=');
      setting.value = '';
      actions.set([[path.trim(), value.join('=').trim()]]);
    };

    this.picker = make('input', { id: id('recording'), type: 'file', multiple: true, hidden: true });
    this.picker.onchange = () => {
      actions.record(read([...this.picker.files!].map((file) => [file.name, file])));
      this.picker.value = '';
      this.element.open = false;
    };

    const choose = make('button', { type: 'button', onclick: () => this.chooseRecording() }, 'Use a recording…');
    const hint = make('p', { className: 'faint' }, 'Or drop an agent log or a trace on this team. It stays in your browser.');
    const menu = make('div', { className: 'menu' }, control('Architecture', this.architecture), control('Any key of a scenario', setting), this.chips, choose, hint, this.picker);
    const summary = make('summary', { ariaLabel: `Change team ${letter}` }, 'Change');
    this.element = make('details', { id: id('change'), className: 'change' }, summary, menu);

    this.element.ontoggle = () => {
      if (!this.element.open && this.element.contains(byId('errors'))) byId('error-slot').append(byId('errors'));
    };
    this.element.onkeydown = ({ key }) => {
      if (key !== 'Escape') return;
      this.element.open = false;
      summary.focus();
    };
    document.addEventListener('pointerdown', ({ target }) => {
      if (!this.element.contains(target as Node)) this.element.open = false;
    });
  }

  chooseRecording(): void {
    this.picker.click();
  }

  /** Takes the files that are dropped on the card of the team, before the page gives them to Forecast. */
  acceptDrops(card: HTMLElement): void {
    card.ondragover = () => card.classList.add('over');
    card.ondragleave = () => card.classList.remove('over');
    card.ondrop = (event) => {
      card.classList.remove('over');
      if (!event.dataTransfer?.types.includes('Files')) return;
      event.preventDefault();
      event.stopPropagation();
      this.actions.record(fromTransfer(event.dataTransfer));
    };
  }

  showChanges(settings: Pair[], files: InputFile[]): void {
    const chips = files[0]
      ? [chip(files[0].path, () => this.actions.record(Promise.resolve([])))]
      : settings.map((setting) => chip(setting.join(' = '), () => this.actions.unset(setting[0])));
    this.chips.replaceChildren(...chips);
  }

  showArchitectures(known: Architecture[], { setup, lanes_of }: Team): void {
    this.architecture.closest<HTMLElement>('.control')!.hidden = lanes_of === 'Role';
    const own = setup ? (setup.written ?? setup.architecture) : '';
    const options = known.map(({ value, label }) => make('option', { value }, label));
    if (known.every(({ value }) => value !== own)) options.unshift(make('option', { value: own, disabled: !setup }, own || 'as recorded'));
    this.architecture.replaceChildren(...options);
    this.architecture.value = own;
  }
}
