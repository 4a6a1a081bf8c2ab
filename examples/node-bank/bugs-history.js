// Mistakes that leave the bank stuck (the first eight) or wrong (the other twelve)
// after some history of faults. See bugs.js.

import { Bank } from './bank.js';
import { afterOpen, afterReading, override } from './override.js';
import { Lost, Raft } from './raft.js';
import { Replica } from './replica.js';
import { Transactions } from './transactions.js';

export const historyBugs = {
  'failed-append-stays-in-flight': {
    about: 'a leader waits for ever for the answer to an append that has failed',
    plant: () =>
      override(Replica, 'send', function (send, node, kind, body, timeout) {
        return send(node, kind, body, timeout).catch((error) => {
          if (body.type === 'append' && this.raft.peers.get(node).match > 0) return new Promise(() => {});
          throw error;
        });
      }),
  },
  'backs-up-only-for-gaps': {
    about: "a leader goes back in its log when a follower's is too short, but not when the terms differ",
    plant: () => {
      override(Raft, 'receive', async function (receive, message) {
        const conflict = message.type === 'append' && message.prev <= this.lastIndex && this.log[message.prev].term !== message.prevTerm;
        return { ...(await receive(message)), conflict };
      });
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const answer = await send(node, kind, body, timeout);
        if (!answer.conflict || answer.term !== body.term) return answer;
        this.raft.peers.get(node).answeredAt = Date.now();
        throw new Error('refused'); // the next tick sends the same again
      });
    },
  },
  'replay-rejects-overwrite': {
    about: 'a restarting node takes a journal in which an entry was replaced for corrupt',
    plant: () =>
      afterReading((records) => {
        let last = 0;
        for (const { index } of records) if (index !== undefined && index !== ++last) throw new Error(`entry ${index} where ${last} belongs`);
        return records;
      }),
  },
  'candidate-never-retries': {
    about: 'only followers have an election timer, so a candidate that does not win waits for ever',
    plant: () =>
      Object.defineProperty(Raft.prototype, 'electionAt', {
        get() {
          return this.role === 'candidate' ? Infinity : this.at;
        },
        set(at) {
          this.at = at;
        },
      }),
  },
  'halted-flag-never-cleared': {
    about: 'a leader that lost its majority stops serving, and does not begin again when it is re-elected',
    plant: () => {
      const { get } = Object.getOwnPropertyDescriptor(Raft.prototype, 'ready');
      Object.defineProperty(Raft.prototype, 'ready', {
        get() {
          return !this.halted && get.call(this);
        },
      });
      Object.defineProperty(Raft.prototype, 'noQuorum', {
        get() {
          return this.alone;
        },
        set(alone) {
          if (alone && this.role === 'leader') this.halted = true;
          this.alone = alone;
        },
      });
    },
  },
  'reelected-thinks-it-drives': {
    about: 'a coordinator that is deposed in a transfer keeps it as its own work, and skips it when it leads again',
    plant: () =>
      afterOpen(({ transactions: { driven }, bank }) => {
        const remove = driven.delete.bind(driven);
        driven.delete = (transaction) => bank.coordinated.get(transaction).commit !== undefined && remove(transaction);
      }),
  },
  'asks-only-who-prepared': {
    about: 'a participant asks for the decision only the node that sent the prepare',
    plant: () => {
      override(Bank, 'prepare', function (prepare, command) {
        const vote = prepare(command);
        if (vote.yes) this.participated.get(command.transaction).sender ??= command.sender;
        return vote;
      });
      override(Replica, 'send', function (send, node, kind, body, timeout) {
        if (kind === 'prepare') return send(node, kind, { ...body, sender: this.id }, timeout);
        if (kind !== 'inquire') return send(node, kind, body, timeout);
        const transactions = body.transactions.filter((name) => this.bank.participated.get(name).sender === node);
        return transactions.length > 0 ? send(node, kind, { transactions }, timeout) : Promise.resolve({});
      });
    },
  },
  'recovery-leaves-request-pending': {
    about: "the abort of an orphaned transfer frees its lock, but leaves the client's request marked as under way",
    plant: () => {
      override(Transactions, 'inherit', function () {
        for (const transaction of this.bank.open.values()) {
          if (!this.driven.has(transaction)) this.raft.propose({ op: 'decide', transaction, commit: false, orphan: true }).catch(() => {});
        }
      });
      override(Bank, 'decide', function (decide, command) {
        const { commit, request } = this.coordinated.get(command.transaction);
        if (command.orphan && commit === undefined) (this.pending ??= new Set()).add(request);
        return decide(command);
      });
      for (const method of ['transfer', 'resolve']) {
        override(Bank, method, function (original, command, index) {
          return this.pending?.has(command.request) ? this.busy() : original(command, index);
        });
      }
    },
  },

  'restart-forgets-term': {
    about: 'a restarted node has its log, but begins again in term 0 without a vote',
    plant: () => afterReading((records) => records.filter(({ vote }) => vote === undefined)),
  },
  'ignores-previous-term': {
    about: 'a follower checks that it has the entry before the new ones, but not its term',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        return receive(message.type === 'append' ? { ...message, prevTerm: this.log[message.prev]?.term } : message);
      }),
  },
  'restart-applies-whole-log': {
    about: 'a restarted node takes all entries on its disk for committed',
    plant: () => afterReading((records) => [...records, { commit: records.findLast(({ index }) => index !== undefined)?.index ?? 0 }]),
  },
  'replay-skips-outcomes': {
    about: 'a restart rebuilds balances and locks, but not the table of answered requests',
    plant: () => afterOpen(({ bank }) => bank.outcomes.clear()),
  },
  'inquiry-reads-log-tail': {
    about: 'an inquiry is answered from the log, also from a decision that is not committed',
    plant: () =>
      override(Transactions, 'receive', async function (receive, kind, body) {
        const answer = await receive(kind, body);
        if (kind !== 'inquire') return answer;
        for (const { command } of this.raft.log.slice(this.raft.applied + 1)) {
          if (command.op === 'decide' && body.transactions.includes(command.transaction)) answer[command.transaction] ??= command.commit;
        }
        return answer;
      }),
  },
  'deposed-says-aborted': {
    about: 'a leader that cannot finish replicating a transfer tells the client that it is aborted',
    plant: () =>
      override(Transactions, 'submit', (submit, ...args) =>
        submit(...args).catch((error) => {
          if (error instanceof Lost) return { result: 'RESULT_ABORTED', final: true, message: error.message };
          throw error;
        }),
      ),
  },
  'deduplicates-on-arrival': {
    about: 'a resent request is recognised when it arrives, and not when it is applied',
    plant: () => {
      override(Transactions, 'submit', function (submit, request, transfer, ...rest) {
        return this.bank.known(request, transfer) ?? submit(request, transfer, ...rest);
      });
      override(Bank, 'transfer', function (transfer, command, index) {
        const outcome = this.outcomes.get(command.request);
        if (!outcome?.transfer) return transfer(command, index);
        this.outcomes.delete(command.request);
        const result = transfer(command, index);
        if (!this.outcomes.has(command.request)) this.outcomes.set(command.request, outcome);
        return result;
      });
    },
  },
  'late-prepare-starts-over': {
    about: 'a participant recognises a repeated prepare only while the transaction is undecided',
    plant: () =>
      override(Bank, 'prepare', function (prepare, command) {
        if (this.participated.get(command.transaction)?.commit !== undefined && !this.locks.has(command.to)) this.participated.delete(command.transaction);
        return prepare(command);
      }),
  },
  'abort-frees-foreign-lock': {
    about: 'an abort unlocks the receiver, also when another transaction holds the lock',
    plant: () => {
      override(Bank, 'prepare', function (prepare, command) {
        (this.receivers ??= new Map()).set(command.transaction, command.to);
        return prepare(command);
      });
      override(Bank, 'finish', function (finish, command) {
        if (!this.participated.has(command.transaction) && this.receivers?.has(command.transaction)) this.unlock(this.receivers.get(command.transaction));
        return finish(command);
      });
    },
  },
  'read-cache-outlives-term': {
    about: "a leader's cache of balances is kept up only while it leads, and used again when it is re-elected",
    plant: () => {
      afterOpen(({ bank, raft }) => Object.assign(bank, { cache: new Map(), leads: () => raft.role === 'leader' }));
      override(Bank, 'add', function (add, item, amount) {
        if (this.leads?.()) this.cache.delete(item);
        add(item, amount);
      });
      override(Bank, 'read', function (read, command) {
        const result = read(command);
        if (result.busy || !this.leads?.()) return result;
        if (!this.cache.has(command.item)) this.cache.set(command.item, result);
        return this.cache.get(command.item);
      });
    },
  },
  'takes-decided-for-committed': {
    about: 'a participant that has to ask takes any decision for a commit',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        return kind === 'inquire' ? Object.fromEntries(Object.keys(answer).map((name) => [name, true])) : answer;
      }),
  },
  'ack-covers-later-entries': {
    about: "a leader takes an acknowledgement for its whole log as it is now, not for what it had sent",
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const answer = await send(node, kind, body, timeout);
        if (body.type === 'append' && answer.ok) {
          // Raft computes the follower's match from this array.
          for (const entry of this.raft.log.slice(body.prev + 1 + body.entries.length)) body.entries.push(entry);
        }
        return answer;
      }),
  },
};
