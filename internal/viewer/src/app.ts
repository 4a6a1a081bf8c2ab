// The page: which set, which command, which moment.
import type {Set as SetInfo, Trace} from './types.gen';
import {closedRow, crownIcon, foldedLanes, hand, openRow, tone} from './draw';
import {blamedLines, findings, missing, type Finding, type Missing} from './findings';
import {keepingFocus} from './focus';
import {between, fold, type Fold} from './fold';
import {layout, narrow, type Layout} from './layout';
import {isStep} from './holds';
import {headingOf, isFault, isWarmUp, Model, type Story} from './model';
import {balances, panel, verdict} from './panel';
import {Scale} from './scale';
import {tell, type Sentence} from './tell';
import {count, duration, esc, said, words, isUnsent} from './text';

const icons = {
  play: '<svg viewBox="0 0 16 16" aria-hidden="true"><path d="M4.5 2.6v10.8a.6.6 0 0 0 .9.5l8.6-5.4a.6.6 0 0 0 0-1L5.4 2.1a.6.6 0 0 0-.9.5z"/></svg>',
  pause: '<svg viewBox="0 0 16 16" aria-hidden="true"><rect x="3.5" y="2.5" width="3.3" height="11" rx="1"/><rect x="9.2" y="2.5" width="3.3" height="11" rx="1"/></svg>',
  back: '<svg viewBox="0 0 16 16" aria-hidden="true"><path d="M10.5 3l-5 5 5 5" fill="none" stroke="currentColor" stroke-width="1.8" stroke-linecap="round" stroke-linejoin="round"/></svg>',
  unfold: '<svg viewBox="0 0 16 16"><path d="M3 6l5 5 5-5" fill="none" stroke="currentColor" stroke-width="1.8" stroke-linecap="round" stroke-linejoin="round"/></svg>',
  next: '<svg viewBox="0 0 16 16" aria-hidden="true"><path d="M5.5 3l5 5-5 5" fill="none" stroke="currentColor" stroke-width="1.8" stroke-linecap="round" stroke-linejoin="round"/></svg>',
};

const key = (colour: string, text: string, dashed = false) => `<span><svg viewBox="0 0 22 10" aria-hidden="true"><path d="M0 5h15" stroke="${colour}" stroke-width="2"${dashed ? ' stroke-dasharray="4 3"' : ''}/><path d="M22 5l-8-4v8z" fill="${colour}"/></svg>${text}</span>`;
const chip = (full: boolean, text: string) => `<span><svg class="chip" viewBox="0 0 30 17" aria-hidden="true"><rect x="1" y="1" width="28" height="15" rx="5" stroke="var(--muted)" stroke-width="1.4" fill="${full ? 'var(--muted)' : 'none'}"/><text x="15" y="12.5" text-anchor="middle" font-size="10.5" font-weight="650" style="fill:${full ? 'var(--bg)' : 'var(--muted)'}">2 P</text></svg>${text}</span>`;

const holdKey = '<span><svg class="chip" viewBox="0 0 30 17" aria-hidden="true"><rect x="3" width="24" height="17" fill="var(--cut)" opacity=".2"/></svg>held or frozen</span>';
const cutKey = '<span><svg class="chip" viewBox="0 0 30 17" aria-hidden="true"><rect x="3" width="24" height="17" fill="var(--cut)" opacity=".2"/><path d="M27 0V17" stroke="var(--cut)" stroke-width="2" stroke-dasharray="6 4"/></svg>links cut</span>';

/** The open command. */
interface Opened {
  index: number;
  set: string;
  line: number;
  text: string;
  story: Story;
  scale: Scale;
  sentences: Sentence[];
  missing: Missing[];
  tops: number[]; // of the sentences
  begin: number; // where its time begins in the row
  height: number;
}

const rowHeight = (small: boolean): number => small ? 56 : 48, foldHeight = 32;

/** Where sets and traces come from. */
export interface Source {
  sets: SetInfo[];
  /** May know more about the set afterwards, and then replaces it in sets. */
  trace(set: number): Promise<Trace | undefined>;
}

/** What is shown. line and t are those of the open command; t is in microseconds since its start. */
export interface Place {
  set: string;
  line?: number | undefined;
  t?: number | undefined;
}

/** What a page with more than the viewer adds. */
export interface Options {
  /** Nodes are buttons: press is called with the time in the set. press.label says what it does. */
  press?: {label(node: string, live: boolean, t: number): string; do(node: string, live: boolean, t: number): void; hint: string};
  /** The page has its own list of sets, verdicts and causes, so only the diagram is shown. */
  diagramOnly?: boolean;
  /** Something else is shown. By default the address leads back to it. */
  moved?(place: Place): void;
}

export class App {
  private readonly el: Record<string, HTMLElement> = {};
  private model: Model | undefined;
  private set = -1;
  private found = new Map<number, Finding>();
  private opened: Opened | undefined;
  private time = 0;
  private width = 0; // for which the rows are drawn
  private l!: Layout;
  private folds: Fold[] = [];
  private tops: number[] = []; // of the rows
  private total = 0;
  private drawn = new Map<number, HTMLElement>();
  private all = false; // draw all rows, for printing
  private playing = 0;

  constructor(private readonly root: HTMLElement, private source: Source, private readonly options: Options = {}) {}

  /** Makes the elements. Then load or show fills them. */
  build(): this {
    this.root.innerHTML = `<nav aria-label="Sets"></nav><div data-el="verdict" class="verdict"></div><div data-el="panel"></div>
<div data-el="picture" class="picture"><svg width="0" height="0" aria-hidden="true" class="defs"><defs><pattern id="hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M0 0V7" stroke="var(--faint)" stroke-width="2.2"/></pattern></defs></svg>
<p class="hint">Click a command to see what happened.</p><div data-el="head" class="head"></div><div data-el="rows" class="rows" role="list" aria-label="Commands"></div>
<div data-el="controls" class="controls"><p data-el="now" aria-live="polite"></p><div class="bar">
<button type="button" data-do="play" aria-label="Play">${icons.play}</button><button type="button" data-do="back" aria-label="One step back">${icons.back}</button><button type="button" data-do="next" aria-label="One step on">${icons.next}</button>
<span class="track"><input type="range" min="0" max="1000" step="1" aria-label="Moment"><span data-el="ticks" class="ticks"></span></span><output data-el="clock"></output></div></div></div><div data-el="balances" class="balances"></div><details data-el="messages" class="messages"><summary></summary><ol></ol></details><p data-el="note" class="note"></p>`;
    for (const e of this.root.querySelectorAll<HTMLElement>('[data-el]')) this.el[e.dataset['el']!] = e;
    this.root.classList.toggle('diagram-only', !!this.options.diagramOnly);
    this.listen();
    return this;
  }

  /** Shows another source. */
  async load(source: Source, place: Place): Promise<void> {
    this.source = source;
    this.tabs();
    await this.show(Math.max(0, source.sets.findIndex(s => s.number === place.set)), place.line, place.t);
  }

  /** Sets have got a verdict. */
  judged(): void { this.tabs(); }

  private tabs(): void {
    const nav = this.root.querySelector('nav')!, sets = this.source.sets;
    nav.hidden = sets.length < 2;
    // Verdicts arrive at any time. A button that was replaced then would lose the focus, or a click that has begun.
    if (nav.querySelectorAll('button').length !== sets.length) {
      nav.innerHTML = '<span aria-hidden="true">Sets</span>' + sets.map((_, i) => `<button type="button" data-set="${i}"></button>`).join('');
    }
    nav.querySelectorAll('button').forEach((button, i) => {
      const set = sets[i]!;
      button.className = set.verdict;
      button.setAttribute('aria-label', [set.name, set.verdict].filter(Boolean).join(': '));
      if (button.textContent !== set.number) button.textContent = set.number;
    });
    this.current();
  }

  private current(): void {
    for (const b of this.root.querySelectorAll<HTMLElement>('nav button')) {
      if (b.dataset['set'] !== String(this.set)) { b.removeAttribute('aria-current'); continue; }
      b.setAttribute('aria-current', 'true');
      const nav = b.parentElement!; // there can be more sets than it shows
      if (b.offsetTop < nav.scrollTop || b.offsetTop + b.offsetHeight > nav.scrollTop + nav.clientHeight) nav.scrollTop = b.offsetTop - 2;
    }
  }

  /** Shows a set, and opens the command on a line; else the one at fault. */
  async show(i: number, line?: number, t?: number): Promise<void> {
    let set = this.source.sets[i];
    if (!set) return;
    this.stop();
    this.set = i;
    this.current();
    let problem = '';
    const source = this.source, data = set.traced ? await source.trace(i).catch((e: unknown) => { problem = `This browser cannot draw the set: ${String(e)}`; return undefined; }) : undefined;
    if (this.set !== i || this.source !== source) return; // something else was chosen meanwhile
    set = source.sets[i]!;
    const before = this.model;
    this.model = data && new Model(data);
    this.found = findings(set);
    if (!this.options.diagramOnly) {
      this.el['verdict']!.innerHTML = verdict(set, this.model?.trace.title);
      this.el['panel']!.innerHTML = panel(set, this.model, this.found);
      this.el['balances']!.innerHTML = balances(set, this.model, this.found);
    }
    this.el['picture']!.hidden = !this.model?.trace.commands.length;
    this.note(set, problem);
    const commands = this.model?.trace.commands ?? [];
    const blamed = set.marked?.[0] ?? [...this.found].find(([, f]) => f.cause)?.[0], wanted = line ?? blamed;
    const index = wanted === undefined && commands.length > 1 ? -1 : Math.max(0, this.indexOf(wanted));
    const texts = (m: Model | undefined) => m?.trace.commands.map(c => c.text).join('\n');
    if (blamed === undefined) this.folds = between(commands.length, new Set(commands.flatMap((c, k) => isWarmUp(c) ? [] : [k])));
    else if (this.options.diagramOnly) this.folds = this.allBut([index, ...blamedLines(set).map(n => this.indexOf(n))]);
    else if (texts(before) !== texts(this.model)) this.folds = this.folded(index, set);
    this.open(index, t);
    this.root.dataset['ready'] = set.number;
  }

  /** The position of the command on a line of the test set, or -1. */
  private indexOf(line: number | undefined): number {
    return this.model?.trace.commands.findIndex(c => c.line === line && !isWarmUp(c)) ?? -1;
  }

  /** Folds all but some commands and the first wrong answers. The page around the diagram tells of the others. */
  private allBut(shown: number[]): Fold[] {
    const wrong = [...this.found.keys()].slice(0, 3).map(line => this.indexOf(line));
    return between(this.model!.trace.commands.length, new Set([...shown, ...wrong]));
  }

  /** What is folded so that a command is on the first screen. */
  private folded(index: number, set: SetInfo): Fold[] {
    const m = this.model!, c = m.trace.commands[index];
    if (!c) return [];
    const own = m.itemsOf(c), items = new Set(own.length ? own : set.causes?.[0]?.items);
    const related = m.trace.commands.slice(0, index).map(d => isFault(d) || this.found.has(d.line) || m.itemsOf(d).some(i => items.has(i)));
    const small = this.el['rows']!.clientWidth < narrow, above = this.el['rows']!.getBoundingClientRect().top + scrollY;
    const below = 250; // the controls, and the beginning of the command
    return fold(related, {free: innerHeight - above - below, row: rowHeight(small), fold: foldHeight});
  }

  private note(set: SetInfo, problem: string): void {
    const notes = [problem, set.note ?? ''], m = this.model;
    if (m?.trace.linked) notes.push('These nodes do not record what they do, so paxbank watched the messages between them. Watching takes a little time: do not compare these latencies with other runs. A dashed arrow is a message that does not name its transfer, so paxbank inferred to which transfer it belongs.');
    else if (m && m.recorded.size === 0) notes.push('These nodes do not record what they do (Inspect.Trace). The diagram shows what the client knows: commands, outcomes, failures, and the log entries that nodes reported at the end, without times.');
    else if (m) notes.push('A box such as "2 P" is a log entry: the transfer has number 2 in that cluster, and P is its phase. P prepares a transfer and can still be undone, C commits it, and A aborts it. A crown marks a leader.');
    if (m?.trace.dropped) notes.push(`${m.trace.dropped} events are missing, because nodes recorded too many.`);
    this.el['note']!.textContent = notes.filter(Boolean).join(' ');
  }

  // ---- choosing a command and a moment ----

  private open(i: number, t?: number): void {
    const m = this.model, c = m?.trace.commands[i];
    if (!m) return;
    this.folds = this.folds.filter(f => i < f.first || i > f.last);
    this.width = this.el['rows']!.clientWidth;
    this.l = layout(m, this.width, c);
    const before = this.opened, same = c && before && before.set === this.source.sets[this.set]?.number && before.line === c.line && before.text === c.text;
    this.opened = undefined;
    if (c) {
      const story = m.story(i);
      const times = [story.start, story.end, c.end, ...story.events.flatMap(e => e.arrived === undefined ? [e.t] : [e.t, e.arrived]), ...story.marks.map(k => k.t)];
      const gone = missing(m, i, this.source.sets[this.set]!, this.found.get(c.line)?.wanted);
      const sentences = tell(m, i, story, gone, this.found.get(c.line)?.cause), entries = (m.trace.logs ?? []).filter(e => e.command === i + 1).length;
      if (this.latency(i) !== duration(c.end - c.start)) {
        sentences.unshift({t: c.start, text: `The times here count from the first send. The latency, ${this.latency(i)}, counts from when the command was due until its first result.`});
      }
      // Log entries of one node are above each other, with what they changed.
      const chips = Math.max(0, ...m.nodes.map(n => new Set(story.events.filter(e => e.node === n && (e.kind === 'log' || e.kind === 'apply')).map(e => `${e.kind}${e.index}`)).size));
      const scale = new Scale(times.filter(t => t >= story.start && t <= story.end), Math.max(entries && 60 + 26 * entries, Math.min(150 * chips, 1200)), same ? before.scale : undefined);
      this.opened = {index: i, set: this.source.sets[this.set]!.number, line: c.line, text: c.text, story, scale, sentences, missing: gone, tops: [], begin: this.l.small ? 48 : 32, height: 0};
      this.measure(this.opened);
      this.time = t === undefined ? story.end : Math.min(story.end, Math.max(story.start, c.start + t));
    }
    this.arrange();
    keepingFocus(this.root, () => {
      this.head();
      for (const row of this.drawn.values()) row.remove();
      this.drawn.clear();
      this.draw();
    });
    this.el['controls']!.hidden = !this.opened;
    const o = this.opened;
    this.messages();
    this.el['ticks']!.innerHTML = o ? o.sentences.map(s => `<i style="left:${(o.scale.at(s.t) / (o.scale.height || 1) * 100).toFixed(2)}%"></i>`).join('') : '';
    this.moment();
  }

  /** Finds the room that the sentences need beside the picture. */
  private measure(o: Opened): void {
    o.height = o.begin + o.scale.height + 36;
    if (this.l.small) return;
    const probe = document.createElement('div');
    probe.className = 'row';
    probe.innerHTML = this.sentences(o);
    for (const li of probe.querySelectorAll('li')) li.classList.add('now'); // bold is wider
    this.el['rows']!.append(probe);
    let free = 30;
    for (const li of probe.querySelectorAll<HTMLElement>('li')) {
      const top = Math.max(free, o.begin + o.scale.at(Number(li.dataset['t'])) - 8);
      o.tops.push(top);
      free = top + li.offsetHeight + 7;
    }
    probe.remove();
    o.height = Math.max(o.height, free + 8);
  }

  private sentences(o: Opened): string {
    const start = this.model!.trace.commands[o.index]!.start;
    return `<ol class="story">${o.sentences.map((s, k) => `<li data-t="${s.t}" style="top:${o.tops[k] ?? 0}px"${s.last ? ' class="last"' : ''}><b>${s.t < start && o.story.start < start ? 'before' : duration(Math.max(0, s.t - start))}</b> ${esc(s.text)}</li>`).join('')}</ol>`;
  }

  /** What the messages of the open command say. */
  private messages(): void {
    const o = this.opened, c = o && this.model!.trace.commands[o.index], most = 200;
    const all = (o?.story.events ?? []).filter(e => e.body !== undefined), box = this.el['messages'] as HTMLDetailsElement;
    box.hidden = all.length === 0;
    if (!c || box.hidden) return;
    box.querySelector('summary')!.textContent = c.line ? `What the messages of line ${c.line} say` : 'What the messages say';
    box.querySelector('ol')!.innerHTML = all.slice(0, most).map(e => `<li><b>${duration(Math.max(0, e.t - c.start))}</b> ${esc(e.node ?? 'client')} \u2192 ${esc(e.to ?? 'client')} <b>${esc(e.message ?? '')}</b> <code>${esc(said(e.body))}</code></li>`).join('') +
      (all.length > most ? `<li>and ${all.length - most} more</li>` : '');
  }

  private arrange(): void {
    const closed = rowHeight(this.l.small);
    let y = 0;
    this.tops = this.model!.trace.commands.map((_, i) => {
      const top = y, fold = this.foldOf(i);
      y += i === this.opened?.index ? this.opened.height : !fold ? closed : i === fold.first ? foldHeight : 0;
      return top;
    });
    this.total = y;
    this.el['rows']!.style.height = `${y}px`;
  }

  /** The fold that a command is in. Paper shows everything. */
  private foldOf(i: number): Fold | undefined { return this.all ? undefined : this.folds.find(f => i >= f.first && i <= f.last); }

  // ---- drawing ----

  /** Draws the rows that are visible, and removes the others. */
  private draw(): void {
    const m = this.model;
    if (!m || this.el['picture']!.hidden || !this.root.isConnected) return;
    const rows = this.el['rows']!, above = rows.getBoundingClientRect().top;
    const first = this.all ? 0 : -above - 400, last = this.all ? Infinity : -above + innerHeight + 400;
    const focused = document.activeElement?.closest<HTMLElement>('.row');
    for (let i = 0; i < this.tops.length; i++) {
      const top = this.tops[i]!, bottom = this.tops[i + 1] ?? this.total, visible = bottom >= first && top <= last && bottom > top;
      const row = this.drawn.get(i);
      if (!visible && row && row !== focused) { row.remove(); this.drawn.delete(i); }
      if (!visible || row) continue;
      const fold = this.foldOf(i), made = fold ? this.foldedRow(fold) : this.row(i, bottom - top);
      // In the order of the list, for the keyboard and screen readers.
      const after = [...this.drawn.keys()].filter(k => k > i).sort((a, b) => a - b)[0];
      rows.insertBefore(made, after === undefined ? null : this.drawn.get(after)!);
      this.drawn.set(i, made);
      if (i === this.opened?.index) this.moment(); // a new row does not know how far it has come
    }
  }

  private item(i: number, height: number, kind: string): HTMLElement {
    const row = document.createElement('div');
    row.className = `row${kind}`;
    row.setAttribute('role', 'listitem');
    row.setAttribute('aria-posinset', String(i + 1));
    row.setAttribute('aria-setsize', String(this.tops.length));
    row.style.top = `${this.tops[i]}px`;
    row.style.height = `${height}px`;
    row.dataset['row'] = String(i);
    return row;
  }

  /** Several commands in one row. */
  private foldedRow({first, last}: Fold): HTMLElement {
    const {commands} = this.model!.trace, row = this.item(first, foldHeight, ' folded');
    const from = commands[first]!.line, to = commands[last]!.line, lines = from === to ? `Line ${from}` : `Lines ${from} to ${to}`;
    const name = commands.slice(first, last + 1).every(isWarmUp) ? 'Warm-up' : lines;
    row.innerHTML = `<svg class="lanes" width="${this.l.width}" height="${foldHeight}" aria-hidden="true">${foldedLanes(this.model!, this.l, first, last, foldHeight)}</svg>
<button type="button" class="line" aria-expanded="false"><span class="number" aria-hidden="true">${icons.unfold}</span> <span class="text">${name}: ${count(last - first + 1, 'command')}</span></button>`;
    return row;
  }

  private row(i: number, height: number): HTMLElement {
    const m = this.model!, c = m.trace.commands[i]!, o = this.opened?.index === i ? this.opened : undefined, finding = isWarmUp(c) ? undefined : this.found.get(c.line);
    const row = this.item(i, height, (o ? ' open' : '') + (finding ? (finding.cause ? ' at-fault' : ' follows') : ''));
    let picture: string;
    if (o) {
      const d = openRow(m, this.l, i, o.story, o.scale, o.begin, height, o.missing);
      picture = `<defs><mask id="past" maskUnits="userSpaceOnUse" x="0" y="0" width="${this.l.width}" height="${height + 60}"><rect width="100%" height="100%" fill="#fff" opacity=".2"/><rect class="lit" width="100%" height="0" fill="#fff"/></mask></defs>
${d.background}<g fill="none" mask="url(#past)">${d.ink}</g>${d.text}<g class="hand"></g>`;
    } else {
      picture = closedRow(m, this.l, i, height, finding);
    }
    row.innerHTML = `<svg class="lanes" width="${this.l.width}" height="${height}" aria-hidden="true">${picture}</svg>
<button type="button" class="line" aria-expanded="${!!o}"><span class="number">${c.line || ''}</span> <span class="text" title="${esc(c.text)}">${esc(headingOf(c))}</span> <span class="outcome" style="color:${tone(c, finding)}">${this.outcome(i, finding)}</span></button>${o ? this.sentences(o) : ''}`;
    return row;
  }

  private outcome(i: number, finding: Finding | undefined): string {
    const c = this.model!.trace.commands[i]!;
    const network = this.model!.network(c.end);
    if (c.kind === 'partition') return network.whole ? '' : `<span class="hidden">${esc(network.text)}</span>`;
    if (c.kind === 'heal') return network.whole ? 'all links work' : esc(network.text);
    if (isStep(c)) return esc(c.message ?? '');
    if (isFault(c)) return c.kind === 'leader_fail' ? esc((c.nodes ?? []).join(' ')) : '';
    if (c.kind === 'reshard') return esc(c.message ?? '');
    if (isUnsent(c)) return 'not sent';
    const apart = network.whole ? '' : `<span class="hidden">. ${esc(network.text)}</span>`;
    const got = c.outcome === 'value' ? `returns ${c.value ?? 0}` : words(c.outcome ?? '');
    if (finding?.wanted) return esc(`${got}, expected ${words(finding.wanted)}`) + apart;
    return `${esc(got)}<span class="latency">, ${esc(this.latency(i))}</span>${apart}`;
  }

  /** The latency of a command, as the tables have it. */
  private latency(i: number): string {
    const c = this.model!.trace.commands[i]!;
    return this.source.sets[this.set]?.latencies?.[i] ?? duration(c.end - c.start);
  }

  /** What the marks of the picture mean, of those that it has. */
  private legend(): string {
    const {trace, networks} = this.model!, events = trace.events ?? [], phases = new Set([...events, ...trace.logs ?? []].map(e => e.phase));
    const outcomes = new Set(trace.commands.map(c => c.outcome)), entries = !!trace.logs?.length || events.some(e => e.kind === 'log');
    const steps = (phases.has('P') ? key('var(--P)', 'P: prepare') : '') + (phases.has('C') || outcomes.has('committed') ? key('var(--C)', 'C: commit') : '') +
      (phases.has('A') || outcomes.has('aborted') ? key('var(--A)', 'A: abort') : '');
    const others = (trace.linked ? key('var(--muted)', 'other message') : '') + (trace.linked && events.some(e => e.by !== undefined) ? key('var(--muted)', 'inferred', true) : '') +
      (entries ? chip(false, 'log entry on disk') + chip(true, 'entry applied') : '') + (networks.length > 1 ? cutKey : '') + (this.model!.holds.length ? holdKey : '');
    return `<div class="legend">${[steps, others].filter(Boolean).map(s => `<div>${s}</div>`).join('')}</div>`;
  }

  /** The head: the nodes, with room for what they have at the moment. */
  private head(): void {
    const m = this.model!, l = this.l;
    let s = l.small ? '' : `${this.legend()}${this.options.press ? `<p class="press">${esc(this.options.press.hint)}</p>` : ''}`;
    this.el['picture']!.classList.toggle('overview', !this.opened);
    const c = this.opened && m.trace.commands[this.opened.index], shown = new Set(c ? m.itemsOf(c).map(i => m.clusterOf(i, c)) : []);
    this.el['picture']!.classList.toggle('split', m.networks.length > 1);
    this.el['picture']!.classList.toggle('late', m.recorded.size === 0 && shown.size > 0);
    m.trace.clusters.forEach((cluster, i) => {
      const p = l.panels[i]!, [first, last] = [cluster.items[0]?.[0], cluster.items.at(-1)?.[1]];
      const range = first === undefined ? '' : l.small ? `: ${first}\u2013${last}` : `: items ${first} to ${last}`;
      const room = p.width > (l.small ? 92 : 150) ? range : p.width > 86 && !l.small ? `: ${first}\u2013${last}` : '';
      s += `<div class="cluster${p.far ? ' far' : ''}" style="left:${p.x}px;width:${p.width}px"><b>${p.width > 18 ? esc(cluster.id + room) : ''}</b>${m.recorded.size === 0 && shown.has(i) && !p.far ? `<i>${l.small ? '' : 'balances '}at the end of the set</i>` : ''}</div>`;
    });
    for (const node of m.nodes) {
      const width = l.cell.get(node)!;
      const tag = this.options.press ? 'button' : 'div';
      s += `<${tag}${this.options.press ? ' type="button"' : ''} class="node${width < 34 ? ' far' : ''}" data-node="${esc(node)}" style="left:${l.x.get(node)! - width / 2}px;width:${width}px"></${tag}>`;
    }
    this.el['head']!.innerHTML = s;
  }

  /** Shows the moment: what every node has, who leads, and how far the picture is. */
  private moment(): void {
    const m = this.model, o = this.opened;
    if (!m) return;
    const t = o ? this.time : m.trace.end, {live, leads} = m.at(t), network = m.network(t), c = o && m.trace.commands[o.index];
    const items = c ? m.itemsOf(c) : [];
    const shown = m.recorded.size > 0 ? t : m.trace.end; // without events, balances are known at the end only
    for (const div of this.el['head']!.querySelectorAll<HTMLElement>('.node')) {
      const node = div.dataset['node']!, home = m.home.get(node)!, mine = items.filter(i => m.clusterOf(i, c) === home);
      div.classList.toggle('down', !live.has(node));
      const fits = m.nodes.length < 10 || this.l.cell.get(node)! >= node.length * 6.5;
      let s = `<span class="name">${leads.has(node) ? crownIcon : ''}${fits ? esc(node) : '&nbsp;'}</span>`;
      for (const item of mine) {
        const balance = m.balance(node, item, shown), undo = m.undo(node, item, shown);
        const state = (undo === undefined ? '' : ' undecided') + (leads.has(node) && m.locked(node, item, shown) ? ' locked' : '') + (mine.length > 1 ? ' two' : '');
        s += `<span class="balance${state}"><i>${esc(m.itemName(item))}</i> <b>${balance ?? '\u2013'}</b></span>`;
        if (undo !== undefined) s += `<span class="undo">undo ${undo}</span>`;
      }
      const apart = network.apart(node).length ? network.short(node) : '';
      if (apart) s += `<span class="apart">${apart === 'all' ? 'cut off' : `no link: ${esc(apart)}`}</span>`;
      if (div.innerHTML !== s) div.innerHTML = s;
      const state = [leads.has(node) ? 'leader' : '', live.has(node) ? '' : 'failed', apart ? `no link: ${apart}` : ''].filter(Boolean).join(', ');
      const press = this.options.press?.label(node, (o ? live : m.at(-1).live).has(node), o ? t : 0);
      div.title = [state ? `${node}: ${state}` : node, press].filter(Boolean).join('. ');
    }
    if (!o || !c) return;
    const row = this.drawn.get(o.index), y = o.begin + o.scale.at(t);
    row?.querySelector('.lit')?.setAttribute('height', String(this.all || t >= o.story.end ? o.height + 60 : y));
    const handle = row?.querySelector('.hand');
    if (handle) handle.innerHTML = this.all ? '' : hand(this.l, o.story, o.scale, o.begin, t);
    let now: Sentence | undefined;
    o.sentences.forEach(s => { if (s.t <= t) now = s; });
    row?.querySelectorAll('li').forEach((li, k) => {
      li.classList.toggle('past', o.sentences[k]!.t <= t);
      li.classList.toggle('now', o.sentences[k] === now);
    });
    if (this.el['now']!.textContent !== (now?.text ?? '')) this.el['now']!.textContent = now?.text ?? '';
    const part = o.scale.at(t) / (o.scale.height || 1), slider = this.root.querySelector('input')!, clock = duration(Math.max(0, t - c.start));
    slider.value = String(Math.round(part * 1000));
    slider.style.setProperty('--at', `${part * 100}%`);
    slider.setAttribute('aria-valuetext', clock);
    this.el['clock']!.textContent = clock;
  }

  // ---- using it ----

  private go(t: number): void {
    const o = this.opened;
    if (!o) return;
    this.time = Math.min(o.story.end, Math.max(o.story.start, t));
    this.moment();
    this.options.moved?.(this.place);
  }

  private step(direction: number): void {
    const o = this.opened;
    if (!o) return;
    this.stop();
    const times = [...new Set([o.story.start, ...o.sentences.map(s => s.t), o.story.end])].sort((a, b) => a - b);
    this.go(direction > 0 ? times.find(t => t > this.time) ?? o.story.end : times.findLast(t => t < this.time) ?? o.story.start);
  }

  /** Stops playing. */
  stop(): void {
    cancelAnimationFrame(this.playing);
    this.playing = 0;
    const button = this.root.querySelector('[data-do=play]')!;
    button.innerHTML = icons.play;
    button.setAttribute('aria-label', 'Play');
  }

  play(): void {
    const o = this.opened;
    if (!o) return;
    if (this.playing) { this.stop(); return; }
    if (this.time >= o.story.end) this.time = o.story.start;
    const button = this.root.querySelector('[data-do=play]')!;
    button.innerHTML = icons.pause;
    button.setAttribute('aria-label', 'Pause');
    let last = performance.now(), y = o.scale.at(this.time);
    const tick = (now: number) => {
      y += Math.max(0, now - last) * 0.075;
      last = now;
      if (y >= o.scale.height) { this.go(o.story.end); this.stop(); return; }
      this.go(o.scale.time(y));
      this.playing = requestAnimationFrame(tick);
    };
    this.playing = requestAnimationFrame(tick);
  }

  /** Opens a row, or closes it, and keeps it where it is on the screen. */
  private toggle(i: number): void {
    if (this.foldOf(i)) { this.unfold(i); return; }
    const row = this.drawn.get(i), was = row?.getBoundingClientRect().top;
    this.stop();
    this.open(this.opened?.index === i ? -1 : i);
    const top = this.el['rows']!.getBoundingClientRect().top + this.tops[i]!;
    scrollBy(0, top - (was ?? Math.min(Math.max(top, 200), innerHeight - 260)));
    this.draw();
    this.drawn.get(i)?.querySelector<HTMLElement>('.line')?.focus({preventScroll: true});
    this.link();
  }

  /** Shows the commands of a fold. */
  private unfold(i: number): void {
    this.folds = this.folds.filter(f => f !== this.foldOf(i));
    this.redraw();
    this.drawn.get(i)?.querySelector<HTMLElement>('.line')?.focus({preventScroll: true});
  }

  /** Opens the command on a line and shows it. */
  goto(line: number): void {
    const i = this.indexOf(line);
    if (i < 0) return;
    this.stop();
    if (this.opened?.index !== i) this.open(i);
    this.focus(i);
    this.link();
  }

  get place(): Place {
    const c = this.opened && this.model?.trace.commands[this.opened.index];
    return {set: this.source.sets[this.set]?.number ?? '', line: c?.line, t: c && this.time - c.start};
  }

  /** The address leads back to what is shown. */
  link(): void {
    const {set, line} = this.place;
    if (this.options.moved) { this.options.moved(this.place); return; }
    try {
      history.replaceState(null, '', `#set=${encodeURIComponent(set)}${line ? `&line=${line}` : ''}`);
    } catch { /* not allowed for some files: the address stays as it is */ }
  }

  private press(node: string): void {
    const o = this.opened, t = o ? this.time : 0;
    this.stop();
    this.options.press?.do(node, this.model!.at(o ? t : -1).live.has(node), t);
  }

  private listen(): void {
    this.root.addEventListener('click', e => {
      const target = e.target as HTMLElement, set = target.closest<HTMLElement>('[data-set]'), line = target.closest('.line');
      const named = target.closest<HTMLElement>('[data-goto]')?.dataset['goto'];
      const action = target.closest<HTMLElement>('[data-do]')?.dataset['do'];
      const node = target.closest<HTMLElement>('button[data-node]')?.dataset['node'];
      if (node) this.press(node);
      else if (set) void this.show(Number(set.dataset['set'])).then(() => { this.link(); });
      else if (named) this.goto(Number(named));
      else if (line) this.toggle(Number(line.closest<HTMLElement>('.row')!.dataset['row']));
      else if (action === 'play') this.play();
      else if (action) this.step(action === 'next' ? 1 : -1);
    });
    this.root.querySelector('input')!.addEventListener('input', e => {
      this.stop();
      const o = this.opened;
      if (o) this.go(o.scale.time(Number((e.target as HTMLInputElement).value) / 1000 * o.scale.height));
    });
    // Dragging over the open command moves the time. A finger scrolls, so it only taps.
    this.el['rows']!.addEventListener('pointerdown', e => {
      const row = (e.target as HTMLElement).closest<HTMLElement>('.row.open'), o = this.opened;
      if (!row || !o || (e.target as HTMLElement).closest('.line, .story') || e.button !== 0) return;
      const move = (e: PointerEvent) => { this.go(o.scale.time(e.clientY - row.getBoundingClientRect().top - o.begin)); };
      this.stop();
      if (e.pointerType === 'touch') {
        row.addEventListener('pointerup', move, {once: true});
        return;
      }
      e.preventDefault();
      move(e);
      const end = new AbortController();
      addEventListener('pointermove', move, {signal: end.signal});
      addEventListener('pointerup', () => { end.abort(); }, {signal: end.signal});
    });
    addEventListener('keydown', e => {
      const target = e.target as HTMLElement;
      if (e.altKey || e.ctrlKey || e.metaKey || !this.model || !this.root.isConnected || target.matches('input, textarea, select, summary, pre')) return;
      const inside = this.root.contains(target);
      if (!inside && target !== document.body) return;
      const move = (by: number) => {
        const from = Number(target.closest<HTMLElement>('.row')?.dataset['row'] ?? this.opened?.index ?? -1), to = (by > 0 ? this.foldOf(from)?.last ?? from : from) + by;
        const i = this.foldOf(to)?.first ?? to;
        if (i >= 0 && i < this.tops.length) this.focus(i);
      };
      const actions: Record<string, () => void> = {
        ArrowRight: () => { this.step(1); }, ArrowLeft: () => { this.step(-1); }, ...(target.closest('.row') ? {ArrowDown: () => { move(1); }, ArrowUp: () => { move(-1); }} : {}), // else they scroll
        ...(inside && !target.matches('button') ? {' ': () => { this.play(); }} : {}),
      };
      const action = actions[e.key];
      if (!action || (e.key === 'ArrowRight' || e.key === 'ArrowLeft' || e.key === ' ') && !this.opened) return;
      e.preventDefault();
      action();
    });
    let waiting = false;
    addEventListener('scroll', () => {
      if (waiting) return;
      waiting = true;
      requestAnimationFrame(() => { waiting = false; this.draw(); });
    }, {passive: true});
    new ResizeObserver(() => {
      const now = this.el['rows']!.clientWidth;
      if (!this.model || now === this.width || now === 0) return;
      this.redraw();
    }).observe(this.el['rows']!);
    const print = (on: boolean) => { this.all = on; if (this.model) this.redraw(); };
    addEventListener('beforeprint', () => { print(true); });
    addEventListener('afterprint', () => { print(false); });
    matchMedia('print').addEventListener('change', e => { print(e.matches); });
  }

  private redraw(): void {
    const o = this.opened, start = o && this.model!.trace.commands[o.index]!.start;
    this.open(o?.index ?? -1, start === undefined ? undefined : this.time - start);
  }

  /** Moves the focus to a row, and the row onto the screen. */
  private focus(i: number): void {
    const rows = this.el['rows']!, top = rows.getBoundingClientRect().top + this.tops[i]!, above = this.el['head']!.offsetHeight + 8, below = innerHeight - 140;
    const open = this.opened?.index === i;
    if (top < above || open && top > innerHeight / 2) scrollBy(0, top - above - (open ? 40 : 0));
    else if (top > below) scrollBy(0, top - below);
    this.draw();
    this.drawn.get(i)?.querySelector<HTMLElement>('.line')?.focus({preventScroll: true});
  }
}
