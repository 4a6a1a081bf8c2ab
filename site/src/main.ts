// The page: a test set, the core that runs it, and the viewer that shows what happened.
import {App, type Place, type Source} from '../../internal/viewer/src/app';
import {duration, esc} from '../../internal/viewer/src/text';
import type {Trace} from '../../internal/viewer/src/types.gen';
import {Address} from './address';
import {Core} from './core';
import {read, sameRun, sameText, write, type State} from './state';
import type {Bug, Data, Fault, Problem, Reply} from './types.gen';

const find = <T extends HTMLElement>(id: string): T => document.getElementById(id) as T;

const linkTo = (bug: Bug): string => `#${bug.link}&bug=${encodeURIComponent(bug.name)}`;

/** The values of the list of test sets that are no file. */
const ownOption = '', exampleOption = '(example)';

/** Does something once no request has come for a while. */
class Delayed {
  private timer = 0;

  constructor(private readonly pause: number, private readonly action: () => void) {}

  request(): void {
    this.cancel();
    this.timer = window.setTimeout(() => { this.flush(); }, this.pause);
  }

  /** Does now what was requested. */
  flush(): void {
    if (!this.timer) return;
    this.cancel();
    this.action();
  }

  cancel(): void {
    clearTimeout(this.timer);
    this.timer = 0;
  }
}

class Site {
  private readonly file = find<HTMLSelectElement>('file');
  private readonly order = find<HTMLSelectElement>('order');
  private readonly bugs = find<HTMLSelectElement>('bug');
  private readonly text = find<HTMLTextAreaElement>('text');
  private readonly bank = find<HTMLTextAreaElement>('bank');
  private readonly app: App;
  private readonly address = new Address(hash => this.stateAt(hash || this.data.start));
  private readonly edited = new Delayed(250, () => { this.takeText(); });
  private readonly moved = new Delayed(250, () => { this.savePlace(); }); // browsers limit how often an address changes
  private core: Core;
  private running = ''; // the planted bug of the core
  private runs = 0;
  private playing: State | undefined; // a run of anything else is outdated
  /** The set that the viewer shows. It is undefined while the viewer still shows what the visitor has left. */
  private viewed: string | undefined;
  private readonly examples = new Map<string, State>(); // where each planted bug shows
  private readonly traces = new Map<string, Trace>(); // of the sets that were played, by number

  constructor(private readonly data: Data) {
    this.core = this.server('');
    this.file.innerHTML = data.samples.map(s => `<option value="${esc(s.name)}">${esc(s.name)}.csv</option>`).join('') +
      `<option value="${ownOption}" hidden>your own</option><option value="${exampleOption}" hidden>example of a bug</option>`;
    this.bugs.innerHTML = '<option value="">no planted bug</option>' + data.bugs.map(b => `<option value="${esc(b.name)}">${esc(b.title)}</option>`).join('');
    this.app = new App(find('viewer'), {sets: [], trace: () => Promise.resolve(undefined)}, {
      press: {
        hint: 'Click a node to fail it at this moment.',
        label: (_node, live, t) => `${live ? 'Fail it' : 'Bring it back'} ${this.when(t)}`,
        do: (node, live, t) => { this.fault(node, !live, t); },
      },
      moved: ({set}) => {
        this.moved.request();
        if (set !== this.viewed) this.moved.flush();
      },
    }).build();
  }

  /** The core of the server: the one that paxbank-server runs, or one with a planted bug. */
  private server(bug: string): Core {
    this.running = bug;
    return bug ? new Core('bugs.wasm.gz', {[this.data.variable]: bug}) : new Core('core.wasm.gz', {});
  }

  async start(): Promise<void> {
    for (const bug of this.data.bugs) this.examples.set(bug.name, await this.stateAt(bug.link));
    this.listen();
    this.address.read(state => { this.show(state); });
  }

  private async stateAt(hash: string): Promise<State> {
    const wanted = await read(hash), sample = this.data.samples.find(s => s.name === wanted.file) ?? this.data.samples[0]!;
    const hasText = wanted.file === '' && wanted.text !== undefined;
    return {
      file: hasText ? '' : sample.name, text: hasText ? wanted.text! : sample.text, bank: hasText ? wanted.bank ?? '' : sample.bank ?? '',
      bug: this.data.bugs.some(b => b.name === wanted.bug) ? wanted.bug! : '', together: wanted.together ?? false,
      set: wanted.set ?? '', line: wanted.line, t: wanted.t, faults: wanted.faults ?? {}, own: wanted.own ?? '',
    };
  }

  /** Whether the visitor has written the test set. */
  private isOwn(state: State): boolean {
    return state.file === '' && ![...this.examples.values()].some(example => sameText(example, state));
  }

  /** Whether the visitor has edited the test set or clicked a node. */
  private hasWork(state: State): boolean {
    const clicked = Object.values(state.faults).some(list => list.length > 0);
    const isExample = [...this.examples.values()].some(example => sameRun(example, state));
    return this.isOwn(state) || clicked && !isExample;
  }

  // ---- changing the address ----

  /** Where the viewer is, unless it shows what the visitor has left. */
  private get place(): Partial<Place> { return this.viewed === undefined ? {} : this.app.place; }

  private savePlace(): void {
    const {place} = this;
    if (place.set === undefined) return;
    this.viewed = place.set;
    this.address.change('replace', state => ({...state, ...place}), state => { this.controls(state); });
  }

  /** Writes into the address what is still delayed. */
  private flush(): void {
    this.edited.flush();
    this.moved.flush();
  }

  /** From now on, the viewer and its run belong to the past. */
  private leave(): void {
    this.app.stop();
    this.edited.cancel();
    this.viewed = this.playing = undefined;
  }

  /** Runs the same set in another way. */
  private vary(how: 'push' | 'replace', change: (state: State) => Partial<State>, play = false): void {
    this.flush();
    const {place} = this;
    this.address.change(how, state => ({...state, ...place, ...change(state)}), state => void this.run(state, play));
  }

  /** Goes to another test set. The visitor's own stays within reach. */
  private go(target: (state: State) => State | Promise<State>): void {
    this.flush();
    this.leave();
    this.address.change('push', async state => {
      const next = await target(state);
      if (this.isOwn(next)) return next;
      return {...next, own: this.isOwn(state) ? await write(state) : state.own};
    }, state => { this.show(state); });
  }

  /** Takes over what the editor has. */
  private takeText(): void {
    const {value: text} = this.text, {value: bank} = this.bank;
    const file = this.data.samples.find(s => s.text === text && (s.bank ?? '') === bank)?.name ?? '';
    this.vary('replace', state => ({file, text, bank, own: this.isOwn({...state, file, text, bank}) ? '' : state.own}));
  }

  /** Fails a node, or brings it back, and shows what happens then. */
  private fault(node: string, on: boolean, t: number): void {
    const at = Math.round(t), isAt = (f: Fault) => f.node === node && f.t === at;
    const takesBack = this.playing?.faults[this.app.place.set]?.some(isAt) ?? false;
    this.changeFaults(list => {
      // What was planned for this node later would no longer make sense. A second click takes the first one back.
      const rest = list.filter(f => f.node !== node || f.t < at);
      return list.some(isAt) ? rest : [...rest, {t: at, node, ...(on ? {on} : {})}];
    }, !takesBack);
  }

  private changeFaults(change: (list: Fault[]) => Fault[], play = false): void {
    const {set} = this.place;
    if (set === undefined) return;
    this.vary('replace', ({faults}) => ({faults: {...faults, [set]: change(faults[set] ?? []).sort((a, b) => a.t - b.t)}}), play);
  }

  // ---- showing what it says ----

  private show(state: State): void {
    this.text.value = state.text;
    this.bank.value = state.bank;
    void this.run(state);
  }

  private ask(state: State, set: string): Promise<Reply> {
    return this.core.ask({testset: state.text, topology: state.bank, set: Number(set) || 0, together: state.together, faults: state.faults[set] ?? []});
  }

  /** Runs the set that is shown, and then the others. */
  private async run(state: State, play = false): Promise<void> {
    const run = ++this.runs, isOutdated = () => this.playing !== state, viewer = find('viewer');
    this.playing = state;
    if (state.bug !== this.running) {
      this.core.stop();
      this.core = this.server(state.bug);
      viewer.classList.add('old');
    }
    this.controls(state);
    const slow = window.setTimeout(() => {
      if (isOutdated()) return;
      this.say('Loading the server\u2026');
      viewer.classList.add('old');
    }, 300);
    let reply: Reply;
    try {
      reply = await this.ask(state, state.set);
    } catch (e) {
      if (!isOutdated()) this.failed(e);
      return;
    } finally {
      clearTimeout(slow);
    }
    if (isOutdated()) return;
    this.say('');
    this.problems(reply);
    const sets = reply.sets ?? [];
    if (!sets.length) {
      viewer.classList.add('old');
      return;
    }

    this.traces.clear();
    const keep = (r: Reply) => {
      const i = sets.findIndex(s => s.number === r.played?.number);
      if (i >= 0) sets[i] = r.played!;
      if (r.trace && !isOutdated()) this.traces.set(r.played!.number, r.trace);
      return r.trace;
    };
    keep(reply);
    const source: Source = {sets, trace: async i => this.traces.get(sets[i]!.number) ?? keep(await this.ask(state, sets[i]!.number))};
    const place = viewer.hidden ? state : {...state, ...this.place}; // the visitor may have moved on meanwhile
    viewer.hidden = false;
    await this.app.load(source, place);
    if (isOutdated()) return;
    viewer.classList.remove('old');
    this.viewed = this.app.place.set;
    this.controls({...state, set: this.viewed});
    if (this.viewed !== state.set) this.savePlace();
    if (play && !matchMedia('(prefers-reduced-motion: reduce)').matches) this.app.play();

    for (const s of sets.slice()) {
      if (s.verdict || !s.traced) continue;
      const other = await this.ask(state, s.number).catch(() => undefined);
      if (isOutdated()) return;
      if (other) keep(other);
      this.app.judged();
    }
    document.documentElement.dataset['judged'] = String(run);
  }

  /** Nothing has run, so the earlier picture and its verdict must go. */
  private failed(error: unknown): void {
    const offline = navigator.onLine ? '' : ' There is no network, and this build of the server was not loaded before.';
    this.say(`${error instanceof Error ? error.message : String(error)}${offline}`, true);
    this.app.stop();
    this.viewed = undefined;
    find('viewer').hidden = true;
  }

  // ---- around the picture ----

  /** A time in a set, as people find it again: in a line. */
  private when(t: number): string {
    const commands = this.traces.get(this.app.place.set)?.commands ?? [], c = commands.findLast(c => c.start <= t);
    return c && t > 0 ? `${duration(t - c.start)} into line ${c.line}` : 'at the start';
  }

  private controls(state: State): void {
    const bug = this.data.bugs.find(b => b.name === state.bug), isOwn = this.isOwn(state);
    this.file.value = state.file || (isOwn ? ownOption : exampleOption);
    this.order.value = state.together ? 'together' : '';
    this.bugs.value = state.bug;
    this.file.querySelector<HTMLElement>(`[value="${ownOption}"]`)!.hidden = !isOwn && !state.own;
    find('about').innerHTML = bug ? this.about(bug, state) : '';
    find('about').hidden = !bug;

    // An address may name a node that the bank lacks. Such a fault is not played, so it is not shown.
    const nodes = this.traces.get(state.set)?.clusters.flatMap(c => c.nodes) ?? [];
    find('faults').innerHTML = (state.faults[state.set] ?? []).filter(f => nodes.includes(f.node)).map(f => {
      const text = esc(`${f.node} ${f.on ? 'is back' : 'fails'} ${this.when(f.t)}`);
      return `<button type="button" data-fault="${esc(f.node)}@${f.t}" class="${f.on ? 'on' : ''}" aria-label="${text}: remove">${text} <span aria-hidden="true">\u00d7</span></button>`;
    }).join('');
  }

  /** What a planted bug does. Its story is true only of its example. */
  private about(bug: Bug, state: State): string {
    const example = this.examples.get(bug.name)!, shown = sameRun(example, state) && example.set === state.set;
    return `${esc(bug.text)} ${shown ? esc(bug.story) : `Not every set shows that. <a href="${esc(linkTo(bug))}">Show a set that does.</a>`}`;
  }

  private say(text: string, wrong = false): void {
    const status = find('status');
    status.textContent = text;
    status.classList.toggle('wrong', wrong);
  }

  private problems(reply: Reply): void {
    const item = (p: Problem) => {
      const at = p.line ? `line ${p.line}, column ${p.column ?? 1}` : '';
      return `<li>${at ? `<button type="button" data-line="${p.line}" data-column="${p.column ?? 1}">${at}</button>: ` : ''}${esc(p.text)}</li>`;
    };
    const errors = reply.errors ?? [];
    find('errors').innerHTML = errors.map(item).join('');
    find('warnings').innerHTML = (reply.warnings ?? []).slice(0, 5).map(item).join('');
    this.text.setAttribute('aria-invalid', String(errors.some(e => !e.topology)));
    this.bank.setAttribute('aria-invalid', String(errors.some(e => e.topology)));
    if (errors.length > 0) this.edit(true);
  }

  private edit(on: boolean): void {
    find('editor').hidden = !on;
    find('edit').setAttribute('aria-expanded', String(on));
  }

  /** Selects the word at a place of the test set. */
  private select(line: number, column: number): void {
    const lines = this.text.value.split('\n'), before = lines.slice(0, line - 1).reduce((n, l) => n + l.length + 1, 0);
    const at = before + [...lines[line - 1] ?? ''].slice(0, column - 1).join('').length, word = /^[\w-]+|^./.exec(this.text.value.slice(at))?.[0] ?? '';
    this.text.focus();
    this.text.setSelectionRange(at, at + word.length);
  }

  private listen(): void {
    this.file.addEventListener('change', () => {
      const file = this.file.value;
      this.go(async state => ({...await this.stateAt(file === ownOption ? state.own : `file=${encodeURIComponent(file)}`), bug: state.bug}));
    });
    this.bugs.addEventListener('change', () => {
      const name = this.bugs.value, bug = this.data.bugs.find(b => b.name === name);
      this.flush();
      this.address.read(state => {
        if (bug && !this.hasWork(state)) this.go(() => this.stateAt(linkTo(bug)));
        else this.vary('push', () => ({bug: name}));
      });
    });
    find('about').addEventListener('click', e => {
      if (!(e.target instanceof HTMLAnchorElement) || e.ctrlKey || e.metaKey) return;
      const {hash} = e.target;
      e.preventDefault(); // the link lacks the visitor's own test set
      this.go(() => this.stateAt(hash));
    });
    this.order.addEventListener('change', () => {
      const together = this.order.value !== '';
      this.vary('push', () => ({together}));
    });
    find('edit').addEventListener('click', () => {
      this.edit(find('editor').hidden === true);
      if (!find('editor').hidden) this.text.focus({preventScroll: true});
    });
    for (const editor of [this.text, this.bank]) editor.addEventListener('input', () => { this.edited.request(); });
    find('editor').addEventListener('click', e => {
      const {line, column} = (e.target as HTMLElement).closest<HTMLElement>('[data-line]')?.dataset ?? {};
      if (line) this.select(Number(line), Number(column));
    });
    find('faults').addEventListener('click', e => {
      const fault = (e.target as HTMLElement).closest<HTMLElement>('[data-fault]')?.dataset['fault'];
      if (fault !== undefined) this.changeFaults(list => list.filter(f => `${f.node}@${f.t}` !== fault));
    });
    find('share').addEventListener('click', () => {
      this.flush();
      this.savePlace();
      this.address.read(state => void this.share(state));
    });
    addEventListener('popstate', () => {
      this.leave();
      this.address.left();
      this.address.read(state => { this.show(state); });
    });
  }

  /** Copies a link to what is shown, which leaves out an own test set that is not. */
  private async share(state: State): Promise<void> {
    try {
      await navigator.clipboard.writeText(new URL(`#${await write({...state, own: ''})}`, location.href).href);
      this.say('The link is copied. It leads to exactly what you see.');
    } catch {
      this.say('Copy the address of this page: it leads to exactly what you see.');
    }
  }
}

const data = JSON.parse(find('data').textContent) as Data;
void new Site(data).start();

// Works on https and on this machine only. Without it, the page just needs its server.
if ('serviceWorker' in navigator && isSecureContext) navigator.serviceWorker.register('sw.js').catch(() => { /* not allowed here */ });
