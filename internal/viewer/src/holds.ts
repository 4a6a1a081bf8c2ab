// Links that a test set holds, and nodes that it freezes, in the middle of transfers.
import type {Layout} from './layout';
import {esc} from './text';
import type {Command, Event as TraceEvent} from './types.gen';

/** Whether a command is a mid-flight one other than Start. */
export const isStep = (c: Command): boolean => ['resend', 'hold', 'release', 'drop', 'kill', 'restart', 'freeze', 'thaw', 'wait'].includes(c.kind);

/** Links that are held for the same time. Without receivers, the senders are frozen. */
export interface Hold {
  from: Set<string>;
  to: Set<string>;
  start: number;
  end: number;
}

export function holdsOf(events: readonly TraceEvent[]): Hold[] {
  const since = new Map<string, number>(), holds = new Map<string, Hold>();
  for (const e of events.filter(e => e.kind === 'hold')) {
    const link = `${e.node}>${e.to}`;
    if (e.on) { since.set(link, e.t); continue; }
    const start = since.get(link) ?? e.t, key = `${start}-${e.t}`;
    const hold = holds.get(key) ?? {from: new Set<string>(), to: new Set<string>(), start, end: e.t};
    hold.from.add(e.node ?? '');
    if (e.to) hold.to.add(e.to);
    holds.set(key, hold);
  }
  return [...holds.values()];
}

export function holdText(h: Hold): string {
  const from = [...h.from].join(' '), to = [...h.to].join(' ');
  if (!to) return `${from} frozen`;
  return [...h.from].every(n => h.to.has(n)) ? 'held both ways' : `${from} \u2192 ${to} held`;
}

/** A band over the nodes of a hold, from y0 to y1. */
export function drawHold(l: Layout, h: Hold, y0: number, y1: number, labelled: boolean): string {
  const xs = [...h.from, ...h.to].map(n => l.x.get(n) ?? 0), margin = h.to.size ? 0 : 14;
  const left = Math.min(...xs) - margin, right = Math.max(...xs) + margin;
  const band = `<rect class="hold" x="${left}" y="${y0}" width="${right - left}" height="${Math.max(0, y1 - y0)}" fill="var(--cut)" opacity="${margin ? 0.3 : 0.12}"/>`;
  if (!labelled || l.small) return band;
  return `${band}<text x="${(left + right) / 2}" y="${y0 + 12}" text-anchor="middle" font-size="11" font-weight="600" style="fill:var(--cut)">${esc(holdText(h))}</text>`;
}
