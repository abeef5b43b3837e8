// The legend of a race. An entry appears when its fill does.
import { byId, make } from '../dom';
import type { Team } from './answers';
import type { Fill } from './brush';
import { type Look, fillOf, isDrawn } from './field';
import type { Snapshot } from './history';

const FILLS: [Fill, string][] = [
  ['useful', 'useful work'],
  ['duplicated', 'wasted: another agent did it too'],
  ['overwritten', 'wasted:'],
  ['wrong', 'wasted: errors'],
  ['interrupted', 'wasted: the call completed nothing'],
  ['lost', 'overwritten and not repeated'],
  ['service', 'running tests or tools'],
  ['coordination', 'coordination, or an idle call'],
  ['waiting', 'waiting'],
];

const list = byId('race-legend');

/** Lists what the teams' pictures show at a time. `states` are the teams' states at that time. */
export function showLegend(teams: Team[], states: Snapshot[], time: number, look: Look): void {
  const entries = fillEntries(teams, time, look);
  if (look === 'queues' && states.some(hasQueueOrResponse)) entries.push(make('li', { className: 'fill-queued' }, 'a task in a queue'));
  if (look === 'tasks' && states.some(({ tasks }) => tasks.some(({ attempts }) => attempts > 1))) {
    entries.push(make('li', { className: 'plain' }, make('b', {}, '×2'), ' task tried twice'));
  }

  const isUnchanged = entries.map(({ textContent }) => textContent).join('') === list.textContent;
  if (!isUnchanged) list.replaceChildren(...entries);
}

function fillEntries(teams: Team[], time: number, look: Look): HTMLElement[] {
  const spans = teams.flatMap(({ lanes }) => lanes.flat()).filter((span) => span.start < time && isDrawn(span, look));
  const drawn = new Set(spans.map(fillOf));
  // Conflicts share one fill, whether the work was overwritten, refused or repaired.
  const conflicts = new Set(spans.filter((span) => fillOf(span) === 'overwritten').map(({ name }) => name));

  return FILLS.filter(([fill]) => drawn.has(fill)).map(([fill, words]) => {
    return make('li', { className: `fill-${fill}` }, fill === 'overwritten' ? `${words} ${[...conflicts].join(' or ')}` : words);
  });
}

/** The stems of response times have the colour of queued tasks. */
function hasQueueOrResponse({ queues, sharedQueue, response }: Snapshot): boolean {
  return response !== undefined || sharedQueue > 0 || queues.some((length) => length > 0);
}
