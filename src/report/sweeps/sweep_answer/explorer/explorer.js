// The explorer of a sweep's page. It selects and draws, but computes no result and formats no number.
// Positions arrive in thousandths of a plot, and texts arrive finished. Text is only ever added as text nodes.

/**
 * @typedef {import('./data').Condition} Condition
 * @typedef {import('./data').Curve} Curve
 * @typedef {import('./data').Data} Data
 * @typedef {import('./data').Guide} Guide
 * @typedef {import('./data').Overview} Overview
 * @typedef {import('./data').Point} Point
 * @typedef {import('./data').Option} Choice
 */
/** @typedef {Node | string | false | null | undefined} Child */
/** @typedef {Child | (Child | (Child | Child[])[])[]} Children */
/** @typedef {Record<string, string | number | boolean | null | ((event: any) => void)>} Attributes */

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @type {Data} */
const data = JSON.parse(byId('sweep').textContent);
const conditionsByPlace = new Map(data.conditions.map((condition) => [condition.at.join(), condition]));

/** The position of the right or upper edge of a plot. */
const EDGE = 1000;
/** The pixels between two labels in the margin, and the width of one of their characters. */
const LABEL_GAP = 17;
const CHARACTER = 7;
/** The pixels by which the shading of a missed limit extends beyond its last point. */
const STRIP_MARGIN = 8;
/** A control with more options is a list. */
const MOST_BUTTONS = 6;
const FEW_TILES = 12;
/** With more curves, only the chosen one has a colour and a label. */
const MOST_LABELLED = 12;
/** With more steps, only the points with unfinished runs have a mark. */
const MOST_MARKED = 40;

/** @type {{ at: number[], team: number | null, metric: number, layer: number, cursor: number | null }} */
const state = { at: [], team: null, metric: 0, layer: 0, cursor: null };

// Elements

/**
 * Returns an item that the data is known to have.
 * @template T
 * @param {T[]} list
 * @param {number} index
 */
const item = (list, index) => /** @type {T} */ (list.at(index));
const clamp = (/** @type {number} */ index, /** @type {number} */ count) => Math.max(0, Math.min(count - 1, index));
const flat = (/** @type {Children[]} */ children) => /** @type {(Node | string)[]} */ (children.flat(3).filter(Boolean));

/**
 * Sets attributes, adds the listeners among them, and appends the children.
 * @template {Element} T
 * @param {T} node
 * @param {Attributes} attributes
 * @param {Children[]} children
 */
function fill(node, attributes, children = []) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') node.addEventListener(name.slice('on'.length), value);
    else if (value !== null) node.setAttribute(name, String(value));
  }
  node.append(...flat(children));
  return node;
}

/** @type {<K extends keyof HTMLElementTagNameMap>(tag: K, attributes: Attributes, ...children: Children[]) => HTMLElementTagNameMap[K]} */
const html = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);
/** @type {(tag: string, attributes: Attributes, ...children: Children[]) => Element} */
const svg = (tag, attributes, ...children) => fill(document.createElementNS(byId('plot').namespaceURI, tag), attributes, children);
/** @type {(id: string, ...children: Children[]) => void} */
const put = (id, ...children) => byId(id).replaceChildren(...flat(children));

const colour = (/** @type {number} */ team) => `c${item(data.teams, team).colour}`;
const teamName = (/** @type {number} */ team) => item(data.teams, team).label;
/** @type {(team: number, x: number, y: number, isOpen?: boolean) => Element} */
const mark = (team, x, y, isOpen) =>
  svg('path', { class: isOpen ? 'dot open' : 'dot', d: item(data.teams, team).symbol, transform: `translate(${x} ${y})` });
const symbol = (/** @type {number} */ team) =>
  svg('svg', { class: `symbol ${colour(team)}`, viewBox: '-6 -6 12 12', 'aria-hidden': true }, mark(team, 0, 0));

// The selection. The address holds values, not indices, so that a link survives a rerun with more values.

const conditionAt = (/** @type {number[]} */ at) => /** @type {Condition} */ (conditionsByPlace.get(at.join()));
const chosenCondition = () => conditionAt(state.at);
const chosenCurve = () => item(chosenCondition().curves, state.team ?? chosenCondition().team);
const layers = data.overview?.layers ?? [];

function readAddress() {
  const given = new URLSearchParams(location.hash.slice(1));
  /** @type {(key: string, options: Choice[]) => number | null} */
  const find = (key, options) => {
    const index = options.findIndex((option) => option.id === given.get(key));
    return index < 0 ? null : index;
  };
  state.at = data.axes.map((axis, index) => find(axis.id, axis.values) ?? item(data.start.at, index));
  state.team = find('curve', data.teams);
  state.metric = find('show', data.metrics) ?? data.start.metric;
  state.layer = find('map', layers) ?? 0;
}

/** @param {Partial<typeof state>} change */
function choose(change) {
  Object.assign(state, change);
  const address = new URLSearchParams(data.axes.map((axis, index) => [axis.id, item(axis.values, item(state.at, index)).id]));
  if (state.team !== null) address.set('curve', item(data.teams, state.team).id);
  address.set('show', item(data.metrics, state.metric).id);
  if (state.layer > 0) address.set('map', item(layers, state.layer).id);
  location.replace(`#${address}`);
  draw();
}

// The controls are native radio buttons or lists. They are built once, so that they keep the focus.

/** @type {(() => void)[]} */
const controlUpdates = [];

/**
 * @param {string} name
 * @param {Choice[]} options
 * @param {() => number} get
 * @param {(index: number) => void} set
 * @param {(index: number) => Element} [icon]
 */
function control(name, options, get, set, icon) {
  if (options.length < 2) return null;
  const title = html('span', { class: 'name' }, name);
  if (options.length > MOST_BUTTONS) {
    const list = html('select', {}, options.map((option) => html('option', {}, option.label)));
    list.addEventListener('change', () => set(list.selectedIndex));
    controlUpdates.push(() => (list.selectedIndex = get()));
    return html('label', { class: 'control' }, title, list);
  }

  const group = `control${controlUpdates.length}`;
  const inputs = options.map((_, index) => html('input', { type: 'radio', name: group, onchange: () => set(index) }));
  controlUpdates.push(() => (item(inputs, get()).checked = true));
  const labels = options.map((option, index) => html('label', {}, inputs[index], html('span', {}, icon?.(index), option.label)));
  return html('div', { class: 'control', role: 'radiogroup', 'aria-label': name }, title, html('div', { class: 'choices' }, labels));
}

function buildControls() {
  put('axes', data.axes.map((axis, index) =>
    control(axis.label, axis.values, () => item(state.at, index), (value) => choose({ at: state.at.with(index, value) }))));
  put('layers', control('Shade by', layers, () => state.layer, (layer) => choose({ layer })));
  put('metrics', control('Show', data.metrics, () => state.metric, (metric) => choose({ metric })));
  put('teams', control('Curve', data.teams, () => chosenCurve().team, (team) => choose({ team }), symbol));
}

// The overview has a tile for each condition. Up to two axes run along each side, and the controls hold any others.

/** @type {{ at: number[], node: HTMLElement }[][]} */
let tiles = [];
let builtOverview = '';

/** Returns every combination of the values of some axes, the last axis fastest. */
function combinations(/** @type {number[]} */ axes) {
  /** @type {number[][]} */
  let all = [[]];
  for (const axis of axes) all = all.flatMap((start) => item(data.axes, axis).values.map((_, value) => [...start, value]));
  return all;
}

function drawOverview(/** @type {Overview} */ overview) {
  const held = state.at.filter((_, axis) => !overview.columns.includes(axis) && !overview.rows.includes(axis));
  const wanted = [state.layer, ...held].join();
  if (wanted !== builtOverview) buildOverview(overview);
  builtOverview = wanted;

  for (const { node, at } of tiles.flat()) {
    const isChosen = at.join() === state.at.join();
    if (node.getAttribute('aria-pressed') !== String(isChosen)) fill(node, { tabindex: isChosen ? 0 : -1, 'aria-pressed': isChosen });
  }
}

function buildOverview(/** @type {Overview} */ { columns, rows, isDense, isWrapped }) {
  const across = combinations(columns);
  const down = combinations(rows);
  tiles = down.map((rowValues, row) => across.map((columnValues, column) => {
    const at = [...state.at];
    const values = [...rowValues, ...columnValues];
    for (const [index, axis] of [...rows, ...columns].entries()) at[axis] = item(values, index);
    return { at, node: tile(conditionAt(at), row, column, isDense) };
  }));

  const layer = item(layers, state.layer);
  put('shades', layer.shades.map((label, shade) => label && html('span', {}, html('i', { class: `h${shade}` }), label)));
  put('layer-note', layer.note);
  byId('map').classList.toggle('dense', isDense);
  byId('map').classList.toggle('wrapped', isWrapped);
  byId('map').style.setProperty('--columns', String(across.length));
  byId('map').style.setProperty('--rows', String(down.length));

  const innerValues = (/** @type {number[]} */ axes) => item(data.axes, item(axes, -1)).values;
  /** @type {(axes: number[], values: number[]) => string} */
  const tick = (axes, values) => item(innerValues(axes), item(values, -1)).tick;
  if (isWrapped) {
    put('map', item(tiles, 0).map(({ node }, column) => html('div', {}, !isDense && tick(columns, item(across, column)), node)));
    return;
  }

  const width = innerValues(columns).length;
  const height = innerValues(rows).length;
  const longestTick = Math.max(...innerValues(rows).map((value) => value.tick.length));
  byId('map').style.setProperty('--side', `${Math.min(longestTick + 0.5, 14)}ch`);

  const outerValues = (/** @type {number[]} */ axes) => item(data.axes, item(axes, 0)).values;
  /** @type {(head: string, blocks: Element[]) => Element} */
  const line = (head, blocks) => html('div', { class: 'row' }, html('span', { class: 'side' }, head), blocks);
  const inBlocks = (/** @type {Element[]} */ cells) =>
    cells.flatMap((_, index) => (index % width ? [] : html('div', { class: 'block' }, cells.slice(index, index + width))));
  put('map',
    columns.length > 1 && line('', outerValues(columns).map(({ heading }) => html('b', { class: 'block top' }, heading))),
    line('', inBlocks(across.map((values) => html('span', { class: 'top' }, tick(columns, values))))),
    down.map((values, row) => [
      rows.length > 1 && row % height === 0 && html('b', { class: 'group' }, item(outerValues(rows), row / height).heading),
      line(tick(rows, values), inBlocks(item(tiles, row).map(({ node }) => node))),
    ]));
}

/** @type {Record<string, [down: number, right: number]>} */
const ARROWS = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

/** @type {(condition: Condition, row: number, column: number, isDense: boolean) => HTMLElement} */
function tile(condition, row, column, isDense) {
  const move = (/** @type {KeyboardEvent} */ event) => {
    const step = ARROWS[event.key];
    if (!step) return;
    event.preventDefault();
    const next = tiles[row + step[0]]?.[column + step[1]];
    if (!next) return;
    choose({ at: next.at, team: null });
    next.node.focus();
  };

  const [text, shade] = item(condition.tile, state.layer);
  const { line, dot } = condition.spark;
  const name = `${condition.title}: ${text}`;
  const select = () => choose({ at: condition.at, team: null });
  return html('button', { type: 'button', class: `tile h${shade}`, title: name, 'aria-label': name, onkeydown: move, onclick: select },
    !isDense && html('b', {}, text),
    !isDense && svg('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': true },
      svg('polyline', { points: line }), dot && svg('path', { d: `M${dot}h.01` })));
}

// The chart

const isCrowded = data.teams.length > MOST_LABELLED;
const shownGuides = () => (item(data.metrics, state.metric).hasLaws ? chosenCurve().guides : []);
const labelledCurves = () => (isCrowded ? [chosenCurve()] : chosenCondition().curves);
/** Returns false for a size that was searched only under other conditions. */
const hasStep = (/** @type {number} */ step) => chosenCondition().curves.some(({ rows }) => item(rows, step).length > 0);

/** Returns the pixels of the plot, which depend on the width of the page and on the labels. */
function measurePlot() {
  const width = byId('chart').clientWidth;
  const isWide = width > 520;
  const height = isWide ? 400 : 280;
  const ticks = item(chosenCondition().scales, state.metric).ticks;
  const left = Math.max(34, 10 + CHARACTER * Math.max(...ticks.map(([, label]) => label.length)));
  const longestName = Math.max(...data.teams.map((team) => team.label.length));
  const right = width - (isWide ? Math.min(Math.max(160, 30 + CHARACTER * longestName), 0.36 * width) : 12);
  const top = 38;
  const bottom = height - 42;
  const x = (/** @type {number} */ position) => left + 8 + ((right - left - 8) * position) / EDGE;
  const y = (/** @type {number} */ position) => bottom - ((bottom - top) * position) / EDGE;
  return { width, height, isWide, left, right, top, bottom, x, y, steps: data.x.values.map((value) => x(value.at)) };
}

/** @typedef {ReturnType<typeof measurePlot>} Plot */

/**
 * Returns the points of a curve, with null for a gap. `end` is 1 or 2 for an end of the interval, if there is one.
 * @type {(curve: Curve, end?: number) => (Point | null)[]}
 */
const pointsOf = (curve, end = 0) => item(curve.plots, state.metric).map((values, step) =>
  (values.length > 0 ? [item(data.x.values, step).at, values[end] ?? item(values, 0)] : null));

/** @type {(plot: Plot, points: (Point | null)[]) => string} */
const pathThrough = ({ x, y }, points) =>
  points.map((point, index) => (point ? `${points[index - 1] ? 'L' : 'M'}${x(point[0])} ${y(point[1])}` : '')).join('');

function drawAxes(/** @type {Plot} */ { width, height, left, right, bottom, y, steps }) {
  const scale = item(chosenCondition().scales, state.metric);
  const parts = [
    svg('text', { x: 0, y: 12 }, scale.title),
    svg('text', { class: 'mid', x: (left + right) / 2, y: height - 4 }, data.x.caption),
    svg('path', { class: 'base', d: `M${left} ${bottom}H${right}` }),
  ];
  for (const [position, label] of scale.ticks) {
    if (position > 0) parts.push(svg('path', { class: 'level', d: `M${left} ${y(position)}H${right}` }));
    parts.push(svg('text', { class: 'end', x: left - 6, y: y(position) + 4 }, label));
  }

  // A label is left out if it would touch the one before it.
  let firstFree = -Infinity;
  for (const [step, { label }] of data.x.values.entries()) {
    if (!hasStep(step)) continue;
    const x = item(steps, step);
    const halfWidth = (CHARACTER * label.length) / 2;
    const fits = x - halfWidth > firstFree && x + halfWidth < width;
    if (fits || steps.length <= MOST_MARKED) parts.push(svg('path', { class: 'base', d: `M${x} ${bottom}v4` }));
    if (!fits) continue;
    parts.push(svg('text', { class: 'mid', x, y: bottom + 18 }, label));
    firstFree = x + halfWidth + (label.length > 1 ? 8 : 3);
  }
  return parts;
}

/** @type {(plot: Plot, guide: Guide) => Element} */
function drawGuide(plot, { kind, points }) {
  const diamonds = () => points.map(([x, y]) => `M${plot.x(x)} ${plot.y(y) - 7}l7 7-7 7-7-7z`).join('');
  return svg('path', { class: kind, d: kind === 'prediction' ? diamonds() : pathThrough(plot, points) });
}

/** @type {(plot: Plot, curve: Curve) => Element} */
function drawCurve(plot, curve) {
  const points = pointsOf(curve);
  const ownPoints = points.filter((_, step) => hasStep(step));
  const line = svg('path', { class: 'curve', d: pathThrough(plot, ownPoints) });
  const isChosen = curve === chosenCurve();
  if (isCrowded && !isChosen) return svg('g', { class: 'crowd' }, line);

  const outline = [...pointsOf(curve, 1), ...pointsOf(curve, 2).reverse()].filter(Boolean);
  const marks = points.map((point, step) => {
    const isOpen = curve.unfinished.includes(step);
    const symbol = point && (isOpen || ownPoints.length <= MOST_MARKED) && mark(curve.team, plot.x(point[0]), plot.y(point[1]), isOpen);
    return symbol && curve.beyond.includes(step) ? svg('g', { opacity: 0.4 }, symbol) : symbol;
  });
  return svg('g', { class: `${colour(curve.team)} ${isChosen ? 'chosen' : 'other'}` },
    isChosen && svg('path', { class: 'interval', d: pathThrough(plot, outline) }), line, marks);
}

/** Shades the steps at which the chosen curve misses a limit. The gap between two steps is shaded only if both miss it. */
function drawMisses(/** @type {Plot} */ { left, right, top, bottom, steps }) {
  const shown = [...steps.keys()].filter(hasStep);
  const { misses } = chosenCurve();
  return misses.map(([step, kind]) => {
    const x = item(steps, step);
    /** @type {(neighbour: number) => number} */
    const reach = (neighbour) => {
      const half = Math.abs(item(steps, neighbour) - x) / 2;
      return misses.some(([other, otherKind]) => other === neighbour && otherKind === kind) ? half : Math.min(half, STRIP_MARGIN);
    };
    const before = shown.findLast((other) => other < step);
    const after = shown.find((other) => other > step);
    const from = before === undefined ? left : x - reach(before);
    const to = after === undefined ? right + STRIP_MARGIN : x + reach(after);
    return svg('path', { class: kind, d: `M${from} ${top}H${to}V${bottom}H${from}z` });
  });
}

/** Draws the deadline or the budget, if it limits the shown metric. */
function drawLimit(/** @type {Plot} */ { left, right, y }) {
  const { limit } = item(chosenCondition().scales, state.metric);
  if (!limit) return null;
  const [position, label] = limit;
  return svg('g', { id: 'limit' },
    svg('path', { class: 'limit', d: `M${left} ${y(position)}H${right}` }),
    svg('text', { class: 'limit-name end', x: right, y: y(position) - 6 }, label));
}

function drawAdvice(/** @type {Plot} */ plot) {
  const { advised, curves, flag } = chosenCondition();
  return advised.map(([team, step]) => {
    const point = pointsOf(item(curves, team))[step];
    if (!point) return null;
    const x = plot.x(point[0]);
    const y = plot.y(point[1]);
    const isBelow = point[1] > 0.9 * EDGE || (point[1] > 0.1 * EDGE && shownGuides().some(({ kind }) => kind === 'limit'));
    const anchor = point[0] > 0.93 * EDGE ? 'end' : point[0] < 0.03 * EDGE ? '' : 'mid';
    return [
      svg('circle', { class: 'ring', cx: x, cy: y, r: advised.length > 1 ? 7 : 9 }),
      flag && svg('text', { class: `advised ${anchor}`, x, y: y + (isBelow ? 26 : -16) }, flag),
    ];
  });
}

/** Moves ascending heights apart, so that each has room for a label between `top` and `bottom`. */
function spread(/** @type {number[]} */ heights, /** @type {Plot} */ { top, bottom }) {
  /** @type {(ys: number[], least: number) => number[]} */
  const pushDown = (ys, least) => ys.map((y) => (least = Math.max(y, least) + LABEL_GAP) - LABEL_GAP);
  const mirror = (/** @type {number[]} */ ys) => ys.map((y) => -y).reverse();
  /** @type {(ys: number[], most: number) => number[]} */
  const pushUp = (ys, most) => mirror(pushDown(mirror(ys), -most));

  // Halfway between pushing all labels up and pushing them all down centres each cluster on its lines.
  const lowered = pushDown(heights, -Infinity);
  const centred = pushUp(heights, Infinity).map((y, index) => (y + item(lowered, index)) / 2);
  return pushUp(pushDown(centred, top), bottom);
}

/** Names each curve and the law at its end. */
function drawLabels(/** @type {Plot} */ plot) {
  const ends = [];
  const parts = [];
  for (const curve of labelledCurves()) {
    const end = pointsOf(curve).findLast(Boolean);
    if (end) ends.push({ end, text: teamName(curve.team), kind: `${colour(curve.team)} ${curve === chosenCurve() ? 'strong' : ''}` });
  }
  for (const { label, points } of shownGuides().filter((guide) => guide.kind === 'law')) {
    const end = item(points, -1);
    // A law that leaves the plot is named where it leaves. A leader along the top edge would look like a plateau.
    const x = Math.min(plot.x(end[0]), plot.width - CHARACTER * label.length);
    if (end[1] === EDGE) parts.push(svg('g', { class: 'label' }, svg('text', { x, y: plot.top - 5 }, `↗ ${label}`)));
    else ends.push({ end, text: label, kind: '' });
  }

  ends.sort((a, b) => b.end[1] - a.end[1]);
  const heights = spread(ends.map(({ end }) => plot.y(end[1])), plot);
  const room = Math.floor((plot.width - plot.right - 12) / CHARACTER);
  for (const [index, { end, text, kind }] of ends.entries()) {
    const y = item(heights, index);
    parts.push(svg('g', { class: `label ${kind}` },
      svg('path', { d: `M${plot.x(end[0]) + 9} ${plot.y(end[1])}H${plot.right + 10}L${plot.right + 22} ${y}` }),
      svg('text', { x: plot.right + 26, y: y + 4 }, kind && text.length > room ? `\u2026${text.slice(1 - room)}` : text)));
  }
  return parts;
}

/**
 * The samples of the legend that are not lines.
 * @type {Record<string, string>}
 */
const SAMPLES = {
  ring: 'M5 6a5 5 0 1 0 10 0a5 5 0 1 0 -10 0z',
  prediction: 'M10 0l6 6-6 6-6-6z',
  late: 'M4 0h12v12H4z',
  'over-budget': 'M4 0h12v12H4z',
};

function drawChart() {
  const plot = measurePlot();
  const { curves, advised } = chosenCondition();
  const chosen = chosenCurve();
  const guides = shownGuides();
  fill(byId('plot'), { viewBox: `0 0 ${plot.width} ${plot.height}` });
  put('plot',
    drawMisses(plot),
    drawAxes(plot),
    svg('path', { id: 'cursor', class: 'cursor' }),
    [...curves.filter((curve) => curve !== chosen), chosen].map((curve) => drawCurve(plot, curve)),
    guides.map((guide) => drawGuide(plot, guide)),
    drawLimit(plot),
    drawAdvice(plot),
    plot.isWide && drawLabels(plot));

  /** @type {(kind: string, label: string) => Element} */
  const entry = (kind, label) => html('span', {},
    svg('svg', { width: 20, height: 12, viewBox: '0 0 20 12', 'aria-hidden': true }, svg('path', { class: kind, d: SAMPLES[kind] ?? 'M0 6h20' })), label);
  const { note } = item(data.metrics, state.metric);
  put('legend',
    guides.map(({ kind, label }) => (kind !== 'law' || !plot.isWide) && entry(kind, label)),
    advised.length > 0 && entry('ring', 'advised'),
    data.limits.map(({ kind, legend }) => entry(kind, legend)),
    note && html('span', { class: 'whole' }, note));
  moveCursor(state.cursor);
}

/** Shows the values at one step, or none. */
function moveCursor(/** @type {number | null} */ step) {
  const tip = byId('tip');
  state.cursor = step;
  tip.hidden = step === null;
  byId('cursor').removeAttribute('d');
  if (step === null) return;

  const chosen = chosenCurve();
  const { column } = item(data.metrics, state.metric);
  /** @type {(name: Children, value: string | undefined, kind: string) => Child} */
  const entry = (name, value, kind) => value && html('div', { class: kind }, html('span', {}, name), html('span', {}, value));
  put('tip',
    html('strong', {}, item(data.x.values, step).title),
    labelledCurves().map((curve) =>
      entry([symbol(curve.team), teamName(curve.team)], item(curve.rows, step)[column], curve === chosen ? 'strong' : '')),
    shownGuides().map((guide) => guide.column !== null && entry(chosenCondition().heads[guide.column], item(chosen.rows, step)[guide.column], 'faint')));

  const { width, top, bottom, steps } = measurePlot();
  const x = item(steps, step);
  const isHigh = (pointsOf(chosen)[step]?.[1] ?? 0) > 0.4 * EDGE;
  const fitsRight = x + 16 + tip.offsetWidth < width;
  fill(byId('cursor'), { d: `M${x} ${top}V${bottom}` });
  tip.style.top = `${isHigh ? bottom - 6 - tip.offsetHeight : top}px`;
  tip.style.left = `${fitsRight ? x + 16 : Math.max(0, x - 16 - tip.offsetWidth)}px`;
}

function followPointer(/** @type {PointerEvent} */ event) {
  const x = event.clientX - byId('chart').getBoundingClientRect().left;
  const distances = measurePlot().steps.map((at, step) => (hasStep(step) ? Math.abs(at - x) : Infinity));
  moveCursor(distances.indexOf(Math.min(...distances)));
}

function onChartKey(/** @type {KeyboardEvent} */ event) {
  if (event.key === 'Escape') moveCursor(null);
  const [down, right] = ARROWS[event.key] ?? [0, 0];
  const steps = [...data.x.values.keys()].filter(hasStep);
  if (right) moveCursor(item(steps, clamp(steps.indexOf(state.cursor ?? 0) + right, steps.length)));
  if (down) choose({ team: clamp(chosenCurve().team + down, data.teams.length) });
  if (right || down) event.preventDefault();
}

// The tables

/**
 * Builds a table without its empty columns.
 * @param {string} corner
 * @param {string[]} heads
 * @param {{ name: Children, cells: string[], isMarked: boolean, remark?: string }[]} rows
 */
function table(corner, heads, rows) {
  const isFilled = heads.map((_, column) => rows.some(({ cells }) => cells[column]));
  const filled = (/** @type {string[]} */ cells) => cells.filter((_, column) => isFilled[column]);
  const hasRemarks = rows.some(({ remark }) => remark);
  const columnHead = (/** @type {string} */ head) => html('th', { scope: 'col' }, head);
  return html('table', {},
    html('thead', {}, html('tr', {}, columnHead(corner), hasRemarks && html('td', {}), filled(heads).map(columnHead))),
    html('tbody', {}, rows.map(({ name, cells, isMarked, remark }) => html('tr', { class: isMarked ? 'marked' : null },
      html('th', { scope: 'row' }, name), hasRemarks && html('td', { class: 'remark' }, remark),
      filled(cells).map((cell) => html('td', {}, cell))))));
}

function drawLaws() {
  const { verdictHeads, curves } = chosenCondition();
  const chosen = chosenCurve();
  const rows = curves.map((curve) => ({ name: [symbol(curve.team), teamName(curve.team)], cells: curve.verdicts, isMarked: curve === chosen }));
  put('verdicts', verdictHeads.length > 0 && table('Curve', verdictHeads, rows));
  put('lines',
    curves.length > 1 && chosen.lines.length > 0 && html('p', { class: 'faint' }, `With ${teamName(chosen.team)}:`),
    chosen.lines.map(([label, text]) => html('p', {}, label && html('b', {}, `${label}: `), text)));
  byId('laws').hidden = verdictHeads.length === 0 && chosen.lines.length === 0;
}

function drawPoints() {
  const { heads, advised } = chosenCondition();
  const chosen = chosenCurve();
  const rows = chosen.rows.map((cells, step) => {
    const isMarked = advised.some(([team, advisedStep]) => team === chosen.team && advisedStep === step);
    const missed = data.limits.find(({ kind }) => chosen.misses.some((miss) => miss[0] === step && miss[1] === kind));
    const remarks = [isMarked && 'advised', missed?.remark, chosen.beyond.includes(step) && 'beyond the log'];
    return { name: item(data.x.values, step).label, cells, isMarked, remark: remarks.filter(Boolean).join(', ') };
  });
  put('curve-name', teamName(chosen.team));
  put('curve-points', table(data.x.label, heads, rows.filter(({ cells }) => cells.length > 0)));
}

// The page

function draw() {
  const condition = chosenCondition();
  for (const update of controlUpdates) update();
  if (data.overview) drawOverview(data.overview);
  put('where', condition.title);
  put('advice', condition.advice);
  put('caveat', condition.caveat);
  put('command', data.rerun?.command, condition.options);
  put('copy', 'Copy');
  drawChart();
  drawLaws();
  drawPoints();
}

function copyCommand() {
  // Without access to the clipboard, the command is at least selected.
  getSelection()?.selectAllChildren(byId('command'));
  navigator.clipboard?.writeText(byId('command').textContent).then(() => put('copy', 'Copied'), () => {});
}

function start() {
  byId('explorer').hidden = false;
  // The chart takes the place of the static figure.
  document.getElementById('figure')?.removeAttribute('open');
  byId('explorer').classList.toggle('single', !data.overview);
  // A few tiles leave room for the laws below them.
  byId('explorer').classList.toggle('few', data.conditions.length > 1 && data.conditions.length <= FEW_TILES);
  byId('over').hidden = !data.overview;
  byId('again').hidden = !data.rerun;
  put('over-title', data.overview?.title);
  put('over-caption', data.overview?.caption);
  put('laws-note', data.lawsNote);
  put('points-note', data.pointsNote);
  put('rerun-title', data.rerun?.title);
  put('rerun-note', data.rerun?.note);

  readAddress();
  buildControls();
  draw();

  fill(byId('copy'), { onclick: copyCommand });
  fill(byId('chart'), {
    onpointermove: followPointer,
    onpointerdown: followPointer,
    onpointerleave: (/** @type {PointerEvent} */ event) => event.pointerType === 'mouse' && moveCursor(null),
    onkeydown: onChartKey,
    onfocus: () => moveCursor(state.cursor ?? chosenCondition().advised[0]?.[1] ?? 0),
    onblur: () => moveCursor(null),
  });
  addEventListener('hashchange', () => {
    readAddress();
    draw();
  });
  addEventListener('resize', drawChart);
}

start();
