// The header's list of lessons, and its button that shares the page.
import { byId, make } from './dom';
import type { Session } from './session';
import { toLink } from './state';

/** Milliseconds for which the result of sharing is shown. */
const NOTICE = 4000;

/** Copies a text, and returns false if the browser does not let the page copy. */
export function copy(text: string): Promise<boolean> {
  const done = navigator.clipboard?.writeText(text) ?? Promise.reject();
  return done.then(() => true, () => false);
}

export const linkOf = (session: Session): string => new URL(toLink(session.state), location.href).href;

export function connect(session: Session): void {
  const { lessons } = session.catalogue;
  const menu = byId('lessons');
  const choose = () => {
    menu.hidePopover();
    scrollTo(0, 0);
  };
  const items = lessons.map(({ name, title }) => make('li', {}, make('a', { href: `#lesson=${name}`, onclick: choose }, title)));
  byId('lesson-list').replaceChildren(...items);
  byId('lessons-open').textContent = `${lessons.length} lessons`;

  let timer = 0;
  byId('share').onclick = async () => {
    const isCopied = await copy(linkOf(session));
    const hasFiles = session.state.view === 'forecast' || session.hasRecording;
    const result = isCopied ? 'Link copied.' : 'Copy the address of this page.';
    byId('shared').textContent = hasFiles ? `${result} Your files are not in it.` : result;
    clearTimeout(timer);
    timer = setTimeout(() => byId('shared').replaceChildren(), NOTICE);
  };
}
