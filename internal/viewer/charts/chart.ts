// One chart: uPlot with the colours of the style sheet and a legend of our own, which also works
// without a mouse.
import uPlot from 'uplot';

/** One line of a chart. Between two points it is drawn through, unless one has no value. */
export interface Line {
  label: string;
  colour: string; // a custom property of the style sheet
  dash?: boolean;
  faint?: boolean;
  x: number[];
  y: (number | null)[];
  /** All moments, also those that the line is drawn through. The legend shows these. */
  exact?: {x: number[]; y: (number | null)[]};
}

/** A time that is shaded. */
export interface Shade {
  from: number;
  to: number;
  label: string;
  colour: string;
}

export interface Options {
  label: string; // for screen readers
  lines: Line[];
  shades?: Shade[];
  logarithmic?: boolean;
  endsWithLines?: boolean; // beyond its last point, a line has no value
  x: (x: number) => string;
  y: (y: number) => string;
  ticks?: number[]; // of the x axis
  range: [from: number, to: number];
  moved: (x: number) => void;
  zoomed?: (from: number, to: number) => void;
  drawn?: () => void;
}

const colour = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const font = '12px system-ui, sans-serif';

/** The position of the value that is nearest to x. */
export function nearest(xs: readonly number[], x: number): number {
  let low = 0, high = xs.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (xs[middle]! < x) low = middle + 1; else high = middle;
  }
  return low > 0 && x - xs[low - 1]! < xs[low]! - x ? low - 1 : low;
}

export class Chart {
  readonly plot: uPlot;
  private readonly values: HTMLElement[] = [];
  private readonly size: ResizeObserver;
  private readonly position = document.createElement('li'); // of the values in the legend
  private shown: number | undefined; // the x of these values

  constructor(private readonly root: HTMLElement, private readonly o: Options) {
    const legend = document.createElement('ul'), canvas = document.createElement('div');
    legend.className = 'legend';
    canvas.className = 'plot';
    canvas.setAttribute('role', 'img');
    canvas.setAttribute('aria-label', o.label);
    this.position.className = 'position';
    legend.append(this.position);
    for (const l of o.lines) {
      const item = document.createElement('li'), value = document.createElement('b');
      item.style.setProperty('--line', `var(${l.colour})`);
      item.className = l.dash ? 'dash' : l.faint ? 'faint' : '';
      item.append(l.label, ' ', value);
      legend.append(item);
      this.values.push(value);
    }
    root.replaceChildren(legend, canvas);
    const axis = {stroke: () => colour('--muted'), font, ticks: {show: false}, grid: {stroke: () => colour('--hair'), width: 1}};
    this.plot = new uPlot({
      ...this.room(canvas), padding: [12, 8, 0, 0], legend: {show: false},
      scales: {x: {time: false, range: (_, from, to) => from === null || to === null || from >= to ? o.range : [from, to]},
        y: o.logarithmic ? {distr: 3} : {range: (_, __, to) => [0, Math.max(to * 1.06, 1)]}},
      axes: [
        {...axis, size: 28, values: (_, at) => at.map(o.x), ...(o.ticks && {splits: () => o.ticks!})},
        {...axis, size: 62, values: (_, at) => at.map(v => v === null ? '' : o.y(v)),
          grid: {...axis.grid, ...(o.logarithmic && {filter: (_: uPlot, at: number[]) => at.map(v => Number.isInteger(Math.log10(v)) ? v : null)})}},
      ],
      series: [{}, ...o.lines.map(l => ({
        stroke: () => colour(l.colour), width: l.faint ? 1 : 1.6, points: {show: l.x.length < 3, size: 6}, ...(l.dash && {dash: [5, 4]}),
      }))],
      cursor: {y: false, drag: {x: !!o.zoomed, y: false}, points: {size: 7}},
      hooks: {
        drawAxes: [u => this.shade(u)],
        // uPlot has no scales before it has drawn, and other ones after a change of size.
        draw: [() => { o.drawn?.(); queueMicrotask(() => this.mark()); }],
        setCursor: [u => { if (u.cursor.left !== undefined && u.cursor.left >= 0 && u.cursor.event) o.moved(u.posToVal(u.cursor.left, 'x')); }],
        setScale: [(u, key) => { if (key === 'x') o.zoomed?.(u.scales['x']!.min!, u.scales['x']!.max!); }],
      },
    }, uPlot.join(o.lines.map(l => [l.x, l.y])), canvas);
    this.size = new ResizeObserver(() => this.resize());
    this.size.observe(canvas);
  }

  private room(canvas: HTMLElement): {width: number; height: number} {
    const width = Math.max(canvas.clientWidth, 200);
    return {width, height: width < 500 ? 190 : 240};
  }

  resize(): void {
    const to = this.room(this.plot.root.parentElement!);
    if (to.width !== this.plot.width) this.plot.setSize(to);
  }

  /** Shows the values at x. */
  show(x: number, byMouse: boolean): void {
    this.position.textContent = `At ${this.o.x(x)}:`;
    this.o.lines.forEach((l, i) => {
      const points = l.exact ?? l;
      const y = this.o.endsWithLines && x > l.x.at(-1)! ? null : points.y[nearest(points.x, x)];
      this.values[i]!.textContent = y === null || y === undefined ? '–' : this.o.y(y);
    });
    this.shown = x;
    if (!byMouse) this.mark();
  }

  /** Puts the marker where the legend says. */
  private mark(): void {
    if (this.shown !== undefined) this.plot.setCursor({left: this.plot.valToPos(this.shown, 'x'), top: 0}, false);
  }

  zoom(from: number, to: number): void {
    const {min, max} = this.plot.scales['x']!;
    if (min !== from || max !== to) this.plot.setScale('x', {min: from, max: to});
  }

  close(): void {
    this.size.disconnect();
    this.plot.destroy();
    this.root.replaceChildren();
  }

  private shade(u: uPlot): void {
    const {left, top, width, height} = u.bbox, {ctx} = u;
    ctx.save();
    ctx.beginPath();
    ctx.rect(left, top, width, height);
    ctx.clip();
    ctx.font = `${11 * devicePixelRatio}px system-ui, sans-serif`;
    ctx.textBaseline = 'top';
    ctx.textAlign = 'left';
    let row = 0, end = -Infinity;
    for (const s of this.o.shades ?? []) {
      const from = u.valToPos(s.from, 'x', true), to = u.valToPos(s.to, 'x', true);
      ctx.globalAlpha = .16;
      ctx.fillStyle = colour(s.colour);
      ctx.fillRect(from, top, to - from, height);
      ctx.globalAlpha = 1;
      const at = Math.max(from, left) + 4 * devicePixelRatio;
      row = at < end ? row + 1 : 0; // below the label before, if it would cover that
      end = at + ctx.measureText(s.label).width + 6 * devicePixelRatio;
      if (to > left) ctx.fillText(s.label, at, top + (3 + 14 * row) * devicePixelRatio);
    }
    ctx.restore();
  }
}
