// The data that the page embeds for explorer.js. data.rs documents the fields.

export type Point = [x: number, y: number];

export type LimitKind = 'late' | 'over-budget';

export interface Option {
  id: string;
  label: string;
}

export interface Data {
  axes: (Option & { values: (Option & { heading: string; tick: string })[] })[];
  x: { label: string; caption: string; values: { at: number; label: string; title: string }[] };
  teams: (Option & { colour: number; symbol: string })[];
  metrics: (Option & { column: number; hasLaws: boolean; note: string })[];
  start: { at: number[]; metric: number };
  overview: Overview | null;
  conditions: Condition[];
  limits: { kind: LimitKind; remark: string; legend: string }[];
  lawsNote: string;
  pointsNote: string;
  rerun: { title: string; command: string; note: string } | null;
}

export interface Overview {
  title: string;
  caption: string;
  columns: number[];
  rows: number[];
  isDense: boolean;
  isWrapped: boolean;
  layers: (Option & { shades: string[]; note: string })[];
}

export interface Condition {
  at: number[];
  title: string;
  advice: string;
  caveat: string;
  team: number;
  advised: [team: number, step: number][];
  flag: string;
  scales: { title: string; ticks: [y: number, label: string][]; limit: [y: number, label: string] | null }[];
  options: string;
  heads: string[];
  verdictHeads: string[];
  curves: Curve[];
  tile: [text: string, shade: number][];
  spark: { line: string; dot: string | null };
}

export interface Curve {
  team: number;
  plots: number[][][];
  rows: string[][];
  unfinished: number[];
  beyond: number[];
  misses: [step: number, kind: LimitKind][];
  guides: Guide[];
  verdicts: string[];
  lines: [label: string, text: string][];
}

export interface Guide {
  kind: 'law' | 'limit' | 'fit' | 'prediction';
  label: string;
  column: number | null;
  points: Point[];
}
