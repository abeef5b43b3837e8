// The adversary's panel: the events that can happen next.
import type { NextEvent, Scene } from '../answers';
import { byId, make } from '../dom';
import { capitalised } from '../format';

const panel = byId('adversary');
const wide = matchMedia('(min-width: 62em)');

/** Verbs in the order in which "Next event" prefers them; the others come before all but timers. */
const LAST = ['advance', 'merge', 'restart', 'fire'];

const messageOf = ({ from, agent, subject }: NextEvent) => `${from} ${agent} ${subject}`;

export class Moves {
  /** The messages that "Next event" passes over. */
  readonly delayed = new Set<string>();
  private next: NextEvent[] = [];

  constructor(private readonly choose: (name: string) => void) {
    const place = () => (wide.matches ? byId('controls').prepend(panel) : byId('states').after(panel));
    wide.addEventListener('change', place);
    place();
    byId('next-event').onclick = () => choose(this.usual()!.name);
  }

  /** Chooses the first event that passes a test, and returns true if there is one. */
  chooseWhere(test: (event: NextEvent) => boolean): boolean {
    const event = this.next.find(test);
    if (event) this.choose(event.name);
    return event !== undefined;
  }

  /** Offers only a new start, after an error. */
  clear(): void {
    this.next = [];
    for (const id of ['moves', 'finding']) byId(id).replaceChildren();
    byId<HTMLButtonElement>('next-event').disabled = true;
    byId<HTMLButtonElement>('start-over').disabled = false;
  }

  /** Returns what happens if the adversary does not interfere. */
  usual(): NextEvent | undefined {
    const free = this.next.filter((event) => (!event.fault || event.verb === 'fire') && !this.delayed.has(messageOf(event)));
    const rank = ({ verb, fault }: NextEvent) => LAST.indexOf(verb) + Number(fault);
    return free.toSorted((a, b) => rank(a) - rank(b))[0];
  }

  show(scene: Scene, next: NextEvent[]): void {
    this.next = next;
    const name = (agent: number | null) => (agent === null ? 'scenario' : (scene.agents[agent]?.name ?? 'harness'));
    const hadFocus = byId('moves').contains(document.activeElement);
    const groups: [string, NextEvent[], (event: NextEvent) => string][] = [
      ['Messages in flight', next.filter(({ from }) => from !== null), messageOf],
      ['Timers', next.filter(({ verb }) => verb === 'fire'), (event) => event.name],
      ['Agents', next.filter(({ from, verb }) => from === null && verb !== 'fire'), (event) => String(event.agent ?? event.name)],
    ];
    const parts = groups.filter(([, events]) => events.length > 0).flatMap(([title, events, key]) => {
      const rows = [...new Set(events.map(key))].map((own) => events.filter((event) => key(event) === own));
      const sorted = rows.toSorted((a, b) => (a[0]!.agent ?? -1) - (b[0]!.agent ?? -1));
      return [make('h3', {}, title), make('ul', {}, ...sorted.map((row) => this.row(row, name)))];
    });
    byId('moves').replaceChildren(...(parts.length > 0 ? parts : [make('p', { className: 'faint' }, 'The run has ended.')]));
    byId<HTMLButtonElement>('next-event').disabled = !this.usual();
    if (hadFocus) byId('moves').focus({ preventScroll: true });
  }

  private row(events: NextEvent[], name: (agent: number | null) => string): HTMLElement {
    const first = events[0]!;
    const who = first.from === null ? name(first.agent) : `${name(first.from)} → ${name(first.agent)}`;
    const subject = ['crash', 'restart', 'suspect', 'trust'].includes(first.verb) ? '' : first.subject;
    const buttons = events.map((event) => {
      const verb = capitalised(event.verb);
      const properties = { name: event.name, title: event.subject, ariaLabel: `${verb}: ${who}, ${event.subject}` };
      return make('button', { type: 'button', ...properties, onclick: () => this.choose(event.name) }, verb);
    });
    if (first.verb === 'deliver') buttons.splice(1, 0, this.delayButton(messageOf(first), `${who}, ${subject}`));
    const text = make('span', {}, make('span', { className: 'faint' }, who), ' ', subject);
    return make('li', {}, text, make('span', { className: 'verbs' }, ...buttons));
  }

  private delayButton(message: string, about: string): HTMLButtonElement {
    const ariaPressed = String(this.delayed.has(message));
    const title = '“Next event” passes over a delayed message';
    const button = make('button', { type: 'button', title, ariaLabel: `Delay: ${about}`, ariaPressed }, 'Delay');
    button.onclick = () => {
      if (!this.delayed.delete(message)) this.delayed.add(message);
      button.ariaPressed = String(this.delayed.has(message));
      byId<HTMLButtonElement>('next-event').disabled = !this.usual();
    };
    return button;
  }
}
