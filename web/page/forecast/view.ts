// The Forecast view: a plan gets the answer of `brooks forecast`, timings that of `brooks fit`, and any other file that of `brooks sweep`.
import exampleText from '../../../scenarios/plans/web-shop.md?raw';
import type { Forecast, Mistake, SweptFiles } from '../answers';
import { byId, chip, download, list, make, onWidthChange } from '../dom';
import { clear, showErrors, showPicture, showSummary } from '../results';
import { askWithProgress } from '../screen/progress';
import { type Tried, phone, showScreen, showTried } from '../screen/screen';
import { type Option, type Options, withPair } from '../screen/sentences';
import type { Session, View } from '../session';
import { fresh } from '../state';
import { drawTeams } from './chart';
import { type InputFile, fromText, fromTransfer, nameOf, read } from './files';
import { Inputs, rootOf } from './inputs';

const EXAMPLE = fromText('web-shop.md', exampleText);

/** The flags that the page can try on a file. */
const OPTION_LABELS = new Map([['set', '--set'], ['axis', '--axis'], ['agents', 'Sizes'], ['spread', 'Spread of times']]);
/** The keys that take the values of those flags. */
const FLAG_KEYS = new Map([['agents', 'agents'], ['spread', 'latency.cv']]);

/** The names that the page gives to text without a file. */
const PASTED_NAME = /^pasted(-\d+)?\./;

const editor = byId<HTMLTextAreaElement>('plan');
const fields = [...byId('options').querySelectorAll<HTMLInputElement | HTMLSelectElement>('[name]')];

export class ForecastView implements View {
  private readonly inputs = new Inputs();
  /** The file that is in the editor. */
  private edited: InputFile | undefined;
  private forecast: Forecast | undefined;
  /** The changes that the user has tried on files without a plan. */
  private tried: Tried = { settings: [], axes: [] };
  /** Such files have no fields, so the page can only try settings on them. */
  private readonly options: Options = {
    labelOf: (flag) => OPTION_LABELS.get(flag),
    has: ([, text]) => [...this.tried.settings, ...this.tried.axes].some((both) => both.join('=') === text),
    apply: (options) => this.apply(options),
  };

  constructor(private readonly session: Session) {
    this.connectFiles();
    editor.oninput = () => this.edit();
    byId('options').onchange = () => this.refresh();
    byId('paste').onclick = () => {
      byId<HTMLDetailsElement>('plan-part').open = true;
      editor.focus();
      editor.select();
    };
    byId('save-plan').onclick = () => download(this.edited?.path ?? nameOf(editor.value), editor.value);
    byId('watch-team').onclick = () => session.go({ ...fresh('watch', ''), text: this.forecast?.scenario ?? '' });
    onWidthChange(byId('teams'), () => this.forecast && drawTeams(byId('teams'), this.forecast));
  }

  open(): void {
    const { controls } = this.session.state;
    for (const field of fields) {
      if (field.type === 'checkbox') (field as HTMLInputElement).checked = field.name in controls;
      else field.value = controls[field.name] ?? '';
    }
  }

  private connectFiles(): void {
    const picker = byId<HTMLInputElement>('picker');
    byId('choose').onclick = () => picker.click();
    picker.onchange = () => {
      void this.add(read([...picker.files!].map((file) => [file.name, file])));
      picker.value = '';
    };
    const receive = (event: Event, transfer: DataTransfer | null) => {
      byId('drop').classList.remove('over');
      const takesText = this.session.state.view === 'forecast' && !(event.target as Element).closest('input, textarea');
      if (!transfer || !(takesText || transfer.types.includes('Files'))) return;
      event.preventDefault();
      void this.add(fromTransfer(transfer));
    };
    addEventListener('dragover', (event) => {
      event.preventDefault();
      byId('drop').classList.add('over');
    });
    addEventListener('dragleave', () => byId('drop').classList.remove('over'));
    addEventListener('drop', (event) => receive(event, event.dataTransfer));
    addEventListener('paste', (event) => receive(event, event.clipboardData));
  }

  private async add(reading: Promise<InputFile[]>): Promise<void> {
    try {
      this.inputs.add(await reading);
    } catch (error) {
      return showErrors([{ line: null, text: `Cannot read the files: ${(error as Error).message}` }]);
    }
    this.tried = { settings: [], axes: [] };
    if (this.session.state.view !== 'forecast') return this.session.go({ ...fresh('forecast'), controls: filledOptions() });
    clear('Your files');
    this.refresh();
  }

  /** Replaces the edited file by the text in the editor. A dropped file keeps its name, which may decide its format. */
  private edit(): void {
    const old = this.edited !== undefined && this.inputs.has(this.edited) ? this.edited : undefined;
    const isDropped = old !== undefined && !PASTED_NAME.test(old.path);
    if (old) this.inputs.remove(old.path);
    this.edited = { ...fromText(isDropped ? old.path : nameOf(editor.value), editor.value), isTyped: true };
    this.inputs.add([this.edited]);
    this.refresh();
  }

  /** Puts the input of an answer into the editor, unless the editor has the newest text. Other typed text keeps its chip. */
  private showInEditor(file: InputFile | undefined): void {
    const { edited, inputs } = this;
    const isKept = edited?.isTyped && inputs.has(edited) && (file === undefined || edited === inputs.offered.at(-1));
    if (!isKept && file !== edited) {
      editor.value = new TextDecoder().decode(file?.bytes);
      this.edited = file;
    }
    byId('save-plan').hidden = this.edited === undefined;
  }

  private apply(options: Option[]): void {
    for (const [flag, text] of options) {
      const part = flag === 'axis' || flag === 'agents' ? 'axes' : 'settings';
      const key = FLAG_KEYS.get(flag);
      this.tried[part] = withPair(this.tried[part], key ? `${key}=${text}` : text);
    }
    this.refresh();
    scrollTo(0, 0);
  }

  refresh(): void {
    this.showFiles([]);
    showTried(this.tried, (tried) => {
      this.tried = tried;
      this.refresh();
    });
    const { offered } = this.inputs;
    const parts = offered.length > 0 ? offered : [EXAMPLE];
    const options = filledOptions();
    this.session.state.controls = options;
    const files = parts.map(({ path, bytes }): [string, number] => [path, bytes.length]);
    const contents = parts.map(({ bytes }) => bytes);
    void this.session.run(async (isCurrent) => {
      const question = { ask: 'forecast', files, swept: [...this.inputs.swept], options, ...this.tried, is_narrow: phone.matches } as const;
      const answer = await askWithProgress<Forecast | SweptFiles>(this.session.simulator, question, contents, isCurrent);
      if (!answer || !isCurrent()) return;
      if (answer.errors && this.inputs.reject(answer.errors)) return this.refresh();

      const swept = !answer.errors && answer.plan === null ? answer : undefined;
      showOptions(swept?.options);
      byId('log-only').hidden = !swept?.graph;
      byId('watch-team').hidden = swept !== undefined || answer.errors !== undefined;
      if (answer.errors) return this.showMistakes(answer.errors, parts);

      this.inputs.accept();
      if (swept) this.inputs.swept.add(swept.input);
      this.showFiles(answer.unused);
      if (answer.plan === null) this.showSweep(answer, parts.find(({ path }) => path === answer.input));
      else this.showPlan(answer, parts.find(({ path }) => path === answer.plan)!);
    });
  }

  /** Shows a chip for each file or folder. One that the answer has left out gets a button that asks about it. */
  private showFiles(unused: string[]): void {
    const { inputs } = this;
    const change = (action: () => void) => () => {
      action();
      this.tried = { settings: [], axes: [] };
      this.refresh();
    };
    const used = inputs.offered.filter(({ path }) => !unused.includes(path));
    const usedRoots = new Set(used.map(({ path }) => rootOf(path)));

    const chips = inputs.roots.map((root) => {
      const item = chip(root, change(() => inputs.remove(root)));
      if (usedRoots.has(root)) return item;
      item.className = 'unused';
      item.firstChild!.after(make('button', { type: 'button', className: 'inline', ariaLabel: `Use ${root}`, onclick: change(() => this.prefer(root)) }, 'Use'));
      return item;
    });
    byId('files').replaceChildren(...chips);
  }

  private prefer(root: string): void {
    this.inputs.prefer(root);
    const newest = this.inputs.offered.at(-1);
    if (newest?.isTyped) this.showInEditor(newest);
  }

  /** Returns the warnings that name the files that an answer has not used. */
  private leftOut(unused: string[]): string[] {
    const more = unused.length > 3 ? ` and ${unused.length - 3} more` : '';
    const warnings = unused.length > 0 ? [`Left out, as this answer does not need them: ${unused.slice(0, 3).join(', ')}${more}`] : [];
    return [...this.inputs.refusals, ...warnings];
  }

  private showMistakes(errors: Mistake[], parts: InputFile[]): void {
    const isInEditor = this.edited && parts.includes(this.edited) && errors[0]?.file === this.edited.path;
    // A scenario may be missing a file because that was refused.
    const refusals = errors.some(({ code }) => code === 'missing-file') ? this.inputs.refusals : [];
    showErrors([...errors, ...refusals.map((text) => ({ line: null, text }))], isInEditor ? editor : undefined);
  }

  private showPlan(forecast: Forecast, plan: InputFile): void {
    const warnings = [...this.leftOut(forecast.unused), ...forecast.warnings];
    this.showInEditor(plan);
    this.forecast = forecast;
    const question = `How many agents for ${plan === EXAMPLE ? 'this example plan' : plan.path}?`;
    showSummary({ ...forecast, question, notes: forecast.findings, warnings });
    list(byId('assumptions'), forecast.assumptions);
    drawTeams(byId('teams'), forecast);
    showGraph(forecast.graph);
  }

  private showSweep({ input, unused, options, graph, screen }: SweptFiles, file: InputFile | undefined): void {
    const warnings = [...this.leftOut(unused), ...screen.warnings];
    const ignored = Object.keys(filledOptions()).filter((name) => !options.includes(name));
    if (ignored.length > 0) warnings.push(`These options do not apply to ${input}: ${ignored.join(', ')}`);

    // A recording can be too large for the editor.
    this.showInEditor(file?.isTyped ? file : undefined);
    this.forecast = undefined;
    showScreen(`The answer for ${input}`, { ...screen, warnings }, this.options);
    byId('teams').replaceChildren();
    showGraph(graph);
  }
}

/** Shows the fields with these names, or else all. */
function showOptions(names: string[] | undefined): void {
  for (const field of fields) field.closest<HTMLElement>('#options > *')!.hidden = names !== undefined && !names.includes(field.name);
}

/** Returns the flags of `brooks forecast` whose fields are not empty. */
function filledOptions(): Record<string, string> {
  const entries = [...new FormData(byId<HTMLFormElement>('controls'))].map(([name, value]) => [name, String(value).trim()]);
  return Object.fromEntries(entries.filter(([, value]) => value));
}

function showGraph(graph: string): void {
  byId('graph-part').hidden = !graph;
  showPicture('graph', graph);
}
