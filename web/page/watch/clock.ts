// Maps simulated time to playback time. Messages take milliseconds and tasks minutes, so long gaps between events are
// compressed and short ones stretched.
import type { Interval, Scene } from '../answers';

/** Without a clock, the playback of event n runs from n - 1 to n. Its effects show this much before the end. */
export const SWITCH = 0.4;
const SECONDS_PER_EVENT = 1.1;

/** Returns the time whose state is shown. */
export const shownTime = ({ untimed }: Scene, time: number): number => (untimed ? Math.floor(time + SWITCH) : time);

export const covers = ({ start, end }: Interval, time: number): boolean => start <= time && time < (end ?? Infinity);

function interpolate(from: number[], to: number[], value: number): number {
  let [low, high] = [0, from.length - 1];
  if (value >= from[high]!) return to[high]!;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (from[middle]! <= value) low = middle;
    else high = middle;
  }
  return to[low]! + ((to[high]! - to[low]!) * (value - from[low]!)) / (from[high]! - from[low]!);
}

export class Clock {
  /** The times at which something happens, in order. */
  readonly events: number[];
  /** Seconds of playback at normal speed. */
  readonly length: number;
  private readonly positions: number[];

  constructor(scene: Scene) {
    if (scene.untimed) {
      this.events = Array.from({ length: scene.end + 1 }, (_, event) => event);
      this.positions = this.events.map((event) => event * SECONDS_PER_EVENT);
      this.length = Math.max(1, scene.end) * SECONDS_PER_EVENT;
      return;
    }
    const times = [...scene.spans, ...scene.flights].flatMap(({ start, end }) => [start, end ?? scene.end]);
    const all = new Set([0, scene.end, ...times, ...scene.story.map(({ at }) => at)]);
    this.events = [...all].filter((time) => time <= scene.end).toSorted((a, b) => a - b);
    const gaps = this.events.map((time, index) => time - (this.events[index - 1] ?? 0));
    const typical = gaps.toSorted((a, b) => a - b)[gaps.length >> 1] || 1;
    let sum = 0;
    const sums = gaps.map((gap) => (sum += Math.min(2, Math.sqrt(gap / typical))));
    this.length = Math.min(180, Math.max(20, 0.45 * sum));
    this.positions = sums.map((part) => (part / (sum || 1)) * this.length);
  }

  position(time: number): number {
    return interpolate(this.events, this.positions, time);
  }

  time(position: number): number {
    return interpolate(this.positions, this.events, position);
  }
}
