// A code block of a lesson. The text refers to its rows, columns and words, so the page shows all of it. A test of the
// manual keeps each block equal to the output of its command. Only the line breaks are adapted to the page.
import { make } from '../dom';

interface Transcript {
  /** The command without `| head`. It is empty for a plain table. */
  command: string;
  parts: HTMLElement[];
}

/** The indentation of a row that continues the event or the state above it. */
const CONTINUATION = /\n {11,}/g;
/** The indentation of a table in a terminal. */
const MARGIN = /^ {2}/gm;

const rows = (className: string, lines: string[]) => make('p', { className }, ...lines.map((line) => make('span', {}, line)));

function drawParagraph(text: string, hasEvents: boolean): HTMLElement {
  // Tables and events are indented, and prose is not. A line of prose continues the one above unless it starts with a capital.
  if (!text.startsWith(' ')) return rows('', text.replaceAll(/\n(?![A-Z]) */g, ' ').split('\n'));
  if (hasEvents) return rows('events', text.replaceAll(CONTINUATION, ' ').replaceAll(MARGIN, '').split('\n'));
  // A table must keep its columns, and scrolls instead of wrapping.
  return make('pre', { tabIndex: 0 }, text.replaceAll(MARGIN, ''));
}

/** Draws the text between two fences. Its first line names the language. */
export function transcript(fenced: string): Transcript {
  const lines = fenced.trimEnd().split('\n').slice(1);
  const typed = lines[0]?.startsWith('$ ') ? lines.shift()! : '';
  const command = typed.slice('$ '.length).replace(/ \| head -\d+$/, '');

  const hasEvents = command.startsWith('brooks explore ') || command.includes(' --narrate');
  const output = lines.join('\n').split('\n\n').map((text) => drawParagraph(text, hasEvents));
  return { command, parts: typed ? [make('p', { className: 'typed' }, typed), ...output] : output };
}
