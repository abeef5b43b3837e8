// A lesson around a view: the question and the guess above it, the switch between versions, the explanation below.
import type { Lesson } from '../answers';
import { byId, make } from '../dom';
import { capitalised } from '../format';
import { raceButton } from '../race/lessons';
import { phone } from '../screen/screen';
import type { Session } from '../session';
import { parse } from './command';
import { explanation, openExercise } from './explanation';
import type { Figures } from './figures';
import { block, inline, paragraphs } from './markdown';
import { type LessonText, read } from './text';

const KINDS = ['version', 'broken', 'correct', 'blocked'];

/** Shows the lesson of the current state, if any. Returns false while the view would give away the answer. */
export function show(session: Session, figures: Figures, reveal: () => void): boolean {
  const { lesson, state } = session;
  const isAsking = lesson !== undefined && state.guess === undefined;
  byId('lesson').hidden = byId('explanation-part').hidden = !lesson;
  byId('main').classList.toggle('asking', isAsking);
  byId('versions').replaceChildren(...(lesson ? [...raceButton(session, lesson), ...versions(session, lesson)] : []));
  byId('versions').hidden = byId('versions').childElementCount < 2;
  document.title = lesson ? `${lesson.title} · brooks` : 'brooks: how many agents?';
  byId('exercise').replaceChildren();
  figures.clear();
  if (!lesson) return true;
  const text = read(lesson);
  const guess = (letter: string) => {
    const isFirst = session.state.guess === undefined;
    session.state.guess = letter;
    session.saveLink();
    show(session, figures, reveal);
    byId('reply').focus({ preventScroll: true });
    if (!isFirst) return;
    reveal();
    if (phone.matches) showStage();
  };
  const { lessons } = session.catalogue;
  const [index, next] = [lessons.indexOf(lesson), lessons[lessons.indexOf(lesson) + 1]];
  byId('lesson-number').textContent = `Lesson ${index + 1} of ${lessons.length}`;
  byId('lesson-title').textContent = lesson.title;
  byId('lesson-setup').replaceChildren(...paragraphs(text.setup).map((paragraph) => block(paragraph)));
  showGuess(text, state.guess, guess);
  byId('explanation').replaceChildren(...explanation(session, figures, text.explanation, lesson.answer));
  byId('exercise').replaceChildren(...openExercise(session, text.explanation, lesson.answer));
  byId('next-lesson').replaceChildren(...(next ? ['Next: ', make('a', { href: `#lesson=${next.name}`, onclick: () => scrollTo(0, 0) }, next.title)] : []));
  return !isAsking;
}

/** On a phone, the question fills the screen. This keeps the reply in view, and makes room for the experiment below it. */
function showStage(): void {
  byId('reply').scrollIntoView();
}

function showGuess({ question, options }: LessonText, chosen: string | undefined, guess: (letter: string) => void): void {
  const buttons = options.map(({ letter, text, isRight }) => {
    const className = chosen === undefined ? '' : isRight ? 'right' : letter === chosen ? 'wrong' : '';
    const properties = { id: `guess-${letter}`, className, ariaPressed: String(letter === chosen), onclick: () => guess(letter) };
    return make('button', properties, `(${letter}) `, ...inline(text));
  });
  const skip = make('button', { id: 'guess-none', className: 'plain', onclick: () => guess('none') }, 'Skip the guess');
  byId('guess-question').replaceChildren(...inline(capitalised(question)));
  byId('guesses').replaceChildren(...buttons, ...(chosen === undefined ? [skip] : []));
  const [own, right] = [options.find(({ letter }) => letter === chosen), options.find(({ isRight }) => isRight)!];
  const objection = own && !own.isRight ? `**Not (${own.letter}).** ${own.reply} ` : '';
  const answer = `**${own?.isRight ? 'Right.' : `The answer is (${right.letter}).`}** ${right.reply}`;
  byId('reply').replaceChildren(...(chosen === undefined ? [] : inline(objection + answer)));
}

function versions(session: Session, lesson: Lesson): HTMLElement[] {
  const sorted = [...lesson.versions.entries()].toSorted(([, a], [, b]) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  return sorted.map(([index, version]) => {
    const choose = () => {
      const { guess = 'none', events } = session.state;
      const link = new URLSearchParams({ lesson: lesson.name, version: String(index), guess });
      // The adversary tries the same events on the other version.
      if (events && parse(version.command, session.catalogue.presets)?.verb === 'explore') link.set('try', events.join());
      session.go(`#${link}`, true);
      byId(`version-${index}`).focus({ preventScroll: true });
    };
    const label = version.kind === 'version' ? version.label : `${capitalised(version.kind)}: ${version.label}`;
    const ariaPressed = String(index === session.state.version);
    return make('button', { id: `version-${index}`, className: version.kind, ariaPressed, onclick: choose }, label);
  });
}
