// The pictures of an explanation. Each is simulated when it comes into view, by a worker that never delays the stage.
import type { Answer, Curve, Experiment, Run } from '../answers';
import { make } from '../dom';
import { drawPicture } from '../results';
import type { Simulator } from '../simulator';

/** Pixels below the window at which a figure starts to be simulated. */
const LOOK_AHEAD = 300;

const isPhone = () => matchMedia('(max-width: 40em)').matches;

function picture(html: string | null | undefined, className: 'chart' | 'scrolls', label: string): HTMLElement {
  const host = make('div', { className, role: 'group', ariaLabel: label });
  if (className === 'scrolls') host.tabIndex = 0;
  drawPicture(host, html ?? null);
  return host;
}

/** Draws the picture that the command writes to a file in a terminal. */
function draw(answer: Answer<Curve | Run>, { command }: Experiment): HTMLElement {
  if (answer.errors) return make('p', { className: 'note' }, answer.errors.map(({ text }) => text).join(' '));
  if (!('scene' in answer)) return picture(answer.law_chart ?? answer.chart, 'chart', 'Chart');
  if (command.includes('--timeline')) return picture(answer.timeline, 'scrolls', 'Timeline');
  return picture(answer.diagram, 'scrolls', 'Space-time diagram');
}

export class Figures {
  /** The answers so far, by command. */
  private readonly answers = new Map<string, Promise<Answer<Curve | Run> | undefined>>();
  private readonly waiting = new WeakMap<Element, () => void>();
  private readonly observer = new IntersectionObserver(
    (entries) => {
      for (const { target } of entries.filter(({ isIntersecting }) => isIntersecting)) {
        this.observer.unobserve(target);
        this.waiting.get(target)?.();
      }
    },
    { rootMargin: `${LOOK_AHEAD}px` },
  );

  constructor(private readonly simulator: Simulator) {}

  /** Forgets the figures that have not come into view. */
  clear(): void {
    this.observer.disconnect();
  }

  /** Returns a figure that fills itself. */
  create(experiment: Experiment, caption: string, link: HTMLElement): HTMLElement {
    const body = make('div', {}, make('p', { className: 'faint' }, 'Simulating…'));
    const figure = make('figure', { className: 'picture', ariaBusy: 'true' }, body, make('figcaption', {}, `${caption}. `, link));

    this.waiting.set(figure, async () => {
      const answer = await this.ask(experiment);
      if (!answer) return;
      body.replaceChildren(draw(answer, experiment));
      figure.ariaBusy = 'false';
    });
    this.observer.observe(figure);
    return figure;
  }

  private ask(experiment: Experiment): Promise<Answer<Curve | Run> | undefined> {
    const { command, verb, preset, settings, axes, seed, runs, timeOuts } = experiment;
    const setup = { preset, settings, axes, seed, controls: {}, architectures: [] };

    let answer = this.answers.get(command);
    if (!answer && verb === 'sweep') {
      answer = this.simulator.ask<Curve>({ ask: 'curve', ...setup, runs, is_first: false, is_narrow: isPhone(), details: false });
    } else if (!answer) {
      const search = verb === 'explore';
      const clocks = command.includes('--clocks');
      const choice = { replication: 0, crashes: [], cuts: [], clocks, find_failure: false, events: search ? [] : undefined };
      answer = this.simulator.ask<Run>({ ask: 'run', ...setup, ...choice, search, time_outs: timeOuts, repeats_command: search });
    }
    this.answers.set(command, answer);
    return answer;
  }
}
