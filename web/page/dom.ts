/** Returns the element with this id; the page has it. */
export function byId<Kind extends HTMLElement = HTMLElement>(id: string): Kind {
  return document.getElementById(id) as Kind;
}

/** Creates an element with properties and children. */
export function make<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** Replaces the items of a list. */
export function list(parent: HTMLElement, items: string[]): void {
  parent.replaceChildren(...items.map((item) => make('li', {}, item)));
}

type Attributes = Record<string, string | number>;

export function setAttributes(element: Element, attributes: Attributes): void {
  for (const [name, value] of Object.entries(attributes)) {
    if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value));
  }
}

/** Creates an SVG element with attributes and children. */
export function svg(tag: string, attributes: Attributes = {}, ...children: (Node | string)[]): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  setAttributes(element, attributes);
  element.append(...children);
  return element;
}

/** Creates a list item with a button that removes what it stands for. */
export function chip(text: string, remove: () => void): HTMLElement {
  const button = make('button', { type: 'button', ariaLabel: `Remove ${text}`, onclick: remove }, '×');
  return make('li', {}, make('span', {}, text), button);
}

/** Lets the user save a file. */
export function download(name: string, content: string | Blob): void {
  const link = make('a', { download: name, href: URL.createObjectURL(new Blob([content])) });
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Calls `redraw` when a visible element gets another width. */
export function onWidthChange(element: HTMLElement, redraw: () => void): void {
  let width = 0;
  addEventListener('resize', () => {
    if (element.clientWidth > 0 && element.clientWidth !== width) redraw();
    width = element.clientWidth;
  });
}
