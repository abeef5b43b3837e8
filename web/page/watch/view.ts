// The Watch view: one animated run, which the user can break.
import type { Answer, Run, Scene } from '../answers';
import { byId, chip, make } from '../dom';
import { capitalised, plural } from '../format';
import { showPicture, showSummary } from '../results';
import { showMistakes } from '../scenario';
import type { Session, View } from '../session';
import type { Fault } from '../state';
import { covers } from './clock';
import { describe, toYaml, toggle } from './faults';
import { headline, invariantOf } from './headline';
import { Moves } from './moves';
import { Player } from './player';

const WORKFLOW_HINT = 'The circles are the roles or the requests of a workflow. To make calls fail, set api_errors.';
const HINT = 'Click an agent to crash it, or a link to cut it. Click again later to bring it back.';

/** What to look for besides the run of the current state. */
type Search = 'failure' | 'counterexample';

const isStill = () => matchMedia('(prefers-reduced-motion)').matches;

const teamSize = byId<HTMLInputElement>('run-agents');
const architecture = byId<HTMLSelectElement>('run-architecture');
const clocks = byId<HTMLInputElement>('clocks');

/** Rounds a time up to milliseconds, so that what the user has seen stays in the past. */
const rounded = (seconds: number) => Math.max(0, Math.ceil(seconds * 1000 - 1e-4) / 1000);

/** Scrolls to the headline and the stage, unless the whole stage is in view. */
function revealStage(): void {
  const { top, bottom } = byId('stage').getBoundingClientRect();
  if (top >= 0 && bottom <= innerHeight) return;
  byId('question').scrollIntoView();
  byId('stage').scrollIntoView({ block: 'nearest' });
}

export class WatchView implements View {
  private readonly player: Player;
  private readonly moves = new Moves((name) => this.choose(name));
  private scene: Scene | null = null;
  /** True if the next answer is another run, rather than this one with other faults. */
  private isNew = true;
  /** True until the search of a lesson's command has started. A version waits for the reader to play the adversary. */
  private opensWithSearch = false;
  /** True if a button has asked for another run, which should then play in view. */
  private revealsStage = false;

  constructor(private readonly session: Session) {
    this.player = new Player(
      (agents, message) => (this.scene?.untimed ? this.interfere(agents, message) : this.pick(agents)),
      (time) => {
        session.state.time = time === undefined ? undefined : rounded(time);
        session.saveLink();
      },
      () => this.goOnUndisturbed(),
    );
    teamSize.oninput = () => {
      const size = teamSize.valueAsNumber;
      session.state.run.agents = size;
      session.state.faults = session.state.faults.filter(({ agents }) => agents.every((agent) => agent < size));
      byId('run-agents-value').textContent = teamSize.value;
      this.restart();
    };
    architecture.onchange = () => {
      session.state.run.architecture = architecture.value || undefined;
      this.restart();
    };
    byId('run-again').onclick = () => {
      session.state.run.replication += 1;
      this.restart();
    };
    byId('run-failing').onclick = () => this.restart('failure');
    byId('show-me').onclick = () => this.refresh('counterexample');
    byId('undo').onclick = () => this.setEvents(session.state.events?.slice(0, -1));
    byId('start-over').onclick = () => this.restart();
    byId('run-guided').onclick = () => {
      session.state.faults = [];
      session.state.events = [];
      this.restart();
    };
    byId('run-timed').onclick = () => {
      session.state.events = undefined;
      this.restart();
    };
    for (const id of ['show-me', 'run-again', 'run-failing', 'run-guided', 'run-timed']) {
      byId(id).addEventListener('click', () => (this.revealsStage = true), true);
    }
    clocks.onchange = () => this.refresh();
  }

  open(): void {
    const { lesson, experiment, state } = this.session;
    this.isNew = true;
    byId('events').replaceChildren();
    this.opensWithSearch = state.command !== undefined && state.events?.length === 0;
    this.moves.delayed.clear();
    clocks.checked = lesson?.parts.join().includes('--clocks') ?? false;
    byId<HTMLDetailsElement>('diagram-part').open = experiment?.verb === 'explore' || Boolean(experiment?.command.includes('--diagram') && state.command);
    this.showMode();
  }

  close(): void {
    this.player.pause();
    byId('adversary').hidden = true;
  }

  refresh(search: Search | undefined = this.opensWithSearch ? 'counterexample' : undefined): void {
    const { state } = this.session;
    this.opensWithSearch = false;
    this.player.isExtending = false;
    const { revealsStage } = this;
    this.revealsStage = false;
    void this.session.run(async (isCurrent) => {
      const run = await this.ask(search);
      if (!run || !isCurrent()) return;
      if (run.errors && search) {
        byId('hint').textContent = run.errors.map(({ text }) => text).join(' ');
        this.isNew = false;
      } else if (run.errors) {
        this.player.pause();
        this.showMode();
        this.moves.clear();
        showMistakes(state, run.errors);
      } else {
        state.run.replication = run.replication;
        state.events = run.guided?.events;
        if (run.guided?.search?.found) state.time = undefined;
        this.session.saveLink();
        this.show(run);
        if (revealsStage) revealStage();
      }
      state.isTried = false;
      const remove = (fault: Fault) => this.setFaults(state.faults.filter((other) => other !== fault));
      byId('faults').replaceChildren(...state.faults.map((fault) => chip(describe(fault, this.scene), () => remove(fault))));
    });
  }

  private async ask(search?: Search): Promise<Answer<Run> | undefined> {
    const { state, simulator, experiment } = this.session;
    const choice = { ...state.run, ...toYaml(state.faults), clocks: clocks.checked, find_failure: false, search: search === 'counterexample' };
    const bounds = { time_outs: experiment?.timeOuts, repeats_command: experiment?.verb === 'explore' };
    const question = { ask: 'run' as const, ...state, ...choice, ...bounds, invariant: invariantOf(this.session) };
    const failing = search === 'failure' && { find_failure: true, replication: state.run.replication + 1 };
    const run = await simulator.ask<Run>({ ...question, ...failing });
    if (!run?.errors) return run;
    if (failing) {
      // An order of events that chance never finds may still exist.
      const explored = await simulator.ask<Run>({ ...question, events: [], search: true });
      return explored?.errors || !explored?.guided?.search?.found ? run : explored;
    }
    const impossible = state.isTried && /^event (\d+),/.exec(run.errors[0]?.text ?? '');
    return impossible ? simulator.ask<Run>({ ...question, events: state.events?.slice(0, Number(impossible[1]) - 1) }) : run;
  }

  private restart(search?: Search): void {
    const { state } = this.session;
    this.isNew = true;
    this.moves.delayed.clear();
    state.time = undefined;
    state.events &&= [];
    this.refresh(search);
  }

  private setEvents(events: string[] = []): void {
    Object.assign(this.session.state, { events, time: undefined });
    this.refresh();
  }

  /** Appends an event to those on the stage. A click before the answer to the last one replaces that one. */
  private choose(name: string): void {
    this.setEvents([...(this.session.state.events ?? []).slice(0, this.scene?.end), name]);
  }

  /** Chooses the event that happens if the adversary does not interfere, and returns true if there is one. */
  private goOnUndisturbed(): boolean {
    const event = this.scene?.untimed ? this.moves.usual() : undefined;
    if (event) this.choose(event.name);
    return event !== undefined;
  }

  /** Handles a click on the stage of the adversary. */
  private interfere([first, second]: number[], message?: string): void {
    if (this.player.time <= this.scene!.end - 1) {
      byId('hint').textContent = 'This is the past. Play to the last event, or use “Undo”.';
    } else if (message === undefined) {
      const isChosen = this.moves.chooseWhere(({ verb, agent }) => ['crash', 'restart'].includes(verb) && agent === first);
      if (!isChosen) byId('hint').textContent = 'This agent cannot crash or restart now.';
    } else if (!this.moves.chooseWhere((it) => it.verb === 'deliver' && it.from === first && it.agent === second && it.subject === message)) {
      byId('hint').textContent = 'This message cannot arrive now: its recipient is down or cut off, or an earlier message comes first.';
    }
  }

  private setFaults(faults: Fault[]): void {
    this.session.state.faults = faults;
    this.refresh();
  }

  private pick(agents: number[]): void {
    const { faults } = this.session.state;
    const time = rounded(this.player.time);
    const isOwn = faults.some((fault) => fault.agents.join() === agents.join() && covers(fault, time));
    if (this.scene!.workflow) {
      byId('hint').textContent = WORKFLOW_HINT;
    } else if (!isOwn && byId(`pick-${agents.join('-')}`).matches('.down, .cut')) {
      byId('hint').textContent = 'This fault is part of the scenario. Change it under “Scenario file”.';
    } else if (!isOwn && time >= this.scene!.end) {
      byId('hint').textContent = 'The run is over. Go back in time to add a fault.';
    } else {
      this.player.time = time;
      this.setFaults(toggle(faults, agents, time));
    }
  }

  private showMode(): void {
    const { view, events } = this.session.state;
    const isGuided = view === 'watch' && events !== undefined;
    byId('adversary').hidden = !isGuided;
    byId('run-timed').hidden = !isGuided;
    for (const part of document.querySelectorAll<HTMLElement>('.timed')) part.hidden = isGuided;
  }

  private show(run: Run): void {
    const { state } = this.session;
    const before = this.scene?.end ?? 0;
    showSummary({ ...run, ...headline(run, this.session) });
    showPicture('timeline', run.timeline ?? null);
    showPicture('diagram', run.diagram);
    this.showMode();
    this.showControls(run);
    this.scene = run.scene;
    byId('story').textContent = run.scene?.story.map(({ text }) => text).join('') ?? '';
    byId('player').hidden = byId('events').hidden = !run.scene;
    const hint = run.scene?.workflow ? WORKFLOW_HINT : HINT;
    byId('hint').textContent = run.scene ? hint : 'This run has too many events to animate. See its timeline below.';
    if (!run.scene) return this.player.pause();
    if (run.guided) {
      this.showGuided(run.scene, run.guided, before);
    } else {
      this.player.load(run.scene, this.isNew ? (state.time ?? 0) : this.player.time);
      if (this.isNew && state.time === undefined && !isStill()) this.player.play();
    }
    this.isNew = false;
  }

  /** Plays a counterexample from its start, and a single new event from the `before` events that were shown. */
  private showGuided(scene: Scene, { events, next, property, search }: NonNullable<Run['guided']>, before: number): void {
    const { time, isTried } = this.session.state;
    const from = search?.found ? 0 : this.isNew ? scene.end : Math.min(before, scene.end);
    this.moves.show(scene, next);
    const { isExtending } = this.player;
    if (!isExtending) this.player.pause();
    this.player.load(scene, time ?? (isStill() && !isExtending ? scene.end : from));
    if (time === undefined && this.player.time < scene.end) this.player.play();
    for (const id of ['undo', 'start-over']) byId<HTMLButtonElement>(id).disabled = events.length === 0;
    const tried = isTried && events.length > 0 ? `Your first ${plural(events.length, 'event')}, played on this version.` : '';
    const verdict = search && `${capitalised(search.verdict)}. ${search.assumed ?? ''}`.trimEnd();
    const found = search?.found && property ? 'This is the shortest counterexample that the search finds.' : verdict;
    byId('finding').textContent = found ?? tried;
    byId('hint').textContent = next.some(({ verb }) => verb === 'deliver') ? 'Click a message to deliver it. It stays in flight until you do.' : '';
  }

  private showControls(run: Run): void {
    teamSize.max = String(Math.max(Number(teamSize.max), run.agents));
    teamSize.value = byId('run-agents-value').textContent = String(run.agents);
    const chosen = this.session.state.run.architecture ?? '';
    const options = [{ value: '', label: 'as in the scenario' }, ...run.architectures];
    if (options.every(({ value }) => value !== chosen)) options.push({ value: chosen, label: chosen });
    architecture.replaceChildren(...options.map(({ value, label }) => make('option', { value }, label)));
    architecture.value = chosen;
  }
}
