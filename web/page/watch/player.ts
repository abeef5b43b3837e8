// Play, pause, step and scrub.
import type { Scene } from '../answers';
import { byId, make, onWidthChange, svg } from '../dom';
import { duration } from '../format';
import { activity, toneOf } from './activity';
import { Clock, shownTime } from './clock';
import type { Draw, Stage } from './messages';
import { buildRecords } from './records';
import { buildStage } from './stage';
import { buildStates, spansOf } from './states';

const RECENT_EVENTS = 30;

const scrubber = byId<HTMLInputElement>('scrub');

/** Returns the bars of the lanes. A run without a clock has no classes, only activities. */
function bars({ untimed, spans, lanes: classified }: Scene): { agent: number; start: number; end: number; tone: string }[] {
  if (untimed) return spans.map((span) => ({ ...span, tone: activity(span.kind).tone }));
  return classified.flatMap((lane, agent) => lane.map((span) => ({ ...span, agent, tone: toneOf(span) })));
}

/** Draws a lane for each agent, as the track of the scrubber. Waste has a layer of its own, which the style sheet hatches. */
function lanes(scene: Scene, clock: Clock): SVGElement[] {
  const paths = new Map<string, string>();
  for (const { agent, start, end, tone } of bars(scene)) {
    paths.set(tone, `${paths.get(tone) ?? ''}M${clock.position(start)} ${agent + 0.5}H${clock.position(end)}`);
  }

  const frame = { viewBox: `0 0 ${clock.length} ${scene.agents.length}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' };
  const drawn = [...paths].map(([tone, d]) => svg('path', { class: tone, d }));
  const waste = drawn.filter((path) => path.classList.contains('waste'));
  return [svg('svg', frame, ...drawn), svg('svg', { ...frame, class: 'hatched' }, ...waste)];
}

export class Player {
  /** The simulated second that is shown. */
  time = 0;
  /** True while "Play" asks for a new event whenever it reaches the last one. */
  isExtending = false;
  private run: { scene: Scene; clock: Clock; draw: Draw; drawRecords: Draw; drawStates: Draw } | undefined;
  private frame: number | undefined;
  private eventsShown = -1;

  /**
   * `pick` receives clicks on agents and links, and `paused` the time at which the user stops, or none on play.
   * `extend` asks for one more event after the last, and returns false if the run has none.
   */
  constructor(
    private readonly pick: Stage['pick'],
    paused: (time: number | undefined) => void,
    private readonly extend: () => boolean,
  ) {
    const stopAt = (time = this.time) => {
      this.pause();
      this.seek(time);
      paused(this.time);
    };
    byId('play').onclick = () => {
      if (this.frame !== undefined || this.isExtending) return stopAt();
      this.isExtending = this.run !== undefined && this.time >= this.run.scene.end && extend();
      if (this.isExtending) byId('play').textContent = 'Pause';
      else this.play();
      paused(undefined);
    };
    byId('back').onclick = () => stopAt(this.run?.clock.events.findLast((time) => time < this.time));
    byId('forward').onclick = () => stopAt(this.run?.clock.events.find((time) => time > this.time));
    scrubber.oninput = () => stopAt(this.run?.clock.time((scrubber.valueAsNumber / 1000) * this.run.clock.length));
    onWidthChange(byId('stage'), () => this.run && this.load(this.run.scene, this.time));
  }

  load(given: Scene, time: number): void {
    const scene = given.untimed ? { ...given, spans: spansOf(given) } : given;
    const clock = new Clock(scene);
    const draw = buildStage(byId('stage'), scene, clock, this.pick);
    this.run = { scene, clock, draw, drawRecords: buildRecords(byId('records'), scene), drawStates: buildStates(byId('states'), scene) };
    this.eventsShown = -1;
    byId('lanes').replaceChildren(...lanes(scene, clock));
    this.seek(time);
  }

  play(): void {
    if (!this.run) return;
    this.cancelFrame();
    if (this.time >= this.run.scene.end) this.seek(0);
    let before: number | undefined;
    const advance = (now: number) => {
      const { clock, scene } = this.run!;
      // A hidden tab gets no frames; the run goes on where it was.
      const seconds = Math.min(0.2, (now - (before ?? now)) / 1000) * Number(byId<HTMLSelectElement>('speed').value);
      before = now;
      this.seek(clock.time(clock.position(this.time) + seconds));
      if (this.time < scene.end) this.frame = requestAnimationFrame(advance);
      else this.reachEnd();
    };
    this.frame = requestAnimationFrame(advance);
    byId('play').textContent = 'Pause';
  }

  pause(): void {
    this.cancelFrame();
    this.isExtending = false;
    byId('play').textContent = 'Play';
  }

  private cancelFrame(): void {
    if (this.frame !== undefined) cancelAnimationFrame(this.frame);
    this.frame = undefined;
  }

  private reachEnd(): void {
    this.cancelFrame();
    this.isExtending &&= this.extend();
    if (!this.isExtending) this.pause();
  }

  private seek(time: number): void {
    if (!this.run) return;
    const { scene, clock, draw, drawRecords, drawStates } = this.run;
    this.time = Math.min(time, scene.end);
    const shown = shownTime(scene, this.time);
    draw(this.time);
    drawRecords(shown);
    drawStates(shown);
    scrubber.valueAsNumber = (1000 * clock.position(this.time)) / clock.length;
    const place = scene.untimed ? `event ${shown} of ${scene.end}` : `${duration(this.time)} of ${duration(scene.end)}`;
    scrubber.ariaValueText = byId('clock').textContent = place;
    const count = scene.story.findLastIndex(({ at }) => at <= shown) + 1;
    if (count === this.eventsShown) return;
    this.eventsShown = count;
    // The stage shows the waits.
    const recent = scene.story.slice(Math.max(0, count - RECENT_EVENTS), count).filter(({ text }) => !text.includes('  has waited '));
    const items = recent.map(({ at, text }) => {
      const [when = '', ...what] = text.trim().split(/ {2,}/);
      return make('li', {}, make('span', { className: 'faint' }, scene.untimed ? `event ${at}` : when), ' ', what.join(' '));
    });
    byId('events').replaceChildren(...items.toReversed());
  }
}
