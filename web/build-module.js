// Builds page/brooks.wasm and checks its size. To fit, Rust's standard library is built for size as well (rustup component
// add rust-src), and a panic ends the module without a message.
// With --quick, builds a module for development and tests, which compiles faster and is several times as large.
import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

const target = 'wasm32-unknown-unknown';
const built = (folder) => `target/${target}/${folder}/brooks_web.wasm`;
const module = 'page/brooks.wasm';
/** The limit in bytes after gzip. It is meant to catch accidents, such as a large new dependency. */
const most = 3_500_000;

const run = (command, options, env = {}) => execFileSync(command, options, { stdio: 'inherit', env: { ...process.env, ...env } });

const cargo = ['build', '--locked', '--target', target, '--target-dir', 'target'];
if (process.argv.includes('--quick')) {
  run('cargo', cargo);
  copyFileSync(built('debug'), module);
  process.exit(0);
}

const smallLibrary = ['-Zbuild-std=std,panic_abort', '-Zbuild-std-features=optimize_for_size'];
const inlining = '-Cllvm-args=-inline-threshold=5 -Cllvm-args=-inlinehint-threshold=60';
const smallCode = `-Zlocation-detail=none -Zunstable-options -Cpanic=immediate-abort ${inlining}`;

// Only the options need the bootstrap variable; the compiler is the stable one.
run('cargo', [...cargo, '--release', ...smallLibrary], { RUSTC_BOOTSTRAP: '1', RUSTFLAGS: smallCode });
// What Rust uses by default, and every browser has had for years.
const features = ['bulk-memory', 'multivalue', 'mutable-globals', 'nontrapping-float-to-int', 'reference-types', 'sign-ext'];
// Sorting puts the instances of a generic function side by side, where gzip finds what they share.
const passes = ['-Oz', '--one-caller-inline-max-function-size=0', '--reorder-functions-by-name', '--strip-debug', '--strip-producers'];
run('node_modules/.bin/wasm-opt', [...passes, ...features.map((feature) => `--enable-${feature}`), built('release'), '-o', module]);
const size = gzipSync(readFileSync(module), { level: 9 }).length;
console.log(`${module}: ${size} bytes after gzip, at most ${most}`);
if (size > most) process.exit(1);
