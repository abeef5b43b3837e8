import type { Catalogue } from './answers';
import { byId } from './dom';
import * as focus from './focus';
import { ForecastView } from './forecast/view';
import * as header from './header';
import { JobView } from './job/view';
import { Figures } from './lesson/figures';
import * as lesson from './lesson/page';
import { Overrides } from './overrides';
import * as guide from './race/guide';
import { RaceView } from './race/view';
import * as results from './results';
import * as scenario from './scenario';
import { Session, type View } from './session';
import { Simulator } from './simulator';
import * as spaceKey from './space-key';
import { VIEWS, type ViewName, fromLink } from './state';
import { SweepView } from './sweep/view';
import { WatchView } from './watch/view';

const PLAY_BUTTONS: Partial<Record<ViewName, HTMLElement>> = { race: byId('race-play'), watch: byId('play') };

function showView(view: ViewName): void {
  byId('main').dataset.view = view;
  for (const name of VIEWS) byId(`tab-${name}`).ariaCurrent = name === view ? 'page' : null;
  for (const part of document.querySelectorAll<HTMLElement>('[data-for]')) part.hidden = !part.dataset.for!.includes(view);
}

/** Copies a text, or says what to do where the browser does not let the page copy. */
async function copy(text: string, otherwise: string): Promise<void> {
  byId('copied').textContent = (await header.copy(text)) ? 'Copied.' : otherwise;
}

function faultOfLink({ state, lesson, experiment }: Session): string | undefined {
  if (state.lesson !== undefined && !lesson) return `There is no lesson "${state.lesson}". Choose one from the list at the top.`;
  if (state.command !== undefined && !experiment) return `This page cannot run "${state.command}". Try it in a terminal.`;
  return undefined;
}

async function start(): Promise<void> {
  const simulator = new Simulator();
  const catalogue = (await simulator.ask<Catalogue>({ ask: 'catalogue' })) as Catalogue;
  const session = new Session(simulator, catalogue);
  const views: Record<ViewName, View> = {
    job: new JobView(session),
    race: new RaceView(session),
    forecast: new ForecastView(session),
    watch: new WatchView(session),
    sweep: new SweepView(session),
  };
  const view = () => views[session.state.view];
  const overrides = new Overrides(session);
  const figures = new Figures(simulator.sibling());
  const open = () => {
    view().close?.();
    session.state = fromLink(location.hash, catalogue);
    showView(session.state.view);
    guide.show(session.state.race.step);
    results.clear('How many agents should work on this?');
    byId('progress').hidden = true;
    scenario.show(session);
    overrides.reset();
    view().open?.();
    if (!lesson.show(session, figures, () => view().refresh())) return void session.run(async () => {});
    const text = faultOfLink(session);
    if (!text) return view().refresh();
    void session.run(async () => results.showErrors([{ line: null, text }]));
  };
  results.connect(catalogue);
  focus.connect();
  header.connect(session);
  scenario.connect(session, overrides, () => view().refresh());
  guide.connect(session);
  spaceKey.connect(() => PLAY_BUTTONS[session.state.view]);
  byId('version').textContent = `brooks ${catalogue.version}`;
  byId('controls').onsubmit = (event) => event.preventDefault();
  byId('copy-command').onclick = () => copy(byId('command').textContent ?? '', 'Please select the command and copy it.');
  byId('copy-link').onclick = () => copy(header.linkOf(session), 'Please copy the address of this page.');
  addEventListener('hashchange', open);
  open();
}

start().catch((error: unknown) => {
  byId('advice').textContent = `The simulator cannot be loaded: ${error}`;
});
