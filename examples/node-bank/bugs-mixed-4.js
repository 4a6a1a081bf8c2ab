// Mistakes of all kinds, for testing the search. The first eight leave the bank
// stuck, and the other twelve make it wrong. See bugs.js.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Bank } from './bank.js';
import { grpc } from './grpc.js';
import { Journal, replaceFile } from './journal.js';
import { afterOpen, override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { State } from './state.js';
import { Transactions } from './transactions.js';

const heartbeatEvery = 150; // ms, as in raft.js
const electionTimeout = 1200; // ms, as in raft.js
const stagger = 500; // ms that a node waits longer than the one before it
const flushAfter = 500; // ms
const lockLifetime = 2000; // ms

// staggeredElection is when a node campaigns if its timeout depends on its place in the cluster.
function staggeredElection(raft) {
  const place = raft.nodes.indexOf(raft.id);
  return Date.now() + electionTimeout + place * stagger;
}

// staggerElections replaces a node's random timeouts, once the first term has begun.
function staggerElections(raft) {
  let { electionAt } = raft;
  Object.defineProperty(raft, 'electionAt', {
    get: () => electionAt,
    set(time) {
      electionAt = raft.term === 0 ? time : staggeredElection(raft);
    },
  });
}

// connectionBroke tells an error of the transport from a timeout, and from a refusal by the node.
function connectionBroke(error, node) {
  if (error.code !== grpc.status.UNAVAILABLE) return false;
  const refusedByNode = error.details.startsWith(`${node} `);
  return !refusedByNode;
}

export const mixedBugs4 = {
  // Fixed timeouts do no harm alone. The timer must start again only for a vote that is granted.
  'refused-vote-resets-timer': {
    about: 'timeouts are fixed, and each request for a vote restarts the timer, so a quick node with an old log keeps the others from campaigning',
    plant: () => {
      afterOpen(({ raft }) => staggerElections(raft));
      override(Raft, 'receive', function (receive, message) {
        if (message.type === 'vote') this.electionAt = staggeredElection(this);
        return receive(message);
      });
    },
  },
  // The handler returns early when there is nothing to store.
  'heartbeat-skips-commit': {
    about: 'a follower takes the commit index only from appends with entries, and so does not apply the last ones',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        const heartbeat = message.type === 'append' && message.entries.length === 0;
        if (!heartbeat) return receive(message);
        return receive({ ...message, commit: this.commit });
      }),
  },
  // The leader ignores where the follower's log ends, and does not try again at once.
  'backs-up-one-per-heartbeat': {
    about: 'a new leader goes back one entry with each heartbeat, so a follower that missed 400 entries gets none for a minute',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        const logsDiffer = body.type === 'append' && !answer.ok && answer.term === body.term;
        if (!logsDiffer) return answer;
        await sleep(heartbeatEvery);
        return { ...answer, last: body.prev - 1 };
      }),
  },
  // A broken connection stays in the table, so no new one is made.
  'never-dials-again': {
    about: 'a node connects to each peer once in an epoch, and so does not reach a peer whose process was restarted',
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        this.connected ??= new Set();
        this.broken ??= new Set();
        if (this.broken.has(node)) throw new Error(`the connection to ${node} is closed`);
        try {
          const answer = await send(node, kind, body, timeout);
          this.connected.add(node);
          return answer;
        } catch (error) {
          if (this.connected.has(node) && connectionBroke(error, node)) this.broken.add(node);
          throw error;
        }
      }),
  },
  // Nobody awaits the call, and Node.js ends a process at an unhandled rejection.
  'undelivered-decision-crashes': {
    about: 'a coordinator sends its decision in the background without catching errors, and exits when the participant does not answer',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        if (kind !== 'finish') return send(node, kind, body, timeout);
        send(node, kind, body, timeout);
        return {};
      }),
  },
  // An abort also follows a prepare that was lost or met a lock, and left no record.
  'unprepared-abort-crashes': {
    about: 'a participant applies a decision without checking that it has a record of the transaction',
    plant: () =>
      override(Bank, 'finish', function (finish, command) {
        const recorded = this.participated.has(command.transaction);
        if (!recorded) throw new TypeError(`there is no record of ${command.transaction}`);
        return finish(command);
      }),
  },
  // This is notify in place of notifyAll. A read takes no lock, and so wakes nobody in turn.
  'wakes-one-waiter': {
    about: 'the end of a lock wakes only the request that has waited longest, and the others sleep until their deadline',
    plant: () =>
      override(Bank, 'wake', function () {
        const wakeFirst = this.waiting.shift();
        wakeFirst?.();
      }),
  },
  // This is Promise.all in place of Promise.allSettled.
  'inquiry-needs-every-answer': {
    about: "a participant asks all nodes of the coordinator's cluster for a decision, and drops their answers when one call fails",
    plant: () => {
      const rounds = new WeakMap(); // an inquiry's list of transactions -> its calls
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        if (kind !== 'inquire') return send(node, kind, body, timeout);
        const cluster = this.topology.clusterOf.get(node);
        const nodes = this.topology.clusters.get(cluster);
        if (!rounds.has(body.transactions)) {
          const calls = nodes.map((other) => send(other, kind, body, timeout));
          rounds.set(body.transactions, calls);
        }
        const answers = await Promise.all(rounds.get(body.transactions));
        return answers[nodes.indexOf(node)];
      });
    },
  },

  // The log then ends in an old term, so its node votes for a candidate that lacks committed entries.
  'overwrite-keeps-tail': {
    about: 'a follower overwrites the entries that conflict, but does not delete those that follow them',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type !== 'append') return receive(message);
        const { lastIndex } = this;
        const tail = this.log.slice(message.prev + message.entries.length + 1);
        const answer = receive(message);
        const truncated = this.lastIndex < lastIndex;
        if (!truncated) return answer;
        for (const entry of tail) {
          this.journal.append({ index: this.log.length, ...entry });
          this.log.push(entry);
        }
        return answer;
      }),
  },
  // Writes are batched for speed, but answers do not wait for their batch.
  'journal-flushed-by-timer': {
    about: 'records stay in a buffer of the process for up to half a second after they are acknowledged',
    plant: () => {
      const { sync } = Journal.prototype;
      const flush = (journal) => {
        clearTimeout(journal.flushTimer);
        journal.flushTimer = undefined;
        return sync.call(journal);
      };
      override(Journal, 'sync', async function () {
        if (!this.idle) this.flushTimer ??= setTimeout(flush, flushAfter, this);
      });
      override(Journal, 'close', async function (close) {
        await flush(this);
        await close();
      });
    },
  },
  // Only Configure writes the epoch to the disk.
  'reset-epoch-not-stored': {
    about: "Reset changes the epoch in memory alone, so a restarted node takes Configure for a new epoch's and empties its bank",
    plant: () =>
      override(State, 'reset', async function (reset, request) {
        if (!this.replica) return reset(request);
        const path = join(this.directory, 'identity.json');
        const stored = await readFile(path, 'utf8');
        const replica = await reset(request);
        await replaceFile(path, JSON.parse(stored));
        return replica;
      }),
  },
  // Only the requests of clients are checked for their epoch.
  'peers-ignore-epoch': {
    about: 'messages between nodes have no epoch, so one that is delayed past a reset changes the new bank',
    plant: () =>
      override(Replica, 'receive', function (receive, message) {
        return receive({ ...message, epoch: this.epoch });
      }),
  },
  // Applying an entry must not depend on the clock of the node.
  'deadline-checked-at-apply': {
    about: 'a node skips a transfer within its cluster whose deadline has passed, also when it catches up or replays its log',
    plant: () => {
      override(Transactions, 'submit', (submit, request, transfer, doneBelow, until) => {
        const withDeadline = { ...transfer, until };
        return submit(request, withDeadline, doneBelow, until);
      });
      override(Bank, 'transfer', function (apply, command, index) {
        const { request, transfer } = command;
        const local = this.topology.owner(transfer.to) === this.cluster;
        const expired = Date.now() > transfer.until && !this.known(request, transfer);
        if (local && expired) return { result: 'RESULT_ABORTED', message: 'the deadline has passed' };
        return apply(command, index);
      });
    },
  },
  // This is || in place of ??.
  'zero-balance-is-missing': {
    about: 'a balance of zero is taken for an item that was never modified, which has its initial balance',
    plant: () =>
      override(Bank, 'balance', function (balance, item) {
        return balance(item) || this.topology.initialBalance(item);
      }),
  },
  // An old balance is saved only if the item has none saved, and only an abort deletes it.
  'commit-keeps-undo-record': {
    about: "a commit leaves the sender's undo record, so a later abort restores the balance from before the committed transfer",
    plant: () => {
      override(Bank, 'transfer', function (apply, command, index) {
        const { from } = command.transfer;
        const result = apply(command, index);
        this.undo ??= new Map();
        if (result.transaction && !this.undo.has(from)) this.undo.set(from, this.balance(from));
        return result;
      });
      override(Bank, 'decide', function (decide, command) {
        const { commit, transfer } = this.coordinated.get(command.transaction);
        const aborts = commit === undefined && !command.commit;
        if (!aborts) return decide(command);
        const saved = this.undo.get(transfer.from);
        this.undo.delete(transfer.from);
        if (saved !== this.balance(transfer.from)) this.balances.set(transfer.from, saved);
        return decide(command);
      });
    },
  },
  // The timeout is meant to end deadlocks. Its clock is in the log, so the replicas agree.
  'locks-expire': {
    about: 'a lock ends after two seconds, though its transaction is undecided and may still commit',
    plant: () => {
      override(Raft, 'propose', (propose, command) => propose({ ...command, time: Date.now() }));
      override(Bank, 'apply', function (apply, command, index) {
        this.lockedAt ??= new Map(); // transaction -> time
        for (const [item, holder] of this.locks) {
          const age = command.time - this.lockedAt.get(holder);
          if (age > lockLifetime) this.unlock(item);
        }
        const result = apply(command, index);
        const transaction = result.yes ? command.transaction : result.transaction;
        if (transaction) this.lockedAt.set(transaction, command.time);
        return result;
      });
    },
  },
  // Those who wait for a vote are listed by the node that they asked, not by their transaction.
  'vote-answers-every-prepare': {
    about: "a coordinator takes a participant's next vote for that of each transaction that waits for this participant",
    plant: () =>
      override(Replica, 'send', function (send, node, kind, body, timeout) {
        if (kind !== 'prepare') return send(node, kind, body, timeout);
        this.awaitingVote ??= new Map();
        if (!this.awaitingVote.has(node)) this.awaitingVote.set(node, []);
        const waiting = this.awaitingVote.get(node);
        const tellAll = (answer) => {
          for (const resolve of waiting.splice(0)) resolve(answer);
        };
        return new Promise((resolve, reject) => {
          waiting.push(resolve);
          send(node, kind, body, timeout).then(tellAll, reject);
        });
      }),
  },
  // A successor that does not find the decision in its log aborts the transfer.
  'answers-client-at-vote': {
    about: 'a coordinator tells the client committed once the vote is yes, and replicates its decision in the background',
    plant: () =>
      afterOpen(({ raft, bank, transactions }) => {
        const clients = new Map(); // request -> how to answer it
        const submit = transactions.submit.bind(transactions);
        const propose = raft.propose.bind(raft);
        transactions.submit = (request, ...rest) => {
          const early = new Promise((resolve) => clients.set(request, resolve));
          const outcome = submit(request, ...rest);
          const first = Promise.race([early, outcome]);
          return first.finally(() => clients.delete(request));
        };
        raft.propose = (command) => {
          const commits = command.op === 'decide' && command.commit;
          if (!commits) return propose(command);
          const { request } = bank.coordinated.get(command.transaction);
          const answer = clients.get(request);
          answer?.({ result: 'RESULT_COMMITTED', final: true });
          return propose(command);
        };
      }),
  },
  // Resolve looks at the outcomes, but not at the transactions that are under way.
  'resolve-overlooks-open-transfer': {
    about: 'Resolve says that a transfer which waits for its vote is aborted, and the coordinator goes on to commit it',
    plant: () =>
      override(Bank, 'resolve', function (resolve, command) {
        if (!this.open.has(command.request)) return resolve(command);
        return this.settle(command.request, null, 'RESULT_ABORTED', 'resolved before it was executed');
      }),
  },
  // An answer may be final only if the log keeps each other send of the request from executing.
  'unrecorded-abort-called-final': {
    about: 'each abort is answered as final, but is not remembered, so another send of the request can commit',
    plant: () =>
      override(Transactions, 'submit', async (submit, ...args) => {
        const outcome = await submit(...args);
        if (outcome.result !== 'RESULT_ABORTED') return outcome;
        return { ...outcome, final: true };
      }),
  },
};
