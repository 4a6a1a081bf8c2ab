// Commands that are shown as one row, so that the one at fault stands out.

/** Commands by position; last is one of them. */
export interface Fold {
  first: number;
  last: number;
}

/** Heights in pixels. */
export interface Room {
  free: number; // for the commands that related describes
  row: number;
  fold: number;
}

/** Folds commands if they need more than the free room. related says which of them have to do with
 * the one that follows: those nearest to it stay, as far as there is room. */
export function fold(related: readonly boolean[], room: Room): Fold[] {
  if (related.length * room.row <= room.free) return [];
  const kept = new Set<number>();
  let folds = between(related.length, kept);
  for (let i = related.length - 1; i >= 0; i--) {
    if (!related[i]) continue;
    kept.add(i);
    const next = between(related.length, kept), hidden = next.reduce((sum, f) => sum + f.last - f.first + 1, 0);
    if ((related.length - hidden) * room.row + next.length * room.fold > room.free) break;
    folds = next;
  }
  return folds;
}

/** The commands between those that are kept. A single one is not worth a fold. */
export function between(count: number, kept: ReadonlySet<number>): Fold[] {
  const folds: Fold[] = [];
  for (let first = 0, i = 0; i <= count; i++) {
    if (i < count && !kept.has(i)) continue;
    if (i - first > 1) folds.push({first, last: i - 1});
    first = i + 1;
  }
  return folds;
}
