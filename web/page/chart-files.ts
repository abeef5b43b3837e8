// Saves a chart as SVG or PNG. The file carries the styles, the patterns and the key that the chart gets from the page.
import { download, make, setAttributes, svg } from './dom';

const PROPERTIES = [
  'display', 'visibility', 'opacity', 'color', 'fill', 'fill-opacity', 'paint-order',
  'stroke', 'stroke-width', 'stroke-opacity', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin', 'vector-effect',
  'font-family', 'font-size', 'font-style', 'font-weight', 'text-anchor', 'dominant-baseline',
];
/** Pixels around the chart. Labels may reach beyond its box. */
const MARGIN = 16;
const KEY_LINE_HEIGHT = 18;
const KEY_INDENT = 30;
/** Pixels of a PNG for each unit of the chart, unless a side would exceed what browsers can draw. */
const PNG_SCALE = 2;
const MAX_PNG_SIDE = 8192;

/** Copies a drawing, and writes the computed style into each element. */
function styledCopy(drawing: SVGElement): SVGElement {
  const copy = drawing.cloneNode(true) as SVGElement;
  const copies = [copy, ...copy.querySelectorAll('*')];
  for (const [index, original] of [drawing, ...drawing.querySelectorAll('*')].entries()) {
    const style = getComputedStyle(original);
    copies[index]!.setAttribute('style', PROPERTIES.map((name) => `${name}: ${style.getPropertyValue(name)}`).join('; '));
  }
  return copy;
}

/** Draws an item of the HTML list that explains a chart's colours. */
function keyLine(item: Element, y: number): SVGElement {
  const { color, fontFamily } = getComputedStyle(item);
  const swatch = item.querySelector('svg');
  const mark = swatch ? styledCopy(swatch) : svg('circle', { cx: 12, cy: 6, r: 5, fill: getComputedStyle(item, '::before').backgroundColor });
  const text = svg('text', { x: KEY_INDENT, y: 10, fill: color, 'font-family': fontFamily, 'font-size': 12 }, item.textContent);
  return svg('g', { transform: `translate(${MARGIN} ${y})` }, mark, text);
}

/** Returns the items of the nearest key beside a chart, or beside a box around it. */
function keyOf(chart: Element, host: ParentNode): Element[] {
  for (let box = chart.parentNode; box; box = box === host ? null : box.parentNode) {
    const key = [...box.children].find((child) => child.matches('ul.key, ul.legend'));
    if (key) return [...key.children];
  }
  return [];
}

function standalone(chart: SVGSVGElement, host: ParentNode): SVGSVGElement {
  const box = chart.viewBox.baseVal;
  const key = keyOf(chart, host);
  const width = box.width + 2 * MARGIN;
  const height = box.height + 2 * MARGIN + KEY_LINE_HEIGHT * key.length;

  const copy = styledCopy(chart);
  setAttributes(copy, { x: MARGIN, y: MARGIN, width: box.width, height: box.height, overflow: 'visible' });
  const paper = svg('rect', { width, height, fill: getComputedStyle(document.body).getPropertyValue('--paper') });
  const patterns = [...host.querySelectorAll<SVGElement>('svg.defs > defs')].map(styledCopy);
  const lines = key.map((item, row) => keyLine(item, MARGIN + box.height + 6 + KEY_LINE_HEIGHT * row));
  return svg('svg', { width, height, viewBox: `0 0 ${width} ${height}` }, paper, ...patterns, copy, ...lines) as SVGSVGElement;
}

const textOf = (drawing: SVGElement) => new XMLSerializer().serializeToString(drawing);

async function toPng(drawing: SVGSVGElement): Promise<Blob> {
  const image = make('img', { src: `data:image/svg+xml,${encodeURIComponent(textOf(drawing))}` });
  await image.decode();

  const { width, height } = drawing.viewBox.baseVal;
  const scale = Math.min(PNG_SCALE, MAX_PNG_SIDE / Math.max(width, height));
  const canvas = new OffscreenCanvas(Math.ceil(scale * width), Math.ceil(scale * height));
  canvas.getContext('2d')!.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/** Puts the buttons that save a chart below each chart in `host`. */
export function addSaveButtons(host: ParentNode): void {
  for (const chart of host.querySelectorAll<SVGSVGElement>('svg[viewBox]:not(:is(svg, li, td) svg)')) {
    const saveSvg = () => download('chart.svg', textOf(standalone(chart, host)));
    const savePng = async () => download('chart.png', await toPng(standalone(chart, host)));
    const buttons = [make('button', { type: 'button', onclick: saveSvg }, 'Save SVG'), make('button', { type: 'button', onclick: savePng }, 'Save PNG')];
    const row = make('div', { className: 'save-chart' }, ...buttons);
    // The style sheet of the page does not reach into a picture, except through parts.
    row.part.add('save-chart');
    for (const button of buttons) button.part.add('save-button');
    chart.after(row);
  }
}
