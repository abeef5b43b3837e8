// Clicks as scripted faults of the scenario.
import type { Scene } from '../answers';
import { duration } from '../format';
import type { Fault } from '../state';
import { covers } from './clock';

/** Starts a fault at this time, or ends the one that is under way. A new fault replaces later ones of the same agents. */
export function toggle(faults: Fault[], agents: number[], time: number): Fault[] {
  const isSame = (fault: Fault) => fault.agents.join() === agents.join();
  const active = faults.find((fault) => isSame(fault) && covers(fault, time));
  if (!active) return [...faults.filter((fault) => !isSame(fault) || fault.start < time), { agents, start: time, end: null }];
  const others = faults.filter((fault) => fault !== active);
  return time > active.start ? [...others, { ...active, end: time }] : others;
}

/** Returns the items for `failure.crashes` and `network.cuts`. */
export function toYaml(faults: Fault[]): { crashes: string[]; cuts: string[] } {
  const crash = ({ agents, start, end }: Fault) =>
    `{agent: ${agents[0]}, at: ${start}s, recovery: ${end === null ? 'never' : `${Number((end - start).toFixed(3))}s`}}`;
  const cut = ({ agents, start, end }: Fault) =>
    `{between: [${agents.join(', ')}], from: ${start}s${end === null ? '' : `, to: ${end}s`}}`;
  return {
    crashes: faults.filter(({ agents }) => agents.length === 1).map(crash),
    cuts: faults.filter(({ agents }) => agents.length > 1).map(cut),
  };
}

export function describe({ agents, start, end }: Fault, scene: Scene | null): string {
  const [first, second] = agents.map((index) => scene?.agents[index]?.name ?? `agent ${index + 1}`);
  const what = second ? `${first} is cut off from ${second}` : `${first} crashes`;
  return `${what} at ${duration(start)}${end === null ? '' : `, until ${duration(end)}`}`;
}
