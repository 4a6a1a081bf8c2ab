import { Journal } from './journal.js';
import { Replica } from './replica.js';

// override replaces a method; change gets the original, `this` and its arguments.
export function override(type, name, change) {
  const original = type.prototype[name];
  type.prototype[name] = function (...args) {
    return change.call(this, original.bind(this), ...args);
  };
}

// afterReading passes the records that a starting node reads from its disk through change.
export function afterReading(change) {
  const { open } = Journal;
  Journal.open = async (path) => {
    const { journal, records } = await open(path);
    return { journal, records: await change(records, path) };
  };
}

// afterOpen runs change on each replica, once it has replayed its journal.
export function afterOpen(change) {
  const { open } = Replica;
  Replica.open = async (...args) => {
    const replica = await open(...args);
    change(replica);
    return replica;
  };
}
