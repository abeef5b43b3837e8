// The parts of a lesson's page in the manual.
import type { Lesson } from '../answers';
import { paragraphs } from './markdown';

interface Option {
  letter: string;
  text: string;
  reply: string;
  isRight: boolean;
}

export interface LessonText {
  /** The paragraphs before the question, including the invariant. */
  setup: string;
  invariant: string | undefined;
  question: string;
  options: Option[];
  explanation: string;
}

const items = (text: string) => [...text.matchAll(/^- \((\w)\) (.*)$/gm)].map(([, letter = '', rest = '']) => ({ letter, rest }));

export function read({ parts }: Lesson): LessonText {
  const [opening = '', replies = '', explanation = ''] = parts.map((part) => part.replaceAll('\r', ''));
  const blocks = paragraphs(opening);
  const labelled = (label: string) => blocks.find((block) => block.startsWith(label))?.slice(label.length).trim();
  const options = items(opening).map(({ letter, rest }) => {
    const reply = items(replies).find((item) => item.letter === letter)?.rest ?? '';
    return { letter, text: rest, reply: reply.replace(/^Right\. /, ''), isRight: reply.startsWith('Right. ') };
  });
  const setup = blocks.filter((block) => !/^(#|\*\*Guess:|- \()/.test(block)).join('\n\n');
  return { setup, invariant: labelled('**Invariant:**'), question: labelled('**Guess:**') ?? '', options, explanation };
}

/** Returns the index of the version that a lesson opens with: the first that does not give the fix away. */
export const firstVersion = ({ versions }: Lesson): number => Math.max(0, versions.findIndex(({ kind }) => kind !== 'correct'));
