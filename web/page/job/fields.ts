// The fields of the job. Each stands for a flag of `brooks sweep`, and takes the same text.
import type { Catalogue } from '../answers';

export interface Field {
  /** The flag without its dashes, which is also the key in a link. */
  name: string;
  label: string;
  hint: string;
  /** What an empty field means. */
  placeholder?: string;
  /** The values of a slider, in ascending order. */
  stops?: string[];
  /** The entries of a list, each a value and its description. */
  choices?: (catalogue: Catalogue) => [string, string][];
  /** True if the field needs the whole width of the form. */
  isWide?: boolean;
  /** True for a field with one `KEY=VALUE` in each line. */
  hasLines?: boolean;
}

interface Group {
  title: string;
  /** True if the group is closed until one of its fields has a value. */
  isFolded?: boolean;
  fields: Field[];
}

/** The job of the README. */
export const EXAMPLE: Record<string, string> = {
  tasks: '60',
  serial: '10%',
  latency: '30s',
  'error-rate': '0.1',
  'conflict-probability': '0.05',
  model: 'claude-sonnet-5',
  'input-tokens': '6000',
  'output-tokens': '800',
};

const stops = (text: string) => text.split(' ');

const models = (catalogue: Catalogue): [string, string][] => [
  ['', 'No prices'],
  ...catalogue.models.map(({ name, input, output }): [string, string] => [name, `${name}: $${input} in, $${output} out per million tokens`]),
];

const architectures = (catalogue: Catalogue): [string, string][] => [
  ['all', 'all: compare the four main architectures'],
  ...catalogue.architectures.map(({ name, about }): [string, string] => [name, `${name}: ${about}`]),
];

const profiles = (catalogue: Catalogue): [string, string][] => [['', 'No profile'], ...catalogue.profiles.map((name): [string, string] => [name, name])];

export const GROUPS: Group[] = [
  {
    title: 'The job',
    fields: [
      { name: 'tasks', label: 'Tasks', hint: 'All of equal size', stops: stops('1 2 5 10 20 30 40 60 80 100 150 200 300 500 1000 2000 5000 10000') },
      { name: 'latency', label: 'Time of a task', hint: 'Such as 45s or 5m', stops: stops('1s 2s 5s 10s 15s 20s 30s 45s 1m 90s 2m 3m 5m 10m 20m 30m 1h') },
      {
        name: 'spread',
        label: 'Spread of times',
        hint: 'How much times vary. Real calls vary by about 50%.',
        placeholder: '0',
        stops: stops('0% 10% 20% 30% 50% 75% 100% 150%'),
      },
      {
        name: 'serial',
        label: 'Serial share',
        hint: 'Tasks that must run first, one after another',
        placeholder: '0',
        stops: stops('0% 1% 2% 5% 10% 15% 20% 25% 30% 40% 50% 75% 90%'),
      },
      {
        name: 'error-rate',
        label: 'Error rate',
        hint: 'Chance that an attempt is wrong and is redone',
        placeholder: '0',
        stops: stops('0 0.01 0.02 0.05 0.1 0.15 0.2 0.25 0.3 0.4 0.5'),
        isWide: true,
      },
      {
        name: 'conflict-probability',
        label: 'Chance of a conflict',
        hint: 'That two tasks that run at once clash, and one is redone. Use 0 for independent tasks.',
        placeholder: '0',
        stops: stops('0 0.001 0.005 0.01 0.02 0.03 0.05 0.1 0.15 0.2 0.3 0.5'),
        isWide: true,
      },
    ],
  },
  {
    title: 'Cost and limits',
    fields: [
      { name: 'model', label: 'Model', hint: 'Sets only the prices, not the speed or the errors', placeholder: 'no prices', choices: models, isWide: true },
      { name: 'input-tokens', label: 'Input tokens', hint: 'Prompt of one task', stops: stops('200 500 1000 2000 4000 6000 10000 20000 50000 100000 200000') },
      { name: 'output-tokens', label: 'Output tokens', hint: 'Reply to one task', stops: stops('50 100 200 400 800 1500 3000 5000 10000 20000') },
      {
        name: 'rate-limit',
        label: 'Rate limit',
        hint: 'For the whole team: 50 for requests a minute, or requests=50,tokens=450k, 5/s, 1000/day or concurrent=8',
        placeholder: 'none',
        isWide: true,
      },
      { name: 'deadline', label: 'Deadline', hint: 'Such as 10m or 2h', placeholder: 'none' },
      { name: 'budget', label: 'Budget', hint: 'Such as $5. Without prices, 200k tokens.', placeholder: 'none' },
    ],
  },
  {
    title: 'The team',
    fields: [
      { name: 'agents', label: 'Agents', hint: 'Sizes to try, such as 5,10 or 1..12', placeholder: 'find the best' },
      { name: 'architecture', label: 'Architecture', hint: 'How tasks are divided. Choose “all” to compare.', placeholder: 'self_claim', choices: architectures },
    ],
  },
  {
    title: 'More settings',
    isFolded: true,
    fields: [
      { name: 'profile', label: 'Profile', hint: 'Built-in agents. The fields above override them.', placeholder: 'none', choices: profiles },
      { name: 'reps', label: 'Runs', hint: 'Simulated runs of each team', placeholder: '100' },
      {
        name: 'set',
        label: 'Other settings',
        hint: 'One in each line, such as crash_rate=0.01. For your own prices, empty Model and write prices.input=3 and prices.output=15.',
        isWide: true,
        hasLines: true,
      },
      {
        name: 'axis',
        label: 'Settings to vary',
        hint: 'One in each line, such as scaling=fixed,scaled. To compare models, empty Model and write prices.model=gpt-5.2,gpt-5-mini.',
        isWide: true,
        hasLines: true,
      },
    ],
  },
];

export const FIELDS: Field[] = GROUPS.flatMap(({ fields }) => fields);
