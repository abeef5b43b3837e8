// The files and texts of the Forecast view. Only the user removes one, and the newest decides what the answer is about.
import type { Mistake } from '../answers';
import type { InputFile } from './files';

/** Returns the name of the dropped file or folder that a path belongs to. */
export const rootOf = (path: string): string => path.split('/')[0]!;

export class Inputs {
  /** Oldest first. */
  private files: InputFile[] = [];
  /** The roots of the last change, until it has an answer. */
  private newest: string[] = [];
  /** The error of each root that the answer on the page has refused. The next change sets them aside. */
  private blamed = new Map<string, string>();
  /** The error of each root that is set aside, so that it does not spoil the answer for the others. */
  private readonly refused = new Map<string, string>();
  /** The roots that have had a sweep of their own. Such a log describes the agent of a plan only if the user asks. */
  readonly swept = new Set<string>();

  get roots(): string[] {
    return [...new Set(this.files.map(({ path }) => rootOf(path)))];
  }

  /** The files that the simulator gets. */
  get offered(): InputFile[] {
    return this.files.filter(({ path }) => !this.refused.has(rootOf(path)));
  }

  /** A sentence for each root that is set aside. */
  get refusals(): string[] {
    return [...this.refused].map(([root, error]) => `${root} is left out: ${error}`);
  }

  has(file: InputFile): boolean {
    return this.files.includes(file);
  }

  /** Adds files. Each replaces the file with its path, unless one of the two was typed: the older then gets another name. */
  add(added: InputFile[]): void {
    for (const file of added) {
      const namesake = this.files.find(({ path }) => path === file.path);
      if (namesake && (namesake.isTyped || file.isTyped)) namesake.path = this.freePath(namesake.path);
      else this.files = this.files.filter((other) => other !== namesake);
      this.files.push(file);
    }

    for (const [root, error] of this.blamed) {
      if (this.roots.includes(root)) this.refused.set(root, error);
    }
    this.blamed.clear();
    this.newest = [...new Set(added.map(({ path }) => rootOf(path)))];
    for (const root of this.newest) {
      this.refused.delete(root);
      this.swept.delete(root);
    }
  }

  /** Makes a file or folder the newest. */
  prefer(root: string): void {
    const preferred = this.files.filter(({ path }) => rootOf(path) === root);
    this.remove(root);
    this.add(preferred);
  }

  remove(root: string): void {
    this.files = this.files.filter(({ path }) => rootOf(path) !== root);
    this.newest = this.newest.filter((other) => other !== root);
    this.blamed.delete(root);
    this.refused.delete(root);
    this.swept.delete(root);
  }

  accept(): void {
    this.newest = [];
    this.blamed.clear();
  }

  /** Takes the errors of an answer. Returns true if it has set their files aside, because other new files await an answer. */
  reject(errors: Mistake[]): boolean {
    const offered = new Set(this.offered.map(({ path }) => rootOf(path)));
    const onlyNewest = this.newest.length === 1 ? this.newest[0] : undefined;
    this.blamed.clear();
    // A wrong option is not the fault of a file, and a scenario may only be waiting for a file that it names.
    for (const { file, text } of errors.filter(({ field, code }) => field === undefined && code !== 'missing-file')) {
      const root = file !== undefined && offered.has(rootOf(file)) ? rootOf(file) : onlyNewest;
      if (root !== undefined && !this.blamed.has(root)) this.blamed.set(root, text);
    }

    const others = this.newest.filter((root) => !this.blamed.has(root));
    if (this.blamed.size === 0 || others.length === 0) {
      this.newest = [];
      return false;
    }

    for (const [root, error] of this.blamed) this.refused.set(root, error);
    this.blamed.clear();
    this.newest = others;
    return true;
  }

  /** Numbers a name, as in `plan-2.md`. */
  private freePath(path: string): string {
    for (let number = 2; ; number++) {
      const numbered = path.replace(/(\.[^.]*)?$/, `-${number}$1`);
      if (!this.roots.includes(numbered)) return numbered;
    }
  }
}
