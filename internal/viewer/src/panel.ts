// What is above the picture: the verdict of the set, and the mistake as a headline.
import type {Set as SetInfo} from './types.gen';
import {chart, series, wrongItem} from './balance';
import {blamedLines, type Finding} from './findings';
import type {Model} from './model';
import {count, esc} from './text';

const number = (n: number): string => String(Math.round(n * 100) / 100);
// Names such as n1 keep their first letter.
const sentence = (s: string): string => s && (/^[a-z]+(?![\w-])/.test(s) ? s.charAt(0).toUpperCase() : s.charAt(0)) + s.slice(1) + (/[.!?]$/.test(s) ? '' : '.');

export function verdict(set: SetInfo, title?: string): string {
  const causes = set.causes?.filter(c => c.name).length ?? 0, failed = set.failed ?? 0;
  const detail = failed ? `${count(failed, 'check')} did not pass${causes ? `, ${count(causes, 'cause')}` : ''}` : set.verdict === 'pass' ? 'all checks passed' : '';
  return `<h2>${esc(title ? `${set.name}: ${title}` : set.name)}</h2> <b class="${esc(set.verdict)}">${set.max ? `${number(set.score)} of ${number(set.max)} points` : esc(set.verdict)}</b> <span>${detail}</span>`;
}

/** The balance that shows the mistake, or ''. */
export function balances(set: SetInfo, model: Model | undefined, findings: ReadonlyMap<number, Finding>): string {
  const item = set.causes?.length && model ? wrongItem(set, model) : undefined, data = item && series(model!, findings, item.item, item.node);
  return data ? chart(model!, data) : '';
}

export function panel(set: SetInfo, model: Model | undefined, findings: ReadonlyMap<number, Finding>): string {
  const first = set.causes?.[0];
  if (!first) return '';
  const where = first.line ? `Line ${first.line}${first.command ? `, <code>${esc(first.command)}</code>` : ''}: ` : '';
  let s = `<div class="finding${set.verdict === 'fail' ? '' : ' open'}"><div><h3>${esc(sentence(first.title))}</h3>`;
  if (first.evidence) s += `<p>${where}${esc(where ? `${first.evidence}.`.replace(/\.\.$/, '.') : sentence(first.evidence))}</p>`;
  if (first.rule) s += `<p><b>The rule:</b> ${esc(sentence(first.rule))}</p>`;
  const lines = model ? blamedLines(set).slice(0, 5) : [];
  if (lines.length) s += `<p class="goto">${lines.map(n => `<button type="button" data-goto="${n}">Show line ${n}</button>`).join('')}</p>`;
  const more = set.causes?.slice(1) ?? [];
  if (more.length) s += `<p><b>Also:</b></p><ul>${more.map(c => `<li>${esc(sentence(c.title))}${c.line ? ` Line ${c.line}.` : ''}</li>`).join('')}</ul>`;
  s += '</div>';
  s += `${balances(set, model, findings)}</div>`;
  const rest = (set.checks ?? []).length;
  if (rest > 1) {
    s += `<details class="checks"><summary>All checks that did not pass</summary><ul>${set.checks!.map(c => `<li><b class="${esc(c.verdict)}">${esc(c.verdict)}</b> ${esc(c.message || `${c.check} ${c.target}: expected ${c.expected}, got ${c.actual}`)}</li>`).join('')}` +
      `${(set.failed ?? 0) > rest ? `<li>and ${set.failed! - rest} more</li>` : ''}</ul></details>`;
  }
  return s;
}

