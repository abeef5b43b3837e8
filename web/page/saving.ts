// "Save scenario.yaml": the file with the changes that the page applies on top of it.
import type { Question } from './answers';
import { byId, download } from './dom';
import type { Session } from './session';
import type { State } from './state';
import { toYaml } from './watch/faults';

/** Asks for the changes that apply in the open view. A race saves what both teams share. */
function questionOf(state: State): Question {
  const { view, run, faults, runs } = state;
  const setup = { ...state, events: undefined };
  if (view === 'sweep') return { ask: 'saved', run: setup, runs };
  if (view === 'race') return { ask: 'saved', run: { ...setup, agents: run.agents } };
  return { ask: 'saved', run: { ...setup, ...run, ...toYaml(faults) } };
}

export function connect(session: Session, editor: HTMLTextAreaElement): void {
  // Its own worker does not have to wait for a long sweep.
  const simulator = session.simulator.sibling();
  byId('save').onclick = async () => {
    const typed = editor.value;
    const saved = await simulator.ask<{ text: string | null }>(questionOf(session.state));
    if (!saved || saved.errors) {
      download('scenario.yaml', typed);
      byId('copied').textContent = 'Saved without the settings of this page, because the scenario has an error.';
    } else {
      download('scenario.yaml', saved.text ?? typed);
      byId('copied').textContent = saved.text === null ? 'Saved.' : 'Saved with the settings of this page, and without comments.';
    }
  };
}
