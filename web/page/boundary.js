// Questions into the compiled module and answers out of it; the other side is src/boundary.rs.

/**
 * @typedef {object} Exports
 * @property {WebAssembly.Memory} memory
 * @property {(length: number) => number} allocate
 * @property {(address: number, length: number) => bigint} ask
 * @property {(address: number, length: number) => void} release
 */

/**
 * @param {WebAssembly.Module} module
 * @param {(share: number) => void} progress Receives the share of a sweep's runs that has finished.
 * @returns {Promise<Exports>}
 */
export async function instantiate(module, progress = () => {}) {
  const { exports } = await WebAssembly.instantiate(module, { page: { progress } });
  return /** @type {any} */ (exports);
}

/**
 * Asks a question; after it go the parts of a curve that other workers have run. The answer is JSON text in UTF-8, or such a
 * part. Addresses are unsigned 32-bit numbers, which JavaScript receives as signed ones.
 *
 * @param {Exports} exports
 * @param {object} question
 * @param {Uint8Array[]} parts
 * @returns {Uint8Array<ArrayBuffer>}
 */
export function ask({ memory, allocate, ask, release }, question, parts = []) {
  const message = [new TextEncoder().encode(`${JSON.stringify(question)}\n`), ...parts];
  const length = message.reduce((sum, { length }) => sum + length, 0);
  const address = allocate(length) >>> 0;
  let end = address;
  for (const bytes of message) {
    new Uint8Array(memory.buffer, end).set(bytes);
    end += bytes.length;
  }
  const answer = BigInt.asUintN(64, ask(address, length));
  const [start, size] = [Number(answer >> 32n), Number(answer & 0xffffffffn)];
  const copy = new Uint8Array(memory.buffer, start, size).slice();
  release(start, size);
  return copy;
}
