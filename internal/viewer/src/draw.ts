// One command as a row of the picture: closed, one line high; open, every message, lock and
// log entry. Coordinates are those of the row.
import type {Command, Event as TraceEvent} from './types.gen';
import type {Finding, Missing} from './findings';
import type {Layout} from './layout';
import {type Hold, holdText} from './holds';
import {arrival, groupOf, isFailure, isFault, isReturn, type Model, type Story} from './model';
import type {Network} from './network';
import type {Scale} from './scale';
import {duration, esc, words, isUnsent} from './text';

const tones: Record<string, string> = {committed: 'var(--C)', value: 'var(--C)', aborted: 'var(--A)', insufficient_funds: 'var(--warn)'};

/** The colour of an outcome. What is wrong is red, and what follows from it amber. */
export function tone(c: Command, finding: Finding | undefined): string {
  if (finding) return finding.cause ? 'var(--A)' : 'var(--warn)';
  return tones[c.outcome ?? ''] ?? 'var(--muted)';
}

const halo = 'paint-order="stroke" stroke="var(--panel)" stroke-width="4" stroke-linejoin="round"';
const crown = 'M1 2.5 3.7 5 6.5 1 9.300 5 12 2.5 11 9.8H2z';
export const crownIcon = `<svg class="crown" viewBox="0 0 13 11" aria-hidden="true"><path d="${crown}" stroke-linejoin="round"/></svg>`;

interface ArrowOptions {
  lost?: boolean;
  dashed?: boolean;
  keep?: [number, number]; // distance from both ends
}

function arrow(x1: number, y1: number, x2: number, y2: number, colour: string, width: number, o: ArrowOptions = {}): string {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1, ux = (x2 - x1) / length, uy = (y2 - y1) / length;
  const [begin, end] = o.keep ?? [3, 9], tip = 5 + width * 1.7, half = 2 + width * 0.95;
  const ax = x1 + ux * begin, ay = y1 + uy * begin, bx = x2 - ux * end, by = y2 - uy * end, mx = bx - ux * tip, my = by - uy * tip;
  const f = (n: number) => n.toFixed(1);
  const line = `M${f(ax)} ${f(ay)}L${f(mx)} ${f(my)}`;
  const head = o.lost ? `<path d="M${f(bx - 5)} ${f(by - 5)}l10 10m0-10l-10 10" stroke="${colour}" stroke-width="2"/>`
    : `<path d="M${f(bx)} ${f(by)}L${f(mx - uy * half)} ${f(my + ux * half)}L${f(mx + uy * half)} ${f(my - ux * half)}z" fill="${colour}"/>`;
  return `<path d="${line}" stroke="var(--panel)" stroke-width="${width + 3.5}" opacity=".85"/>` +
    `<path d="${line}" stroke="${colour}" stroke-width="${width}"${o.dashed ? ' stroke-dasharray="4 3"' : ''}/>${head}`;
}

/** The text of a message, along its arrow. */
interface Label {
  line: [number, number, number, number]; // x1, y1, x2, y2
  text: string;
  colour: string;
  size: number;
  at: number; // the best place on the arrow, from 0 to 1
  below: boolean;
  needed: boolean; // rather cover something than leave it out
}

interface Box {
  x: number;
  y: number;
  width: number; // half of it
  height: number;
}

const apart = (a: Box, b: Box) => Math.abs(a.x - b.x) > a.width + b.width || Math.abs(a.y - b.y) > a.height + b.height;

/** Places labels above all arrows, where they cover neither each other nor a log entry. */
function place(labels: readonly Label[], taken: Box[]): string {
  let s = '';
  for (const l of [...labels].sort((a, b) => Number(b.needed) - Number(a.needed))) {
    const [x1, y1, x2, y2] = l.line, length = Math.hypot(x2 - x1, y2 - y1) || 1;
    let angle = Math.atan2(y2 - y1, x2 - x1);
    if (Math.abs(angle) > Math.PI / 2) angle += Math.PI;
    const width = l.text.length * l.size * 0.34, height = l.size * 0.5, cos = Math.abs(Math.cos(angle)), sin = Math.abs(Math.sin(angle));
    if (!l.needed && width * 2 > length - 12) continue;
    const box = (at: number, below: boolean): Box => {
      const away = below ? 9 : -10;
      return {x: x1 + (x2 - x1) * at - Math.sin(angle) * away, y: y1 + (y2 - y1) * at + Math.cos(angle) * away, width: cos * width + sin * height, height: sin * width + cos * height};
    };
    const places = [l.at, l.at - 0.08, l.at + 0.08, 0.5, 0.35, 0.65, 0.25, 0.75].filter(at => at > 0.04 && at < 0.96);
    const free = places.flatMap(at => [{at, below: l.below}, {at, below: !l.below}]).find(p => taken.every(t => apart(t, box(p.at, p.below))));
    if (!free && !l.needed) continue;
    const {at, below} = free ?? {at: Math.min(0.95, Math.max(0.05, l.at)), below: l.below};
    taken.push(box(at, below));
    s += `<text transform="translate(${(x1 + (x2 - x1) * at).toFixed(1)} ${(y1 + (y2 - y1) * at).toFixed(1)}) rotate(${(angle * 180 / Math.PI).toFixed(1)})" y="${below ? 12.5 : -6}" text-anchor="middle" font-size="${l.size}" font-weight="550" ${halo} style="fill:${l.colour}">${esc(l.text)}</text>`;
  }
  return s;
}

/** The background of a row: panels, a line for each node, thick where it leads, hatched where it
 * has failed, and coloured while links are cut. at gives the place of a moment. */
function lanes(model: Model, l: Layout, from: number, until: number, height: number, at: (t: number) => number): string {
  let s = '';
  for (const p of l.panels) s += `<rect x="${p.x}" width="${p.width}" height="${height}" fill="var(--panel)"/>`;
  s += `<path d="M${l.client} 0V${height}" stroke="var(--faint)" stroke-dasharray="2 4"/>`;
  model.networks.forEach(({t, network}, k) => {
    const next = model.networks[k + 1]?.t ?? Infinity;
    if (network.whole || t > until || next <= from) return;
    const begin = t < from ? 0 : at(t), end = next > until ? height : at(next);
    if (end > begin) s += cuts(model, l, network, model.at(t).live, begin, end);
  });
  for (const h of model.holds) {
    if (h.start <= until && h.end >= from) s += drawHold(l, h, h.start < from ? 0 : at(h.start), h.end > until ? height : at(h.end), h.start === until || h.start >= from && at(Math.min(h.end, until)) - at(h.start) > 60);
  }
  const before = model.at(from - 1), marks = model.marks.filter(m => m.t >= from && m.t <= until);
  for (const node of model.nodes) {
    const x = l.x.get(node)!, width = Math.min(l.cell.get(node)! - 4, 46);
    const spans = (what: 'live' | 'lead', on: boolean, draw: (y0: number, y1: number) => void) => {
      let begin = on ? 0 : undefined;
      for (const m of marks) {
        if (m.node !== node || m.what !== what && !(what === 'lead' && !m.on)) continue;
        const active = what === 'lead' ? m.what === 'lead' && m.on : !m.on;
        if (active) begin ??= at(m.t);
        else if (begin !== undefined) { draw(begin, at(m.t)); begin = undefined; }
      }
      if (begin !== undefined) draw(begin, height);
    };
    spans('live', !before.live.has(node), (a, b) => { if (width > 3) s += `<rect x="${x - width / 2}" y="${a}" width="${width}" height="${Math.max(0, b - a)}" fill="url(#hatch)"/>`; });
    s += `<path d="M${x} 0V${height}" stroke="var(--faint)"/>`;
    spans('lead', before.leads.has(node), (a, b) => { s += `<path d="M${x} ${a}V${b}" stroke="var(--muted)" stroke-width="2"/>`; });
  }
  return s;
}

/** The time in which links are cut: a wall between neighbours, and behind the nodes that it concerns a
 * colour, which is stronger for those that reach no majority. */
function cuts(model: Model, l: Layout, network: Network, live: ReadonlySet<string>, y0: number, y1: number): string {
  let s = '';
  for (const node of model.nodes.filter(n => network.apart(n).length > 0)) {
    const width = Math.min(l.cell.get(node)! - 4, 46);
    if (width > 3) s += `<rect x="${l.x.get(node)! - width / 2}" y="${y0}" width="${width}" height="${y1 - y0}" fill="var(--cut)" opacity="${network.majority(node, live) ? 0.07 : 0.2}"/>`;
  }
  model.nodes.forEach((node, i) => {
    const next = model.nodes[i + 1];
    if (next === undefined || !network.apart(node).includes(next) && !network.apart(next).includes(node)) return;
    const x = (l.x.get(node)! + l.cell.get(node)! / 2 + l.x.get(next)! - l.cell.get(next)! / 2) / 2;
    s += `<path d="M${x} ${y0}V${y1}" stroke="var(--cut)" stroke-width="2" stroke-dasharray="6 4"/>`;
  });
  return s;
}

const cross = (x: number, y: number, colour = 'var(--ink)') => `<path d="M${x - 6} ${y - 6}l12 12m0-12l-12 12" stroke="${colour}" stroke-width="2.4" stroke-linecap="round"/>`;

function plate(x: number, y: number, text: string, size: number): string {
  return `<rect x="${x - 3}" y="${y - size}" width="6" height="${size + 3}" fill="var(--panel)"/><text x="${x}" y="${y}" text-anchor="middle" font-size="${size}" ${halo}>${esc(text)}</text>`;
}

/** The background of several commands in one row. */
export function foldedLanes(model: Model, l: Layout, first: number, last: number, height: number): string {
  const {commands} = model.trace;
  return lanes(model, l, commands[first]!.start, Math.max(...commands.slice(first, last + 1).map(c => c.end)), height, () => height / 2);
}

/** A command that is not open: who was asked, what moved, and what came of it. */
export function closedRow(model: Model, l: Layout, i: number, height: number, finding: Finding | undefined): string {
  const c = model.trace.commands[i]!, mid = height / 2 + (l.small ? 9 : 0), colour = tone(c, finding);
  let s = lanes(model, l, c.start, c.end, height, () => mid);
  if (isFault(c)) {
    for (const node of isFailure(c) || isReturn(c) ? c.nodes ?? [] : []) {
      const x = l.x.get(node);
      if (x !== undefined) s += isReturn(c) ? `<circle cx="${x}" cy="${mid}" r="6" fill="var(--panel)" stroke="var(--ink)" stroke-width="2.2"/>` : cross(x, mid);
    }
    return s;
  }
  // What fails without a command is marked in one of the rows of that time.
  for (const m of model.marks) {
    if (m.what === 'live' && !m.on && model.trace.commands.findIndex(d => !isFault(d) && d.start <= m.t && m.t <= d.end) === i) s += cross(l.x.get(m.node)!, mid + 9, 'var(--A)');
  }
  const events = model.eventsOf(i), request = events.findLast(e => e.kind === 'send' && !e.node && !e.lost && e.message !== 'resolve');
  // A command that waits is sent to other nodes too, so the last request need not be the one that was answered.
  const answered = c.outcome !== undefined && !['unknown', 'unavailable'].includes(c.outcome);
  const asked = (answered ? c.answerer ?? c.node : undefined) ?? request?.to ?? c.node, x1 = asked ? l.x.get(asked) : undefined;
  if (x1 === undefined || isUnsent(c)) return s;
  s += arrow(l.client, mid - 9, x1, mid - 8, colour, 1.6, {keep: [0, 7]});
  const done = c.outcome === 'committed', changes = new Map<string, string[]>();
  if (model.isCross(c)) {
    // If no message shows which node was reached, the arrow ends at the receiver's cluster.
    const to = model.clusterOf(c.to, c), peer = model.peer(i), tried = peer !== undefined || done;
    const x2 = peer ? l.x.get(peer)! : l.panels[to]!.x + 8;
    if (tried) s += arrow(x1, mid - 8, x2, mid + 6, colour, 1.6, {keep: [6, 7], lost: !done, dashed: !done});
    if (tried && done && peer) s += `<circle cx="${x2}" cy="${mid + 6}" r="4" fill="${colour}"/>`;
  }
  s += `<circle cx="${x1}" cy="${mid - 8}" r="4" fill="${colour}"/>`;
  const seen = new Set<number>();
  for (const e of events) {
    if (!done || e.kind !== 'apply' || e.before === e.after || seen.has(e.item ?? 0)) continue;
    seen.add(e.item ?? 0);
    const node = e.node ?? '';
    changes.set(node, [...changes.get(node) ?? [], `${e.before ?? 0} \u2192 ${e.after ?? 0}`]);
  }
  for (const [node, texts] of changes) {
    if ((l.cell.get(node) ?? 0) < 34) continue;
    const receiver = model.isCross(c) && model.home.get(node) === model.clusterOf(c.to, c);
    s += plate(l.x.get(node)!, mid + (receiver ? 21 : 8), (l.small ? texts.slice(0, 1) : texts).join(', '), l.small ? 10 : 11.5);
  }
  if (c.outcome === 'value') s += plate(x1, mid + 8, String(c.value ?? 0), l.small ? 10 : 11.5);
  return s;
}

const phaseColour = (phase: string | undefined): string => phase ? `var(--${phase})` : 'var(--C)';

/** The colour of a message says how final it is. */
function colourOf(e: TraceEvent): string {
  if (errorOf(e)) return 'var(--A)';
  switch (groupOf(e)) {
    case 'client': return 'var(--ink)';
    case 'election': case 'catch-up': return 'var(--view)';
    case 'heartbeat': return 'var(--muted)';
    case 'other': return e.phase ? phaseColour(e.phase) : 'var(--muted)'; // of another implementation
    case '2pc': return e.message === 'TwoPCPrepareReply' && e.text !== 'prepared' && e.text !== 'waiting' ? 'var(--A)' : phaseColour(e.phase || 'P');
  }
  return phaseColour(e.phase);
}

/** Messages between clusters are thick. */
const widthOf = (model: Model, e: TraceEvent): number => {
  const group = groupOf(e);
  if (group === 'client') return 2.2;
  return group === '2pc' || group === 'other' && model.home.get(e.node ?? '') !== model.home.get(e.to ?? '') ? 2.6 : 1.3;
};

const replies = ['ACCEPTED', 'HEARTBEAT-REPLY', 'PROMISE', 'PRE-VOTE-REPLY'];

/** Whether a message answers another one of a leader or candidate. */
export const isReply = (e: TraceEvent): boolean => replies.includes(e.message ?? '') || groupOf(e) === 'other' && !!e.message?.endsWith(' reply');

/** The gRPC status with which a call between nodes has failed, as in "UNIMPLEMENTED: no handler", if this is its reply. */
export const errorOf = (e: TraceEvent): string | undefined =>
  e.kind === 'send' && e.message?.endsWith(' reply') ? /^error (.+)/s.exec(e.text ?? '')?.[1] : undefined;

/** What the client wants of a transfer or a move. */
const asks = (c: Command): string => c.kind === 'move' ? c.text : `move ${c.amount}`;

/** The text of a message: of an answer, what it says. */
function labelOf(e: TraceEvent, c: Command): string {
  if (groupOf(e) === 'client') {
    if (e.node) return words(e.text === 'value' ? String(c.value ?? 0) : e.text ?? '');
    return c.kind === 'read' ? 'read' : e.message === 'submit' ? asks(c) : e.message ?? '';
  }
  const error = errorOf(e);
  if (error) return `${e.message?.replace(/ reply$/, '')} fails: ${error.split(':')[0]}`;
  return e.message?.endsWith('Reply') && e.text ? e.text : e.message ?? '';
}

interface Chip {
  x: number;
  y: number;
  node: string;
  event: TraceEvent;
  changes: TraceEvent[];
}

/** Places the log entries. Entries of one node that would cover each other move apart. */
function chips(l: Layout, events: readonly TraceEvent[], at: (t: number) => number): Chip[] {
  const out: Chip[] = [];
  for (const node of new Set(events.map(e => e.node ?? ''))) {
    const own = events.filter(e => e.node === node && (e.kind === 'log' || e.kind === 'apply')), placed: Chip[] = [];
    for (const e of own) {
      const same = placed.find(p => p.event.index === e.index && (p.event.kind === e.kind || Math.abs(at(p.event.t) - at(e.t)) < 19));
      if (same && e.kind === 'apply') {
        // Applied right after it was written, or an entry that changes two items.
        if (same.event.kind === 'log') same.event = e;
        same.changes.push(e);
        continue;
      }
      if (same) continue;
      placed.push({x: l.x.get(node) ?? 0, y: at(e.t), node, event: e, changes: e.kind === 'apply' ? [e] : []});
    }
    placed.sort((a, b) => a.y - b.y);
    let free = -Infinity;
    for (const p of placed) {
      p.y = Math.max(p.y, free);
      const changed = p.changes.filter(e => e.before !== e.after).length;
      free = p.y + 20 + (changed ? changed * 15 : 0);
    }
    out.push(...placed);
  }
  return out;
}

export interface Detail {
  background: string;
  /** What fades in with the time. */
  ink: string;
  /** What is always readable. */
  text: string;
  height: number;
}

/** An open command. top is where its time begins. */
export function openRow(model: Model, l: Layout, i: number, story: Story, scale: Scale, top: number, height: number, missing: readonly Missing[]): Detail {
  const c = model.trace.commands[i]!, at = (t: number) => top + scale.at(t);
  const end = top + scale.height, labels: Label[] = [];
  let ink = '', text = '', over = '';
  const placed = chips(l, story.events, at);
  for (const p of placed) height = Math.max(height, p.y + 34);
  // Locks are bars on the leader's line.
  for (const e of story.events) {
    if (e.kind !== 'lock') continue;
    const released = story.events.find(u => u.kind === 'unlock' && u.node === e.node && u.item === e.item && u.t >= e.t)?.t
      ?? model.marks.find(m => m.node === e.node && !m.on && m.t > e.t)?.t;
    const x = l.x.get(e.node ?? '') ?? 0, y0 = at(e.t), y1 = released === undefined ? end : at(Math.min(released, story.end)), width = l.small ? 12 : 17;
    ink += `<rect x="${x - width / 2}" y="${y0}" width="${width}" height="${Math.max(4, y1 - y0)}" rx="${width / 2}" fill="var(--held)"/>`;
    const stops = [y0, ...placed.filter(p => p.node === e.node && p.y > y0 && p.y < y1).map(p => p.y), y1];
    let longest = 0, middle = 0;
    stops.forEach((y, k) => { const gap = k ? y - stops[k - 1]! : 0; if (gap > longest) { longest = gap; middle = (y + stops[k - 1]!) / 2 + (k > 1 ? 8 : 0); } });
    if (longest > 96) over += `<text transform="translate(${x + 3.8} ${middle}) rotate(-90)" text-anchor="middle" font-size="10.5" font-weight="600" style="fill:var(--lockink)">${esc(model.itemName(e.item ?? 0))} locked</text>`;
  }
  // Messages. Those that say the same to several nodes share a label, on the longest way.
  const sends = story.events.filter(e => e.kind === 'send');
  const column = (node: string | undefined) => node ? l.x.get(node) ?? l.client : l.client;
  const farthest = new Map<string, {event: TraceEvent; way: number}>();
  for (const e of sends) {
    const other = groupOf(e) === 'other', reply = isReply(e);
    const when = other ? Math.round(at(e.t) / 28) : groupOf(e) === 'log' || reply ? '' : e.t;
    const key = [e.message, errorOf(e), e.index, e.phase, reply ? `to ${e.to}` : `from ${e.node}`, when].join();
    const way = Math.abs(column(e.to) - column(e.node));
    if ((farthest.get(key)?.way ?? -1) < way) farthest.set(key, {event: e, way});
  }
  const labelled = new Set([...farthest.values()].map(f => f.event));
  const near = (node: string | undefined, y: number) => placed.some(p => p.node === node && Math.abs(p.y - y) < 10);
  const layers = ['election', 'catch-up', 'heartbeat', 'log', 'other', '2pc', 'client'];
  for (const group of layers) for (const e of sends.filter(s => groupOf(s) === group)) {
    const x1 = column(e.node), x2 = column(e.to), y1 = at(e.t), y2 = at(Math.min(arrival(e), story.end)), home = model.home.get(e.node ?? ''), peer = model.home.get(e.to ?? '');
    let where = 0.5;
    if (group === 'client') {
      where = Math.abs((l.panels[0]!.x - l.client) / 2 + 4) / (Math.abs(x2 - x1) || 1);
      if (e.node) where = 1 - where;
    } else if (home !== undefined && peer !== undefined && home !== peer) {
      const right = l.panels[Math.max(home, peer)]!; // in the gap before the right one
      where = Math.abs(right.x - 13 - x1) / (Math.abs(x2 - x1) || 1);
    }
    if (labelled.has(e) && (!l.small || group === '2pc' || errorOf(e))) {
      labels.push({line: [x1, y1, x2, y2], text: labelOf(e, c), colour: colourOf(e), size: group === '2pc' ? 11.5 : group === 'client' ? 12 : 10, at: where,
        below: e.message === 'ACCEPTED' || groupOf(e) === 'other' && isReply(e) || group === 'client' && !e.node && e.t > c.start, needed: group === '2pc' || group === 'client' || !!errorOf(e)});
    }
    const unknown = e.arrived === undefined && !e.lost;
    const keep = (node: string | undefined, y: number) => near(node, y) ? 17 : node && placed.length ? (l.small ? 5 : 8) : 3;
    ink += arrow(x1, y1, x2, y2, colourOf(e), widthOf(model, e), {
      lost: e.lost ?? false, dashed: unknown || e.by !== undefined, keep: [keep(e.node, y1), keep(e.to, y2)],
    });
  }
  // Log entries: an outline once on disk, filled once applied.
  for (const p of placed) {
    const e = p.event, applied = e.kind === 'apply', effective = !applied || e.text === 'applied' || e.text === 'prepared';
    const colour = effective ? phaseColour(e.phase) : 'var(--muted)', small = l.cell.get(p.node)! < 50;
    const name = small ? e.phase || String(e.seq ?? '') : `${e.seq ?? ''} ${e.phase ?? ''}`.trim(), width = small ? 15 : 14 + name.length * 6.1;
    ink += `<rect x="${p.x - width / 2}" y="${p.y - 8.5}" width="${width}" height="17" rx="5" fill="${applied ? colour : 'var(--bg)'}" stroke="${colour}" stroke-width="1.4"/>` +
      `<text x="${p.x}" y="${p.y + 3.9}" text-anchor="middle" font-size="11" font-weight="650" style="fill:${applied ? 'var(--bg)' : colour}">${esc(name)}</text>`;
    p.changes.filter(e => e.before !== e.after).forEach((e, k) => {
      if (!small || !l.small) ink += `<text x="${p.x}" y="${p.y + 21.5 + k * 15}" text-anchor="middle" font-size="${l.small ? 10.5 : 12}" font-weight="650" ${halo} style="fill:${colour}">${e.before ?? 0}${l.small ? '\u2192' : ' \u2192 '}${e.after ?? 0}</text>`;
    });
  }
  for (const m of story.marks) {
    const x = l.x.get(m.node) ?? 0, y = at(m.t);
    if (m.what === 'live') ink += m.on ? `<circle cx="${x}" cy="${y}" r="6" fill="var(--panel)" stroke="var(--ink)" stroke-width="2"/>` : cross(x, y, 'var(--A)');
    else if (m.on) ink += `<g transform="translate(${x - (l.small ? 24 : 38)} ${y - 9}) scale(1.4)"><path d="${crown}" fill="var(--lock)" stroke="var(--lockink)" stroke-width=".8"/></g>`;
  }
  const unrecorded = model.recorded.size === 0 && !isFault(c);
  if (unrecorded) ink += driverOnly(model, l, i, at, labels);
  const taken = placed.flatMap(p => {
    const changed = p.changes.filter(e => e.before !== e.after).length;
    return [{x: p.x, y: p.y, width: 20, height: 9}, ...(changed ? [{x: p.x, y: p.y + 10 + 7.5 * changed, width: 30, height: 7.5 * changed}] : [])];
  });
  ink += place(labels, taken) + over;
  missing.forEach((m, k) => { text += absent(l, m, at(c.end) - 26 - 44 * k); });
  let background = lanes(model, l, story.start, story.end, height, at);
  // How long a pause was is written where the least happens: in a cluster that is not involved.
  const used = new Set(isFault(c) ? l.panels.keys() : model.itemsOf(c).map(n => model.clusterOf(n, c)));
  const idle = l.panels.find((p, k) => !used.has(k) && p.width > 90);
  for (const f of scale.folds) {
    background += tear(l, top + f.y);
    text += `<text x="${idle ? idle.x + idle.width / 2 : l.client + 24}" y="${top + f.y - 9}"${idle ? ' text-anchor="middle"' : ''} font-size="11" paint-order="stroke" stroke="var(--panel)" stroke-width="4" style="fill:var(--muted)">${esc(duration(f.length, true))} later</text>`;
  }
  if (model.isCross(c)) text += phases(l, story, c, at, end);
  return {background, ink, text, height};
}

/** What the driver knows by itself: question and answer, and the log afterwards. */
function driverOnly(model: Model, l: Layout, i: number, at: (t: number) => number, labels: Label[]): string {
  const c = model.trace.commands[i]!, x = c.node ? l.x.get(c.node) : undefined, colour = 'var(--ink)';
  let s = '';
  if (x !== undefined) {
    const y0 = at(c.start) + 2, y1 = at(c.end) - 2, answerer = l.x.get(c.answerer ?? '') ?? x;
    const label = (to: number, y: number, text: string) => { if (!l.small) labels.push({line: [l.client, y, to, y], text, colour, size: 12, at: 0.5, below: false, needed: true}); };
    s += arrow(l.client, y0, x, y0, colour, 2.2);
    label(x, y0, c.kind === 'read' ? 'read' : asks(c));
    if (c.outcome !== 'unknown') {
      s += arrow(answerer, y1, l.client, y1, colour, 2.2);
      label(answerer, y1, words(c.outcome === 'value' ? String(c.value) : c.outcome ?? ''));
    }
  }
  const rows = (model.trace.logs ?? []).filter(e => e.command === i + 1), height = at(c.end) - at(c.start);
  rows.forEach((e, k) => {
    const y = at(c.start) + height * (k + 1) / (rows.length + 1);
    for (const node of e.nodes) {
      const x = l.x.get(node);
      if (x === undefined) continue;
      const colour = phaseColour(e.phase), name = l.cell.get(node)! < 50 ? e.phase || String(e.seq) : `${e.seq} ${e.phase ?? ''}`.trim(), width = 14 + name.length * 6.1;
      s += `<rect x="${x - width / 2}" y="${y - 8.5}" width="${width}" height="17" rx="5" fill="${e.applied ? colour : 'var(--bg)'}" stroke="${colour}" stroke-width="1.4"/>` +
        `<text x="${x}" y="${y + 3.9}" text-anchor="middle" font-size="11" font-weight="650" style="fill:${e.applied ? 'var(--bg)' : colour}">${esc(name)}</text>`;
    }
  });
  return s;
}

/** A step that never came: a dashed chip. */
function absent(l: Layout, m: Missing, y: number): string {
  const p = l.panels[m.cluster]!, title = m.phase ? `missing: ${m.phase === 'C' ? 'commit' : 'abort'}` : 'did not happen', width = Math.min(Math.max(150, m.text.length * 6.4 + 20), l.small ? 190 : 260);
  const x = Math.max(l.client + 8, Math.min(p.x + p.width / 2 - width / 2, l.width - width - 4));
  return `<g class="absent"><rect x="${x}" y="${y - 18}" width="${width}" height="38" rx="7" fill="var(--bad)" stroke="var(--A)" stroke-width="1.6" stroke-dasharray="5 4"/>` +
    `<text x="${x + width / 2}" y="${y - 3}" text-anchor="middle" font-size="12" font-weight="650" style="fill:var(--A)">${esc(title)}</text>` +
    `<text x="${x + width / 2}" y="${y + 12}" text-anchor="middle" font-size="11.5">${esc(m.text)}</text></g>`;
}

/** Where a pause is folded, the picture is torn. */
function tear(l: Layout, y: number): string {
  const begin = l.client - (l.small ? 10 : 14);
  let line = `M${begin} ${y}`;
  for (let x = begin, k = 0; x < l.width - 8; x += 6, k++) line += `l6 ${k % 2 ? 5 : -5}`;
  return `<path d="${line}" fill="none" stroke="var(--bg)" stroke-width="7"/><path d="${line}" fill="none" stroke="var(--faint)"/>`;
}

/** The two phases, along the client's line. */
function phases(l: Layout, story: Story, c: Command, at: (t: number) => number, end: number): string {
  const lock = story.events.find(e => e.kind === 'lock' && e.item === c.from);
  const decision = story.events.find(e => (e.kind === 'log' || e.kind === 'send') && (e.phase === 'C' || e.phase === 'A'));
  const release = story.events.findLast(e => e.kind === 'unlock' && (e.item === c.from || e.item === c.to));
  const answered = at(c.end); // the name stands beside the arrow to the client
  const bar = (from: number, to: number, colour: string, name: string, short: string) => {
    if (to - from < 30) return '';
    const [top, bottom] = answered < from || answered > to ? [from, to] : to - answered > answered - 40 - from ? [answered, to] : [from, answered - 40];
    const room = bottom - top - 8;
    return `<path d="M${l.client} ${from + 3}V${to - 3}" stroke="${colour}" stroke-width="3" stroke-linecap="round"/>` + (room < 46 ? '' :
      `<text transform="translate(${l.client + (l.small ? 11 : 15)} ${(top + bottom) / 2}) rotate(-90)" text-anchor="middle" font-size="12" font-weight="600" paint-order="stroke" stroke="var(--bg)" stroke-width="3" style="fill:${colour}">${room < 112 ? short : name}</text>`);
  };
  if (!lock) return '';
  const last = release ? at(release.t) : end, turn = decision ? at(decision.t) : last;
  const abort = decision?.phase === 'A';
  return bar(at(lock.t), turn, 'var(--P)', 'Phase 1: prepare', 'prepare') +
    (decision ? bar(turn, last, abort ? 'var(--A)' : 'var(--C)', abort ? 'Phase 2: abort' : 'Phase 2: commit', abort ? 'abort' : 'commit') : '');
}

/** The moment that is shown: a line, and the messages that are on their way. */
export function hand(l: Layout, story: Story, scale: Scale, top: number, t: number): string {
  const y = top + scale.at(t), begin = l.small ? 0 : l.gutter;
  let s = `<path d="M${begin} ${y}H${l.width}" stroke="var(--ink)"/><circle cx="${begin + 4}" cy="${y}" r="4.5" fill="var(--ink)"/>`;
  for (const e of story.events) {
    const until = arrival(e);
    if (e.kind !== 'send' || e.t > t || until <= t) continue;
    const y0 = top + scale.at(e.t), part = (y - y0) / (top + scale.at(until) - y0 || 1);
    const x1 = e.node ? l.x.get(e.node)! : l.client, x2 = e.to ? l.x.get(e.to)! : l.client;
    s += `<circle cx="${x1 + (x2 - x1) * part}" cy="${y}" r="${groupOf(e) === '2pc' ? 6 : 4.5}" fill="${colourOf(e)}" stroke="var(--bg)" stroke-width="2"/>`;
  }
  return s;
}

/** A band over the nodes of a hold, from y0 to y1. */
function drawHold(l: Layout, h: Hold, y0: number, y1: number, labelled: boolean): string {
  const xs = [...h.from, ...h.to].map(n => l.x.get(n) ?? 0), margin = h.to.size ? 0 : 14;
  const left = Math.min(...xs) - margin, right = Math.max(...xs) + margin;
  const band = `<rect class="hold" x="${left}" y="${y0}" width="${right - left}" height="${Math.max(0, y1 - y0)}" fill="var(--cut)" opacity="${margin ? 0.3 : 0.12}"/>`;
  if (!labelled || l.small) return band;
  return `${band}<text x="${(left + right) / 2}" y="${y0 + 12}" text-anchor="middle" font-size="11" font-weight="600" style="fill:var(--cut)">${esc(holdText(h))}</text>`;
}
