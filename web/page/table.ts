// Draws a table of the simulator, and keeps its advised team in view.
import type { Table } from './answers';
import { make } from './dom';

const isMarked = (text: string) => text.endsWith(' *');

/** Draws a table. Columns such as `error_rate 10 %: time` share a heading for the part before the colon. */
export function drawTable({ columns, rows }: Table): HTMLElement {
  const groups = columns.map(({ title }) => title.slice(0, Math.max(0, title.lastIndexOf(': '))));
  const titles = columns.map(({ title }, index) => (groups[index] ? title.slice(groups[index].length + 2) : title));
  const advisedGroup = groups[rows.find((row) => row.some(isMarked))?.findIndex(isMarked) ?? -1];

  const cells = (tag: 'th' | 'td', texts: string[]) =>
    texts.map((text, index) => make(text ? tag : 'td', { className: columns[index]?.numeric ? 'number' : '' }, text));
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

    // Scroll by whole columns, because the rest of a covered number would read as another number.
    const [sizes, ...columns] = [...table.tHead!.rows[1]!.cells].map((cell) => cell.getBoundingClientRect());
    const distances = columns.map(({ left }) => left - sizes!.right);
    const toHeading = heading.getBoundingClientRect().left - sizes!.right;
    const distance = Math.min(distances.find((length) => length >= overhang) ?? toHeading, toHeading);
    scroller.style.paddingRight = `${Math.max(0, distance - overhang)}px`;
    scroller.scrollLeft = distance;
  }
}
