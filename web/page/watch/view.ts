// The Watch view: one animated run, which the user can break.
import type { Run, Scene } from '../answers';
import { byId, chip, make } from '../dom';
import { showPicture, showSummary } from '../results';
import { showMistakes } from '../scenario';
import type { Session, View } from '../session';
import type { Fault } from '../state';
import { covers } from './clock';
import { describe, toYaml, toggle } from './faults';
import { Player } from './player';

const HINT = 'Click an agent to crash it, or a link to cut it. Click again later to bring it back.';

const teamSize = byId<HTMLInputElement>('run-agents');
const architecture = byId<HTMLSelectElement>('run-architecture');
const clocks = byId<HTMLInputElement>('clocks');

/** Rounds a time up to milliseconds, so that what the user has seen stays in the past. */
const rounded = (seconds: number) => Math.max(0, Math.ceil(seconds * 1000 - 1e-4) / 1000);

export class WatchView implements View {
  private readonly player: Player;
  private scene: Scene | null = null;
  /** True if the next answer is another run, rather than this one with other faults. */
  private isNew = true;

  constructor(private readonly session: Session) {
    this.player = new Player(
      (agents) => this.pick(agents),
      (time) => {
        session.state.time = time === undefined ? undefined : rounded(time);
        session.saveLink();
      },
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
    byId('run-failing').onclick = () => this.restart(true);
    clocks.onchange = () => this.refresh();
  }

  open(): void {
    const command = this.session.lesson?.command ?? '';
    this.isNew = true;
    clocks.checked = command.includes('--clocks');
    byId<HTMLDetailsElement>('diagram-part').open = command.includes('--diagram');
  }

  close(): void {
    this.player.pause();
  }

  refresh(findFailure = false): void {
    const { state, simulator } = this.session;
    void this.session.run(async (isCurrent) => {
      const replication = state.run.replication + Number(findFailure);
      const choice = { ...state.run, ...toYaml(state.faults), replication, clocks: clocks.checked, find_failure: findFailure };
      const run = await simulator.ask<Run>({ ask: 'run', ...state, ...choice });
      if (!run || !isCurrent()) return;
      if (run.errors && findFailure) {
        byId('hint').textContent = run.errors.map(({ text }) => text).join(' ');
        this.isNew = false;
      } else if (run.errors) {
        this.player.pause();
        showMistakes(state, run.errors);
      } else {
        state.run.replication = run.replication;
        this.session.saveLink();
        this.show(run);
      }
      const remove = (fault: Fault) => this.setFaults(state.faults.filter((other) => other !== fault));
      byId('faults').replaceChildren(...state.faults.map((fault) => chip(describe(fault, this.scene), () => remove(fault))));
    });
  }

  private restart(findFailure = false): void {
    this.isNew = true;
    this.session.state.time = undefined;
    this.refresh(findFailure);
  }

  private setFaults(faults: Fault[]): void {
    this.session.state.faults = faults;
    this.refresh();
  }

  private pick(agents: number[]): void {
    const { faults } = this.session.state;
    const time = rounded(this.player.time);
    const isOwn = faults.some((fault) => fault.agents.join() === agents.join() && covers(fault, time));
    if (!isOwn && byId(`pick-${agents.join('-')}`).matches('.down, .cut')) {
      byId('hint').textContent = 'This fault is part of the scenario. Change it under “Scenario file”.';
    } else if (!isOwn && time >= this.scene!.end) {
      byId('hint').textContent = 'The run is over. Go back in time to add a fault.';
    } else {
      this.player.time = time;
      this.setFaults(toggle(faults, agents, time));
    }
  }

  private show(run: Run): void {
    const { state, lesson } = this.session;
    const isExplored = lesson?.command.startsWith('brooks explore') && run.completed;
    const warnings = isExplored ? [`This is one random run. To search for the lesson's counterexample: ${lesson?.command}`] : [];
    const question = lesson?.title ?? `Run ${run.replication + 1} of ${state.preset || 'your scenario'}`;
    showSummary({ ...run, question, advice: run.advice.slice(0, 1), notes: run.advice.slice(1), warnings });
    showPicture('timeline', run.timeline);
    showPicture('diagram', run.diagram);
    this.showControls(run);
    this.scene = run.scene;
    byId('story').textContent = run.scene?.story.map(({ text }) => text).join('') ?? '';
    byId('player').hidden = byId('events').hidden = !run.scene;
    byId('hint').textContent = run.scene ? HINT : 'This run has too many events to animate. See its timeline below.';
    if (!run.scene) return this.player.pause();
    this.player.load(run.scene, this.isNew ? (state.time ?? 0) : this.player.time);
    if (this.isNew && state.time === undefined && !matchMedia('(prefers-reduced-motion)').matches) this.player.play();
    this.isNew = false;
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
