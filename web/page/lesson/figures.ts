// The live figures of an explanation. Each is simulated when it comes into view, by a worker that never delays the stage.
import type { Answer, Curve, Experiment, Run } from '../answers';
import { make } from '../dom';
import { capitalised } from '../format';
import { drawPicture, drawTable } from '../results';
import type { Simulator } from '../simulator';
import { logGrid } from '../watch/records';
import { keyOf } from './command';

/** An experiment that an explanation shows. */
export interface Evidence {
  experiment: Experiment;
  caption: string;
}

/** Pixels below the window at which a figure starts to be simulated. */
const LOOK_AHEAD = 300;

const isPhone = () => matchMedia('(max-width: 40em)').matches;

function picture(html: string | null | undefined, label: string, isChart = false): HTMLElement[] {
  if (!html) return [];
  const host = make('div', { className: isChart ? 'chart' : 'scrolls', role: 'group', ariaLabel: label });
  if (!isChart) host.tabIndex = 0;
  drawPicture(host, html);
  return [host];
}

function curveFigure(curve: Curve, hasChart: boolean): HTMLElement[] {
  const chart = hasChart ? picture(curve.law_chart ?? curve.chart, 'Chart', true) : [];
  if (!curve.table) return chart;

  const table = make('div', { className: 'scrolls', role: 'group', ariaLabel: 'Results', tabIndex: 0 }, drawTable(curve.table));
  const hasMark = curve.table.rows.flat().some((cell) => cell.includes('*'));
  return [...chart, table, ...(hasMark ? [make('p', { className: 'faint' }, '* advised')] : [])];
}

function runFigure(run: Run, { command }: Experiment): HTMLElement[] {
  const search = run.guided?.search;
  if (search) {
    const verdict = make('p', { className: search.found ? 'found' : 'passed' }, `${capitalised(search.found ? run.advice[0]! : search.verdict)}.`);
    return [verdict, ...picture(search.found ? run.diagram : null, 'Space-time diagram')];
  }

  const logs = run.scene && logGrid(run.scene)?.(run.scene.end);
  if (logs) return [make('div', { className: 'scrolls', role: 'group', ariaLabel: 'The logs at the end', tabIndex: 0 }, logs)];

  // A protocol that shows its own state is about its messages, and any other run about where the time went.
  const isAboutMessages = command.includes('--diagram') || run.scene?.statuses.some(({ fields }) => fields.length > 0);
  if (isAboutMessages && !command.includes('--timeline')) return picture(run.diagram, 'Space-time diagram');
  return [...picture(run.timeline, 'Timeline'), ...run.advice.slice(-1).map((text) => make('p', {}, `${capitalised(text)}.`))];
}

export class Figures {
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

  /** Returns a figure that fills itself. One whose chart is already on the stage shows only its table. */
  create({ experiment, caption }: Evidence, isOnStage: boolean, link: HTMLElement): HTMLElement {
    const body = make('div', {}, make('p', { className: 'faint' }, 'Simulating…'));
    const words = isOnStage ? ['The values with the lesson’s settings.'] : [caption && `${caption}. `, link];
    const figure = make('figure', { ariaBusy: 'true' }, body, make('figcaption', {}, ...words));

    this.waiting.set(figure, async () => {
      const answer = await this.ask(experiment);
      if (!answer) return;
      if (answer.errors) body.replaceChildren(make('p', { className: 'note' }, answer.errors.map(({ text }) => text).join(' ')));
      else body.replaceChildren(...('scene' in answer ? runFigure(answer, experiment) : curveFigure(answer, !isOnStage)));
      figure.ariaBusy = 'false';
    });
    this.observer.observe(figure);
    return figure;
  }

  private ask(experiment: Experiment): Promise<Answer<Curve | Run> | undefined> {
    const { command, verb, preset, settings, axes, seed, runs, timeOuts } = experiment;
    const setup = { preset, settings, axes, seed, controls: {}, architectures: [] };
    const clocks = command.includes('--clocks');
    const key = `${keyOf(experiment)} ${clocks}`;

    let answer = this.answers.get(key);
    if (!answer && verb === 'sweep') {
      answer = this.simulator.ask<Curve>({ ask: 'curve', ...setup, runs, is_first: false, is_narrow: isPhone(), details: false });
    } else if (!answer) {
      const search = verb === 'explore';
      const choice = { replication: 0, crashes: [], cuts: [], clocks, find_failure: false, events: search ? [] : undefined };
      answer = this.simulator.ask<Run>({ ask: 'run', ...setup, ...choice, search, time_outs: timeOuts });
    }
    this.answers.set(key, answer);
    return answer;
  }
}
