// The layers of the stage that lie between agents: messages in flight, and waits for locks.
import type { Flight, Scene } from '../answers';
import { svg } from '../dom';
import { shorten } from '../format';
import { type Clock, SWITCH, covers } from './clock';
import type { Labels } from './labels';
import { type Layout, type Point, between, translate } from './layout';
import type { StatusAt } from './states';

export type Draw = (time: number) => void;

export interface Stage {
  root: SVGElement;
  scene: Scene;
  clock: Clock;
  layout: Layout;
  labels: Labels;
  statusAt: StatusAt;
  /** Receives a click on an agent, on the link between two, or on a message from one to the other. */
  pick: (agents: number[], message?: string) => void;
}

/** A message, and the share of its way that lies behind it. */
type Moving = Flight & { share: number; isLost: boolean };

/** A point on a link, the rotation along it, and the unit vector to its right. */
type OnLink = Point & { turn: string; aside: Point };

/** Seconds of playback for which even an instant message is visible. */
const MIN_FLIGHT = 0.35;
const MAX_FLIGHTS = 200;
const MAX_LABELS = 16;
/** The most characters of a label, and those that are kept of the end of a longer one. */
const [MAX_LABEL_LENGTH, LABEL_END] = [40, 22];

function onTheClock(all: Flight[], clock: Clock): (time: number) => Moving[] {
  const flights = all.map((flight) => {
    const start = clock.position(flight.start);
    const end = flight.end === null ? clock.length + 1 : clock.position(flight.end);
    return { ...flight, start, end: Math.max(end, start + MIN_FLIGHT * (flight.lost ? 3 : 1)) };
  });
  return (time) => {
    const position = clock.position(time);
    return flights.filter((flight) => covers(flight, position)).slice(0, MAX_FLIGHTS).map((flight) => {
      const share = (position - flight.start) / (flight.end - flight.start);
      return { ...flight, share: Math.min(share, flight.lost ? 0.45 : 1), isLost: flight.lost && share > 0.45 };
    });
  };
}

/** Without a clock, a message waits on its link, oldest in front, until the adversary delivers or drops it. */
function parked(flights: Flight[]): (time: number) => Moving[] {
  return (time) => {
    const isShown = ({ start, end, lost }: Flight) => time >= start - SWITCH && (end === null || (lost ? time <= end : time < end - SWITCH));
    return flights.filter(isShown).map((flight, index, shown) => {
      const rank = shown.slice(0, index).filter(({ from, to }) => from === flight.from && to === flight.to).length;
      const place = Math.max(0.05, 0.7 - 0.2 * rank) * Math.min(1, (time - flight.start) / SWITCH + 1);
      const leaving = Math.max(0, (time - (flight.end ?? Infinity) + 1) / (1 - SWITCH));
      return { ...flight, share: flight.lost ? place : place + (1 - place) * leaving, isLost: flight.lost && leaving > 0 };
    });
  };
}

/** Returns a point on the way between the rims of two agents, in the right-hand lane. */
function onLink(layout: Layout, from: number, to: number, share: number): OnLink {
  const [a, b] = [layout.agent(from), layout.agent(to)];
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const margin = Math.min(0.4, (layout.radius + 9) / length);
  const { x, y } = between(a, b, margin + (1 - 2 * margin) * share);
  const turn = `rotate(${(Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI})`;
  const aside = { x: (a.y - b.y) / length, y: (b.x - a.x) / length };
  return { x: x + 7 * aside.x, y: y + 7 * aside.y, turn, aside };
}

/** Cuts a long text in its middle, because the messages of a growing log differ at their ends. */
function abridged(text: string): string {
  if (text.length <= MAX_LABEL_LENGTH) return text;
  const firstWord = shorten(text.split(' ')[0]!, MAX_LABEL_LENGTH - LABEL_END);
  return `${firstWord} … ${text.slice(-LABEL_END).replace(/^\S* /, '')}`;
}

/** Draws a text in a box that is tied to its arrow. */
function label({ labels }: Stage, arrow: OnLink, text: string): SVGElement[] {
  const box = text ? labels.place(arrow, arrow.aside, text) : undefined;
  if (!box) return [];

  const { x, y, width, height } = box;
  const nearestX = Math.max(x - width / 2, Math.min(x + width / 2, arrow.x));
  return [
    svg('path', { class: 'tie', d: `M${arrow.x} ${arrow.y}L${nearestX} ${y}` }),
    svg('rect', { x: x - width / 2, y: y - height / 2, width, height, rx: 4 }),
    svg('text', { class: 'caption', x, y: y + 4 }, text),
  ];
}

export function messages(stage: Stage): Draw {
  const { root, scene, clock, layout, labels, pick } = stage;
  const harness = scene.agents.length;
  const hasHarness = scene.flights.some(({ from, to }) => from === harness || to === harness);
  if (hasHarness) {
    const box = svg('rect', { class: 'tray', x: -30, y: -12, width: 60, height: 24, rx: 6 });
    root.append(svg('g', { transform: translate(layout.agent(harness)) }, box, svg('text', { y: 4 }, 'harness')));
  }
  const layer = root.appendChild(svg('g', { class: scene.untimed ? 'messages parked' : 'messages' }));
  const flights = scene.flights.filter(({ from, to }) => from !== to);
  const underWay = scene.untimed ? parked(flights) : onTheClock(flights, clock);
  return (time) => {
    const moving = underWay(time).map((flight) => ({ ...flight, at: onLink(layout, flight.from, flight.to, flight.share) }));
    if (hasHarness) labels.reserve(layout.agent(harness), 60, 24);
    for (const { at } of moving) labels.reserve(at, 14, 14);
    const drawn = moving.map(({ from, to, at, isLost, label: text }, index) => {
      const arrow = svg('path', { d: 'M8 0-6 6-3 0-6-6z', transform: `${translate(at)} ${at.turn}` });
      const words = index < MAX_LABELS ? label(stage, at, `${isLost ? 'lost: ' : ''}${abridged(text)}`) : [];
      const group = svg('g', { class: isLost ? 'down' : 'talk' }, svg('title', {}, text), arrow, ...words);
      group.onclick = () => pick([from, to], text);
      return group;
    });
    layer.replaceChildren(...drawn);
  };
}

/** Draws an arrow from each agent that waits for a lock to its holder. Those of a cycle are red. */
export function waits(stage: Stage): Draw {
  const { root, scene, layout, statusAt } = stage;
  const layer = root.appendChild(svg('g', { class: 'waits' }));
  return (time) => {
    const awaited = scene.agents.map((_, agent) => statusAt(agent, time)?.awaits);
    const drawn = awaited.flatMap((wait, agent) => {
      if (!wait || wait.holder === agent) return [];
      let other: number | undefined = wait.holder;
      for (let hops = 0; hops < awaited.length && other !== undefined && other !== agent; hops++) other = awaited[other]?.holder;
      const [from, middle, to] = [0, 0.5, 1].map((share) => onLink(layout, agent, wait.holder, share));
      const line = svg('path', { class: 'shaft', d: `M${from!.x} ${from!.y}L${to!.x} ${to!.y}` });
      const head = svg('path', { d: 'M5 0-8 6-8-6z', transform: `${translate(to!)} ${to!.turn}` });
      return svg('g', { class: other === agent ? 'down' : 'talk' }, line, head, ...label(stage, middle!, shorten(wait.lock, 20)));
    });
    layer.replaceChildren(...drawn);
  };
}
