// What an item should have had after each command, and what it had.
import type {Set as SetInfo} from './types.gen';
import type {Finding} from './findings';
import type {Model} from './model';
import {esc} from './text';

interface Point {
  line: number;
  wanted: number;
  found: number | undefined;
}

interface Series {
  item: number;
  node: string;
  start: number;
  points: Point[];
  end: number | undefined; // as the node reported it
}

/** The item whose balance is wrong and that explains the set best: the one that the evidence names. */
export function wrongItem(set: SetInfo, model: Model): {item: number; node: string | undefined} | undefined {
  const checks = (set.checks ?? []).filter(c => c.verdict === 'fail' && c.check === 'balance');
  const first = checks.find(c => c.target.includes('@')) ?? checks[0];
  const named = (target: string) => Object.keys(model.trace.initial).map(Number).find(i => [String(i), model.itemName(i)].includes(target.split('@')[0]!));
  const cause = set.causes?.[0], told = Number(/\bitem (\d+)/.exec(cause?.evidence ?? '')?.[1]);
  const item = model.trace.initial[told] !== undefined ? told : set.causes?.flatMap(c => c.items ?? [])[0] ?? named(first?.target ?? '');
  if (item === undefined || model.trace.initial[item] === undefined) return undefined;
  const own = checks.find(c => named(c.target) === item);
  const members = model.trace.clusters[model.clusterOf(item)]?.nodes ?? [], words = cause?.evidence?.split(/[^\w-]+/) ?? [];
  return {item, node: words.find(w => members.includes(w)) ?? own?.nodes?.[0] ?? cause?.nodes?.[0]};
}

export function series(model: Model, findings: ReadonlyMap<number, Finding>, item: number, node: string | undefined): Series | undefined {
  const cluster = model.clusterOf(item), members = model.trace.clusters[cluster]?.nodes ?? [];
  const at = node && members.includes(node) ? node : members.find(n => model.trace.leaders?.includes(n)) ?? members[0];
  if (at === undefined) return undefined;
  const start = model.trace.initial[item] ?? 0, end = model.trace.final?.[at]?.[item];
  // What the transfers add up to, as they should have been answered. A node that has failed catches up when it is back.
  let right = start, wanted = start, points: Point[] = [];
  model.trace.commands.forEach((c, i) => {
    const back = c.kind === 'recover' && c.nodes?.includes(at);
    if (!back && (c.kind !== 'transfer' || c.from !== item && c.to !== item)) return;
    const change = back ? 0 : (c.to === item ? 1 : -1) * (c.amount ?? 0);
    if ((findings.get(c.line)?.wanted ?? c.outcome) === 'committed') right += change;
    if (model.at(c.end).live.has(at)) wanted = right;
    // A node that records no events has reported only its balance at the end.
    points.push({line: c.line, wanted, found: model.recorded.has(at) ? model.balance(at, item, model.story(i).end) : undefined});
  });
  const last = points.at(-1);
  if (!last || !model.recorded.has(at) && (end === undefined || end === last.wanted)) return undefined;
  points = points.filter((p, k) => findings.get(p.line)?.cause || p.wanted !== (points[k - 1]?.wanted ?? start) || p.found !== undefined && p.found !== (points[k - 1]?.found ?? start));
  const differs = points.some(p => p.found !== undefined && p.found !== p.wanted) || end !== undefined && end !== last.wanted;
  return differs ? {item, node: at, start, points, end} : undefined;
}

/** Draws the wanted balance beside the one that was found. */
export function chart(model: Model, s: Series): string {
  // Only the last commands fit.
  const most = 9, points = s.points.slice(-most), before = s.points.at(-most - 1);
  const start = {wanted: before?.wanted ?? s.start, found: before ? before.found : s.start};
  const values = [start.wanted, start.found, s.end, ...points.flatMap(p => [p.wanted, p.found])].filter((v): v is number => v !== undefined);
  const low = Math.min(0, ...values), high = Math.max(low + 1, ...values);
  // The margins have room for the longest number.
  const digits = Math.max(String(low).length, String(high).length), left = 20 + 8 * digits, right = 76 + 8 * digits;
  const plot = 332, width = left + plot + right, height = 196, top = 16, bottom = 40, step = plot / (points.length + 1);
  const x = (k: number) => left + step * k, y = (v: number) => top + (height - top - bottom) * (high - v) / (high - low);
  const path = (value: (p: Point) => number | undefined, first: number | undefined) => {
    let d = '', last = first;
    if (last !== undefined) d = `M${x(0)} ${y(last)}`;
    points.forEach((p, k) => {
      const v = value(p);
      if (v === undefined) return;
      d += `${d ? 'H' : `M${x(k + 1)} ${y(v)}H`}${x(k + 1)}V${y(v)}`;
      last = v;
    });
    return d && last !== undefined ? `${d}H${x(points.length + 1)}` : '';
  };
  const known = points.some(p => p.found !== undefined), wanted = points.at(-1)?.wanted ?? s.start;
  const ticks = [...new Set([low, Math.round((low + high) / 2), high])];
  const lines = points.map((p, k) => `<text x="${x(k + 1)}" y="${height - bottom + 17}" text-anchor="middle">${points.length > 5 ? '' : 'line '}${p.line}</text>`).join('');
  const end = x(points.length + 1) + 6, apart = s.end !== undefined && Math.abs(y(wanted) - y(s.end)) < 14 ? (wanted > s.end ? -7 : 7) : 0;
  const name = esc(model.itemName(s.item));
  return `<figure><figcaption>Balance of ${name} on ${esc(s.node)}</figcaption>
<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="Balance of ${name}: expected ${wanted}, found ${s.end ?? 'not reported'}">
${ticks.map(v => `<path d="M${left} ${y(v)}H${x(points.length + 1)}" stroke="var(--hair)"/><text x="${left - 8}" y="${y(v) + 4}" text-anchor="end">${v}</text>`).join('')}
<text x="${x(0)}" y="${height - bottom + 17}" text-anchor="middle">start</text>${lines}
<path d="${path(p => p.wanted, start.wanted)}" fill="none" stroke="var(--muted)" stroke-width="2" stroke-dasharray="5 4"/>
${known ? `<path d="${path(p => p.found, start.found)}" fill="none" stroke="var(--A)" stroke-width="2.6"/>` : s.end === undefined ? '' : `<circle cx="${x(points.length + 1)}" cy="${y(s.end)}" r="4.5" fill="var(--A)"/>`}
<text x="${end}" y="${y(wanted) + 4 + apart}">expected ${wanted}</text>
${s.end === undefined ? '' : `<text x="${end}" y="${y(s.end) + 4 - apart}" style="fill:var(--A);font-weight:650">found ${s.end}</text>`}
</svg></figure>`;
}

