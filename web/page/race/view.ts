// The Race view: two teams on the same job and one clock.
import type { Pair, RaceQuestion } from '../answers';
import { byId, onWidthChange } from '../dom';
import type { InputFile } from '../forecast/files';
import { showErrors, showSummary } from '../results';
import { showMistakes } from '../scenario';
import type { Session, View } from '../session';
import type { State } from '../state';
import type { Gap, Race, Remedy } from './answers';
import * as callout from './callout';
import { drawDots } from './dots';
import type { Look } from './field';
import * as guide from './guide';
import { History } from './history';
import { Laboratory } from './laboratory';
import { showLegend } from './legend';
import { type Moment, firstMoment } from './moment';
import { type Description, RECORDED, describe, describeScenario, hasRoles, numberTasks } from './names';
import { COUNTS, Panel } from './panel';
import { RacePlayer } from './player';
import { showReasons, summary } from './reasons';
import { inferRecordedTasks } from './recorded-tasks';
import { type SideActions, SideEditor, merged } from './side-editor';
import { type Step, stepOf } from './steps';
import { type Offer, continueButton, introduction, momentMessage, resultMessage } from './story';
import { type BeforeRemedy, type Verdict, luck, medianTime, remedyResult, verdict } from './verdict';
import * as yourTurn from './your-turn';

const SIDES = [0, 1] as const;
/** Pixels between the cursor and a note: for its arrow, for the queues of a stream, and for the words at the finish line. */
const GAPS = { arrow: 26, queues: 90, finish: 196 };

const isStill = () => matchMedia('(prefers-reduced-motion)').matches;

/** A race with all that the page derives from it. */
interface Shown {
  race: Race;
  question: RaceQuestion;
  look: Look;
  histories: History[];
  moment: Moment | undefined;
  verdict: Verdict;
  remedy?: Remedy | undefined;
  /** Undefined until it is measured, and null if no team is clearly slower. */
  gap?: Gap | null;
  isGapAsked?: boolean;
  /** Set if this race is the result of a remedy. */
  before: BeforeRemedy | undefined;
}

export class RaceView implements View {
  private readonly editors = SIDES.map((side) => new SideEditor(side, this.actions(side)));
  private readonly panels = SIDES.map((side) => new Panel(side, this.editors[side]!.element));
  private readonly player: RacePlayer;
  private readonly laboratory: Laboratory;
  /** The files of each side that is a recording. They are not part of the link. */
  private recordings: InputFile[][] = [[], []];
  private shown: Shown | undefined;
  /** Passed from the button of a remedy to the next race. */
  private beforeRemedy: BeforeRemedy | undefined;
  private note: 'moment' | 'result' | undefined;

  constructor(private readonly session: Session) {
    this.laboratory = new Laboratory(session.simulator.sibling());
    this.player = new RacePlayer(
      () => this.draw(),
      (time) => {
        session.state.time = time;
        session.saveLink();
      },
    );

    byId('race-teams').prepend(...this.panels.map(({ card }) => card));
    for (const side of SIDES) this.editors[side]!.acceptDrops(this.panels[side]!.card);
    yourTurn.connect(() => session.state, () => this.restart());
    byId('race-typical').onclick = () => this.replay(undefined);
    byId('race-recording').onclick = () => this.editors[1]!.chooseRecording();
    byId('race-reset').onclick = () => session.go(unchangedRace(session.state));

    onWidthChange(byId('race-teams'), () => this.layOut());
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.layOut());
  }

  private get step(): Step | undefined {
    return stepOf(this.session.state.race.step);
  }

  open(): void {
    this.recordings = this.step?.isRecorded ? guide.RECORDINGS.map((file) => [file]) : [[], []];
    showAfterRace(false);
    this.shown = undefined;
    this.player.stopsAtMoment = true;
    this.hideNote();
  }

  close(): void {
    this.player.cancel();
    this.laboratory.stop();
    this.session.hasRecording = false;
  }

  refresh(): void {
    const { state, simulator } = this.session;
    const before = this.beforeRemedy;
    this.beforeRemedy = undefined;
    this.laboratory.stop();
    this.session.hasRecording = !this.step && this.recordings.flat().length > 0;
    for (const side of SIDES) this.editors[side]!.showChanges(state.race.sides[side], this.recordings[side]!);

    void this.session.run(async (isCurrent) => {
      const question = this.question();
      if (this.step?.remedy) question.replication ??= await this.typicalRunBeforeRemedy(question);
      if (!isCurrent()) return;

      const files = this.recordings.flat().map(({ bytes }) => bytes);
      const race = await simulator.ask<Race>({ ask: 'race', ...question }, false, files);
      if (!race || !isCurrent()) return;
      if (race.errors) {
        if (this.shown) this.player.stopAt(this.player.time);
        this.hideNote();
        return showMistakes(state, race.errors);
      }

      this.show(race, question, before);
    });
  }

  private async typicalRunBeforeRemedy(question: RaceQuestion): Promise<number | undefined> {
    const sides = question.sides.map((side, index) => (index === 1 ? { ...side, settings: [] } : side));
    const race = await this.session.simulator.ask<Race>({ ask: 'race', ...question, sides });
    return race && !race.errors ? race.typical : undefined;
  }

  private question(): RaceQuestion {
    const { state } = this.session;
    const sides = SIDES.map((side) => ({
      preset: side === 0 ? state.race.rival : undefined,
      settings: state.race.sides[side],
      files: this.recordings[side]!.map(({ path, bytes }): [string, number] => [path, bytes.length]),
    }));
    const { preset, text, settings, axes, controls, architectures, seed } = state;
    const setup = structuredClone({ preset, text, settings, axes, controls, architectures, seed });
    return { setup, agents: state.run.agents, sides, replication: state.race.run };
  }

  private actions(side: 0 | 1): SideActions {
    const change = (edit: (settings: Pair[]) => Pair[]) => {
      const { sides } = this.session.state.race;
      sides[side] = edit(sides[side]);
      this.recordings[side] = [];
      this.restart();
    };
    return {
      set: (added) => change((settings) => merged(settings, added)),
      unset: (path) => change((settings) => settings.filter(([other]) => other !== path)),
      record: (reading) => void this.record(side, reading),
    };
  }

  private async record(side: 0 | 1, reading: Promise<InputFile[]>): Promise<void> {
    try {
      this.recordings[side] = await reading;
    } catch (error) {
      return showErrors([{ line: null, text: `Cannot read the files: ${(error as Error).message}` }]);
    }

    // The other team starts as the simulated twin of the recorded one.
    const { state } = this.session;
    if (this.recordings[side].length > 0) state.race.sides[1 - side] = [];
    state.run.agents = state.race.rival = state.race.step = undefined;
    guide.show(undefined);
    this.player.stopsAtMoment = true;
    this.restart();
  }

  /** Plays a changed race. Its result stays hidden until it is over. */
  private restart(): void {
    showAfterRace(false);
    this.replay(undefined);
  }

  /** Plays a run from its start: the typical one, unless another is named. */
  private replay(run: number | undefined): void {
    this.session.state.race.run = run;
    this.session.state.time = undefined;
    this.refresh();
  }

  private show(race: Race, question: RaceQuestion, before: BeforeRemedy | undefined): void {
    const { step, session } = this;
    const isFirst = this.shown === undefined;
    inferRecordedTasks(race);
    numberTasks(race);
    const look = race.stream ? 'queues' : hasRoles(race) ? 'roles' : 'tasks';
    const histories = race.teams.map((team) => new History(team));
    const moment = !step || step.atCollision ? firstMoment(race, histories) : undefined;
    const shown: Shown = { race, question, look, histories, moment, verdict: verdict(race, histories), before };
    this.shown = shown;
    this.hideNote();

    const [headline, sentence] = introduction(race, session.state);
    const digest = race.teams.flatMap((team) => team.digest ?? []).join(', ');
    const command = race.command ?? (step ? guide.REPLAY_COMMAND : 'brooks replay FILE --timeline run.svg');
    showSummary({ question: headline, advice: [sentence], notes: race.notes, command, digest });
    yourTurn.show(race, session.state, (side) => this.actions(side));
    for (const side of SIDES) {
      this.panels[side]!.load(histories[side]!, look, step?.counts ?? COUNTS[look], this.describe(race, side));
      this.editors[side]!.showArchitectures(race.architectures, race.teams[side]);
    }
    this.showRuns(shown);
    this.showGap(shown, this.laboratory.knownGap(question, race));
    if (!step) void this.findRemedy(shown);

    const ends = race.teams.map(({ end }) => end);
    const { time } = session.state;
    byId('race-moment').hidden = !moment;
    byId('race-moment').textContent = moment?.name ?? '';
    this.player.load({ firstEnd: Math.min(...ends), end: Math.max(...ends), moment: moment?.at });
    if (time !== undefined) this.player.stopAt(time);
    else if (isStill()) this.player.stopAt(isFirst && moment ? moment.at : Infinity);
    else this.player.play();
  }

  private describe(race: Race, side: 0 | 1): Description {
    const { preset, text, race: { sides, rival } } = this.session.state;
    const team = race.teams[side];
    if (this.step?.isRecorded) return RECORDED[side]!;
    if (!team.setup || !(rival || hasRoles(race))) return describe(team, race.teams[1 - side]!, sides[side], race.architectures);

    const unedited = text === undefined ? preset : undefined;
    return describeScenario(team.setup, side === 0 && rival ? rival : unedited, sides[side]);
  }

  private showRuns({ race, histories }: Shown): void {
    const runs = Math.max(...race.teams.map((team) => team.runs.length));
    const isKept = this.step?.remedy !== undefined && this.session.state.race.run === undefined;
    const isTypical = isKept || race.replication === race.typical;
    const rule = isKept ? ', the same as before the remedy' : isTypical ? ', a typical one: it is near both teams’ median time and waste' : '';
    const hasUnfinished = race.teams.some((team) => team.runs.some(({ time }) => time === null));
    const why = this.step ? 'an agent took a task and then forgot it, so nobody ever did it' : 'the team got stuck or reached a limit';
    const unfinished = hasUnfinished ? ` In an unfinished run, ${why}.` : '';
    // The last step of the guided path cites the paper's other runs itself.
    byId('many-runs').hidden = Boolean(this.step?.isRecorded);
    byId('luck').textContent = luck(race);
    byId('race-run').textContent = runs > 1 ? `Each dot is a run: click one to play it. The ring marks run ${race.replication + 1}${rule}.${unfinished}` : '';
    byId('race-typical').hidden = isTypical;
    byId('dots').hidden = runs === 0;

    const recorded = histories.map((history) => {
      const { recording, end } = history.team;
      return recording === undefined ? undefined : race.stream ? history.at(end).response : end;
    });
    // The picture takes its width from a card that is hidden until the race is over.
    if (runs > 0 && byId('dots').clientWidth > 0) drawDots(race, recorded, (run) => this.play(run));
  }

  private play(run: number): void {
    this.replay(run);
    const isOutOfSight = byId('race-teams').getBoundingClientRect().top < 0;
    if (isOutOfSight && !byId('dots').matches(':focus-visible')) this.scrollToTeams();
  }

  private scrollToTeams(): void {
    byId('race-teams').scrollIntoView({ block: 'nearest', behavior: isStill() ? 'instant' : 'smooth' });
  }

  private async findRemedy(shown: Shown): Promise<void> {
    const { moment, question } = shown;
    if (!moment) return;
    const remedies = await this.laboratory.remedies(question, moment.side, this.recordings.flat().map(({ bytes }) => bytes));
    if (shown !== this.shown) return;

    shown.remedy = remedies.find(({ cause }) => moment.causes.includes(cause)) ?? remedies[0];
    if (this.note) this.showNote(shown);
  }

  private async findGap(shown: Shown): Promise<void> {
    shown.isGapAsked = true;
    byId('race').ariaBusy = 'true';
    const gap = await this.laboratory.gap(shown.question);
    if (shown !== this.shown) return;

    this.showGap(shown, gap);
    if (this.note) this.showNote(shown);
  }

  private showGap(shown: Shown, gap: Gap | null | undefined): void {
    shown.gap = gap;
    byId('race').ariaBusy = 'false';
    showReasons(gap, !this.step?.keepsTeamCause);
  }

  private layOut(): void {
    if (!this.shown || this.session.state.view !== 'race') return;
    for (const panel of this.panels) panel.layOut();
    this.showRuns(this.shown);
    this.draw();
    if (this.note) this.showNote(this.shown);
  }

  private draw(): void {
    const { shown, player } = this;
    if (!shown) return;
    const { time, window } = player;
    const response = shown.race.stream ? Math.max(...shown.histories.map((history) => history.longestResponse(window))) : undefined;
    const states = shown.histories.map((history) => history.at(time));
    for (const side of SIDES) this.panels[side]!.draw(time, states[side]!, { window, response });
    showLegend(shown.race.teams, states, time, shown.look);

    // The reruns start when the first team is done, so that a reader who changes something earlier never pays for them.
    const isDecided = shown.race.teams.some(({ end }) => time >= end);
    if (isDecided && shown.gap === undefined && !shown.isGapAsked) void this.findGap(shown);

    const note = player.isAtEnd ? 'result' : player.isAtMoment ? 'moment' : undefined;
    if (note === this.note) return;
    if (!note) return this.hideNote();
    this.note = note;
    if (note === 'result') {
      showAfterRace(true);
      this.showRuns(shown);
    }
    this.showNote(shown);
    if (!isStill() && this.session.state.time === undefined) callout.reveal();
  }

  private hideNote(): void {
    this.note = undefined;
    callout.hide();
  }

  private applyRemedy(race: Race, side: 0 | 1, remedy: Remedy): void {
    this.beforeRemedy = { side, median: medianTime(race, side) };
    this.actions(side).set(remedy.settings);
  }

  private showNote(shown: Shown): void {
    const { race, moment } = shown;
    if (this.note === 'moment' && moment) {
      const anchor = { panel: this.panels[moment.side]!, time: moment.at, gap: race.stream ? GAPS.queues : GAPS.arrow };
      return callout.show(this.messageAtMoment(shown, moment), anchor);
    }

    const first = Number(race.teams[1].end < race.teams[0].end);
    callout.show(this.messageAtEnd(shown), { panel: this.panels[first]!, time: race.teams[first]!.end, gap: GAPS.finish });
  }

  private messageAtMoment(shown: Shown, moment: Moment): callout.Message {
    const { step, session } = this;
    const message = momentMessage(moment, this.offer(shown), shown.race, session.state);
    if (!step) return message;
    return { ...message, reason: `${step.atCollision} ${message.reason}`, actions: [guide.nextButton(session), continueButton()] };
  }

  private messageAtEnd(shown: Shown): callout.Message {
    const { step, session } = this;
    const { race, histories, moment, before, gap, verdict: result } = shown;
    const message = resultMessage(result, moment, this.offer(shown), before ? remedyResult(race, before) : '');
    if (!step) return { ...message, reason: `${message.reason} ${summary(gap)}`.trim() };

    const [a, b] = histories.map((history) => history.at(history.team.end));
    return { ...message, reason: step.conclusion({ a: a!, b: b!, gap }), actions: [guide.nextButton(session)], footnote: step.footnote ?? '' };
  }

  private offer({ race, moment, remedy }: Shown): Offer | undefined {
    return remedy && { remedy, apply: () => this.applyRemedy(race, moment?.side === 0 ? 0 : 1, remedy) };
  }
}

/** Returns the link of the chosen race without the reader's changes. */
function unchangedRace({ lesson, guess = 'none', preset, race: { rival } }: State): string {
  if (rival) return `#${new URLSearchParams({ view: 'race', scenario: preset, rival })}`;
  if (lesson) return `#${new URLSearchParams({ lesson, guess })}`;
  if (!preset) return '#view=race';

  const listed = [...byId('other-races').querySelectorAll('a')].find(({ hash }) => new URLSearchParams(hash).get('scenario') === preset);
  return listed?.hash ?? `#${new URLSearchParams({ view: 'race', scenario: preset })}`;
}

/** Shows or hides what would give away the winner. */
function showAfterRace(isShown: boolean): void {
  byId('race').classList.toggle('over', isShown);
}
