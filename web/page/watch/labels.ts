// Places the moving labels of the stage where they cover nothing else.
import type { Box, Point } from './layout';

/** A generous width of a character, and the height of a line. */
const [CHARACTER, LINE] = [6.6, 14];
/** The height of a label's box, and the room between the box and the centre of its arrow. */
const [BOX, GAP] = [17, 11];
/** Where a label is tried: beside its arrow (-1 or 1) or not, and how many rows below it. */
const PLACES = [-1, 1, 0].flatMap((side) => [0, 1, -1, 2, -2, 3, -3, 4, -4, 5, -5].map((row) => ({ side, row }))).filter(({ side, row }) => side || row);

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

  /** Returns the free box that is nearest to an arrow, if there is one, and preferably in the direction `aside`. */
  place(arrow: Point, aside: Point, text: string): Box | undefined {
    const width = 0.92 * CHARACTER * text.length + 8;
    const boxes = PLACES.map(({ side, row }) => {
      const x = Math.max(width / 2, Math.min(this.frame.width - width / 2, arrow.x + side * (width / 2 + GAP)));
      const cost = Math.abs(row) - 0.3 * (side * aside.x + Math.sign(row) * aside.y);
      return { x, y: arrow.y + row * (BOX + 2), width, height: BOX, cost };
    });

    const box = boxes.toSorted((a, b) => a.cost - b.cost).find((candidate) => this.isFree(candidate));
    if (box) this.taken.push(box);
    return box;
  }

  private isFree({ x, y, width, height }: Box): boolean {
    if (y < height / 2 || y > this.frame.height - height / 2) return false;
    return this.taken.every((box) => 2 * Math.abs(box.x - x) >= box.width + width || 2 * Math.abs(box.y - y) >= box.height + height);
  }
}
