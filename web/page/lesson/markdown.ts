// The Markdown that lessons use: paragraphs, headings, lists, bold text and code.
import { make } from '../dom';

/** Draws the text of a code span. */
export type DrawCode = (text: string) => (Node | string)[];

const plainCode: DrawCode = (text) => [make('code', {}, text)];

export function inline(text: string, drawCode = plainCode): (Node | string)[] {
  return text.split(/(`[^`]+`|\*\*[^*]+\*\*)/).flatMap((part) => {
    if (part.startsWith('`')) return drawCode(part.slice(1, -1).replaceAll('\n', ' '));
    // Links lead to pages of the manual, which a copy of the playground does not come with.
    return part.startsWith('**') ? make('b', {}, part.slice(2, -2)) : part.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
  });
}

/** Splits text into paragraphs. Comments and the link to this page are for the manual. */
export function paragraphs(text: string): string[] {
  return text.split('\n\n').map((part) => part.trim()).filter((part) => part && !/^(<!--|\[Open in)/.test(part));
}

export function block(text: string, drawCode = plainCode): HTMLElement {
  if (text.startsWith('## ')) return make('h3', {}, text.slice(3));
  if (text.startsWith('- ')) return make('ul', {}, ...text.slice(2).split('\n- ').map((item) => make('li', {}, ...inline(item))));
  return make('p', {}, ...inline(text, drawCode));
}
