// Words and colours for what an agent is doing.
import type { ClassifiedSpan } from '../answers';
import { isWaste } from '../classes';

const COORDINATING: Record<string, string> = {
  Assign: 'assigns tasks',
  Monitor: 'checks the board',
  Discuss: 'reads messages',
  Review: 'reviews',
  Merge: 'merges',
};
const WORKING: Record<string, string> = { Work: 'works', Answer: 'answers', Tool: 'runs a tool' };
const WAITING: Record<string, string> = {
  Dependencies: 'no task is ready',
  Lead: 'waits for the lead',
  Lock: 'waits for a lock',
  Queue: 'waits in a queue',
  Barrier: 'waits for the round',
  Messages: 'awaits a message',
  Backoff: 'backs off',
};

/** Describes the kind of a span. The tone is a class of the style sheet. */
export function activity(kind = ''): { tone: 'work' | 'talk' | 'idle' | 'down'; words: string } {
  const [working, coordinating] = [WORKING[kind], COORDINATING[kind]];
  if (working) return { tone: 'work', words: working };
  if (coordinating) return { tone: 'talk', words: coordinating };
  return kind === 'Down' ? { tone: 'down', words: 'crashed' } : { tone: 'idle', words: WAITING[kind] ?? 'idle' };
}

/** Returns the class of the style sheet for a classified span. */
export function toneOf(span: ClassifiedSpan): 'work' | 'waste' | 'talk' | 'idle' | 'down' {
  if (isWaste(span.class)) return 'waste';
  if (span.class === 'waiting') return span.cause === 'Down' ? 'down' : 'idle';
  return span.class === 'useful' ? 'work' : 'talk';
}
