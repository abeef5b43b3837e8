// The classes of an agent's time, which the simulator decides after each run.
import type { SpanClass } from './answers';

export const WASTE: readonly SpanClass[] = ['duplicated', 'overwritten', 'wrong', 'interrupted'];

export const isWaste = (name: SpanClass): boolean => WASTE.includes(name);
