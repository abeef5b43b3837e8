// Reads dropped, chosen and pasted input into memory.

export interface InputFile {
  /** The file name, after the names of the dropped folders that hold it. */
  path: string;
  bytes: Uint8Array;
  /** True if the user has typed or edited it, so that the page may have the only copy. */
  isTyped?: boolean;
}

const MAX_MEGABYTES = 256;
const MAX_FILES = 2000;

export function fromText(path: string, text: string): InputFile {
  return { path, bytes: new TextEncoder().encode(text) };
}

/** Names pasted text so that its format is recognized, here and on the command line. */
export function nameOf(text: string): string {
  if (/^workload:/m.test(text)) return 'pasted.yaml';
  if (/^\s*\{.*\}\s*\n\s*\{/.test(text)) return 'pasted.jsonl';
  return /^\s*(\{|\[\s*\{)/.test(text) ? 'pasted.json' : 'pasted.txt';
}

export async function read(files: [string, File][]): Promise<InputFile[]> {
  if (files.reduce((sum, [, file]) => sum + file.size, 0) > MAX_MEGABYTES * 2 ** 20) {
    throw new Error(`more than ${MAX_MEGABYTES} MB is too much for a browser; use brooks forecast in a terminal`);
  }
  return Promise.all(files.map(async ([path, file]) => ({ path, bytes: new Uint8Array(await file.arrayBuffer()) })));
}

/** Reads the files, folders or text of a drop or a paste. */
export async function fromTransfer(transfer: DataTransfer): Promise<InputFile[]> {
  const items = [...transfer.items].filter(({ kind }) => kind === 'file');
  const text = transfer.getData('text/plain');
  if (items.length === 0) return text.trim() ? [fromText(nameOf(text), text)] : [];
  const found: [string, File][] = [];
  // The items are gone after the first await.
  const dropped = items.map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile(), handle: handleOf(item) }));
  for (const { entry, file, handle } of dropped) {
    const folder = entry?.isDirectory && (await handle);
    if (folder) await walkHandle(folder, folder.name, found);
    else if (entry?.isDirectory) await walk(entry, found);
    else if (file) found.push([file.name, file]);
  }
  return read(found);
}

/** The part of the File System Access API that reads a folder. */
type Handle = { name: string } & ({ kind: 'file'; getFile(): Promise<File> } | { kind: 'directory'; values(): AsyncIterable<Handle> });

/** Chromium does not let a page that was opened from disk read the entries of a folder, but it gives it a handle. */
function handleOf(item: DataTransferItem & { getAsFileSystemHandle?(): Promise<unknown> }): Promise<Handle | null> | undefined {
  if (location.protocol !== 'file:') return undefined;
  return item.getAsFileSystemHandle?.().catch(() => null) as Promise<Handle | null> | undefined;
}

function checkCount(found: unknown[]): void {
  if (found.length > MAX_FILES) throw new Error(`the folder has over ${MAX_FILES} files; drop only the plan or the logs`);
}

async function walkHandle(handle: Handle, path: string, found: [string, File][]): Promise<void> {
  checkCount(found);
  if (handle.kind === 'file') found.push([path, await handle.getFile()]);
  else for await (const child of handle.values()) await walkHandle(child, `${path}/${child.name}`, found);
}

async function walk(entry: FileSystemEntry, found: [string, File][]): Promise<void> {
  checkCount(found);
  if (entry.isFile) {
    const file = await new Promise<File>((done, fail) => (entry as FileSystemFileEntry).file(done, fail));
    found.push([entry.fullPath.slice(1), file]);
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((done, fail) => reader.readEntries(done, fail));
    if (batch.length === 0) return;
    for (const child of batch) await walk(child, found);
  }
}
