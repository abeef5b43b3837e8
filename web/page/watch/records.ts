// What a protocol records, as part of the stage: the copies of a replicated log, and a history of reads and writes.
import type { LogEntry, Operation, Scene } from '../answers';
import { make } from '../dom';
import { statusLookup } from './states';

/** The number of term colours in the style sheet. */
const TERM_COLOURS = 6;

function entryCell({ term, text, committed }: LogEntry, time: number): HTMLElement {
  const isCommitted = committed !== null && committed <= time;
  const className = `entry term-${(term - 1) % TERM_COLOURS} ${isCommitted ? 'committed' : ''}`;
  const mark = isCommitted ? [' ', make('span', { role: 'img', ariaLabel: 'committed' }, '✓')] : [];
  return make('td', { className }, make('b', {}, `term ${term}`, ...mark), ' ', text);
}

/** Returns a function that draws each agent's copy of the log as a row of entries. */
export function logGrid(scene: Scene): ((time: number) => HTMLElement) | undefined {
  const copies = scene.statuses.filter(({ log }) => log);
  if (copies.length === 0) return undefined;

  const statusAt = statusLookup(scene);
  const agents = [...new Set(copies.map(({ agent }) => agent))].toSorted((a, b) => a - b);
  const length = copies.reduce((most, { log }) => Math.max(most, log!.length), 1);
  const positions = Array.from({ length }, (_, position) => position);

  const row = (agent: number, time: number) => {
    const entries = statusAt(agent, time)?.log ?? [];
    const cells = positions.map((position) => (entries[position] ? entryCell(entries[position], time) : make('td')));
    return make('tr', {}, make('th', { scope: 'row' }, scene.agents[agent]!.name), ...cells);
  };
  return (time) => {
    const head = make('tr', {}, make('td'), ...positions.map((position) => make('th', { scope: 'col' }, `entry ${position + 1}`)));
    const table = make('table', {}, make('thead', {}, head), make('tbody', {}, ...agents.map((agent) => row(agent, time))));
    const key = make('figcaption', {}, 'Each agent’s log, coloured by term. ✓ marks an entry that a lead has committed.');
    return make('figure', { className: 'log-grid' }, key, table);
  };
}

function operationBar({ write, value, begin, end, fails }: Operation, moments: number, row: number): HTMLElement {
  const words = write ? `write ${value}` : value === null ? 'read' : `read: ${value}`;
  const bar = make('span', { className: `operation ${end === null ? 'open' : ''} ${fails ? 'fails' : ''}` }, fails ? `✗ ${words}` : words);
  // The first column holds the names. A bar covers the moments from its beginning to its end, both included.
  bar.style.gridArea = `${row + 1} / ${begin + 2} / auto / ${(end ?? moments - 1) + 3}`;
  return bar;
}

/** Returns a function that draws the operations so far as bars, with a row for each agent. */
function historyChart({ statuses, agents }: Scene): ((time: number) => HTMLElement) | undefined {
  const last = statuses.findLast(({ history }) => history)?.history;
  if (!last || last.operations.length === 0) return undefined;

  // The rows and the scale are those of the whole run, so that bars do not move while it plays.
  const rows = [...new Set(last.operations.map(({ agent }) => agent))].toSorted((a, b) => a - b);
  return (time) => {
    const { operations = [], moments = 0 } = statuses.findLast(({ at, history }) => history && at <= time)?.history ?? {};
    const chart = make('div');
    chart.style.gridTemplateColumns = `auto repeat(${last.moments}, minmax(2em, 1fr))`;
    for (const [row, agent] of rows.entries()) {
      const name = make('b', {}, agents[agent]?.name ?? '');
      name.style.gridArea = `${row + 1} / 1`;
      chart.append(name, ...operations.filter((operation) => operation.agent === agent).map((own) => operationBar(own, moments, row)));
    }

    const verdict = operations.some(({ fails }) => fails) ? '✗ marks the operation that breaks the invariant.' : 'Dashed operations have not ended.';
    const key = make('figcaption', {}, `The history, starting from “${last.initial}”. Time runs right. ${verdict}`);
    return make('figure', { id: 'history' }, key, chart);
  };
}

/** Returns a function that shows the records of the scene's protocol at a time. */
export function buildRecords(host: HTMLElement, scene: Scene): (time: number) => void {
  const figures = [logGrid(scene), historyChart(scene)].filter((figure) => figure !== undefined);
  host.hidden = figures.length === 0;
  return (time) => host.replaceChildren(...figures.map((figure) => figure(time)));
}
