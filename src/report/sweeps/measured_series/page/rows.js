// Shows the row of a series whose size and axis values are chosen, with the advice on its curve.
// The address holds the values, so that a link opens the same row.

/** @typedef {{ at: number[], curve: number }} Row */

/** @type {{ rows: Row[], start: number }} */
const { rows, start } = JSON.parse(document.getElementById('sweep')?.textContent ?? '');

/** @type {(selector: string, parent?: ParentNode) => HTMLElement[]} */
const all = (selector, parent = document) => /** @type {HTMLElement[]} */ ([...parent.querySelectorAll(selector)]);

const controls = all('#axes .control').map((group) => ({
  axis: Number(group.dataset.axis),
  name: group.getAttribute('aria-label') ?? '',
  inputs: [...group.querySelectorAll('input')],
}));

let shown = /** @type {Row} */ (rows[start]);

/** Returns the row with a value on one axis that differs least from the shown row. A series may lack some combinations. */
function rowWith(/** @type {number} */ axis, /** @type {number} */ value) {
  const differences = (/** @type {Row} */ row) => row.at.filter((own, index) => own !== shown.at[index]).length;
  const candidates = rows.filter((row) => row.at[axis] === value);
  return candidates.toSorted((one, other) => differences(one) - differences(other))[0] ?? shown;
}

function draw() {
  for (const [index, view] of all('#rows .row').entries()) view.hidden = rows[index] !== shown;
  for (const [index, advice] of all('header .v').entries()) advice.hidden = index !== shown.curve;
  for (const line of all('#curves [data-curve]')) line.classList.toggle('chosen', Number(line.dataset.curve) === shown.curve);
  for (const { axis, inputs } of controls) {
    for (const [value, input] of inputs.entries()) input.checked = value === shown.at[axis];
  }
}

function readAddress() {
  const given = new URLSearchParams(location.hash.slice(1));
  for (const { axis, name, inputs } of controls) {
    shown = rowWith(axis, inputs.findIndex((input) => input.value === given.get(name)));
  }
  draw();
}

function choose(/** @type {number} */ axis, /** @type {number} */ value) {
  shown = rowWith(axis, value);
  draw();
  const values = controls.map(({ name, inputs }) => [name, inputs.find((input) => input.checked)?.value ?? '']);
  location.replace(`#${new URLSearchParams(values)}`);
}

for (const { axis, inputs } of controls) {
  for (const [value, input] of inputs.entries()) input.addEventListener('change', () => choose(axis, value));
}
addEventListener('hashchange', readAddress);
document.getElementById('axes')?.removeAttribute('hidden');
readAddress();
