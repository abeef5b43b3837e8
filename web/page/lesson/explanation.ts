// The explanation of a lesson. Its transcripts are those of the terminal, its pictures are drawn live, and its commands become links.
import type { Experiment } from '../answers';
import { make } from '../dom';
import type { Session } from '../session';
import { parse } from './command';
import type { Figures } from './figures';
import { type DrawCode, block, paragraphs } from './markdown';
import { transcript } from './transcript';

const EXERCISE = '**Try:**';

function linkTo(session: Session, { command }: Experiment, ...label: (Node | string)[]): HTMLElement {
  const { lesson = '', guess = 'none' } = session.state;
  const href = `#${new URLSearchParams({ lesson, guess, command })}`;
  const onclick = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    session.go(href);
  };
  return make('a', { href, className: 'experiment', onclick }, ...label);
}

/** Returns a function for the code spans of one paragraph. A span such as `--set x=1` adds to the command before it. */
function commandsAsLinks(session: Session): DrawCode {
  let previous = '';
  return (text) => {
    const code = make('code', {}, text);
    const isCommand = /^(brooks|python) /.test(text);
    if (!isCommand && !(previous && text.startsWith('--'))) return [code];

    if (isCommand) previous = text;
    const experiment = parse(isCommand ? text : `${previous} ${text}`, session.catalogue.presets);
    if (!experiment) return [code, make('span', { className: 'terminal-only' }, ' (needs a terminal)')];
    const link = linkTo(session, experiment, code);
    link.ariaCurrent = experiment.command === session.state.command ? 'true' : null;
    return [link];
  };
}

/** Returns the link that opens an experiment on the stage. */
function stageLink(session: Session, experiment: Experiment): HTMLElement {
  return linkTo(session, experiment, experiment.verb === 'sweep' ? 'Change the settings' : 'Open in the player');
}

function transcriptFigure(session: Session, fenced: string): HTMLElement {
  const { command, parts } = transcript(fenced);
  const experiment = parse(command, session.catalogue.presets);
  const caption = experiment ? [make('figcaption', {}, stageLink(session, experiment))] : [];
  return make('figure', { className: 'transcript' }, ...parts, ...caption);
}

function foldedAnswer(answer: string): HTMLElement {
  return make('details', { className: 'exercise-answer' }, make('summary', {}, 'Show the answer'), block(answer));
}

function paragraph(session: Session, figures: Figures, text: string): HTMLElement {
  // The title of a picture is the command that draws it.
  const [, caption, command = ''] = /^!\[(.*)\]\(\S+ "(.*)"\)$/.exec(text) ?? [];
  if (caption === undefined) return block(text, commandsAsLinks(session));

  const experiment = parse(command, session.catalogue.presets);
  if (experiment) return figures.create(experiment, caption, stageLink(session, experiment));
  return block(`Picture: ${caption}. Draw it with \`${command}\`.`, commandsAsLinks(session));
}

/** Draws the explanation, which ends with the exercise, and folds the `answer` to that exercise below it. */
export function explanation(session: Session, figures: Figures, markdown: string, answer: string): HTMLElement[] {
  const parts = markdown.split('```').flatMap((piece, index) => {
    const isFenced = index % 2 === 1;
    return isFenced ? transcriptFigure(session, piece) : paragraphs(piece).map((text) => paragraph(session, figures, text));
  });
  return [...parts, foldedAnswer(answer)];
}

/** Returns the exercise if one of its experiments is open, so that its question can stand above the result. */
export function openExercise(session: Session, markdown: string, answer: string): HTMLElement[] {
  const exercises = paragraphs(markdown).filter((text) => text.startsWith(EXERCISE));
  const open = exercises.map((text) => block(text, commandsAsLinks(session))).filter((drawn) => drawn.querySelector('[aria-current]'));
  return open.length > 0 ? [...open, foldedAnswer(answer)] : [];
}
