// Mistakes in elections and the replicated log. Most of them show only if a fault
// comes at the right moment. See bugs.js.

import { Journal } from './journal.js';
import { override } from './override.js';
import { Lost, Raft } from './raft.js';
import { Replica } from './replica.js';
import { Transactions } from './transactions.js';

export const consensusBugs = {
  'acknowledges-old-leader': {
    about: 'a node acknowledges entries of a leader whose term is over',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        return message.type === 'append' && message.term < this.term ? { term: message.term, ok: true } : receive(message);
      }),
  },
  'keeps-conflicting-entry': {
    about: 'a node keeps the command that it has at an index, when a new leader sends another',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type !== 'append') return receive(message);
        const entries = message.entries.map(({ term, command }, i) => ({ term, command: this.log[message.prev + 1 + i]?.command ?? command }));
        return receive({ ...message, entries });
      }),
  },
  'answers-before-majority': {
    about: 'an idle leader answers a transfer within its cluster as soon as it has proposed it',
    plant: () =>
      override(Transactions, 'submit', function (submit, request, transfer, ...rest) {
        const { bank, raft } = this;
        const idle = raft.applied === raft.lastIndex && bank.locks.size === 0;
        const succeeds = bank.topology.owner(transfer.to) === bank.cluster && !bank.known(request, transfer) && bank.canPay(transfer.from, transfer.amount);
        const outcome = submit(request, transfer, ...rest);
        if (!idle || !succeeds) return outcome;
        outcome.catch(() => {});
        return { result: 'RESULT_COMMITTED', final: true };
      }),
  },
  'stores-only-committed': {
    about: 'an entry goes to the disk when it is committed, not when it is acknowledged',
    plant: () =>
      override(Journal, 'append', function (append, record) {
        this.held ??= [];
        if (record.index !== undefined) {
          this.held = [...this.held.filter(({ index }) => index < record.index), record];
          return;
        }
        while (this.held[0]?.index <= record.commit) append(this.held.shift());
        append(record);
      }),
  },
  'successor-forgets-requests': {
    about: 'only the leader that executed a request recognises it when it is sent again',
    plant: () => {
      for (const method of ['submit', 'resolve']) {
        override(Transactions, method, function (original, request, ...rest) {
          return original(`${this.raft.term}.${request}`, ...rest);
        });
      }
    },
  },
  'commits-by-index': {
    about: "a follower applies what it has up to the leader's commit index, before it compares the logs",
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type === 'append' && message.term >= this.term) {
          while (this.applied < Math.min(message.commit, this.lastIndex)) this.apply(this.log[++this.applied].command, this.applied);
          this.commit = Math.max(this.commit, Math.min(this.applied, this.log.findLastIndex(({ term }) => term === message.term)));
        }
        return receive(message);
      }),
  },
  'successor-drops-accepted': {
    about: 'a new leader throws away the entries that it does not know to be committed',
    plant: () =>
      Object.defineProperty(Raft.prototype, 'role', {
        get() {
          return this.is;
        },
        set(role) {
          if (role === 'leader') this.log.length = this.commit + 1;
          this.is = role;
        },
      }),
  },
  'reads-before-caught-up': {
    about: 'a new leader answers reads before it has applied what its predecessor committed',
    plant: () => {
      Object.defineProperty(Raft.prototype, 'ready', {
        get() {
          return this.role === 'leader' && this.quorum;
        },
      });
      override(Transactions, 'read', function (read, item, until) {
        if (this.raft.applied >= this.raft.firstIndex || this.bank.locks.has(item)) return read(item, until);
        return { result: 'RESULT_COMMITTED', balance: this.bank.balance(item).toString() };
      });
    },
  },
  'answers-by-index': {
    about: "a deposed leader answers committed when its request's index is, whatever is there now",
    plant: () =>
      override(Transactions, 'submit', async function (submit, request, transfer, doneBelow, until) {
        const index = this.raft.log.length;
        try {
          return await submit(request, transfer, doneBelow, until);
        } catch (error) {
          if (!(error instanceof Lost) || this.bank.topology.owner(transfer.to) !== this.bank.cluster) throw error;
          while (this.raft.applied < index && Date.now() < until) await new Promise((resolve) => setTimeout(resolve, 20));
          if (this.raft.applied < index) throw error;
          return this.bank.outcomes.get(request) ?? { result: 'RESULT_COMMITTED', final: true };
        }
      }),
  },
  'counts-refusals': {
    about: 'a leader counts each answer to its entries as an acknowledgement, also that of a node with a gap',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        return body.type === 'append' ? { ...answer, ok: true } : answer;
      }),
  },
  'votes-twice': {
    about: 'a follower votes for every candidate of a term',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type === 'vote' && this.role === 'follower') this.vote = '';
        return receive(message);
      }),
  },
};
