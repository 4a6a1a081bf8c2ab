// Formatting. Texts can come from any program that was tested, so everything that becomes
// markup passes through esc.

const entities: Record<string, string> = {'&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;'};

// Control characters, and those that change the direction of a text or cannot be seen.
const unprintable = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;

export const esc = (text: unknown): string => String(text).replace(/[&<>"']/g, c => entities[c] ?? c)
  .replace(unprintable, c => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`);

/** A duration in microseconds as people read it. */
export function duration(us: number, rough = false): string {
  if (rough && us >= 1950 && us < 999_500) return `${Math.round(us / 1000)} ms`;
  if (us >= 9_999_500) return `${(us / 1e6).toFixed(1)} s`;
  if (us >= 999_500) return `${(us / 1e6).toFixed(2)} s`;
  if (us >= 99_950) return `${Math.round(us / 1000)} ms`;
  return `${(us / 1000).toFixed(us < 9_995 ? 2 : 1)} ms`;
}

export const count = (n: number, one: string, many = one + 's'): string => `${n.toLocaleString('en-US')} ${n === 1 ? one : many}`;

/** What a message says: JSON without quotes around names. */
export function said(body: unknown): string {
  if (Array.isArray(body)) return `[${body.map(said).join(', ')}]`;
  if (typeof body !== 'object' || body === null) return JSON.stringify(body);
  return `{${Object.entries(body).map(([name, value]) => `${name}: ${said(value)}`).join(', ')}}`;
}

/** An outcome in words: insufficient_funds becomes "insufficient funds". */
export const words = (outcome: string): string => outcome.replaceAll('_', ' ');

export const list = (items: readonly string[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

/** Whether paxbank has left a command unsent. Its message then says why. */
export const isUnsent = (c: {attempts?: number, message?: string}): boolean => !c.attempts && !!c.message?.startsWith('not sent');
