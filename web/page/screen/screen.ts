// Lays out what `brooks sweep` prints: the answer, the chart, the tables, the laws and the assumptions.
import type { Assumed, Block, Pair, Screen } from '../answers';
import { byId, chip, make } from '../dom';
import { capitalised } from '../format';
import { drawPicture, showSummary } from '../results';
import { drawTable, revealAdvised } from '../table';
import { type Option, type Options, withFields } from './sentences';

export const phone = matchMedia('(max-width: 40em)');

/** More notes than these, as on how a log was read, are folded. */
const MOST_OPEN_NOTES = 2;

/** The values of `--set` and `--axis`. */
export interface Tried {
  settings: Pair[];
  axes: Pair[];
}

function scroller(label: string, content: HTMLElement): HTMLElement {
  return make('div', { className: 'wide-table', role: 'group', tabIndex: 0, ariaLabel: label }, content);
}

function picture(html: string, properties: Partial<HTMLDivElement>): HTMLElement {
  const host = make('div', properties);
  drawPicture(host, html);
  return host;
}

function drawBlock(block: Block, options: Options): HTMLElement[] {
  const words = (text: string) => withFields(text, options);
  switch (block.kind) {
    case 'heading':
      return [make('h2', {}, block.text)];
    case 'text':
      return [make('p', {}, ...words(block.text))];
    case 'warning':
      return [make('p', { className: 'note' }, ...words(block.text))];
    case 'verbatim':
      return [make('pre', { tabIndex: 0 }, block.text)];
    case 'list': {
      const list = make('ul', {}, ...block.items.map((item) => make('li', {}, ...words(item))));
      return block.label ? [make('h2', {}, block.label), list] : [list];
    }
    case 'labelled':
      return [make('dl', {}, ...block.lines.flatMap(([label, text]) => [...(label ? [make('dt', {}, label)] : []), make('dd', {}, ...words(text))]))];
    case 'table':
      return [make('p', {}, ...words(block.caption)), scroller(block.caption || 'Results', drawTable(block.table, words))];
  }
}

/** Turns words such as `--set` and `latency.cv=1` into options. */
function optionsOf(words: string[]): Option[] {
  return words.flatMap((word, index): Option[] => (index % 2 === 0 ? [[word.replace(/^--/, ''), words[index + 1]!]] : []));
}

/** The place of the button under "Assumed" that has the focus. A new answer replaces the buttons, and passes it on. */
let focusedButton: number | undefined;

const assumedButtons = () => [...document.querySelectorAll<HTMLElement>('#assumed button')];

function rememberFocus(): void {
  const index = assumedButtons().indexOf(document.activeElement as HTMLElement);
  if (index >= 0) focusedButton = index;
}

/** Focuses the button that has taken the remembered place, or else the answer, unless the reader has moved on. */
function restoreFocus(): void {
  if (focusedButton !== undefined && document.activeElement === document.body) {
    const buttons = assumedButtons();
    const target = buttons[focusedButton] ?? buttons.at(-1) ?? byId('advice');
    if (buttons.length === 0) target.tabIndex = -1;
    target.focus({ preventScroll: true });
  }
  focusedButton = undefined;
}

function drawAssumed(rows: Assumed[], options: Options): HTMLElement {
  const items = rows.map((row) => {
    const changes = optionsOf(row.arguments);
    const label = `Try ${changes.map(([, text]) => text).join(', ')}`;
    const button = make('button', { type: 'button' }, label);
    button.onclick = () => {
      rememberFocus();
      options.apply(changes);
    };
    const effect = make('span', { className: 'faint' }, `Otherwise roughly ${row.effect} (${row.team})`);
    return make('li', {}, make('div', {}, make('span', {}, capitalised(row.text)), effect), changes.length > 0 ? button : '');
  });
  return make('section', { id: 'assumed' }, make('h2', {}, 'Assumed'), make('ul', {}, ...items));
}

/** Creates a button that opens the Job view with these flags in its fields. */
function drawSimilarJob(flags: Pair[]): HTMLElement {
  const onclick = () => {
    location.hash = new URLSearchParams([['view', 'job'], ...flags]).toString();
    scrollTo(0, 0);
  };
  const button = make('button', { type: 'button', id: 'similar-job', onclick }, 'Fill the form with this job');
  return make('section', {}, make('p', {}, button, ' There you can change its tasks, limits and deadline.'));
}

/** Creates a folded part that stays open from one answer to the next. */
function folded(id: string, title: string, ...content: HTMLElement[]): HTMLElement {
  const open = byId<HTMLDetailsElement>(id)?.open ?? false;
  return make('details', { id, open }, make('summary', {}, title), ...content);
}

export function showScreen(question: string, screen: Screen, options: Options): void {
  const parts = screen.sections.map((blocks) => make('section', {}, ...blocks.flatMap((block) => drawBlock(block, options))));

  // The chart goes with the first table.
  const first = screen.sections.findIndex((blocks) => blocks.some(({ kind }) => kind === 'table'));
  const html = screen.small_chart ?? screen.chart;
  const chart = html === undefined ? '' : picture(html, { id: 'screen-chart', className: screen.small_chart ? 'chart' : '' });
  if (first >= 0) parts[first] = make('div', { id: 'screen-main' }, parts[first]!, chart);
  else if (chart) parts.push(chart);

  const items = (texts: string[]) => texts.map((text) => make('li', {}, ...withFields(text, options)));
  if (screen.assumed.length > 0) parts.push(drawAssumed(screen.assumed, options));
  if (screen.similar_job) parts.push(drawSimilarJob(screen.similar_job));
  const notes = make('ul', { id: 'screen-notes' }, ...items(screen.notes));
  if (screen.notes.length > MOST_OPEN_NOTES) parts.push(folded('screen-notes-part', `${screen.notes.length} notes`, notes));
  else if (screen.notes.length > 0) parts.push(make('section', {}, make('h2', {}, 'Notes'), notes));

  const pictures = screen.pictures.flatMap(([heading, html]) => [...(heading ? [make('h2', {}, heading)] : []), picture(html, {})]);
  if (pictures.length > 0) parts.push(folded('screen-pictures', 'More charts', ...pictures));
  if (screen.points) parts.push(folded('screen-points', 'All teams, with their spread', picture(screen.points, {})));

  const [headline = '', ...reasons] = screen.answer;
  showSummary({ question, advice: [], notes: [], command: screen.command });
  byId('advice').replaceChildren(...withFields(headline, options));
  byId('reason').replaceChildren(...withFields(reasons.join(' '), options));
  byId('warnings').replaceChildren(...items(screen.warnings));
  rememberFocus();
  byId('screen').replaceChildren(...parts);
  revealAdvised();
  restoreFocus();
}

/** Lists the settings that apply besides the fields or the files, each with a button that removes it. */
export function showTried({ settings, axes }: Tried, change: (tried: Tried) => void): void {
  const chips = [...settings, ...axes].map((removed) => {
    const isKept = (other: Pair) => other !== removed;
    return chip(removed.join('='), () => change({ settings: settings.filter(isKept), axes: axes.filter(isKept) }));
  });
  byId('tried').replaceChildren(...chips);
}
