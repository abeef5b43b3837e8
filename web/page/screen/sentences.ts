// The sentences of an answer name the flags of the command line. On the page, each flag becomes its field or a button.
import type { Pair } from '../answers';
import { make } from '../dom';
import { pair } from '../state';

/** A flag without its dashes, and its value. */
export type Option = Pair;

/** What a view can do with the options that an answer suggests. */
export interface Options {
  /** Returns the label of a flag's field, or undefined if only a terminal has that flag. */
  labelOf(flag: string): string | undefined;
  /** Moves to the field of a flag. A view without fields has none. */
  focus?(flag: string): void;
  /** Returns true if the option is in use already. */
  has(option: Option): boolean;
  apply(options: Option[]): void;
}

const SHORT_FLAGS: Record<string, string> = { n: 'agents', a: 'architecture', r: 'reps' };

const FLAG = String.raw`(?<![^\s(])(--[a-z][a-z-]+|-[narv])(?![\w=-])`;
/** A value is quoted, or has a digit, a capital or a sign in it, follows `-a`, or is one of a few words. So "--reps sets more" has none. */
const VALUE = String.raw`'[^']*'|(?=\S*[\dA-Z=_]|(?<=-a )|(?:all|csv|json)\b)(?!--)\S*[^\s.,;:)]`;
const OPTION = new RegExp(`${FLAG}(?: (${VALUE}))?`, 'g');
/** Several options in a row belong together. */
const OPTIONS = new RegExp(`${OPTION.source}(?: ${OPTION.source})*`, 'g');
/** Such as the `N` of `--rate-limit requests=N`. */
const PLACEHOLDER = /(^|[=,])[A-Z]+($|[=,])/;

/** Adds `KEY=VALUE` to some settings, in place of an earlier value of that key. */
export function withPair(pairs: Pair[], text: string): Pair[] {
  const added = pair(text);
  return [...pairs.filter(([key]) => key !== added[0]), added];
}

function button(label: string, title: string, onclick: () => void): HTMLElement {
  return make('button', { type: 'button', className: 'inline', title, onclick }, label);
}

/** Names the field of an option whose value the reader has to choose. */
function reference([flag, text]: Option, options: Options): (Node | string)[] {
  const link = button(options.labelOf(flag)!, 'Go to this field', () => options.focus?.(flag));
  if (!text) return [link];
  return [text.includes('=') ? `${text} under ` : 'a value under ', link];
}

function replacement(words: string, options: Options): (Node | string)[] {
  const found = [...words.matchAll(OPTION)].map(([, dashed = '', text = '']): Option => {
    const flag = dashed.replace(/^-+/, '');
    return [SHORT_FLAGS[flag] ?? flag, text.replace(/^'(.*)'$/, '$1')];
  });
  const needsValue = found.some(([, text]) => !text || PLACEHOLDER.test(text));
  const needsTerminal = found.some(([flag]) => options.labelOf(flag) === undefined) || (needsValue && !options.focus);
  if (needsTerminal) return [make('code', {}, words), options.focus ? ' (in a terminal)' : ''];

  if (needsValue) {
    return found.flatMap((option, index) => [...(index > 0 ? [' and '] : []), ...reference(option, options)]);
  }

  const label = found.map(([flag, text]) => (flag === 'set' || flag === 'axis' ? text : `${options.labelOf(flag)}: ${text}`)).join(', ');
  return [found.every((option) => options.has(option)) ? make('code', {}, label) : button(label, 'Try this', () => options.apply(found))];
}

/** Returns a text in which the fields and buttons of the page take the place of flags. */
export function withFields(text: string, options: Options): (Node | string)[] {
  const parts: (Node | string)[] = [];
  let end = 0;
  for (const match of text.matchAll(OPTIONS)) {
    // The flags of a whole command, such as `brooks optimal --deadline 5m`, are not about this page.
    const isInCommand = /\bbrooks [^.;,]*$/.test(text.slice(0, match.index));
    parts.push(text.slice(end, match.index), ...(isInCommand ? [match[0]] : replacement(match[0], options)));
    end = match.index + match[0].length;
  }
  return [...parts, text.slice(end)];
}
