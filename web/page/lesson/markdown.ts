// The Markdown that lessons use: paragraphs, headings, lists, transcripts, bold text and code.
import { make } from '../dom';

export function inline(text: string): (Node | string)[] {
  return text.split(/(`[^`]+`|\*\*[^*]+\*\*)/).map((part) => {
    if (part.startsWith('`')) return make('code', {}, part.slice(1, -1));
    return part.startsWith('**') ? make('b', {}, part.slice(2, -2)) : part;
  });
}

/** Splits text into paragraphs. Comments, pictures and the link to this page are for the manual. */
export function paragraphs(text: string): string[] {
  return text.split('\n\n').map((part) => part.trim()).filter((part) => part && !/^(<!--|!\[|\[Open in)/.test(part));
}

function block(text: string): HTMLElement {
  if (text.startsWith('## ')) return make('h3', {}, text.slice(3));
  if (text.startsWith('- ')) return make('ul', {}, ...text.slice(2).split('\n- ').map((item) => make('li', {}, ...inline(item))));
  return make('p', {}, ...inline(text));
}

export function render(markdown: string): HTMLElement[] {
  return markdown.split('```').flatMap((piece, index) => {
    if (index % 2 === 0) return paragraphs(piece).map(block);
    const transcript = piece.slice(piece.indexOf('\n') + 1);
    // A table must keep its columns, and scrolls instead of wrapping.
    return make('pre', { tabIndex: 0, className: /^console (table|measured)\n/.test(piece) ? '' : 'wraps' }, transcript);
  });
}
