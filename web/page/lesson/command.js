// Reads a lesson's command line as an experiment that the page can run. This is the inverse of src/command.rs.

/** @typedef {import('../answers').Experiment} Experiment */

/** Options that only choose the form of the output, with the number of their values. */
const OUTPUT_OPTIONS = new Map([['--narrate', 0], ['--clocks', 0], ['--diagram', 1], ['--timeline', 1], ['-o', 1]]);

/**
 * Returns true if a value has a comma outside its braces.
 * @param {string} value
 */
function isList(value) {
  let depth = 0;
  for (const character of value) {
    if (character === '{') depth++;
    else if (character === '}') depth--;
    else if (character === ',' && depth === 0) return true;
  }
  return false;
}

/**
 * Applies an option to an experiment. Returns false if the page has nothing like it.
 * @param {Experiment} experiment
 * @param {string} option
 * @param {string} value
 */
function apply(experiment, option, value) {
  const { settings, axes } = experiment;
  const isSweep = experiment.verb === 'sweep';
  const [path = '', ...rest] = value.split('=');

  if (option === '--set') settings.push([path, rest.join('=')]);
  else if (option === '--axis') axes.push([path, rest.join('=')]);
  else if (option === '-n' && isSweep) axes.push(['agents', value]);
  else if (option === '-n') settings.push(['team.agents', value]);
  else if (option === '-a') (isList(value) ? axes : settings).push(['architecture', value]);
  else if (option === '-r') experiment.runs = Number(value);
  else if (option === '--seed') experiment.seed = value;
  else if (option === '--time-outs') experiment.timeOuts = Number(value);
  else return false;
  return true;
}

/**
 * Returns undefined if the command needs a terminal.
 * @param {string} command
 * @param {{ name: string }[]} presets The scenarios that the page has.
 * @returns {Experiment | undefined}
 */
export function parse(command, presets) {
  const words = (command.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''));
  const [program, verb, preset = '', ...options] = words;
  if (program !== 'brooks' || (verb !== 'run' && verb !== 'sweep' && verb !== 'explore')) return undefined;
  if (!presets.some(({ name }) => name === preset)) return undefined;

  /** @type {Experiment} */
  const experiment = { command, verb, preset, settings: [], axes: [] };
  while (options.length > 0) {
    const option = options.shift() ?? '';
    const ignored = OUTPUT_OPTIONS.get(option);
    if (ignored !== undefined) options.splice(0, ignored);
    else if (!apply(experiment, option, options.shift() ?? '')) return undefined;
  }
  return experiment;
}
