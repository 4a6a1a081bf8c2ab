// The charts of a benchmark: throughput and latency over time, who led, and the latencies of the
// whole run. All show the same moment, which the mouse or the slider chooses.
import type {Charts, Load, Percentile, Series} from './types.gen';
import {Chart, nearest, type Line, type Shade} from './chart';

const count = (n: number): string => Math.round(n).toLocaleString('en-US');
const seconds = (s: number): string => `${Math.round(s * 100) / 100} s`;

/** Microseconds as people read them. */
function duration(us: number): string {
  const short = (n: number): string => String(Number(n.toPrecision(3)));
  return us < 1000 ? `${short(us)} µs` : us < 999_500 ? `${short(us / 1000)} ms` : `${short(us / 1e6)} s`;
}

const colours = ['--now', '--before'];
const nines = (percentile: number): number => -Math.log10(1 - percentile / 100);
const marks = [50, 90, 99, 99.9, 99.99, 99.999, 99.9999];

/** A percentile whose line bridges the samples that have too few operations for it, but not those beside an outage. */
function line(s: Series, p: Percentile): Pick<Line, 'x' | 'y' | 'exact'> {
  const x: number[] = [], y: (number | null)[] = [];
  let lacking: number[] = [];
  const endLacking = (): void => {
    if (lacking.some(i => s.committed[i] === 0)) {
      for (const i of lacking) { x.push(s.times[i]!); y.push(null); }
    }
    lacking = [];
  };
  s.times.forEach((t, i) => {
    const v = p.values[i] ?? null;
    if (v === null) { lacking.push(i); return; }
    endLacking();
    x.push(t);
    y.push(v);
  });
  endLacking();
  return {x, y, exact: {x: s.times, y: p.values}};
}

const known = (s: Series, name: string): Percentile | undefined => {
  const p = s.percentiles.find(p => p.name === name), busy = s.committed.filter(c => c > 0).length;
  return p && p.values.filter(v => v !== null).length * 2 > busy ? p : undefined;
};

export class Page {
  private readonly el: Record<string, HTMLElement> = {};
  private readonly shown: number[];
  private charts: Chart[] = []; // over time
  private distribution: Chart | undefined;
  private whole: [number, number] = [0, 1];
  private range: [number, number] = [0, 1];
  private moment = 0;
  private zooming = false;

  constructor(private readonly root: HTMLElement, private readonly data: Charts) {
    this.shown = data.loads.map(l => l.shown);
  }

  start(): void {
    this.root.innerHTML = `<div data-el="runs" class="runs"></div>
<section data-el="time"><h2>Throughput over time</h2><div data-el="rate"></div>
<p class="remark">The bars below name the leader of each cluster over time. A hatched bar means that the cluster committed nothing.</p><div data-el="leaders" class="leaders" role="group" aria-label="Leaders"></div>
<h2>Latency over time, including queueing</h2><p data-el="sparse" class="remark" hidden>Too few operations committed in each interval to draw their latency. The tables have it for all operations together.</p><div data-el="latency"></div>
<div class="moment"><input data-el="slider" type="range" min="0" step="1" aria-label="Moment"><output data-el="clock"></output>
<button type="button" data-zoom="in">Zoom in</button><button type="button" data-zoom="out" hidden>Whole run</button></div></section>
<section data-el="all"><h2>Latency by percentile</h2><div data-el="distribution"></div></section>`;
    for (const e of this.root.querySelectorAll<HTMLElement>('[data-el]')) this.el[e.dataset['el']!] = e;
    this.data.loads.forEach((l, i) => this.choice(l, i));
    this.slider.addEventListener('input', () => this.show(this.current(0).times[this.slider.valueAsNumber]!));
    for (const b of this.root.querySelectorAll<HTMLElement>('[data-zoom]')) b.addEventListener('click', () => this.zoomBy(b.dataset['zoom'] === 'in'));
    const redraw = (): void => { for (const c of this.everyChart()) c.plot.redraw(false, true); };
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
    const print = (on: boolean) => (): void => {
      document.documentElement.classList.toggle('print', on);
      for (const c of this.everyChart()) c.resize();
      redraw();
    };
    addEventListener('beforeprint', print(true));
    addEventListener('afterprint', print(false));
    this.draw();
    this.root.dataset['ready'] = '';
  }

  private get slider(): HTMLInputElement { return this.el['slider'] as HTMLInputElement; }
  private everyChart(): Chart[] { return this.distribution ? [...this.charts, this.distribution] : this.charts; }
  private current(load: number): Series { return this.data.loads[load]!.runs[this.shown[load]!]!; }
  private name(load: number): string { return this.data.loads.length > 1 ? `${this.data.loads[load]!.name} ` : ''; }

  /** A list to choose one of several runs from. */
  private choice(l: Load, i: number): void {
    if (l.runs.length < 2) return;
    const label = document.createElement('label'), select = document.createElement('select');
    l.runs.forEach((r, at) => select.add(new Option(r.name, String(at), at === l.shown, at === l.shown)));
    select.addEventListener('change', () => { this.shown[i] = Number(select.value); this.draw(); });
    label.append(this.data.loads.length > 1 ? `Shown of ${l.name}: ` : 'Shown: ', select);
    this.el['runs']!.append(label);
  }

  private draw(): void {
    for (const c of this.everyChart()) c.close();
    this.charts = [];
    const all = this.data.loads.map((_, i) => this.current(i)), timed = all.filter(s => s.times.length > 0);
    this.el['time']!.hidden = all[0]!.times.length === 0;
    if (!this.el['time']!.hidden) {
      this.whole = this.range = [Math.min(...timed.map(s => s.warmup)), Math.max(...timed.map(s => s.end))];
      this.slider.max = String(all[0]!.times.length - 1);
      this.overTime('rate', 'Operations per second over time', this.rates(all), count, false);
      const latencies = this.latencies(all), drawn = latencies.some(l => l.y.some((v, i) => v !== null && typeof l.y[i + 1] === 'number'));
      this.overTime('latency', 'Latency over time', latencies, duration, true);
      this.el['sparse']!.hidden = drawn;
      this.el['latency']!.classList.toggle('empty', !drawn);
      this.show(all[0]!.times[all[0]!.times.length >> 1]!);
      this.zoomed(...this.whole);
    }
    this.drawDistribution(all);
  }

  private overTime(el: string, label: string, lines: Line[], y: (v: number) => string, logarithmic: boolean): void {
    this.charts.push(new Chart(this.el[el]!, {
      label, lines, y, logarithmic, x: seconds, range: this.whole, shades: this.shades(),
      moved: x => this.show(x), zoomed: (from, to) => this.zoomed(from, to), ...(el === 'rate' && {drawn: () => this.leaders()}),
    }));
  }

  private rates(all: Series[]): Line[] {
    const lines: Line[] = all.map((s, i) => ({label: `${this.name(i)}committed/s`, colour: colours[i]!, x: s.times, y: s.committed}));
    const visible = all.flatMap(s => s.committed).reduce((a, b) => Math.max(a, b), 0) / 100;
    all.forEach((s, i) => {
      if (s.others.some(v => v > visible)) lines.push({label: `${this.name(i)}not committed/s`, colour: '--bad', dash: i > 0, x: s.times, y: s.others});
    });
    return lines;
  }

  private latencies(all: Series[]): Line[] {
    const high = ['p99', 'p95', 'p90'].find(name => all.every(s => s.times.length === 0 || s.percentiles.length === 0 || known(s, name)));
    const one = all.length === 1, lines: Line[] = [];
    all.forEach((s, i) => {
      for (const name of ['p50', high, one ? 'max' : undefined]) {
        const p = s.percentiles.find(p => p.name === name);
        if (!p || s.times.length === 0) continue;
        const colour = !one ? colours[i]! : name === 'p50' ? '--now' : name === 'max' ? '--muted' : '--high';
        lines.push({label: this.name(i) + p.name, colour, dash: !one && name !== 'p50', faint: name === 'max', ...line(s, p)});
      }
    });
    return lines;
  }

  private shades(): Shade[] {
    const shades: Shade[] = [];
    this.data.loads.forEach((_, i) => {
      const s = this.current(i);
      if (i === 0 && s.warmup < 0) shades.push({from: s.warmup, to: 0, label: 'warm-up', colour: '--muted'});
      for (const f of s.faults) shades.push({from: f.from, to: f.to, label: `${f.node} failed${i > 0 ? ' before' : ''}`, colour: i > 0 ? colours[i]! : '--bad'});
      for (const m of s.moving) shades.push({from: m.from, to: m.to, label: `items move${i > 0 ? ' before' : ''}`, colour: i > 0 ? colours[i]! : '--high'});
    });
    return shades;
  }

  /** Who led each cluster, below the axis of the throughput. */
  private leaders(): void {
    if (!this.charts[0]) return;
    const s = this.current(0), rows = new Map<string, HTMLElement>(), nodes = new Map<string, string[]>();
    const [from, to] = this.range, {bbox} = this.charts[0].plot, width = to - from;
    const place = (e: HTMLElement, left: number, right: number): void => {
      left = Math.max(left, from);
      e.style.left = `${100 * (left - from) / width}%`;
      e.style.width = `${100 * Math.max(Math.min(right, to) - left, 0) / width}%`;
    };
    for (const span of s.leaders) {
      let row = rows.get(span.cluster);
      if (!row) {
        rows.set(span.cluster, row = document.createElement('div'));
        const run = document.createElement('i'), name = document.createElement('b');
        name.textContent = span.cluster;
        place(run, s.warmup, s.end);
        row.append(name, run);
        nodes.set(span.cluster, []);
      }
      const known = nodes.get(span.cluster)!;
      if (!known.includes(span.node)) known.push(span.node);
      if (span.to <= from || span.from >= to) continue;
      const part = document.createElement('span');
      place(part, span.from, span.to);
      part.className = `leader-${known.indexOf(span.node) % 3}`;
      part.textContent = span.node;
      part.title = `${span.cluster}: ${span.node} committed from ${seconds(span.from)} to ${seconds(span.to)}`;
      row.append(part);
    }
    const el = this.el['leaders']!;
    el.style.marginLeft = `${bbox.left / devicePixelRatio}px`;
    el.style.width = `${bbox.width / devicePixelRatio}px`;
    el.replaceChildren(...rows.values());
  }

  private drawDistribution(all: Series[]): void {
    const lines: Line[] = [];
    all.forEach((s, i) => s.distribution.forEach((d, at) => {
      if (all.length > 1 && at > 0) return;
      const colour = all.length > 1 ? colours[i]! : ['--now', '--high', '--good', '--before'][at % 4]!;
      lines.push({label: this.name(i) + d.kind, colour, x: d.points.map(p => nines(p[0])), y: d.points.map(p => p[1])});
    }));
    this.el['all']!.hidden = lines.length === 0;
    this.distribution = undefined;
    if (lines.length === 0) return;
    const end = Math.max(...lines.map(l => l.x.at(-1)!));
    const percent = (x: number): string => `${Number((100 - 100 * 10 ** -x).toPrecision(Math.max(2, Math.ceil(x) + 1)))} %`;
    const chart = this.distribution = new Chart(this.el['distribution']!, {
      label: 'Latency by percentile', lines, y: duration, x: percent, logarithmic: true, endsWithLines: true, range: [0, end],
      ticks: marks.map(nines).filter(x => x <= end + 1e-9), moved: x => chart.show(x, true),
    });
    chart.show(Math.min(nines(99), end), false);
  }

  private show(x: number): void {
    const s = this.current(0), at = nearest(s.times, x);
    this.moment = s.times[at]!;
    for (const c of this.charts) c.show(this.moment, false);
    this.el['clock']!.textContent = seconds(this.moment);
    this.slider.valueAsNumber = at;
    const p50 = s.percentiles.find(p => p.name === 'p50')?.values[at];
    const led = s.leaders.filter(l => l.from <= this.moment && l.to >= this.moment).map(l => l.node);
    this.slider.setAttribute('aria-valuetext', `${seconds(this.moment)}: ${count(s.committed[at]!)} committed per second${p50 ? `, median latency ${duration(p50)}` : ''}${led.length ? `, led by ${led.join(', ')}` : ''}`);
  }

  private zoomBy(inwards: boolean): void {
    const [from, to] = this.range, half = (to - from) / 4;
    const centre = Math.min(Math.max(this.moment, from + half), to - half);
    this.zoomed(...(inwards ? [centre - half, centre + half] as const : this.whole));
  }

  /** All charts over time show the same part. */
  private zoomed(from: number, to: number): void {
    if (this.zooming || this.charts.length < 2) return;
    this.zooming = true;
    this.range = [from, to];
    this.root.querySelector<HTMLElement>('[data-zoom=out]')!.hidden = from === this.whole[0] && to === this.whole[1];
    for (const c of this.charts) c.zoom(from, to);
    queueMicrotask(() => {
      this.zooming = false;
      for (const c of this.charts) c.show(this.moment, false);
    });
  }
}
