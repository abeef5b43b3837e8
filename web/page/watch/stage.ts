// Draws one moment of a run. Each layer creates its elements once and returns a function that updates them.
import type { Scene } from '../answers';
import { setAttributes, svg } from '../dom';
import { shorten } from '../format';
import { activity } from './activity';
import { type Clock, covers } from './clock';
import { Layout, type Point } from './layout';

export type Draw = (time: number) => void;

interface Stage {
  root: SVGElement;
  scene: Scene;
  clock: Clock;
  layout: Layout;
  /** Receives a click on an agent, or on the link between two. */
  pick: (agents: number[]) => void;
}

/** In larger teams only the links that carry a message are drawn. */
const MAX_MESH = 8;
/** Seconds of playback for which even an instant message is visible. */
const MIN_FLIGHT = 0.35;
const MAX_FLIGHTS = 200;

const translate = ({ x, y }: Point) => `translate(${x} ${y})`;
const between = (a: Point, b: Point, share: number) => ({ x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share });

function setText(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/** Adds a group that works as a button. Its first child is its title. */
function button({ root, pick }: Stage, agents: number[], ...children: SVGElement[]): SVGElement {
  const group = svg('g', { id: `pick-${agents.join('-')}`, role: 'button', tabindex: 0 }, svg('title'), ...children);
  group.onclick = () => pick(agents);
  group.onkeydown = (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    pick(agents);
  };
  return root.appendChild(group);
}

function link(stage: Stage, a: number, b: number, isUsed: boolean): Draw {
  const { scene, layout } = stage;
  const [from, to] = [layout.agent(a), layout.agent(b)];
  const d = `M${from.x} ${from.y}L${to.x} ${to.y}`;
  const cross = svg('path', { class: 'cross', d: 'M-6-6 6 6M-6 6 6-6', transform: translate(between(from, to, 0.45)) });
  const group = button(stage, [a, b], svg('path', { class: 'reach', d }), svg('path', { class: 'wire', d }), cross);
  const outages = [
    ...scene.cuts.filter((cut) => cut.between.includes(a) && cut.between.includes(b)),
    ...scene.partitions.filter(({ groups }) => groups.some((side) => side.includes(a) !== side.includes(b))),
  ];
  return (time) => {
    const isCut = outages.some((outage) => covers(outage, time));
    setAttributes(group, { class: `link ${isCut ? 'cut' : isUsed ? '' : 'unused'}` });
    setText(group.firstElementChild!, `${isCut ? 'Repair' : 'Cut'} the link between ${scene.agents[a]!.name} and ${scene.agents[b]!.name}`);
  };
}

function links(stage: Stage): Draw[] {
  const { agents, flights, cuts } = stage.scene;
  const pairs = [...flights.map(({ from, to }) => [from, to]), ...cuts.map((cut) => cut.between)];
  const used = new Set(pairs.map((pair) => pair.toSorted((a, b) => a - b).join()));
  const drawn: Draw[] = [];
  for (let a = 0; a < agents.length; a++) {
    for (let b = a + 1; b < agents.length; b++) {
      const isUsed = used.has(`${a},${b}`);
      if (isUsed || agents.length <= MAX_MESH) drawn.push(link(stage, a, b, isUsed));
    }
  }
  return drawn;
}

function agent(stage: Stage, index: number): Draw {
  const { scene, layout } = stage;
  const { name, lead } = scene.agents[index]!;
  const r = layout.radius;
  const spans = scene.spans.filter((span) => span.agent === index);
  // An architecture may let an ordinary member lead.
  const leadsFirst = lead || scene.spans.find(({ kind }) => kind === 'Assign')?.agent === index;
  const isUnfinished = scene.tasks.some(({ states }) => states.at(-1)?.stage === 'Claimed' && states.at(-1)?.owner === index);
  const progress = svg('circle', { class: 'progress', r, pathLength: 1, transform: 'rotate(-90)' });
  const number = svg('text', { class: 'number', style: `font-size: ${Math.min(16, 1.1 * r)}px` }, String(index + 1));
  const role = svg('text', { class: 'role', y: 0.6 * r });
  const caption = svg('text', { class: 'caption', y: layout.side(index) * (r + 12) + 4 });
  const group = button(stage, [index], svg('circle', { class: 'body', r }), progress, number, role, caption);
  setAttributes(group, { transform: translate(layout.agent(index)) });
  return (time) => {
    const span = spans.findLast((it) => covers(it, time) || (it.kind === 'Down' && time >= it.start && it.end >= scene.end));
    const { tone, words } = activity(span?.kind);
    const share = span && (tone === 'work' || tone === 'talk') ? (time - span.start) / (span.end - span.start) : 0;
    const leader = scene.leaders.findLast(({ at }) => at <= time);
    const isLead = (leader ? leader.agent === index : leadsFirst) && r > 15;
    const task = layout.cell.hasName ? undefined : scene.tasks[span?.task ?? -1]?.name;
    setAttributes(group, { class: `agent ${tone}` });
    setAttributes(progress, { 'stroke-dasharray': `${share} 1` });
    setAttributes(number, { dy: isLead ? 1 : '0.35em' });
    setText(role, isLead ? 'lead' : '');
    setText(caption, layout.hasCaptions ? shorten(task ?? (!span && time >= scene.end && isUnfinished ? 'stuck' : words), 19) : '');
    setText(group.firstElementChild!, `${tone === 'down' ? 'Restart' : 'Crash'} ${name}`);
  };
}

function tasks({ root, scene, layout }: Stage): Draw {
  const [todo, done] = [layout.todo, layout.done].map((tray) => {
    root.append(svg('rect', { class: 'tray', rx: 8, ...tray }));
    return root.appendChild(svg('text', { class: 'faint start', x: tray.x + 8, y: tray.y + 16 }));
  });
  const gap = Math.min(3, layout.cell.height / 5);
  const [width, height] = [layout.cell.width - gap, layout.cell.height - gap];
  const cards = scene.tasks.map(({ name }) => {
    const label = layout.cell.hasName ? svg('text', { y: 4 }, shorten(name, Math.floor(width / 6.3))) : '';
    return svg('g', {}, svg('title', {}, name), svg('rect', { x: -width / 2, y: -height / 2, width, height, rx: gap }), label);
  });
  const doneAt = scene.tasks.map(({ states }) => states.find(({ stage }) => stage === 'Done')?.at ?? scene.end + 1);
  const ranks = new Map([...doneAt.keys()].toSorted((a, b) => doneAt[a]! - doneAt[b]!).map((task, rank) => [task, rank]));
  // Earlier tasks lie on top, as they are usually started first.
  root.append(...cards.toReversed());
  return (time) => {
    const states = scene.tasks.map((task) => task.states.findLast(({ at }) => at <= time)!);
    const held = scene.agents.map(() => 0);
    let [open, finished] = [0, 0];
    states.forEach(({ stage, owner }, index) => {
      const isReady = scene.tasks[index]!.after.every((other) => states[other]!.stage === 'Done');
      const isHeld = owner !== null && owner < held.length && (stage === 'Claimed' || stage === 'Forgotten');
      const slot = stage === 'Done' ? layout.slot(layout.done, ranks.get(index)!) : layout.slot(layout.todo, layout.cell.hasName ? open : index);
      const { x, y } = isHeld ? layout.held(owner, held[owner]!++) : slot;
      if (stage === 'Done') finished++;
      else if (!isHeld && stage !== 'Unknown') open++;
      const look = `task ${stage.toLowerCase()} ${isReady ? '' : 'blocked'}`;
      setAttributes(cards[index]!, { class: look, style: `transform: translate(${x}px, ${y}px)` });
    });
    setText(todo!, `To do: ${open}`);
    setText(done!, `Done: ${finished} of ${states.length}`);
  };
}

function messages({ root, scene, clock, layout }: Stage): Draw {
  const harness = scene.agents.length;
  if (scene.flights.some(({ from, to }) => from === harness || to === harness)) {
    const box = svg('rect', { class: 'tray', x: -30, y: -12, width: 60, height: 24, rx: 6 });
    root.append(svg('g', { transform: translate(layout.agent(harness)) }, box, svg('text', { y: 4 }, 'harness')));
  }
  const layer = root.appendChild(svg('g', { class: 'messages' }));
  const flights = scene.flights.filter(({ from, to }) => from !== to).map((flight) => {
    const start = clock.position(flight.start);
    const end = flight.end === null ? clock.length + 1 : clock.position(flight.end);
    return { ...flight, start, end: Math.max(end, start + MIN_FLIGHT * (flight.lost ? 3 : 1)) };
  });
  return (time) => {
    const position = clock.position(time);
    const labelled: Point[] = [];
    const underWay = flights.filter((flight) => covers(flight, position)).slice(0, MAX_FLIGHTS);
    const drawn = underWay.map(({ from, to, start, end, lost, label }) => {
      const [a, b] = [layout.agent(from), layout.agent(to)];
      const margin = Math.min(0.4, (layout.radius + 7) / Math.hypot(b.x - a.x, b.y - a.y));
      const share = (position - start) / (end - start);
      const at = between(a, b, margin + (1 - 2 * margin) * Math.min(share, lost ? 0.45 : 1));
      const isLost = lost && share > 0.45;
      const turn = `rotate(${(Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI})`;
      const arrow = svg('path', { d: 'M8 0-6 6-3 0-6-6z', transform: turn });
      const hasRoom = labelled.length < 6 && labelled.every(({ x, y }) => Math.abs(x - at.x) > 130 || Math.abs(y - at.y) > 15);
      if (hasRoom) labelled.push(at);
      // The label leans towards the middle, away from the agents.
      const x = Math.max(-50, Math.min(50, 0.45 * (layout.width / 2 - at.x)));
      const words = svg('text', { class: 'caption', x, y: 20 }, hasRoom ? shorten(isLost ? `lost: ${label}` : label, 28) : '');
      return svg('g', { class: isLost ? 'down' : 'talk', transform: translate(at) }, arrow, words);
    });
    layer.replaceChildren(...drawn);
  };
}

/** Builds the stage in `host`, and keeps the keyboard focus on the same agent or link. */
export function buildStage(host: HTMLElement, scene: Scene, clock: Clock, pick: Stage['pick']): Draw {
  const layout = new Layout(Math.max(260, host.clientWidth), scene.agents.length, scene.tasks.length);
  const root = svg('svg', { viewBox: `0 0 ${layout.width} ${layout.height}`, role: 'group', 'aria-label': 'The team' });
  const stage = { root, scene, clock, layout, pick };
  const layers = [...links(stage), ...scene.agents.map((_, index) => agent(stage, index)), tasks(stage), messages(stage)];
  const draw: Draw = (time) => layers.forEach((layer) => layer(time));
  const focused = host.querySelector(':focus-visible')?.id;
  host.replaceChildren(root);
  // After the first drawing, so that the tasks do not fly in from the corner.
  if (focused) queueMicrotask(() => document.getElementById(focused)?.focus());
  return draw;
}
