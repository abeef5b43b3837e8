import { byId } from './dom';

/** Steps of the tour: a text, and the link of the page that it is about. */
const STEPS: [string, string][] = [
  [
    'Race puts two teams on one clock. Solid bars are work that is kept, and hatched bars are work that is thrown away. ' +
      'Change either team, or click a dot to play another run.',
    '#view=race',
  ],
  [
    'Forecast reads your plan and simulates teams of coding agents on it. Each point is a team: further left is faster, ' +
      'further down is cheaper. Set a deadline and watch the ring move.',
    '#view=forecast',
  ],
  [
    'Watch plays one run. A lead hands out tasks over a slow network. Click the lead to crash it, and see how long the ' +
      'others take to notice.',
    '#view=watch',
  ],
  [
    'Sweep averages many runs. Six of these 24 tasks form a chain, so the curves level off. Raise “Parallel share” and ' +
      'larger teams begin to pay.',
    '#scenario=hello',
  ],
  [
    'Talk has a price. In a debate every agent reads what all others wrote, so beyond some size the team gets slower.',
    '#scenario=published/messages&compare=debate&compare=self_claim',
  ],
  [
    'When two agents write one file, work is lost, delayed or repeated. Edit any value under “Scenario file”. The link ' +
      'keeps your changes, and the command repeats them in a terminal.',
    '#scenario=conflicts',
  ],
];

/** Connects the buttons of the tour; `go` opens a link of this page. */
export function connect(go: (link: string) => void): void {
  const [tour, text] = [byId('tour'), byId('tour-text')];
  const [open, back, next] = [byId('tour-open'), byId<HTMLButtonElement>('tour-back'), byId<HTMLButtonElement>('tour-next')];
  let at = 0;
  const show = (step: number) => {
    at = step;
    const [words, link] = STEPS[at]!;
    tour.hidden = false;
    text.textContent = `${at + 1} of ${STEPS.length}. ${words}`;
    back.disabled = at === 0;
    next.disabled = at === STEPS.length - 1;
    go(link);
    text.focus();
  };
  const close = () => {
    tour.hidden = true;
    open.focus();
  };
  open.onclick = () => show(0);
  back.onclick = () => show(at - 1);
  next.onclick = () => show(at + 1);
  byId('tour-close').onclick = close;
  tour.onkeydown = (event) => {
    if (event.key === 'Escape') close();
  };
}
