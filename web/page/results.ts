// The parts of an answer that all views show in the same place.
import type { Catalogue, Mistake, Table } from './answers';
import { addSaveButtons } from './chart-files';
import { byId, list, make } from './dom';
import { drawTable } from './table';

/** Rules for pictures in this page, after those of the simulator. */
const MORE_STYLE = `
  :host { display: block } h2 { display: none }
  :host > svg:not(.defs) { display: block; margin: auto }
  :host(.chart) > svg { width: 100%; max-height: 32em }
  :host(#screen-chart) svg { overflow: visible }
  :host(#chart) > svg { width: 100%; max-height: 32em }
  :host(:is(#chart, .chart)) ul.key { justify-content: center; margin: 0; font-size: 0.85em }
  .wide:focus-visible { outline: 2px solid var(--accent) }
`;

const sheet = new CSSStyleSheet();
/** The control that was changed last, beside which errors appear. */
let changed: Element | null = null;

export function connect({ style }: Catalogue): void {
  sheet.replaceSync(style + MORE_STYLE);
  const remember = ({ target }: Event) => (changed = (target as Element).closest('.control, fieldset'));
  for (const type of ['input', 'change', 'click', 'drop', 'paste']) document.addEventListener(type, remember, true);
}

/** Shows HTML or SVG of the simulator, whose style sheet must not reach the rest of the page. */
export function showPicture(id: string, html: string | null): void {
  drawPicture(byId(id), html);
}

export function drawPicture(host: HTMLElement, html: string | null): void {
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheet];
  root.innerHTML = html ?? '';
  addSaveButtons(root);
  // A wide picture scrolls before its text gets too small to read.
  const picture = host.classList.contains('scrolls') ? root.querySelector('svg') : null;
  if (picture) picture.style.minWidth = `${0.7 * picture.viewBox.baseVal.width}px`;
}

interface Summary {
  question: string;
  advice: string[];
  notes: string[];
  command: string;
  warnings?: string[];
  table?: Table;
  digest?: string;
  /** The state of an invariant, which colours the headline. */
  verdict?: string;
}

export function showSummary({ question, advice, notes, command, warnings = [], table, digest = '', verdict = '' }: Summary): void {
  const texts = { question, advice: advice[0] ?? '', reason: advice.slice(1).join(' '), command, digest, copied: '' };
  for (const [id, text] of Object.entries(texts)) byId(id).textContent = text;
  byId('answer').dataset.verdict = verdict;
  byId('digest-part').hidden = !digest;
  list(byId('notes'), notes);
  list(byId('warnings'), warnings);
  byId('table').replaceChildren(table ? drawTable(table) : '');
  byId('screen').replaceChildren();
  byId('errors').replaceChildren();
  byId('main').dataset.result = 'current';
}

/** Hides the last answer, which is about something else. */
export function clear(question: string): void {
  showSummary({ question, advice: [], notes: [], command: '' });
  byId('main').dataset.result = 'none';
  changed = null;
}

/** Shows errors beside their cause, and fades the last answer. Errors with a line lead to it in `editor`. */
export function showErrors(mistakes: Mistake[], editor?: HTMLTextAreaElement, place?: Element): void {
  const items = mistakes.map(({ line, text }) => {
    if (line === null || !editor) return make('li', {}, text);
    return make('li', {}, make('button', { type: 'button', onclick: () => select(editor, line) }, text));
  });
  const field = document.getElementsByName(mistakes[0]?.field ?? '')[0]?.closest('.control');
  const visible = changed?.checkVisibility() ? changed : null;
  (place ?? field ?? visible ?? byId('error-slot')).append(byId('errors'));
  byId('errors').replaceChildren(make('ul', { className: 'note' }, ...items));
  if (byId('main').dataset.result === 'current') byId('main').dataset.result = 'stale';
}

/** Selects a line of a file. */
function select(text: HTMLTextAreaElement, line: number): void {
  const before = text.value.split('\n').slice(0, line - 1);
  const start = before.reduce((length, row) => length + row.length + 1, 0);
  const end = text.value.indexOf('\n', start);
  text.closest('details')!.open = true;
  text.focus();
  text.setSelectionRange(start, end < 0 ? text.value.length : end);
  text.scrollTop = (line - 3) * (text.scrollHeight / text.value.split('\n').length);
}
