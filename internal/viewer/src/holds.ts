// Links that a test set holds, and nodes that it freezes, in the middle of transfers.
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
