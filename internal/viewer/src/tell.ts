// One command in sentences, each with its moment.
import {holdText, isStep} from './holds';
import type {Command, Event as TraceEvent} from './types.gen';
import type {Missing} from './findings';
import {errorOf, isReply} from './draw';
import {arrival, groupOf, isFault, type Model, type Story} from './model';
import {duration, list, words, isUnsent} from './text';

export interface Sentence {
  t: number;
  text: string;
  /** The answer to the client, or its absence. */
  last?: boolean;
}

/** gone: steps that the protocol demands and that never came. wrong: the command shows a mistake, so
 * what usually follows from its outcome may not be true. */
export function tell(model: Model, i: number, story: Story, gone: readonly Missing[] = [], wrong = false): Sentence[] {
  const c = model.trace.commands[i]!;
  const out: Sentence[] = [];
  const say = (t: number, text: string) => { out.push({t, text}); };
  const cluster = (n: number) => model.trace.clusters[n]?.id ?? 'its cluster';
  const home = (node: string | undefined) => model.home.get(node ?? '') ?? -1;
  const moves = c.kind === 'move', from = model.clusterOf(moves ? c.item : c.from, c);
  const to = moves ? model.trace.clusters.findIndex(k => k.id === c.cluster) : model.clusterOf(c.to, c);
  const network = model.network(c.end);
  if (c.kind === 'reshard') return [{t: c.end, last: true, text: c.message ?? ''}];
  if (isUnsent(c)) return [{t: c.end, last: true, text: `The request is ${c.message}.`}];
  const step = (d: Command) => { say(d.end, `${(d.message ?? '').replace(/^(?=[a-z]+ )./, first => first.toUpperCase())}.`); };
  story.steps.filter(d => d.kind !== 'kill' && d.kind !== 'restart').forEach(step);
  const held = model.holds.filter(h => !isFault(c) && h.start < c.start && h.end > c.start);
  if (held.length) say(c.start, `From the start: ${held.map(holdText).join('; ')}.`);
  if (isStep(c)) {
    step(c);
  } else if (isFault(c)) {
    const nodes = c.nodes ?? [], changed = network !== model.network(c.end - 1);
    if (c.kind === 'heal' && changed && network.whole) say(c.end, 'All links work again.');
    else if (c.kind === 'partition' || c.kind === 'heal') say(c.end, changed ? network.text : 'Nothing changes.');
    else if (nodes.length === 0) say(c.end, 'Nothing changes.');
    else if (changed && c.kind !== 'recover') say(c.end, `${network.text} Clients still reach ${nodes.length > 1 ? 'them' : 'it'}.`);
    else if (c.kind === 'recover') say(c.end, `${list(nodes)} ${nodes.length > 1 ? 'are' : 'is'} back.`);
    else say(c.end, `${list(nodes)} ${nodes.length > 1 ? 'fail' : 'fails'}.`);
  } else if (!story.events.some(e => e.kind === 'send' && e.node === undefined)) {
    say(c.start, request(model, c, c.node, 0));
  }
  if (!isFault(c) && !network.whole) say(c.start, network.text);
  if (story.start < c.start) say(story.start, 'No leader was elected before the set. These are messages from that time.');
  const once = new Set<string>();
  const first = (key: string) => !once.has(key) && !!once.add(key);
  const leader = new Map<number, string>(); // by cluster: the node that applied first, which leads
  for (const e of story.events) if (e.kind === 'apply' && !leader.has(home(e.node))) leader.set(home(e.node), e.node ?? '');
  const goes = (e: TraceEvent) => `${model.itemName(e.item ?? 0)} goes ${e.before ?? 0}\u00a0\u2192\u00a0${e.after ?? 0}`;
  // Of other implementations, only names of messages are known.
  const other = (e: TraceEvent) => {
    const node = e.node ?? '', there = cluster(home(e.to)), inside = home(e.node) === home(e.to);
    const error = errorOf(e);
    if (error) {
      if (first(`${e.message}${node}${error}`)) say(e.t, `${node} answers the ${e.message?.replace(/ reply$/, '')} of ${e.to} with the error ${error}`);
    } else if (isReply(e)) {
      if (!inside && first(`${e.message}${home(e.node)}`)) say(e.t, e.text ? `${node} answers ${e.to}: ${e.text}.` : `${node} answers ${e.to}.`);
    } else if (e.lost) {
      say(e.t, `${node} sends ${e.message} to ${e.to}, which does not arrive.`);
    } else if (first(`${e.message}${node}${inside}`)) {
      say(e.t, inside ? `${node} sends ${e.message} to its cluster.` : `${node} sends ${e.message} to ${e.to}, of ${there}.`);
    }
  };
  let tries = 0;
  for (const e of [...story.events].sort((a, b) => a.t - b.t || order(a) - order(b))) {
    const node = e.node ?? 'the client', group = groupOf(e);
    const onlyNamed = group === 'other' || group === '2pc' && model.trace.linked;
    if (e.kind === 'send' && group === 'client') {
      if (!e.node) {
        if (e.message === 'resolve') say(e.t, `The client asks ${e.to} for the final outcome.`);
        else say(e.t, request(model, c, e.to, tries++));
      } else if (e.text === 'not_leader') {
        say(e.t, `${node} does not lead.`);
      } else if (e.arrived === undefined && e.text !== c.outcome) {
        say(e.t, `${node} answers: ${words(e.text ?? '')}.`);
      }
    } else if (e.kind === 'send' && onlyNamed) {
      other(e);
    } else if (e.kind === 'send' && group === '2pc') {
      if (e.lost) say(e.t, `${node} sends ${e.message} to ${e.to}, which does not answer.`);
      else if (e.message === 'TwoPCPrepareReply' && e.text === 'prepared') {
        if (first('vote')) say(arrival(e), `${cluster(home(e.node))} is prepared.`);
      } else if (e.message === 'TwoPCPrepareReply' && e.text !== 'waiting') say(arrival(e), `${cluster(home(e.node))} cannot prepare: ${e.text}.`);
      else if (e.message === 'TwoPCPrepareReply' && first('waiting')) say(arrival(e), `${cluster(home(e.node))} waits for the lock on ${model.itemName(c.to ?? c.item ?? 0)}.`);
      else if (e.message === 'TwoPCInquiry' && first('inquiry')) say(e.t, `${node} has received no decision, and asks for it.`);
    } else if (e.kind === 'lock') {
      const item = model.itemName(e.item ?? 0);
      if (!first(`lock${e.item}${moves ? home(e.node) : ''}`)) say(e.t, `${node} takes over the lock on ${item}.`);
      else if (moves ? home(e.node) === from : e.item === c.from) say(e.t, `${node} locks ${item}, asks ${cluster(to)} to prepare, and proposes P to its own cluster.`);
      else say(e.t, `${node} locks ${item} and proposes P to its cluster.`);
    } else if (e.kind === 'apply' && leader.get(home(e.node)) === e.node) {
      const own = home(e.node) === from;
      if (!e.phase) {
        if (first(`applied${e.index}`)) say(e.t, e.text === 'applied' ? `A majority has the entry: ${model.itemName(c.from ?? 0)} pays ${c.amount}, ${model.itemName(c.to ?? 0)} receives it.`
          : `A majority has the entry, but ${model.itemName(c.from ?? 0)} has only ${e.after ?? 0}.`);
      } else if (e.phase === 'P') {
        if (moves) say(e.t, `${cluster(home(e.node))} has a majority for P: ${model.itemName(c.item ?? 0)} ${own ? 'leaves' : 'arrives'}, which an abort can undo.`);
        else say(e.t, e.text === 'prepared' ? `${cluster(home(e.node))} has a majority for P: ${goes(e)}, which an abort can undo.` : `${cluster(home(e.node))} has a majority for P, but ${model.itemName(e.item ?? 0)} has only ${e.after ?? 0}.`);
      } else if (e.phase === 'C') {
        say(e.t, own ? `C has a majority in ${cluster(from)}. The ${moves ? 'move' : 'transfer'} is committed, whatever fails from now on.` : `${cluster(home(e.node))} has logged C too.`);
      } else {
        say(e.t, `A undoes it: ${goes(e)}.`);
      }
    } else if (e.kind === 'unlock') {
      say(e.t, `${node} unlocks ${model.itemName(e.item ?? 0)}.`);
    } else if (e.kind === 'send' && group === 'heartbeat' && e.message === 'HEARTBEAT' && first('round')) {
      say(e.t, `${node} makes sure that it still leads.`);
    }
  }
  for (const r of story.repeated) say(r.t, `${r.event.node ?? 'The client'} sends the message "${r.event.message}" ${r.times} times in all.`);
  for (const m of story.marks) {
    if (m.what === 'lead') {
      say(m.t, m.on ? `${m.node} leads ${cluster(home(m.node))} now.` : `${m.node} no longer leads.`);
    } else if (!isFault(c)) {
      say(m.t, m.text ? `The process of ${m.node} ends by itself: ${m.text}.` : `${m.node} ${m.on ? 'is back' : 'fails'}.`);
    }
  }
  if (!isFault(c)) out.push({t: c.end, last: true, text: ending(model, c, gone, wrong)});
  return join(out.sort((a, b) => a.t - b.t || Number(a.last ?? false) - Number(b.last ?? false)));
}

function request(model: Model, c: Command, node: string | undefined, tries: number): string {
  if (tries > 0) return `The client tries ${node}.`;
  const whom = node ? node : 'the bank', within = / within (\S+)/.exec(c.text)?.[1];
  const deadline = within ? `, with a deadline of ${within.replace(/(?<=\d)(?=[a-zµ]+$)/, ' ')}` : '';
  if (c.kind === 'read') return `The client asks ${whom} for the balance of ${model.itemName(c.item ?? 0)}${deadline}.`;
  if (c.kind === 'move') return `The client asks ${whom} to move item ${model.itemName(c.item ?? 0)} to ${c.cluster}.`;
  return `The client asks ${whom} to move ${c.amount} from ${model.itemName(c.from ?? 0)} to ${model.itemName(c.to ?? 0)}${deadline}.`;
}

function ending(model: Model, c: Command, gone: readonly Missing[], wrong: boolean): string {
  if (gone.length > 0) return `The client receives: ${words(c.outcome ?? '')}. But a step is missing: ${gone.map(m => m.text).join(', ')}.`;
  if (c.outcome === 'value') return `The client receives: ${c.value ?? 0}.`;
  if (c.outcome === 'unavailable') {
    const {nodes} = model.trace.clusters[model.clusterOf(c.kind === 'transfer' ? c.from : c.item, c)] ?? {nodes: []}, {live} = model.at(c.end);
    if (model.holds.some(h => h.start < c.end && h.end > c.start)) return 'The client receives: unavailable.';
    const able = nodes.filter(n => live.has(n) && model.network(c.end).majority(n, live));
    return able.length ? `The client receives: unavailable, although ${list(able)} ${able.length > 1 ? 'are' : 'is'} live.` : 'The client receives: unavailable. The cluster has no majority.';
  }
  if (c.outcome === 'unknown' && !wrong) return `The client gives up after ${duration(c.end - c.start)}. It may have taken effect or not.`;
  return `The client receives: ${words(c.outcome ?? 'nothing')}${c.answerer ? `, from ${c.answerer}` : ''}.`;
}

const order = (e: TraceEvent): number => ['lead', 'lock', 'send', 'log', 'apply', 'unlock'].indexOf(e.kind);

/** What happens at almost the same moment is one paragraph. */
function join(all: readonly Sentence[]): Sentence[] {
  const out: Sentence[] = [];
  for (const s of all) {
    const before = out.at(-1);
    if (before && s.t - before.t < 60 && !s.last) before.text += ' ' + s.text;
    else out.push({...s});
  }
  return out;
}
