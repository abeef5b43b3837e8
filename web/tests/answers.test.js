// The module alone, in Node: questions as the page asks them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, test } from 'node:test';

import { ask, instantiate } from '../page/boundary.js';
import { parse } from '../page/lesson/command.js';

let exports;
const answer = (question, parts) => JSON.parse(new TextDecoder().decode(ask(exports, question, parts)));
const curve = (question) => answer({ ask: 'curve', runs: 3, ...question });

const binary = process.env.BROOKS_BIN || new URL('../../target/debug/brooks', import.meta.url).pathname;

/** Returns the digest of all points of a sweep by the command line. */
function nativeDigest(job, replications) {
  const cwd = mkdtempSync(join(tmpdir(), 'brooks-'));
  const run = (...words) => execFileSync(binary, [...words, '-q'], { cwd, encoding: 'utf8' });
  try {
    run('sweep', ...job, '-r', `${replications}`, '-o', 'out');
    return JSON.parse(run('report', 'out', '--format', 'json')).digest;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

before(async () => {
  exports = await instantiate(await WebAssembly.compile(readFileSync(new URL('../page/brooks.wasm', import.meta.url))));
});

test('every built-in scenario has a curve and a run', () => {
  const { presets, style } = answer({ ask: 'catalogue' });
  assert(presets.length > 30 && style.includes('svg'));
  for (const { name } of presets.filter(({ group }) => group !== 'Starters')) {
    const all = curve({ preset: name, is_first: true, details: true });
    assert.equal(all.errors, undefined, `${name}: ${JSON.stringify(all.errors)}`);
    // A workflow has only its main chart.
    assert((all.pictures ?? all.chart).includes('<svg') && all.advice[0], name);
    assert(all.architectures.some(({ chosen }) => chosen), name);
    const run = answer({ ask: 'run', preset: name });
    assert(run.timeline?.includes('<svg'), `${name}: ${JSON.stringify(run.errors)}`);
  }
});

test('the starters are presets, and their commands first write the file', () => {
  const starters = answer({ ask: 'catalogue' }).presets.filter(({ group }) => group === 'Starters');
  const listed = JSON.parse(execFileSync(binary, ['new', '--format', 'json'], { encoding: 'utf8' })).starters;
  assert.deepEqual(starters.map(({ name }) => name), listed.map(({ name }) => name));
  for (const { name } of starters) assert.equal(answer({ ask: 'stated', setup: { preset: name }, paths: [] }).errors, undefined, name);

  const { advice, command } = curve({ preset: 'router' });
  assert.match(advice[0], /takes 5\.9 s/);
  assert.equal(command, 'brooks new router.yaml --from router; brooks sweep router.yaml -r 3');
});

test('every version of a lesson has its curve or its animation, and only broken ones have a counterexample', () => {
  const { lessons, presets } = answer({ ask: 'catalogue' });
  assert(lessons.length >= 20);
  for (const { name, versions } of lessons) {
    for (const { kind, command } of versions) {
      const { preset, settings, axes } = parse(command, presets);
      if (command.startsWith('brooks sweep')) {
        const { chart, finding, advice, errors } = curve({ preset, settings, axes, runs: 2 });
        // The paper's sweep has many curves, so its lesson shows the comparison with the recorded runs.
        assert(chart && (command.startsWith('brooks sweep paper ') ? advice[0].includes('recorded runs') : finding), `${name}: ${JSON.stringify(errors)}`);
      } else if (command.startsWith('brooks explore')) {
        const { fault, guided, errors } = answer({ ask: 'run', preset, settings, events: [], search: true });
        assert.equal(errors, undefined, name);
        assert.equal(fault !== null, kind !== 'correct', `${name}: ${guided.search.verdict}`);
        assert(fault || guided.search.verdict.startsWith('no violation in all'), name);
      } else {
        assert(answer({ ask: 'run', preset, settings }).scene?.story.length, name);
      }
    }
  }
});

test('the page runs every simulation of an exercise, and leaves other commands to a terminal', () => {
  const { lessons, presets } = answer({ ask: 'catalogue' });
  const exercises = lessons.map(({ parts }) => parts[2].split('**Try:**')[1].replaceAll('\n', ' '));
  const commands = exercises.flatMap((exercise) => [...exercise.matchAll(/`(brooks [^`]+)`/g)].map(([, command]) => command));

  for (const command of commands) {
    const experiment = parse(command, presets);
    assert.equal(experiment !== undefined, /^brooks (run|sweep|explore) /.test(command), command);
    if (!experiment) continue;

    const { verb, preset, settings, axes, seed } = experiment;
    const question = verb === 'sweep' ? { ask: 'curve', runs: 1, is_first: true } : { ask: 'run', events: verb === 'explore' ? [] : undefined };
    assert.equal(answer({ ...question, preset, settings, axes, seed }).errors, undefined, command);
  }
  assert(commands.length > 20);
});

test('a scripted fault leaves the past unchanged', () => {
  const setups = ['self_claim', 'lead_dynamic', 'work_stealing', 'debate'].flatMap((architecture) =>
    ['0s', 'exponential(mean=2s)'].map((delay) => ({ architecture, settings: [['network.delay', delay]] })),
  );
  for (const setup of setups) {
    const past = (faults) => answer({ ask: 'run', preset: 'hello', ...setup, ...faults }).scene.tasks.map(({ states }) => states.filter(({ at }) => at < 240));
    assert.deepEqual(past({ crashes: ['{agent: 1, at: 240s}'] }), past({}), JSON.stringify(setup));
    assert.deepEqual(past({ cuts: ['{between: [0, 1], from: 240s}'] }), past({}), JSON.stringify(setup));
  }
});

test('faults are added to those of the scenario', () => {
  const settings = [['network.cuts', '[{between: [0, 1], from: 1m, to: 90s}]']];
  const { scene } = answer({ ask: 'run', preset: 'hello', settings, cuts: ['{between: [1, 2], from: 5s}'] });
  assert.deepEqual(scene.outages, [{ groups: [[0], [1]], cut: true, start: 60, end: 90 }, { groups: [[1], [2]], cut: true, start: 5, end: null }]);
});

test('a log without token counts gets times and no cost', () => {
  const bytes = new TextEncoder().encode('agent,task,start_s,end_s\na,x,0,60\na,y,60,120\n');
  const { screen, errors } = answer({ ask: 'forecast', files: [['steps.csv', bytes.length]] }, [bytes]);
  assert.equal(errors, undefined);
  // A table of calls is an application, whose two calls stay in sequence.
  assert.match(screen.answer[0], /2m 00s/);
  assert.doesNotMatch(JSON.stringify([screen.answer, screen.sections]), /\$\d/);
});

test('empty and binary files are errors', () => {
  for (const name of ['a.md', 'a.json', 'a.jsonl', 'a.csv', 'a.xlsx', 'a.jsonl.gz', 'a.steps.jsonl', 'folder/a.md']) {
    for (const bytes of [new Uint8Array(), Uint8Array.of(0xff, 0, 0x7b, 0x80)]) {
      assert(answer({ ask: 'forecast', files: [[name, bytes.length]] }, [bytes]).errors[0].text, name);
    }
  }
});

test('digests are those that `brooks check` finds for the same scenarios natively', () => {
  const folder = new URL('../../baselines/', import.meta.url);
  for (const file of readdirSync(folder)) {
    const { source, replications, points } = JSON.parse(readFileSync(new URL(file, folder), 'utf8'));
    const { points: table, digest: whole } = curve({ preset: source.scenario, runs: replications, replications });
    // A workflow has no table of points.
    if (!table) assert.equal(whole, nativeDigest([source.scenario], replications), file);
    else for (const { digest, axes } of points) assert(table.includes(digest), `${file}: ${axes}`);
  }
});

test('the job of equal tasks has the sizes and the rows of the same flags', () => {
  const controls = { tasks: '20', conflicts: '0.05', spread: '0', largest: 'auto' };
  const flags =
    '--tasks 20 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05 ' +
    '--model claude-sonnet-5 --input-tokens 2k --output-tokens 800 --set latency.idle=3s';
  for (const architecture of ['self_claim', 'lead_dynamic']) {
    const { digest } = curve({ preset: 'job', controls, architectures: [architecture] });
    assert.equal(digest, nativeDigest([...flags.split(' '), '-a', architecture], 3), architecture);
  }
});

test('a curve is the same whoever runs its points', () => {
  const question = { preset: 'hello', runs: 3 };
  const part = (number) => ask(exports, { ask: 'curve', ...question, part: [number, 3] });
  const whole = curve(question);
  assert.deepEqual(answer({ ask: 'curve', ...question }, [part(2), part(0), part(1)]), whole);
  // What is missing is run by the worker that is asked.
  assert.deepEqual(answer({ ask: 'curve', ...question }, [part(1)]), whole);
  const mistake = { preset: 'nowhere', replications: 3 };
  const none = ask(exports, { ask: 'curve', ...mistake, part: [0, 2] });
  assert.match(answer({ ask: 'curve', ...mistake }, [none]).errors[0].text, /nowhere/);
});

test('controls show the scenario and change it', () => {
  const unmoved = curve({ preset: 'hello' });
  const shown = { parallel: '0.75', latency: '30', spread: '0.5', errors: '0.1', largest: '8', delay: '0s', topology: 'mesh' };
  for (const [name, value] of Object.entries(shown)) assert.equal(unmoved.controls[name], value, name);
  assert.equal(unmoved.command, 'brooks sweep hello -r 3');
  const controls = { largest: '12', latency: '60', errors: '0.3', topology: 'star' };
  const seed = '18446744073709551615';
  const architectures = ['debate', '{self_claim: {claims: at_commit}}'];
  const moved = curve({ preset: 'hello', controls, seed, architectures });
  for (const [name, value] of Object.entries(controls)) assert.equal(moved.controls[name], value, name);
  assert.equal(
    moved.command,
    'brooks sweep hello --set team.profile.error_rate=0.3 --set network.topology=star ' +
      "--set 'team.profile.latency.task=lognormal(mean=60s, cv=0.5)' -n 1,2,3,4,6,8,12 " +
      `--architecture 'debate, {self_claim: {claims: at_commit}}' -r 3 --seed ${seed}`,
  );
  assert.equal(moved.seed, seed);
  assert.equal(moved.runs, 2 * 7 * 3);
  assert.notEqual(moved.digest, unmoved.digest);
});

test('a control at its own value changes nothing', () => {
  for (const preset of ['hello', 'stragglers', 'amdahl', 'lead-bottleneck']) {
    const { controls, digest } = curve({ preset });
    assert.equal(curve({ preset, controls: { latency: controls.latency } }).digest, digest, preset);
    assert.equal(curve({ preset, controls: { errors: controls.errors } }).digest, digest, preset);
  }
});

test('architectures of a link are among those to choose from', () => {
  const architectures = ['debate', '{self_claim: {claims: at_commit}}'];
  const { architectures: all } = curve({ preset: 'hello', architectures });
  const chosen = all.filter(({ chosen }) => chosen).map(({ value }) => value);
  assert.deepEqual(chosen, architectures);
  assert.deepEqual(all.slice(0, -1), curve({ preset: 'hello' }).architectures.map((row) => ({ ...row, chosen: row.value === 'debate' })));
});

test('a moved control replaces the axis of its value', () => {
  assert.equal(curve({ preset: 'amdahl' }).runs, 3 * 12);
  assert.equal(curve({ preset: 'amdahl', controls: { parallel: '0.7' } }).runs, 3 * 6);
});

test('mistakes have the text and the line of the command line', () => {
  const text = 'name: x\nworkload:\n  chain: { tasks: 3 }\nteam: { agnets: 2 }\n';
  const [mistake] = curve({ text }).errors;
  assert.equal(mistake.line, 4);
  assert.match(mistake.text, /^scenario\.yaml:4: .*agents/);
  assert.match(curve({ preset: 'hello', controls: { errors: '2' } }).errors[0].text, /error_rate/);
  assert.match(curve({ preset: 'hello', controls: { largest: 'many' } }).errors[0].text, /many/);
  assert.match(curve({ preset: 'nowhere' }).errors[0].text, /nowhere/);
  assert(answer({ ask: 'nothing' }).errors[0].text);
});

test('what a browser cannot run is refused at once', () => {
  const text = 'workload: { chain: { tasks: 100000 } }\nteam: { agents: 100000 }\n';
  assert.match(curve({ text }).errors[0].text, /in a terminal: brooks sweep scenario\.yaml$/);
});
