// Mistakes of all kinds, for testing the search. The first eight leave the bank
// stuck, and the other twelve make it wrong. See bugs.js.

import { truncate } from 'node:fs/promises';
import { Bank } from './bank.js';
import { afterReading, override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { Transactions } from './transactions.js';

export const mixedBugs1 = {
  'failed-inquiry-keeps-flag': {
    about: 'an inquiry that fails leaves the mark that one is under way, so there is never another',
    plant: () => {
      Object.defineProperty(Transactions.prototype, 'inquiring', {
        get() {
          return this.threw || this.asking;
        },
        set(asking) {
          this.asking = asking;
        },
      });
      override(Replica, 'send', function (send, node, kind, body, timeout) {
        return send(node, kind, body, timeout).catch((error) => {
          if (kind === 'inquire') this.transactions.threw = true;
          throw error;
        });
      });
    },
  },
  'inquiry-timer-not-restarted': {
    about: 'a disconnected node stops its timer for inquiries but keeps the handle, and so does not start it again',
    plant: () =>
      override(Transactions, 'stop', function () {
        clearInterval(this.timer);
      }),
  },
  'gap-check-throws': {
    about: 'a follower looks at the term of the entry before the new ones without checking that it has that entry',
    plant: () =>
      override(Raft, 'receive', async function (receive, message) {
        const gap = message.type === 'append' && message.term >= this.term && message.prev > this.lastIndex;
        const answer = await receive(message);
        if (gap) throw new TypeError(`there is no entry ${message.prev}`);
        return answer;
      }),
  },
  'stores-leaders-commit': {
    about: "a follower writes the leader's commit index to its disk before it checks that it has the entries",
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type === 'append' && message.term >= this.term && message.commit > this.commit) this.journal.append({ commit: message.commit });
        return receive(message);
      }),
  },
  'ignores-term-in-refusal': {
    about: 'a leader does not look at the term in the answer to an append, and takes each refusal for a gap',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        return body.type === 'append' ? { ...answer, term: body.term } : answer;
      }),
  },
  'vote-needs-newer-and-longer': {
    about: "a voter wants the candidate's log to be as long as its own, also when it is newer",
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        return receive(message.type === 'vote' && message.last < this.lastIndex ? { ...message, lastTerm: -1 } : message);
      }),
  },
  'asks-only-about-own-votes': {
    about: "a participant's leader asks for the decisions of what it has prepared itself, not of what it has inherited",
    plant: () => {
      override(Transactions, 'receive', function (receive, kind, body) {
        if (kind === 'prepare' && this.raft.ready) (this.voted ??= new Set()).add(body.transaction);
        return receive(kind, body);
      });
      override(Replica, 'send', function (send, node, kind, body, timeout) {
        if (kind !== 'inquire') return send(node, kind, body, timeout);
        const transactions = body.transactions.filter((name) => this.transactions.voted?.has(name));
        return transactions.length > 0 ? send(node, kind, { transactions }, timeout) : Promise.resolve({});
      });
    },
  },
  'journal-reopened-for-writing': {
    about: 'a starting node reads its journal and then opens it for writing, not for appending, which empties it',
    plant: () =>
      afterReading(async (records, path) => {
        await truncate(path, 0);
        return records;
      }),
  },

  'replay-appends-replacements': {
    about: 'a restarting node puts each entry of its journal at the end of the log, also one that replaced another',
    plant: () =>
      afterReading((records) => {
        let last = 0;
        return records.map((record) => (record.index === undefined ? record : { ...record, index: ++last }));
      }),
  },
  'voter-compares-committed': {
    about: "a voter compares the candidate's log with its last committed entry, not with its last entry",
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type !== 'vote') return receive(message);
        const mine = this.log[this.commit].term;
        const complete = message.lastTerm > mine || (message.lastTerm === mine && message.last >= this.commit);
        return receive(complete ? { ...message, lastTerm: Infinity } : message);
      }),
  },
  'sorts-matches-as-text': {
    about: 'a leader finds the index that a majority has by sorting without a comparison, that is, as text',
    plant: () =>
      // Raft's sort is in a private method, and is known here by its comparison.
      override(Array, 'sort', (sort, compare) => (String(compare) === '(a, b) => b - a' ? sort().reverse() : sort(compare))),
  },
  'lease-outlasts-election': {
    about: 'a leader answers reads alone while it has heard of a majority lately, which is longer than an election takes',
    plant: () =>
      override(Transactions, 'read', function (read, item, until) {
        if (!this.raft.ready || this.bank.locks.has(item)) return read(item, until);
        return { result: 'RESULT_COMMITTED', balance: this.bank.balance(item).toString() };
      }),
  },
  'read-outwaits-lock': {
    about: 'a read that has waited for a lock until its deadline returns the balance as it is',
    plant: () =>
      override(Transactions, 'read', async function (read, item, until) {
        const reply = await read(item, until);
        return reply.result === 'RESULT_UNAVAILABLE' ? { result: 'RESULT_COMMITTED', balance: this.bank.balance(item).toString() } : reply;
      }),
  },
  'checks-money-before-lock': {
    about: "a transfer is refused for lack of money before anybody looks at the sender's lock",
    plant: () =>
      override(Bank, 'transfer', function (apply, command, index) {
        const { request, transfer } = command;
        const lacks = !this.known(request, transfer) && !this.open.has(request) && !this.canPay(transfer.from, transfer.amount);
        if (!lacks) return apply(command, index);
        this.raiseFloor(request, command.doneBelow);
        return this.settle(request, transfer, 'RESULT_INSUFFICIENT_FUNDS', `${transfer.from} holds ${this.balance(transfer.from)} of ${transfer.amount}`);
      }),
  },
  'forgets-refused-requests': {
    about: 'a request that was refused for lack of money is not remembered, since it changed nothing',
    plant: () =>
      override(Bank, 'settle', function (settle, request, transfer, result, message) {
        const outcome = settle(request, transfer, result, message);
        if (result === 'RESULT_INSUFFICIENT_FUNDS') this.outcomes.delete(request);
        return outcome;
      }),
  },
  'resolve-leaves-no-mark': {
    about: 'Resolve says that an unknown request is aborted, but does not keep it from being executed later',
    plant: () =>
      override(Bank, 'resolve', function (resolve, command) {
        const had = this.outcomes.has(command.request);
        const outcome = resolve(command);
        if (!had) this.outcomes.delete(command.request);
        return outcome;
      }),
  },
  'resend-answered-from-log': {
    about: 'a leader that finds a resent request in its log says committed, though the entry is not',
    plant: () =>
      override(Transactions, 'submit', function (submit, request, transfer, ...rest) {
        const { log, applied } = this.raft;
        const logged = log.slice(applied + 1).some(({ command }) => command.op === 'transfer' && command.request === request);
        return logged ? (this.bank.known(request, transfer) ?? { result: 'RESULT_COMMITTED', final: true }) : submit(request, transfer, ...rest);
      }),
  },
  'last-decision-counts': {
    about: 'a coordinator applies a decision without checking that the transaction is still undecided',
    plant: () =>
      override(Bank, 'decide', function (decide, command) {
        this.coordinated.get(command.transaction).commit = undefined;
        return decide(command);
      }),
  },
  'inquired-decision-skips-log': {
    about: "a participant's leader applies a decision that it had to ask for to its own bank, not through the log",
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const answer = await send(node, kind, body, timeout);
        if (kind !== 'inquire') return answer;
        for (const [transaction, commit] of Object.entries(answer)) this.bank.finish({ transaction, commit });
        return {};
      }),
  },
  'lagging-node-presumes-abort': {
    about: 'a node that has no record of a transaction answers an inquiry with abort, though it may only be behind',
    plant: () =>
      override(Transactions, 'receive', async function (receive, kind, body) {
        const answer = await receive(kind, body);
        if (kind === 'inquire') for (const name of body.transactions) if (!this.bank.coordinated.has(name)) answer[name] = false;
        return answer;
      }),
  },
};
