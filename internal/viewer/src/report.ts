// report.html is complete without this program, which adds to its sets what only a program can draw.
import type {Set as SetInfo} from './types.gen';
import {App} from './app';
import {blamedLines, findings} from './findings';
import {trace} from './load';
import {Model} from './model';
import {balances} from './panel';

/** Of so many failed sets the chart is drawn. Each needs its trace unpacked. */
const maxCharts = 20;

/** A set of the page, and the fold in it that takes the diagram. */
interface Place {
  index: number;
  set: HTMLDetailsElement;
  diagram: HTMLDetailsElement;
}

function button(text: string, click: () => void): HTMLElement {
  return Object.assign(document.createElement('button'), {type: 'button', textContent: text, onclick: click});
}

/** A row of buttons that lead to other parts of a set. */
function goto(...buttons: HTMLElement[]): HTMLElement {
  const row = Object.assign(document.createElement('p'), {className: 'goto'});
  row.append(...buttons);
  return row;
}

export class Report {
  private readonly root = Object.assign(document.createElement('div'), {id: 'viewer'});
  private readonly app: App;
  private readonly places: Place[]; // in the order of the page
  private shown: Place | undefined; // there is one diagram, which moves

  constructor(private readonly sets: SetInfo[]) {
    this.app = new App(this.root, {sets, trace}, {diagramOnly: true}).build();
    this.places = [...document.querySelectorAll<HTMLDetailsElement>('.set[data-diagram]')].map(set => this.extend(set));
  }

  /** Shows the diagram that the address names, or else that of the first set that did not pass, or of the only set. */
  async start(): Promise<void> {
    const open = this.places.filter(p => p.set.open), wanted = new URLSearchParams(location.hash.slice(1));
    await Promise.all(open.slice(0, maxCharts).map(p => this.chart(p)));
    const named = this.places.find(p => this.sets[p.index]!.number === wanted.get('set')), target = document.querySelector(':target');
    const first = named ?? open.find(p => target?.contains(p.set) ?? true) ?? (this.places.length === 1 ? this.places[0] : undefined);
    const t = wanted.get('t');
    if (first) await this.show(first, Number(wanted.get('line')) || undefined, t === null ? undefined : Number(t) * 1000);
    if (named?.set.matches('.pass') && wanted.has('line')) this.app.goto(Number(wanted.get('line'))); // it is below the tables
    else if (named && named !== this.places[0]) named.set.scrollIntoView();
    else target?.scrollIntoView(); // the charts have moved it
    document.body.dataset['ready'] = '';
  }

  private extend(set: HTMLDetailsElement): Place {
    const diagram = Object.assign(document.createElement('details'), {className: 'diagram', innerHTML: '<summary>Diagram</summary>'});
    const place = {index: Number(set.dataset['diagram']), set, diagram}, tables = set.querySelector<HTMLDetailsElement>('.tables');
    if (tables?.open) { // of a set that passed
      tables.after(diagram);
      tables.before(goto(button('Show the diagram', () => void this.choose(place).then(() => { diagram.scrollIntoView(); }))));
    } else {
      set.insertBefore(diagram, set.querySelector('.log, .others') ?? tables);
    }
    diagram.firstElementChild!.addEventListener('click', e => {
      e.preventDefault();
      if (diagram.open) this.hide();
      else void this.choose(place);
    });
    set.firstElementChild!.addEventListener('click', () => {
      if (!set.open) setTimeout(() => void this.choose(place)); // when the click has opened it
      else if (this.shown === place) this.hide();
    });
    this.buttons(place);
    return place;
  }

  /** Adds to a cause the buttons that lead to its lines in the diagram. */
  private buttons(place: Place): void {
    const info = this.sets[place.index]!, lines = info.traced ? blamedLines(info).slice(0, 5) : [];
    if (lines.length === 0) return;
    const row = goto(...lines.map(line => button(`Show line ${line}`, () => void this.choose(place).then(() => { this.app.goto(line); }))));
    const log = place.set.querySelector<HTMLDetailsElement>('.log');
    if (log) {
      row.append(button('Show the log', () => {
        log.open = true;
        log.scrollIntoView();
      }));
    }
    place.set.querySelector('.cause > div')?.append(row);
  }

  /** Draws how the wrong balance came about. */
  private async chart({index, set}: Place): Promise<void> {
    const info = this.sets[index]!, data = await trace(index).catch(() => undefined); // the diagram says why
    const figure = data && balances(info, new Model(data), findings(info));
    if (figure) (set.querySelector('.others') ?? set.querySelector('.cause'))?.append(Object.assign(document.createElement('div'), {className: 'chart', innerHTML: figure}));
  }

  private hide(): void {
    if (this.shown) this.shown.diagram.open = false;
    this.shown = undefined;
    this.root.remove();
  }

  /** Shows a diagram on request. What was clicked stays where it is on the screen, although another diagram closes above it. */
  private async choose(place: Place): Promise<void> {
    if (this.shown === place) return;
    const before = place.set.getBoundingClientRect().top, drawn = this.show(place);
    scrollBy(0, place.set.getBoundingClientRect().top - before);
    await drawn;
    this.app.link();
  }

  private show(place: Place, line?: number, t?: number): Promise<void> {
    this.hide();
    this.shown = place;
    place.set.open = place.diagram.open = true;
    place.diagram.append(this.root);
    return this.app.show(place.index, line, t);
  }
}
