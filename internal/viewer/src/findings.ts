// What the checks say about the commands of a set.
import type {Set as SetInfo} from './types.gen';
import {type Model} from './model';

export interface Finding {
  /** The mistake itself, or something that follows from it. */
  cause: boolean;
  /** The outcome or value that was wanted, if that is known. */
  wanted?: string;
}

/** The lines that explain what failed: those of the statement and of the causes, or else the first of the first check. */
export function blamedLines(set: SetInfo): number[] {
  const lines = [...new Set([...set.marked ?? [], ...(set.causes ?? []).flatMap(c => c.line ?? [])])];
  if (lines.length > 0 || set.verdict !== 'fail') return lines;
  return (set.checks ?? []).find(c => c.verdict === 'fail' && c.lines?.length)?.lines?.slice(0, 1) ?? [];
}

/** Finds out which lines are wrong. */
export function findings(set: SetInfo): Map<number, Finding> {
  const found = new Map<number, Finding>();
  const failed = (set.checks ?? []).filter(c => c.verdict === 'fail');
  for (const c of failed) {
    const line = /^line:(\d+)$/.exec(c.target)?.[1];
    if (line) found.set(Number(line), {cause: false, wanted: c.expected});
  }
  for (const line of blamedLines(set)) found.set(line, {...found.get(line), cause: true});
  return found;
}

/** A step that the protocol demands and that never came. */
export interface Missing {
  cluster: number;
  phase: string; // '' inside a cluster
  text: string;
}

/** What is missing when a transfer shows a known mistake: at the sender, the receiver or both. */
const steps: Record<string, readonly ('from' | 'to')[]> = {
  'not-paid-back': ['from'], 'credited-although-failed': ['to'], 'not-credited': ['to'], 'not-debited': ['from'], 'acknowledged-and-lost': ['from', 'to'],
};

/** wanted is the proper answer to the command, if that is known. If it got another one, this is the
 * mistake, and not what was done. */
export function missing(model: Model, i: number, set: SetInfo, wanted?: string): Missing[] {
  const c = model.trace.commands[i]!, committed = c.outcome === 'committed';
  if (wanted && !wanted.split(' or ').includes(c.outcome ?? '')) return [];
  if (set.verdict !== 'fail' || c.kind !== 'transfer' || !committed && c.outcome !== 'aborted') return [];
  const phase = model.isCross(c) ? committed ? 'C' : 'A' : '', ends = {from: model.clusterOf(c.from, c), to: model.clusterOf(c.to, c)};
  const step = (end: 'from' | 'to'): Missing => {
    const item = model.itemName(c[end] ?? 0), pays = end === 'from';
    const text = committed ? `${item} ${pays ? 'pays' : 'gets'} ${c.amount}` : pays ? `${item} gets ${c.amount} back` : `${item} returns ${c.amount}`;
    return {cluster: ends[end], phase, text};
  };
  const causes = (set.causes ?? []).filter(k => k.line === c.line);
  const named = [...causes.flatMap(k => steps[k.name ?? ''] ?? []).map(step), ...causes.filter(k => k.name === 'lock-not-released').flatMap(k => k.items?.slice(0, 1) ?? [])
    .map(item => ({cluster: model.clusterOf(item), phase: '', text: `unlocking ${model.itemName(item)}`}))].filter(m => m.cluster >= 0);
  if (named.length > 0) return named;
  // Else the logs show it: prepared, and never decided.
  const seen = phasesOf(model, i), {live} = model.at(model.trace.end);
  return (['from', 'to'] as const).filter(end => {
    const nodes = model.trace.clusters[ends[end]]?.nodes ?? [], phases = seen.get(ends[end]);
    const able = nodes.filter(n => live.has(n)).length * 2 > nodes.length; // without a majority it cannot finish yet
    return phase && able && phases?.has('P') && !phases.has('C') && !phases.has('A');
  }).map(step);
}

/** The phases that the log of each cluster has of a command, as far as logs are known. */
export function phasesOf(model: Model, i: number): Map<number, Set<string>> {
  const seen = new Map<number, Set<string>>();
  const add = (node: string | undefined, phase: string | undefined) => {
    const cluster = model.home.get(node ?? '');
    if (cluster !== undefined) seen.set(cluster, (seen.get(cluster) ?? new Set()).add(phase ?? ''));
  };
  for (const e of model.eventsOf(i)) if (e.kind === 'log' || e.kind === 'apply') add(e.node, e.phase);
  for (const l of model.trace.logs ?? []) if (l.command === i + 1) for (const node of l.nodes) add(node, l.phase);
  return seen;
}
