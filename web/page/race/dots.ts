// One dot for each run of each team. A click or the arrow keys choose the run that plays.
import { byId, setAttributes, svg } from '../dom';
import { duration, roundDuration, timeTicks } from '../format';
import type { Race } from './answers';
import { LETTERS } from './names';
import { median, timeOf } from './verdict';

const LEFT = 100;
const ROW = 46;
const AXIS = 20;
/** The width of the column of runs that did not finish. */
const UNFINISHED = 64;
const TICK_DISTANCE = 70;

interface Dot {
  run: number;
  x: number;
  y: number;
}

const host = byId('dots');

/** Draws the runs. `recorded` has the time of each team that is a recording. */
export function drawDots(race: Race, recorded: (number | undefined)[], choose: (run: number) => void): void {
  const times = race.teams.map(({ runs }) => runs.map(timeOf));
  const width = host.clientWidth;
  const hasUnfinished = times.flat().includes(Infinity);
  const right = width - 16 - (hasUnfinished ? UNFINISHED : 0);
  const longest = Math.max(1e-6, ...[...times.flat(), ...recorded].filter((time): time is number => Number.isFinite(time)));
  const x = (time: number) => (time === Infinity ? width - UNFINISHED / 2 : LEFT + (time / longest) * (right - LEFT));
  const radius = width < 450 ? 2.6 : 3.4;

  const picture = svg('svg', { viewBox: `0 0 ${width} ${2 * ROW + AXIS}`, 'aria-hidden': 'true' });
  for (const tick of timeTicks(longest, (right - LEFT) / TICK_DISTANCE)) {
    picture.append(svg('text', { class: 'faint', x: x(tick), y: 2 * ROW + 15 }, roundDuration(tick)));
  }
  if (hasUnfinished) picture.append(svg('text', { class: 'faint', x: x(Infinity), y: 2 * ROW + 15 }, 'unfinished'));

  const dots: Dot[] = [];
  for (const [side, own] of times.entries()) {
    const base = (side + 1) * ROW;
    const time = recorded[side];
    picture.append(...row(side, base, width, time === undefined ? 'median' : 'recorded', time ?? median(own)));
    if (time !== undefined) picture.append(svg('path', { class: 'recorded', d: `M${x(time)} ${base}v-22` }));
    dots.push(...stack(own.map(x), base, radius));
  }

  const isShown = ({ run }: Dot) => run === race.replication;
  for (const dot of [...dots.filter((it) => !isShown(it)), ...dots.filter(isShown)]) {
    picture.append(svg('circle', { class: isShown(dot) ? 'shown' : '', cx: dot.x, cy: dot.y, r: isShown(dot) ? radius + 2.2 : radius, 'data-run': dot.run }));
  }
  host.replaceChildren(picture);
  connect(race, times, dots, choose);
}

/** Returns the base line of a team's row, with its letter and its middle time. */
function row(side: number, base: number, width: number, kind: string, time: number): SVGElement[] {
  return [
    svg('path', { class: 'base', d: `M${LEFT} ${base - 0.5}H${width}` }),
    svg('text', { class: 'letter start', x: 0, y: base - 10 }, LETTERS[side]!),
    svg('text', { class: 'faint start', x: 20, y: base - 19 }, kind),
    svg('text', { class: 'start', x: 20, y: base - 5 }, time < Infinity ? duration(time) : 'unfinished'),
  ];
}

/** Piles up the dots that would cover each other. */
function stack(positions: number[], base: number, radius: number): Dot[] {
  const size = 2 * radius + 0.6;
  const columns = positions.map((x) => Math.round(x / size));
  const tallest = Math.max(1, ...columns.map((column) => columns.filter((other) => other === column).length));
  const rise = Math.min(size, (ROW - 10) / tallest);

  return columns.map((column, run) => {
    const below = columns.slice(0, run).filter((other) => other === column).length;
    return { run, x: column * size, y: base - radius - 2 - below * rise };
  });
}

/** Makes the picture a slider over the runs, from the last simulated team's fastest to its slowest. */
function connect({ replication }: Race, times: number[][], dots: Dot[], choose: (run: number) => void): void {
  const own = times.findLast(({ length }) => length > 0) ?? [];
  const order = [...own.keys()].toSorted((a, b) => (own[a] === own[b] ? a - b : own[a]! - own[b]!));
  const rank = Math.max(0, order.indexOf(replication));
  setAttributes(host, { 'aria-valuemax': order.length, 'aria-valuenow': rank + 1, 'aria-valuetext': `run ${replication + 1}` });

  host.onkeydown = (event) => {
    const ranks: Record<string, number> = { ArrowLeft: rank - 1, ArrowDown: rank - 1, ArrowRight: rank + 1, ArrowUp: rank + 1, Home: 0, End: order.length - 1 };
    if (!(event.key in ranks)) return;
    event.preventDefault();
    const run = order[ranks[event.key]!];
    if (run !== undefined) choose(run);
  };

  // A finger is larger than a dot, so the nearest one counts.
  host.onclick = ({ clientX, clientY }) => {
    const { left, top } = host.getBoundingClientRect();
    const distance = ({ x, y }: Dot) => Math.hypot(left + x - clientX, top + y - clientY);
    const [nearest] = dots.toSorted((a, b) => distance(a) - distance(b));
    if (nearest) choose(nearest.run);
  };
}
