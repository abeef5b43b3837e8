// Places the moving labels of the stage where they cover nothing else.
import type { Box, Point } from './layout';

/** A generous width of a character, and the height of a line. */
const [CHARACTER, LINE] = [6.6, 14];
/** Where a label is tried: sideways in half its width, and down in pixels. */
const OFFSETS = [[0, 17], [0, -17], [1, 0], [-1, 0], [0.8, 17], [-0.8, 17], [0.8, -17], [-0.8, -17], [0, 32], [0, -32]] as const;

export class Labels {
  /** Centres and sizes. */
  private taken: Box[] = [];

  constructor(private readonly frame: { width: number; height: number }) {}

  clear(): void {
    this.taken = [];
  }

  reserve({ x, y }: Point, width: number, height: number): void {
    this.taken.push({ x, y, width, height });
  }

  reserveText(centre: Point, text: string): void {
    if (text) this.reserve(centre, CHARACTER * text.length, LINE);
  }

  /** Returns the centre of a free place near a point, if there is one, and preferably in the direction `aside`. */
  place(near: Point, aside: Point, text: string): Point | undefined {
    const width = CHARACTER * text.length;
    const inside = (x: number) => Math.max(width / 2, Math.min(this.frame.width - width / 2, x));
    const isFree = ({ x, y }: Point) =>
      this.taken.every((box) => 2 * Math.abs(box.x - x) >= box.width + width || 2 * Math.abs(box.y - y) >= box.height + LINE);
    const fit = ([side, down]: readonly number[]) => side! * aside.x + 0.7 * Math.sign(down!) * aside.y - Math.abs(down!) / 40;
    const centre = OFFSETS.toSorted((a, b) => fit(b) - fit(a)).map(([side, down]) => ({ x: inside(near.x + side * (width / 2 + 11)), y: near.y + down })).find(isFree);
    if (centre) this.reserveText(centre, text);
    return centre;
  }
}
