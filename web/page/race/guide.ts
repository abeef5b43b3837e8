// The controls of the guided path: the list of steps, and the button that leads to the next one.
import centralized from '../../../traces/centralized.steps.jsonl?raw';
import decentralized from '../../../traces/decentralized.steps.jsonl?raw';
import { byId, make } from '../dom';
import { type InputFile, fromText } from '../forecast/files';
import type { Session } from '../session';
import { STEPS, linkOfStep, stepOf } from './steps';

/** The recordings of teams A and B in the last step. */
export const RECORDINGS: InputFile[] = [fromText('centralized.steps.jsonl', centralized), fromText('decentralized.steps.jsonl', decentralized)];

export const REPLAY_COMMAND = `brooks replay ${RECORDINGS.map(({ path }) => `traces/${path}`).join(' ')}`;

const links = STEPS.map(({ name }, index) => {
  return make('a', { href: linkOfStep(index + 1), ariaLabel: `${index + 1} ${name}` }, make('b', {}, String(index + 1)), ' ', make('span', {}, name));
});

export function connect(session: Session): void {
  byId('guide-steps').replaceChildren(...links.map((link) => make('li', {}, link)));
  byId('guide-open').onclick = () => open(session, 1);
}

/** Shows the list with this step as the current one, or hides it. */
export function show(number: number | undefined): void {
  byId('guide').hidden = number === undefined;
  byId('main').classList.toggle('guided', number !== undefined);
  for (const [index, link] of links.entries()) link.ariaCurrent = index + 1 === number ? 'step' : null;
}

function open(session: Session, number: number): void {
  // A run that the reader has picked stays for as long as the teams keep their size.
  const { step, run } = session.state.race;
  const isSameJob = stepOf(step)?.agents === stepOf(number)?.agents;
  session.go(linkOfStep(number, isSameJob ? run : undefined));
  links[number - 1]!.focus({ preventScroll: true });
}

/** Returns the button that leaves a step: for the next one or, after the last, for the free race. */
export function nextButton(session: Session): HTMLElement {
  const number = session.state.race.step!;
  const next = stepOf(number + 1);
  const onclick = () => (next ? open(session, number + 1) : session.go('#view=race'));
  const label = next ? `Next: ${next.name.toLowerCase()}` : 'Your turn: change the teams';
  return make('button', { id: 'guide-next', type: 'button', className: 'primary', onclick }, label);
}
