// Mistakes in locking and two-phase commit. Most of them show only if transfers
// meet, or if a fault comes at the right moment. See bugs.js.

import { Bank } from './bank.js';
import { grpc } from './grpc.js';
import { override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { State } from './state.js';
import { Transactions } from './transactions.js';

// atTakeover runs change on every bank of a cluster, where a new leader's entries begin.
function atTakeover(change) {
  override(Bank, 'apply', function (apply, command, index) {
    if (command.op === 'lead') change(this);
    return apply(command, index);
  });
}

export const commitBugs = {
  'successor-has-no-locks': {
    about: 'a new leader begins with an empty lock table',
    plant: () => atTakeover((bank) => bank.locks.clear()),
  },
  'credits-each-decision': {
    about: 'a participant credits the receiver each time that it hears of the commit',
    plant: () =>
      override(Bank, 'finish', function (finish, command) {
        const entry = this.participated.get(command.transaction);
        if (entry?.commit && entry.to) this.add(entry.to, BigInt(entry.amount));
        return finish(command);
      }),
  },
  'sends-decision-once': {
    about: 'a decision is sent once, and a participant that misses it never asks',
    plant: () => override(Replica, 'send', (send, node, kind, ...rest) => (kind === 'inquire' ? Promise.resolve({}) : send(node, kind, ...rest))),
  },
  'confuses-coordinators': {
    about: "a participant knows a transaction by its number, without its coordinator's cluster",
    plant: () => {
      for (const method of ['prepare', 'finish']) {
        override(Bank, method, function (original, command) {
          const number = command.transaction.split('-').at(-1);
          this.names ??= new Map();
          if (!this.names.has(number)) this.names.set(number, command.transaction);
          return original({ ...command, transaction: this.names.get(number) });
        });
      }
    },
  },
  'intra-shard-ignores-locks': {
    about: 'only transfers to other clusters look at the lock table',
    plant: () =>
      override(Bank, 'transfer', function (transfer, command, index) {
        const { locks } = this;
        if (this.topology.owner(command.transfer.to) === this.cluster) this.locks = new Map();
        const result = transfer(command, index);
        this.locks = locks;
        return result;
      }),
  },
  'refusal-keeps-lock': {
    about: 'a sender that cannot pay a transfer to another cluster stays locked',
    plant: () =>
      override(Bank, 'transfer', function (transfer, command, index) {
        const result = transfer(command, index);
        const { from, to } = command.transfer;
        if (result.result === 'RESULT_INSUFFICIENT_FUNDS' && this.topology.owner(to) !== this.cluster) this.locks.set(from, command.request);
        return result;
      }),
  },
  'aborts-only-voters': {
    about: 'a coordinator that gives up waiting for a vote never tells that participant',
    plant: () => {
      const silent = new Set(); // transactions whose participant was asked and has not voted
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const name = `${this.epoch}/${body.transaction}`;
        if (kind === 'finish' && silent.has(name)) return {};
        if (kind === 'prepare') silent.add(name);
        const answer = await send(node, kind, body, timeout);
        if (kind === 'prepare' && answer.done) silent.delete(name);
        return answer;
      });
      override(Raft, 'propose', function (propose, command) {
        return propose(command.op === 'decide' ? { ...command, untold: silent.has(`${this.epoch}/${command.transaction}`) } : command);
      });
      override(Transactions, 'start', function (start) {
        this.raft.epoch = this.replica.epoch;
        start();
      });
      override(Bank, 'decide', function (decide, command) {
        const entry = decide(command);
        entry.untold ??= command.untold;
        return entry;
      });
      override(Transactions, 'receive', function (receive, kind, body) {
        if (kind !== 'inquire') return receive(kind, body);
        return receive(kind, { transactions: body.transactions.filter((name) => !this.bank.coordinated.get(name)?.untold) });
      });
    },
  },
  'tells-before-logging': {
    about: 'a coordinator sends its commit before its own cluster has agreed on it',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        if (kind === 'prepare' && answer.yes) send(node, 'finish', { transaction: body.transaction, commit: true }, timeout).catch(() => {});
        return answer;
      }),
  },
  'takes-silence-for-yes': {
    about: 'a coordinator commits unless it hears a no in time',
    plant: () =>
      override(Replica, 'send', (send, node, kind, body, timeout) =>
        send(node, kind, body, timeout).catch((error) => {
          if (kind === 'prepare' && error.code === grpc.status.DEADLINE_EXCEEDED) return { done: true, yes: true };
          throw error;
        }),
      ),
  },
  'loses-concurrent-credit': {
    about: 'transfers to one receiver share its lock, and each writes the balance that it computed at its prepare',
    plant: () => {
      override(Bank, 'prepare', function (prepare, command) {
        const { transaction, to } = command;
        if (this.participated.has(transaction)) return prepare(command);
        if (this.participated.has(this.locks.get(to))) this.locks.delete(to);
        const vote = prepare(command);
        if (vote.yes) this.participated.get(transaction).before = this.balance(to);
        return vote;
      });
      override(Bank, 'finish', function (finish, command) {
        const entry = this.participated.get(command.transaction);
        if (entry && entry.commit === undefined && command.commit) this.balances.set(entry.to, entry.before);
        return finish(command);
      });
    },
  },
  'successor-leaves-undecided': {
    about: 'a new coordinator does nothing about what its predecessor has prepared',
    plant: () => override(Transactions, 'inherit', () => {}),
  },
  'restart-forgets-prepared': {
    about: 'a restarted participant has its balances, but not what it has prepared',
    plant: () =>
      override(State, 'load', async function (load) {
        await load();
        const bank = this.replica?.bank;
        for (const [transaction, { to }] of bank?.undecided() ?? []) {
          bank.participated.delete(transaction);
          bank.locks.delete(to);
        }
      }),
  },
  'successor-reuses-numbers': {
    about: 'each leader numbers its transactions from 1',
    plant: () => {
      atTakeover((bank) => (bank.count = 0));
      override(Bank, 'transfer', function (transfer, command) {
        const result = transfer(command, this.count + 1);
        if (result.transaction) this.count++;
        return result;
      });
    },
  },
  'reads-ignore-locks': {
    about: 'a read does not wait for the decision about its item',
    plant: () =>
      override(Bank, 'read', function (read, { item }) {
        return { balance: this.balance(item).toString() };
      }),
  },
};
