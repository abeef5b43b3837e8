// What the views share: the state with its link, and the simulator.
import type { Catalogue, Experiment, Lesson, Version } from './answers';
import { byId } from './dom';
import * as focus from './focus';
import { parse } from './lesson/command';
import type { Simulator } from './simulator';
import { type State, fresh, toLink } from './state';
import { revealAdvised } from './table';

export interface View {
  /** Resets the view for the state of another link. */
  open?(): void;
  close?(): void;
  /** Computes and shows the answer for the current state. */
  refresh(): void;
}

/** Milliseconds that an outdated question may go on before its workers are replaced. */
const PATIENCE = 300;
/** Milliseconds between the last change and its link. Browsers limit how often the address may change. */
const LINK_DELAY = 250;

export class Session {
  state = fresh('forecast');
  /** True while a race shows a dropped recording, which its link cannot hold. */
  hasRecording = false;
  private jobs = 0;
  private linkTimer = 0;
  /** A link that is not in the address yet, and the address that it replaces. */
  private unsaved: { link: string; before: string } | undefined;

  constructor(
    readonly simulator: Simulator,
    readonly catalogue: Catalogue,
  ) {
    // A click may leave this entry of the history, which must hold the last change by then.
    document.addEventListener('click', () => this.writeLink(), true);
  }

  get lesson(): Lesson | undefined {
    return this.catalogue.lessons.find(({ name }) => name === this.state.lesson);
  }

  /** The side of the lesson's switch that is open. There is none while another of its experiments is. */
  get version(): Version | undefined {
    return this.state.command === undefined ? this.lesson?.versions[this.state.version ?? 0] : undefined;
  }

  /** The lesson's command that is open, without the reader's changes. */
  get experiment(): Experiment | undefined {
    return parse(this.state.command ?? this.version?.command ?? '', this.catalogue.presets);
  }

  /** Runs a job in place of the previous one. A job must show nothing once `isCurrent` is false. */
  async run(job: (isCurrent: () => boolean) => Promise<void>): Promise<void> {
    const number = ++this.jobs;
    const isCurrent = () => number === this.jobs;
    byId('main').ariaBusy = 'true';
    this.saveLink();
    await this.simulator.free(PATIENCE);
    if (isCurrent()) await job(isCurrent);
    if (!isCurrent()) return;
    focus.restore();
    byId('main').ariaBusy = 'false';
    // The details of a first answer have no width until now.
    revealAdvised();
  }

  saveLink(): void {
    const link = toLink(this.state);
    byId<HTMLAnchorElement>(`tab-${this.state.view}`).href = link;
    clearTimeout(this.linkTimer);
    this.unsaved = { link, before: location.hash };
    this.linkTimer = setTimeout(() => this.writeLink(), LINK_DELAY);
  }

  private writeLink(): void {
    if (this.unsaved?.before === location.hash) history.replaceState(null, '', this.unsaved.link);
    this.unsaved = undefined;
  }

  /** Opens a state or a link as a new entry of the browser's history. */
  go(next: State | string, keepsScroll = false): void {
    this.writeLink();
    history.pushState(null, '', typeof next === 'string' ? next : toLink(next));
    dispatchEvent(new HashChangeEvent('hashchange'));
    if (!keepsScroll) scrollTo(0, 0);
  }
}
