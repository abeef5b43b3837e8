// The Job view: a field for each flag of `brooks sweep --tasks`, and the answer of that command.
import type { JobScreen, Mistake, Pair } from '../answers';
import { byId } from '../dom';
import { showErrors } from '../results';
import { STOPPED, askWithProgress } from '../screen/progress';
import { phone, showScreen, showTried } from '../screen/screen';
import { type Option, type Options, withPair } from '../screen/sentences';
import type { Session, View } from '../session';
import { pair, toLink } from '../state';
import { FIELDS } from './fields';
import * as form from './form';

const QUESTION = 'How many agents should work on this job?';
/** The keys that an answer may suggest although a field sets them, and their fields. */
const FIELD_KEYS: Record<string, string> = { architecture: 'architecture', agents: 'agents', 'team.agents': 'agents', 'tokens.system': 'input-tokens' };

const FLAGS = FIELDS.filter(({ hasLines }) => !hasLines).map(({ name }) => name);
/** On a command line, the serial share follows the number of tasks. */
const COMMAND_ORDER = [...new Set(['tasks', 'serial', ...FLAGS])];

const toLines = (pairs: Pair[]) => pairs.map((both) => both.join('=')).join('\n');
const fromLines = (text: string) => text.split('\n').map((line) => line.trim()).filter(Boolean).map(pair);
const labelOf = (flag: string) => FIELDS.find(({ name }) => name === flag)?.label;

export class JobView implements View {
  private readonly options: Options = {
    labelOf,
    focus: form.focus,
    has: ([flag, text]) => form.value(flag).split('\n').includes(text),
    apply: (options) => this.apply(options),
  };

  constructor(private readonly session: Session) {
    form.draw(session.catalogue, () => this.read());
    byId('job-form').onsubmit = (event) => event.preventDefault();
    byId('job-reset').onclick = () => session.go('#view=job');
    byId('job-echo').onclick = () => byId('answer').scrollIntoView();
  }

  open(): void {
    const { controls, settings, axes } = this.session.state;
    form.show({ ...controls, set: toLines(settings), axis: toLines(axes) });
    form.showErrors([], this.options);
    byId('job-echo').textContent = '';
  }

  /** Takes the values of the fields, and answers again if they have changed. */
  private read(): void {
    const { state } = this.session;
    if (state.view !== 'job') return;

    const before = toLink(state);
    // A link without any flag would open the example, so it keeps an empty number of tasks.
    const filled = COMMAND_ORDER.filter((name) => name === 'tasks' || form.value(name));
    state.controls = Object.fromEntries(filled.map((name) => [name, form.value(name)]));
    state.settings = fromLines(form.value('set'));
    state.axes = fromLines(form.value('axis'));
    if (toLink(state) !== before) this.refresh();
  }

  /** Adds the options that an answer suggests, as a step that the browser can take back. */
  private apply(options: Option[]): void {
    const next = structuredClone(this.session.state);
    for (const [flag, text] of options) {
      const [key, setting] = pair(text);
      if (flag === 'set' && Object.hasOwn(FIELD_KEYS, key)) next.controls[FIELD_KEYS[key]!] = setting;
      else if (flag === 'set') next.settings = withPair(next.settings, text);
      else if (flag === 'axis') next.axes = withPair(next.axes, text);
      else next.controls[flag] = text;
    }
    this.session.go(next);
  }

  refresh(): void {
    const { state } = this.session;
    showTried(state, (changes) => this.session.go({ ...state, ...changes }));
    void this.session.run((isCurrent) => this.simulate(isCurrent));
  }

  /** Shows the answer. A large job first gets one from a few runs. */
  private async simulate(isCurrent: () => boolean): Promise<void> {
    const { state, simulator } = this.session;
    const { controls, settings, axes } = state;
    // The simulator reports the keys of a link that are no flags.
    const names = [...new Set([...COMMAND_ORDER, ...Object.keys(controls)])].filter((name) => controls[name]);
    const flags = names.map((name): Pair => [name, controls[name]!]);

    const lists = [['set', settings], ['axis', axes]] as const;
    const malformed = lists.filter(([, pairs]) => pairs.some(([key, text]) => !key || !text));
    if (malformed.length > 0) return this.fail(malformed.map(([field]) => ({ line: null, field, text: 'expected KEY=VALUE in each line' })));

    for (const isFirst of [true, false]) {
      const question = { ask: 'job', flags, settings, axes, is_first: isFirst, is_narrow: phone.matches } as const;
      const answer = await askWithProgress<JobScreen>(simulator, question, [], isCurrent);
      if (!isCurrent()) return;
      if (!answer) return this.fail([{ line: null, text: STOPPED }]);
      if (answer.errors) return this.fail(answer.errors);

      form.showErrors([], this.options);
      const preview = answer.first_runs === null ? '' : ` A first estimate, from only ${answer.first_runs} runs of each team:`;
      showScreen(QUESTION + preview, answer, this.options);
      byId('job-echo').textContent = (preview && 'First estimate: ') + answer.answer[0];
      if (answer.first_runs === null) return;
    }
  }

  private fail(mistakes: Mistake[]): void {
    const others = form.showErrors(mistakes, this.options);
    const labels = [...new Set(mistakes.flatMap(({ field }) => labelOf(field ?? '') ?? []))];
    const request = `Correct ${labels.map((label) => `“${label}”`).join(' and ')} to get a new answer.`;
    const shown = labels.length > 0 ? [{ line: null, text: request }, ...others] : others;
    const named = shown.map(({ field, text }) => ({ line: null, text: field ? `${field}: ${text}` : text }));
    showErrors(named, undefined, byId('error-slot'));
    byId('job-echo').textContent = named[0]!.text;
  }
}
