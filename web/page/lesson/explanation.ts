// The explanation of a lesson. Its transcripts and pictures become live figures, and its commands become links.
import type { Experiment } from '../answers';
import { make } from '../dom';
import type { Session } from '../session';
import { keyOf, parse } from './command';
import type { Evidence, Figures } from './figures';
import { type DrawCode, block, paragraphs } from './markdown';

/** A paragraph of prose, something that the page can run, or the output of a command that it cannot. */
type Part = { prose: string } | Evidence | { output: string; isTable: boolean };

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

function transcriptPart(session: Session, fenced: string): Part {
  const output = fenced.slice(fenced.indexOf('\n') + 1);
  const command = /^\$ (.*?)( \| head -\d+)?\n/.exec(output)?.[1] ?? '';
  const experiment = parse(command, session.catalogue.presets);
  return experiment ? { experiment, caption: '' } : { output, isTable: !fenced.startsWith('console\n') };
}

function partsOf(session: Session, markdown: string): Part[] {
  const parts: Part[] = [];
  for (const [index, piece] of markdown.split('```').entries()) {
    if (index % 2 === 1) {
      parts.push(transcriptPart(session, piece));
      continue;
    }

    for (const prose of paragraphs(piece)) {
      // The title of a picture is the command that draws it.
      const [, caption, command = ''] = /^!\[(.*)\]\(\S+ "(.*)"\)$/.exec(prose) ?? [];
      const experiment = parse(command, session.catalogue.presets);
      if (caption === undefined) parts.push({ prose });
      else if (experiment) addPicture(parts, { experiment, caption });
    }
  }
  return parts;
}

/** A picture takes the place of the transcript before it if both show the same experiment. */
function addPicture(parts: Part[], picture: Evidence): void {
  const last = parts.at(-1);
  if (last && 'experiment' in last && keyOf(last.experiment) === keyOf(picture.experiment)) parts.pop();
  parts.push(picture);
}

export function explanation(session: Session, figures: Figures, markdown: string): HTMLElement[] {
  const { experiment: onStage } = session;
  return partsOf(session, markdown).map((part) => {
    if ('prose' in part) return block(part.prose, commandsAsLinks(session));
    // A table must keep its columns, and scrolls instead of wrapping.
    if ('output' in part) return make('pre', { tabIndex: 0, className: part.isTable ? '' : 'wraps' }, part.output);

    const isOnStage = session.state.view === 'sweep' && onStage !== undefined && keyOf(onStage) === keyOf(part.experiment);
    const link = linkTo(session, part.experiment, part.experiment.verb === 'sweep' ? 'Change the settings' : 'Open in the player');
    return figures.create(part, isOnStage, link);
  });
}

/** Returns the exercise if one of its experiments is open, so that its question can stand above the result. */
export function openExercise(session: Session, markdown: string): HTMLElement[] {
  const exercises = paragraphs(markdown).filter((text) => text.startsWith(EXERCISE));
  return exercises.map((text) => block(text, commandsAsLinks(session))).filter((drawn) => drawn.querySelector('[aria-current]'));
}
