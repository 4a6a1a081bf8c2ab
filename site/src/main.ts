// The page: a test set, the core that runs it, and the viewer that shows what happened.
import {App, type Place, type Source} from '../../internal/viewer/src/app';
import {duration, esc} from '../../internal/viewer/src/text';
import type {Trace} from '../../internal/viewer/src/types.gen';
import {Core} from './core';
import {read, sameRun, write, type State} from './state';
import type {Bug, Data, Fault, Problem, Reply} from './types.gen';

const find = <T extends HTMLElement>(id: string): T => document.getElementById(id) as T;

const linkTo = (bug: Bug): string => `#${bug.link}&bug=${encodeURIComponent(bug.name)}`;

/** Waits until nothing more comes for a while. */
function later(pause: number, f: () => void): () => void {
  let timer = 0;
  return () => {
    clearTimeout(timer);
    timer = window.setTimeout(f, pause);
  };
}

class Site {
  private readonly file = find<HTMLSelectElement>('file');
  private readonly order = find<HTMLSelectElement>('order');
  private readonly bugs = find<HTMLSelectElement>('bug');
  private readonly text = find<HTMLTextAreaElement>('text');
  private readonly bank = find<HTMLTextAreaElement>('bank');
  private readonly app: App;
  private state: State;
  private core: Core;
  private running = ''; // the planted bug of the core
  private runs = 0;
  private readonly examples = new Map<string, State>(); // where each planted bug shows
  private own: State | undefined; // the visitor's edited test set, while another one is shown
  private readonly traces = new Map<string, Trace>(); // of the sets that were played, by number
  private written = '';

  constructor(private readonly data: Data) {
    const first = data.samples[0]!;
    this.state = {file: first.name, text: first.text, bank: first.bank ?? '', bug: '', together: false, set: '', faults: {}};
    this.core = this.server('');
    this.file.innerHTML = data.samples.map(s => `<option value="${esc(s.name)}">${esc(s.name)}.csv</option>`).join('') + '<option value="" hidden>your own</option>';
    this.bugs.innerHTML = '<option value="">no planted bug</option>' + data.bugs.map(b => `<option value="${esc(b.name)}">${esc(b.title)}</option>`).join('');
    this.app = new App(find('viewer'), {sets: [], trace: () => Promise.resolve(undefined)}, {
      press: {
        hint: 'Click a node to fail it at this moment.',
        label: (_node, live, t) => `${live ? 'Fail it' : 'Bring it back'} ${this.when(t)}`,
        do: (node, live, t) => { this.fault(node, !live, t); },
      },
      moved: place => { this.moved(place); },
    }).build();
    this.listen();
  }

  /** The core of the server: the one that bin/server runs, or one with a planted bug. */
  private server(bug: string): Core {
    this.running = bug;
    return bug ? new Core('bugs.wasm.gz', {[this.data.variable]: bug}) : new Core('core.wasm.gz', {});
  }

  private get bug(): Bug | undefined { return this.data.bugs.find(b => b.name === this.state.bug); }

  // ---- running ----

  async start(hash: string): Promise<void> {
    for (const bug of this.data.bugs) this.examples.set(bug.name, await this.stateAt(bug.link));
    await this.open(hash);
  }

  private async stateAt(hash: string): Promise<State> {
    const wanted = await read(hash), sample = this.data.samples.find(s => s.name === wanted.file) ?? this.data.samples[0]!;
    const own = wanted.file === '' && !!wanted.text;
    return {
      file: own ? '' : sample.name, text: own ? wanted.text! : sample.text, bank: own ? wanted.bank ?? '' : sample.bank ?? '',
      bug: this.data.bugs.some(b => b.name === wanted.bug) ? wanted.bug! : '', together: wanted.together ?? false, set: wanted.set ?? '', line: wanted.line, t: wanted.t, faults: wanted.faults ?? {},
    };
  }

  /** Shows what an address says. */
  private async open(hash: string): Promise<void> { await this.show(await this.stateAt(hash)); }

  private async show(state: State): Promise<void> {
    if (this.hasWork && this.state.file === '') this.own = this.state;
    this.state = state;
    this.text.value = state.text;
    this.bank.value = state.bank;
    await this.run();
  }

  /** Whether the visitor has edited the test set or clicked a node. */
  private get hasWork(): boolean {
    const clicked = Object.values(this.state.faults).some(list => list.length > 0);
    if ([...this.examples.values()].some(example => sameRun(example, this.state))) return false;
    return clicked || this.state.file === '';
  }

  private faultsOf(set: string): Fault[] { return this.state.faults[set] ?? []; }

  private ask(set: string): Promise<Reply> {
    return this.core.ask({testset: this.state.text, topology: this.state.bank, set: Number(set) || 0, together: this.state.together, faults: this.faultsOf(set)});
  }

  /** Runs the set that is shown, and then the others. */
  private async run(play = false): Promise<void> {
    const run = ++this.runs, {state} = this;
    if (state.bug !== this.running) {
      this.core.stop();
      this.core = this.server(state.bug);
    }
    this.controls();
    const slow = window.setTimeout(() => { this.say('Loading the server\u2026'); }, 300);
    let reply: Reply;
    try {
      reply = await this.ask(state.set);
    } catch (e) {
      if (run === this.runs) this.say(`${e instanceof Error ? e.message : String(e)} ${navigator.onLine ? '' : 'There is no network, and this build of the server was not loaded before.'}`, true);
      return;
    } finally {
      clearTimeout(slow);
    }
    if (run !== this.runs) return;
    this.say('');
    this.problems(reply);
    const sets = reply.sets ?? [];
    if (!sets.length) return;
    this.traces.clear();
    const keep = (r: Reply) => {
      const i = sets.findIndex(s => s.number === r.played?.number);
      if (i >= 0) sets[i] = r.played!;
      if (r.trace) {
        this.traces.set(r.played!.number, r.trace);
        this.dropUnknownNodes(String(r.played!.number), r.trace.clusters.flatMap(c => c.nodes));
      }
      return r.trace;
    };
    keep(reply);
    const source: Source = {sets, trace: async i => this.traces.get(sets[i]!.number) ?? keep(await this.ask(sets[i]!.number))};
    await this.app.load(source, {set: state.set, line: state.line, t: state.t});
    this.controls();
    if (play && !matchMedia('(prefers-reduced-motion: reduce)').matches) this.app.play();
    for (const s of sets.slice()) {
      if (s.verdict || !s.traced) continue;
      const other = await this.ask(s.number).catch(() => undefined);
      if (run !== this.runs) return;
      if (other) keep(other);
      this.app.judged();
    }
    document.documentElement.dataset['judged'] = String(run);
  }

  /** An address may name a node that the bank lacks. Such a fault is not played, so it is not shown. */
  private dropUnknownNodes(set: string, nodes: string[]): void {
    this.state.faults[set] = this.faultsOf(set).filter(f => nodes.includes(f.node));
  }

  /** Fails a node, or brings it back, and shows what happens then. */
  private fault(node: string, on: boolean, t: number): void {
    const {set} = this.app.place, list = this.faultsOf(set), at = Math.round(t);
    // What was planned for this node later would no longer make sense. A second click takes the first one back.
    const rest = list.filter(f => f.node !== node || f.t < at), back = list.some(f => f.node === node && f.t === at);
    this.change(set, back ? rest : [...rest, {t: at, node, ...(on ? {on} : {})}], !back);
  }

  private change(set: string, list: Fault[], play = false): void {
    this.state = {...this.state, ...this.app.place, faults: {...this.state.faults, [set]: list.sort((a, b) => a.t - b.t)}};
    void this.run(play);
    this.address(false);
  }

  // ---- around the picture ----

  /** A time in a set, as people find it again: in a line. */
  private when(t: number): string {
    const commands = this.traces.get(this.app.place.set)?.commands ?? [], c = commands.findLast(c => c.start <= t);
    return c && t > 0 ? `${duration(t - c.start)} into line ${c.line}` : 'at the start';
  }

  private controls(): void {
    const {file, bug} = this.state, list = this.faultsOf(this.state.set);
    this.file.value = file;
    this.order.value = this.state.together ? 'together' : '';
    this.bugs.value = bug;
    this.file.querySelector<HTMLElement>('[value=""]')!.hidden = !this.own;
    find('about').innerHTML = this.bug ? this.about(this.bug) : '';
    find('about').hidden = bug === '';
    find('faults').innerHTML = list.map((f, i) =>
      `<button type="button" data-fault="${i}" class="${f.on ? 'on' : ''}" aria-label="${esc(`${f.node} ${f.on ? 'is back' : 'fails'} ${this.when(f.t)}: remove`)}">${esc(f.node)} ${f.on ? 'is back' : 'fails'} ${esc(this.when(f.t))} <span aria-hidden="true">\u00d7</span></button>`).join('');
  }

  /** What a planted bug does. Its story is true only of its example. */
  private about(bug: Bug): string {
    const example = this.examples.get(bug.name)!, shown = sameRun(example, this.state) && example.set === this.state.set;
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
    find('viewer').classList.toggle('old', errors.length > 0);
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

  private moved(place: Place): void {
    const other = place.set !== this.state.set;
    this.state = {...this.state, ...place};
    if (other) this.controls();
    this.save();
  }

  private readonly save = later(250, () => { this.address(false); });

  /** Writes what is shown into the address. step: the browser's back button leads here. */
  private address(step: boolean): void {
    void write(this.state).then(hash => {
      this.written = `#${hash}`;
      if (step) history.pushState(null, '', this.written);
      else history.replaceState(null, '', this.written);
    });
  }

  /** Takes over what the editor has. It returns whether that is new. */
  private takeText(): boolean {
    const {value: text} = this.text, {value: bank} = this.bank, same = this.data.samples.find(s => s.text === text && (s.bank ?? '') === bank);
    if (text === this.state.text && bank === this.state.bank) return false;
    this.state = {...this.state, ...this.app.place, file: same?.name ?? '', text, bank};
    return true;
  }

  /** Runs the same set in another way. */
  private vary(change: Partial<State>): void {
    this.state = {...this.state, ...this.app.place, ...change};
    this.address(true);
    void this.run();
  }

  private listen(): void {
    const go = (hash: string) => { history.pushState(null, '', hash); this.written = hash; void this.open(hash); };
    this.file.addEventListener('change', () => {
      const {bug} = this.state;
      this.takeText();
      if (this.file.value) { go(`#file=${encodeURIComponent(this.file.value)}${bug ? `&bug=${bug}` : ''}`); return; }
      void this.show({...this.own ?? this.state, bug});
      this.address(true);
    });
    this.bugs.addEventListener('change', () => {
      const bug = this.data.bugs.find(b => b.name === this.bugs.value);
      this.takeText();
      if (bug && !this.hasWork) go(linkTo(bug));
      else this.vary({bug: this.bugs.value});
    });
    find('about').addEventListener('click', e => {
      if (!(e.target instanceof HTMLAnchorElement) || e.ctrlKey || e.metaKey) return;
      e.preventDefault(); // the address is written with a delay, so the browser may believe that it is there already
      go(e.target.hash);
    });
    this.order.addEventListener('change', () => { this.vary({together: this.order.value !== ''}); });
    find('edit').addEventListener('click', () => {
      this.edit(find('editor').hidden === true);
      if (!find('editor').hidden) this.text.focus({preventScroll: true});
    });
    const edited = later(250, () => {
      if (!this.takeText()) return;
      this.address(false);
      void this.run();
    });
    this.text.addEventListener('input', edited);
    this.bank.addEventListener('input', edited);
    find('editor').addEventListener('click', e => {
      const {line, column} = (e.target as HTMLElement).closest<HTMLElement>('[data-line]')?.dataset ?? {};
      if (line) this.select(Number(line), Number(column));
    });
    find('faults').addEventListener('click', e => {
      const i = (e.target as HTMLElement).closest<HTMLElement>('[data-fault]')?.dataset['fault'], {set} = this.app.place;
      if (i !== undefined) this.change(set, this.faultsOf(set).filter((_, k) => k !== Number(i)));
    });
    find('share').addEventListener('click', () => {
      void write(this.state).then(async hash => {
        history.replaceState(null, '', this.written = `#${hash}`);
        await navigator.clipboard.writeText(location.href);
        this.say('The link is copied. It leads to exactly what you see.');
      }).catch(() => { this.say('Copy the address of this page: it leads to exactly what you see.'); });
    });
    addEventListener('popstate', () => { if (location.hash !== this.written) void this.open(this.written = location.hash); });
  }
}

const data = JSON.parse(find('data').textContent) as Data;
void new Site(data).start(location.hash || `#${data.start}`);

// Works on https and on this machine only. Without it, the page just needs its server.
if ('serviceWorker' in navigator && isSecureContext) navigator.serviceWorker.register('sw.js').catch(() => { /* not allowed here */ });
