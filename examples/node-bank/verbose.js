// --verbose: a node prints the steps of transfers as it applies them.

import { Bank } from './bank.js';
import { override } from './override.js';

const decision = (commit) => (commit ? 'commits' : 'aborts');

// steps gives the line for each kind of command, from the command and its result.
const steps = {
  lead: () => 'a new term begins',
  transfer: ({ transfer: { from, to, amount } }, { result, transaction }) => `(${from}, ${to}, ${amount}): ${result ?? `begins as ${transaction}`}`,
  prepare: ({ transaction, to }, { yes }) => `${transaction}: votes ${yes ? 'yes' : 'no'} for item ${to}`,
  decide: ({ transaction }, { commit }) => `${transaction}: the coordinator ${decision(commit)}`,
  finish: ({ transaction, commit }) => `${transaction}: the participant ${decision(commit)}`,
};

export function printSteps() {
  override(Bank, 'apply', (apply, command, index) => {
    const result = apply(command, index);
    if (command.op in steps && !result.busy) console.log(steps[command.op](command, result));
    return result;
  });
}
