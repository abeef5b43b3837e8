// Draws a table of the simulator, and keeps its advised team in view.
import type { Table } from './answers';
import { make } from './dom';

/** A longer cell holds words, which may wrap so that all columns fit. */
const LONGEST_FIGURE = 14;

const isMarked = (text: string) => text.endsWith(' *');

/** Splits a figure such as `6m 35s *` or `* 4`, so that a copy of the table leaves out its sign. */
function signed(text: string): (Node | string)[] | undefined {
  const [, before, figure, after] = /^(\* *)?(.*?\d.*?)( [*+!$?])?$/.exec(text) ?? [];
  const sign = (mark?: string) => (mark ? make('span', { className: 'sign' }, mark) : '');
  return figure && (before || after) ? [sign(before), figure, sign(after)] : undefined;
}

/** Draws a table. Columns such as `error_rate 10 %: time` share a heading for the part before the colon. */
export function drawTable({ columns, rows }: Table, content = (text: string): (Node | string)[] => [text]): HTMLElement {
  const groups = columns.map(({ title }) => title.slice(0, Math.max(0, title.lastIndexOf(': '))));
  const titles = columns.map(({ title }, index) => (groups[index] ? title.slice(groups[index].length + 2) : title));
  const advisedGroup = groups[rows.find((row) => row.some(isMarked))?.findIndex(isMarked) ?? -1];

  const cells = (tag: 'th' | 'td', texts: string[]) =>
    texts.map((text, index) => {
      const isNumeric = columns[index]?.numeric;
      const cell = make(text ? tag : 'td', { className: isNumeric ? 'number' : '' });
      cell.append(...(tag === 'th' ? [text] : (signed(text) ?? content(text))));
      cell.classList.toggle('words', text.length > LONGEST_FIGURE);
      return cell;
    });
  const isAdvised = (row: string[]) => row[0]?.startsWith('*') || row.some(isMarked);
  const body = rows.map((row) => make('tr', { className: isAdvised(row) ? 'advised' : '' }, ...cells('td', row)));
  const head = make('thead', {}, make('tr', {}, ...cells('th', titles)));
  if (groups.some(Boolean)) head.prepend(groupHeadings(groups, advisedGroup));
  return make('table', { className: advisedGroup ? 'has-advised-group' : '' }, head, make('tbody', {}, ...body));
}

function groupHeadings(groups: string[], advisedGroup: string | undefined): HTMLElement {
  const headings: HTMLTableCellElement[] = [];
  for (const [index, group] of groups.entries()) {
    if (index > 0 && group === groups[index - 1]) headings.at(-1)!.colSpan++;
    else if (!group) headings.push(make('td'));
    else headings.push(make('th', { className: group === advisedGroup ? 'group advised-group' : 'group' }, group));
  }
  return make('tr', {}, ...headings);
}

/** Scrolls each table that is too wide sideways, until the columns of the advised team are in view. */
export function revealAdvised(): void {
  for (const heading of document.querySelectorAll('.advised-group')) {
    const table = heading.closest('table')!;
    const scroller = table.parentElement!;
    scroller.style.paddingRight = '';
    scroller.scrollLeft = 0;
    const overhang = heading.getBoundingClientRect().right - scroller.getBoundingClientRect().right;
    if (overhang < 1) continue;

    // Cover all other teams, because their remaining columns would have no heading.
    const distance = heading.getBoundingClientRect().left - table.tHead!.rows[1]!.cells[0]!.getBoundingClientRect().right;
    scroller.style.paddingRight = `${Math.max(0, distance - overhang)}px`;
    scroller.scrollLeft = distance;
  }
}
