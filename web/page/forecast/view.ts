// The Forecast view: a plan gets the answer of `brooks forecast`, timings that of `brooks fit`, and any other file that of `brooks sweep`.
import exampleText from '../../../scenarios/plans/web-shop.md?raw';
import type { Forecast, SweptFiles } from '../answers';
import { byId, chip, download, list, onWidthChange } from '../dom';
import { clear, showErrors, showPicture, showSummary } from '../results';
import { askWithProgress } from '../screen/progress';
import { type Tried, phone, showScreen, showTried } from '../screen/screen';
import { type Option, type Options, withPair } from '../screen/sentences';
import type { Session, View } from '../session';
import { fresh } from '../state';
import { drawTeams } from './chart';
import { type InputFile, fromText, fromTransfer, nameOf, read } from './files';

const EXAMPLE = fromText('web-shop.md', exampleText);

/** The flags that the page can try on a file. */
const OPTION_LABELS = new Map([['set', '--set'], ['axis', '--axis'], ['agents', 'Sizes'], ['spread', 'Spread of times']]);
/** The keys that take the values of those flags. */
const FLAG_KEYS = new Map([['agents', 'agents'], ['spread', 'latency.cv']]);

const editor = byId<HTMLTextAreaElement>('plan');
const fields = [...byId('options').querySelectorAll<HTMLInputElement | HTMLSelectElement>('[name]')];
const rootOf = ({ path }: InputFile) => path.split('/')[0]!;

export class ForecastView implements View {
  private files: InputFile[] = [];
  /** The files of the last drop. */
  private added: InputFile[] = [];
  /** True if the answer has refused those files. The next drop then replaces them. */
  private isRefused = false;
  /** The file that is in the editor. */
  private plan: InputFile | undefined;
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
    byId('save-plan').onclick = () => download(this.plan?.path ?? nameOf(editor.value), editor.value);
    byId('watch-team').onclick = () => session.go({ ...fresh('watch', ''), text: this.forecast?.scenario ?? '' });
    onWidthChange(byId('teams'), () => this.forecast && drawTeams(byId('teams'), this.forecast.teams));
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
      const added = await reading;
      const replaced = this.isRefused ? [...this.added, ...added] : added;
      this.files = [...this.files.filter(({ path }) => replaced.every((file) => file.path !== path)), ...added];
      this.added = added;
    } catch (error) {
      return showErrors([{ line: null, text: `Cannot read the files: ${(error as Error).message}` }]);
    }
    this.tried = { settings: [], axes: [] };
    if (this.session.state.view !== 'forecast') return this.session.go({ ...fresh('forecast'), controls: filledOptions() });
    clear('Your files');
    this.refresh();
  }

  /** Replaces the plan by the text in the editor. A dropped file keeps its name, which may decide its format. */
  private edit(): void {
    const old = this.plan;
    const isDropped = old && old !== EXAMPLE && !old.path.startsWith('pasted.');
    const plan = fromText(isDropped ? old.path : nameOf(editor.value), editor.value);
    this.files = [...this.files.filter((file) => file !== old && file.path !== plan.path), plan];
    this.plan = plan;
    this.added = [plan];
    this.refresh();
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
    this.showFiles();
    showTried(this.tried, (tried) => {
      this.tried = tried;
      this.refresh();
    });
    const parts = this.files.length > 0 ? this.files : [EXAMPLE];
    const options = filledOptions();
    this.session.state.controls = options;
    const files = parts.map(({ path, bytes }): [string, number] => [path, bytes.length]);
    const contents = parts.map(({ bytes }) => bytes);
    void this.session.run(async (isCurrent) => {
      const question = { ask: 'forecast', files, options, ...this.tried, is_narrow: phone.matches } as const;
      const answer = await askWithProgress<Forecast | SweptFiles>(this.session.simulator, question, contents, isCurrent);
      if (!answer || !isCurrent()) return;
      // A wrong option is not the fault of a file, and a scenario may only be waiting for a file that it names.
      this.isRefused = answer.errors?.some(({ field, code }) => field === undefined && code !== 'missing-file') ?? false;
      const isLog = !answer.errors && answer.plan === null;
      byId('options').hidden = byId('save-plan').hidden = isLog;
      byId('log-only').hidden = !isLog || !answer.graph;
      byId('watch-team').hidden = isLog || answer.errors !== undefined;
      if (!answer.errors) return answer.plan === null ? this.showSweep(answer) : this.showPlan(answer, parts.find(({ path }) => path === answer.plan)!);
      const isInEditor = this.plan && parts.includes(this.plan) && answer.errors[0]?.text.startsWith(this.plan.path);
      showErrors(answer.errors, isInEditor ? editor : undefined);
    });
  }

  private showFiles(): void {
    const remove = (root: string) => {
      this.files = this.files.filter((file) => rootOf(file) !== root);
      this.tried = { settings: [], axes: [] };
      this.refresh();
    };
    byId('files').replaceChildren(...[...new Set(this.files.map(rootOf))].map((root) => chip(root, () => remove(root))));
  }

  /** Forgets the files that an answer has not used, and returns a warning that names them. */
  private dropUnused(paths: string[], plan: InputFile | undefined): string[] {
    const unused = paths.filter((path) => path !== this.plan?.path);
    if (plan !== this.plan) editor.value = new TextDecoder().decode(plan?.bytes);
    this.files = this.files.filter(({ path }) => !paths.includes(path));
    this.plan = plan;
    this.showFiles();

    const more = unused.length > 3 ? ` and ${unused.length - 3} more` : '';
    return unused.length > 0 ? [`Left out, as this answer does not need them: ${unused.slice(0, 3).join(', ')}${more}`] : [];
  }

  private showPlan(forecast: Forecast, plan: InputFile): void {
    const warnings = [...this.dropUnused(forecast.unused, plan), ...forecast.warnings];
    this.forecast = forecast;
    const question = `How many agents for ${plan === EXAMPLE ? 'this example plan' : plan.path}?`;
    showSummary({ ...forecast, question, notes: forecast.findings, warnings });
    list(byId('assumptions'), forecast.assumptions);
    drawTeams(byId('teams'), forecast.teams);
    showGraph(forecast.graph);
  }

  private showSweep({ input, unused, graph, screen }: SweptFiles): void {
    const warnings = [...this.dropUnused(unused, undefined), ...screen.warnings];
    this.forecast = undefined;
    showScreen(`The answer for ${input}`, { ...screen, warnings }, this.options);
    drawTeams(byId('teams'), []);
    showGraph(graph);
  }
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
