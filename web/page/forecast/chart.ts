// Cost against time, with a point for each team and a line for each setup.
import type { Forecast, Team } from '../answers';
import { addSaveButtons } from '../chart-files';
import { make, svg } from '../dom';
import { duration } from '../format';

/** As in the simulator's charts (src/report/render/chart/style.rs). */
const COLOURS: Record<string, string> = { subagents: '#a64fd1', worktrees: '#4fae4f', peers: '#b5495b', teammates: '#8c8c8c' };
const MARGIN = { left: 52, right: 8, top: 28, bottom: 42 };
/** A deadline or a budget is drawn up to this multiple of the slowest or the most expensive team. */
const FARTHEST_LIMIT = 3;

const colour = (setup: string) => COLOURS[setup] ?? '#0b7fc7';

interface Scale {
  ticks: number[];
  decimals: number;
  place: (value: number) => number;
}

/** Maps the range of the values, with a margin, to the pixels `from` to `to`. */
function scale(values: number[], from: number, to: number): Scale {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const pixels = Math.abs(to - from);
  const margin = Math.max((40 / pixels) * (high - low), 0.03 * high) || 1;
  const [least, most] = [Math.max(0, low - margin), high + margin];
  const rough = (most - least) / Math.min(10, pixels / 36);
  const step = [1, 2, 5, 10].map((digit) => digit * 10 ** Math.floor(Math.log10(rough))).find((size) => size >= rough)!;
  const [first, last] = [Math.ceil(least / step), Math.floor(most / step)];
  return {
    ticks: Array.from({ length: last - first + 1 }, (_, index) => Number(((first + index) * step).toPrecision(6))),
    decimals: Math.max(0, -Math.floor(Math.log10(step))),
    place: (value) => from + ((to - from) * (value - least)) / (most - least),
  };
}

function describe({ agents, setup, time, cost }: Team): string {
  return `${agents === 1 ? '1 agent' : `${agents} agents, ${setup}`}: ${duration(time)}${cost === null ? '' : `, $${cost.toFixed(2)}`}`;
}

/** Draws each team. Its point shows the team size unless that would cover a more important team. */
function points(teams: Team[], at: (team: Team) => [number, number]): SVGElement[] {
  const numbered: [number, number][] = [];
  const byImportance = teams.toSorted((a, b) => Number(b.advised) - Number(a.advised) || a.agents - b.agents);
  const drawn = byImportance.map((team) => {
    const [x, y] = at(team);
    const style = `color: ${team.agents === 1 ? 'var(--ink)' : colour(team.setup)}`;
    const point = svg('g', { class: 'team', transform: `translate(${x} ${y})`, style }, svg('title', {}, describe(team)));
    const hasRoom = numbered.every(([left, top]) => Math.hypot(x - left, y - top) > 19);
    if (team.advised) point.append(svg('circle', { class: 'ring', r: 15 }), svg('text', { class: 'callout', y: 30 }, 'advised'));
    point.append(svg('circle', { r: hasRoom ? 9 : 2 }));
    if (hasRoom) {
      numbered.push([x, y]);
      point.append(svg('text', { y: 4 }, String(team.agents)));
    }
    return point;
  });
  return drawn.toSorted((a, b) => a.childElementCount - b.childElementCount);
}

/** Draws a dashed line with a label. */
function limitLine(d: string, label: string, place: Record<string, string | number>): SVGElement {
  return svg('g', { class: 'limit' }, svg('path', { d }), svg('text', place, label));
}

export function drawTeams(host: HTMLElement, { teams, limits }: Forecast): void {
  const width = host.clientWidth;
  const height = Math.min(360, 0.85 * width);
  const [right, bottom] = [width - MARGIN.right, height - MARGIN.bottom];
  const longest = Math.max(...teams.map(({ time }) => time));
  const [unit, seconds] = longest > 4 * 3600 ? ['hours', 3600] : longest > 180 ? ['minutes', 60] : ['seconds', 1];
  const hasCost = teams.every(({ cost }) => cost !== null);
  const level = (team: Team) => (hasCost ? team.cost! : team.agents);
  const advised = teams.find((team) => team.advised);
  const times = (advised?.timeRange ?? []).map((time) => time / seconds);
  const costs = advised?.costRange ?? [];
  const deadlines = limits.deadline === null ? [] : [limits.deadline / seconds];
  const budgets = limits.budget === null || !hasCost ? [] : [limits.budget];
  // A limit that is far beyond all teams would squeeze them into a corner, so only the legend names it.
  const nearDeadlines = deadlines.filter((deadline) => deadline <= (FARTHEST_LIMIT * longest) / seconds);
  const nearBudgets = budgets.filter((budget) => budget <= FARTHEST_LIMIT * Math.max(...teams.map(level)));
  const x = scale([...teams.map(({ time }) => time / seconds), ...times, ...nearDeadlines], MARGIN.left, right);
  // From zero, so that small differences in cost look small.
  const y = scale([0, ...teams.map(level), ...costs, ...nearBudgets], bottom, MARGIN.top);
  const at = (team: Team): [number, number] => [x.place(team.time / seconds), y.place(level(team))];
  const setups = [...new Set(teams.filter(({ agents }) => agents > 1).map(({ setup }) => setup))];
  const line = (setup: string) => {
    const own = teams.filter((team) => team.agents === 1 || team.setup === setup);
    return svg('polyline', { points: own.map(at).join(' '), stroke: colour(setup) });
  };
  const range = (team: Team) => {
    const [across, down] = at(team);
    const bars = [times.map((time) => `${x.place(time)} ${down}`), costs.map((cost) => `${across} ${y.place(cost)}`)];
    const d = bars.map((ends) => (ends.length > 0 ? `M${ends.join('L')}` : '')).join('');
    return svg('path', { d, stroke: 'var(--ink)', 'stroke-width': 5, opacity: 0.2 });
  };
  const dollars = (value: number) => `$${value.toFixed(y.decimals === 1 ? 2 : y.decimals)}`;
  const deadlineLabel = `deadline ${duration(limits.deadline ?? 0)}`;
  const budgetLabel = `budget $${limits.budget?.toFixed(2)}`;
  const deadlineLine = (across: number) => {
    const isLeft = across < width / 2;
    return limitLine(`M${across} ${MARGIN.top}V${bottom}`, deadlineLabel, { class: isLeft ? 'start' : 'end', x: across + (isLeft ? 5 : -5), y: bottom - 6 });
  };
  const budgetLine = (down: number) => limitLine(`M${MARGIN.left} ${down}H${right}`, budgetLabel, { class: 'end', x: right, y: down - 5 });
  const chart = svg(
    'svg',
    { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': 'Mean time and cost of each team' },
    ...y.ticks.flatMap((tick) => [
      svg('path', { class: 'rule', d: `M${MARGIN.left} ${y.place(tick)}H${right}` }),
      svg('text', { class: 'faint end', x: MARGIN.left - 8, y: y.place(tick) + 4 }, hasCost ? dollars(tick) : String(tick)),
    ]),
    ...x.ticks.map((tick) => svg('text', { class: 'faint', x: x.place(tick), y: bottom + 17 }, String(tick))),
    svg('text', { class: 'faint start', y: 13 }, hasCost ? 'mean cost' : 'agents (the cost is unknown)'),
    svg('text', { class: 'faint', x: (MARGIN.left + right) / 2, y: height - 6 }, `mean time in ${unit}`),
    ...(advised && times.length > 0 ? [range(advised)] : []),
    ...nearDeadlines.map(x.place).map(deadlineLine),
    ...nearBudgets.map(y.place).map(budgetLine),
    ...setups.map(line),
    ...points(teams, at),
  );
  const keys = setups.map((setup) => {
    const key = make('li', {}, setup);
    key.style.setProperty('--tone', colour(setup));
    return key;
  });
  const bars = times.length > 0 ? '; bars: 8 in 10 jobs' : '';
  const numbers = make('li', { className: 'plain' }, `numbers: agents, a lead included${bars}`);
  const farLimits = [...(deadlines.length > nearDeadlines.length ? [deadlineLabel] : []), ...(budgets.length > nearBudgets.length ? [budgetLabel] : [])];
  const beyond = farLimits.map((label) => make('li', { className: 'plain' }, `${label}: beyond the chart`));
  host.replaceChildren(chart, make('ul', { className: 'legend' }, ...keys, numbers, ...beyond));
  addSaveButtons(host);
}
