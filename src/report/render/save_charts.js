// Gives a chart two buttons, which save it as SVG or PNG. The pages of `--html` and the playground share this file.
// A chart takes its styles from the page, so the saved copy gets them as attributes.

/** The inherited properties that charts use. */
const PROPERTIES = [
  'fill', 'fill-opacity', 'stroke', 'stroke-width', 'stroke-opacity', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin',
  'paint-order', 'font-family', 'font-size', 'font-style', 'font-weight', 'text-anchor', 'dominant-baseline', 'visibility',
];
/** The properties that are not inherited, with their initial values. */
const OWN_PROPERTIES = { opacity: '1', 'vector-effect': 'none' };
const MARGIN = 12;
const LINE_HEIGHT = 18;
/** The width of a legend's sample, and of the gap after it. */
const SAMPLE_WIDTH = 24;
const SAMPLE_GAP = 6;
const ENTRY_GAP = 16;
/** A PNG has this many pixels for each pixel of the chart, unless a side would then be too long for a browser. */
const PNG_SCALE = 2;
const LONGEST_PNG_SIDE = 16_000;

/** @type {(parent: Element, tag: string, attributes: Record<string, string | number>) => Element} */
function append(parent, tag, attributes) {
  const element = document.createElementNS(parent.namespaceURI, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return parent.appendChild(element);
}

/**
 * Copies an element with its children. Each gets the properties in which it differs from its parent.
 * @param {Element} original
 * @param {CSSStyleDeclaration} [inherited]
 */
function styledCopy(original, inherited) {
  const copy = /** @type {Element} */ (original.cloneNode());
  const style = getComputedStyle(original);
  for (const name of PROPERTIES) {
    const value = style.getPropertyValue(name);
    // A browser may put the page's address before the id of a pattern.
    if (value !== inherited?.getPropertyValue(name)) copy.setAttribute(name, value.replace(/^url\("?[^#]*#([^")]*)"?\)/, 'url(#$1)'));
    else copy.removeAttribute(name);
  }
  for (const [name, initial] of Object.entries(OWN_PROPERTIES)) {
    if (style.getPropertyValue(name) !== initial) copy.setAttribute(name, style.getPropertyValue(name));
  }
  if (style.display === 'none') copy.setAttribute('display', 'none');
  copy.removeAttribute('class');

  for (const child of original.childNodes) {
    if (!(child instanceof Element)) copy.append(child.cloneNode());
    else if (child.localName !== 'style') copy.append(styledCopy(child, style));
  }
  return copy;
}

/** Adds the patterns that a picture uses, but that are defined elsewhere in the page. */
function addPatterns(/** @type {Element} */ picture, /** @type {Document | ShadowRoot} */ root) {
  const fills = [...picture.querySelectorAll('[fill^="url(#"]')].map((shape) => shape.getAttribute('fill') ?? '');
  for (const id of new Set(fills.map((fill) => fill.slice('url(#'.length, -1)))) {
    const pattern = root.getElementById(id);
    if (pattern && !picture.querySelector(`#${id}`)) append(picture, 'defs', {}).append(styledCopy(pattern));
  }
}

/** Returns the texts that name a chart, and the entries of its legend, where they stand beside it in the page. */
function surroundings(/** @type {Element} */ chart) {
  if (chart.id === 'plot') {
    return { titles: [...document.querySelectorAll('#where, #advice')], entries: [...document.querySelectorAll('#legend > *')] };
  }
  const titles = [...(chart.closest('figure')?.querySelectorAll('figcaption') ?? [])];
  const outer = chart.closest('.grid') ?? chart.closest('figure');
  const beside = [outer?.previousElementSibling, ...(chart.parentNode?.children ?? [])];
  const key = beside.find((element) => element?.matches('ul.key, ul.legend'));
  return { titles, entries: [...(key?.children ?? [])] };
}

/** Returns a copy of the sample before an entry of a legend. It is a drawing, or a dot that the style sheet adds. */
function sampleOf(/** @type {Element} */ entry, /** @type {Element} */ picture) {
  const drawing = entry.querySelector('svg');
  if (drawing) return styledCopy(drawing);
  const dot = getComputedStyle(entry, '::before');
  return dot.content === '""' ? append(picture, 'circle', { cx: 12, cy: 6, r: 5, fill: dot.backgroundColor }) : null;
}

/**
 * Writes texts with their samples below each other, or side by side where they fit. Returns the y below them.
 * @type {(picture: Element, entries: Element[], top: number, width: number) => number}
 */
function addTexts(picture, entries, top, width) {
  const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));
  ruler.font = '12px Helvetica, Arial, sans-serif';
  let x = MARGIN;
  let y = top;

  for (const entry of entries) {
    const text = entry.textContent.trim();
    if (!text) continue;
    const sample = sampleOf(entry, picture);
    const indent = sample ? SAMPLE_WIDTH + SAMPLE_GAP : 0;
    if (y === top || !sample || x + indent + ruler.measureText(text).width > width) {
      x = MARGIN;
      y += LINE_HEIGHT;
    }
    if (sample) append(picture, 'g', { transform: `translate(${x} ${y - 10})` }).append(sample);
    x += indent;

    let line = null;
    for (const word of text.split(' ')) {
      const wordWidth = ruler.measureText(`${word} `).width;
      if (line && x + wordWidth > width + MARGIN) {
        line = null;
        x = MARGIN + indent;
        y += LINE_HEIGHT;
      }
      line ??= append(picture, 'text', { x, y, fill: getComputedStyle(entry).color, style: `font: ${ruler.font}` });
      line.append(`${word} `);
      x += wordWidth;
    }
    x += ENTRY_GAP;
  }
  return y === top ? top : y + MARGIN;
}

/** Returns a chart as the text of a file that needs nothing from the page, with its size. */
function standalone(/** @type {SVGSVGElement} */ chart) {
  const { width: chartWidth, height: chartHeight } = chart.viewBox.baseVal;
  const { titles, entries } = surroundings(chart);
  const picture = document.createElementNS(chart.namespaceURI, 'svg');
  const paper = getComputedStyle(document.documentElement).getPropertyValue('--paper');
  append(picture, 'rect', { width: '100%', height: '100%', fill: paper });

  const top = Math.max(MARGIN, addTexts(picture, titles, 0, chartWidth));
  const copy = styledCopy(chart);
  const place = { x: MARGIN, y: top, width: chartWidth, height: chartHeight, overflow: 'visible' };
  for (const [name, value] of Object.entries(place)) copy.setAttribute(name, String(value));
  copy.removeAttribute('aria-hidden');
  copy.querySelector('#cursor')?.remove();
  picture.append(copy);

  const width = Math.ceil(chartWidth + 2 * MARGIN);
  const height = Math.ceil(Math.max(top + chartHeight + MARGIN, addTexts(picture, entries, top + chartHeight, chartWidth)));
  for (const [name, value] of Object.entries({ width, height, viewBox: `0 0 ${width} ${height}` })) picture.setAttribute(name, String(value));
  addPatterns(picture, /** @type {Document | ShadowRoot} */ (chart.getRootNode()));
  return { text: new XMLSerializer().serializeToString(picture), width, height };
}

/** @type {(chart: SVGSVGElement) => Promise<Blob | null>} */
async function toSvg(chart) {
  return new Blob([standalone(chart).text], { type: 'image/svg+xml' });
}

/** @type {(chart: SVGSVGElement) => Promise<Blob | null>} */
async function toPng(chart) {
  const { text, width, height } = standalone(chart);
  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(text)}`;
  await image.decode();

  const scale = Math.min(PNG_SCALE, LONGEST_PNG_SIDE / Math.max(width, height));
  const canvas = Object.assign(document.createElement('canvas'), { width: scale * width, height: scale * height });
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve) => canvas.toBlob(resolve));
}

/** @type {(chart: SVGSVGElement, format: string, convert: typeof toSvg) => HTMLElement} */
function saveButton(chart, format, convert) {
  const button = Object.assign(document.createElement('button'), { type: 'button', textContent: `Save ${format}` });
  button.addEventListener('click', async () => {
    const file = await convert(chart);
    if (!file) return;
    const title = chart.querySelector(':scope > title')?.textContent ?? chart.querySelector('text')?.textContent ?? '';
    const name = title.toLowerCase().match(/[\p{L}\p{N}]+/gu)?.slice(0, 10).join('-') ?? 'chart';
    const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(file), download: `${name}.${format.toLowerCase()}` });
    link.click();
  });
  return button;
}

/** @type {(chart: SVGSVGElement) => HTMLElement} */
export function saveButtons(chart) {
  const buttons = Object.assign(document.createElement('div'), { className: 'save' });
  buttons.append(saveButton(chart, 'SVG', toSvg), saveButton(chart, 'PNG', toPng));
  return buttons;
}

/** A page of `--html` calls this once. */
export function addSaveButtonsToPage() {
  for (const chart of /** @type {NodeListOf<SVGSVGElement>} */ (document.querySelectorAll('svg[role=img], svg#plot'))) {
    if (chart.id === 'plot') {
      document.getElementById('legend')?.after(saveButtons(chart));
    } else {
      // In a grid, the chart and its buttons have to share one cell.
      const frame = Object.assign(document.createElement('div'), { className: 'savable' });
      chart.replaceWith(frame);
      frame.append(chart, saveButtons(chart));
    }
  }
}
