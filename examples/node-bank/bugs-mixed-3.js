// Mistakes of all kinds, for testing the search. The first eight leave the bank
// stuck, and the other twelve make it wrong. See bugs.js.

import { setTimeout as sleep } from 'node:timers/promises';
import { Bank } from './bank.js';
import { grpc } from './grpc.js';
import { afterOpen, override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { State } from './state.js';
import { Transactions } from './transactions.js';

const retryAfter = 50; // ms

// changeMajority passes the number of nodes that Raft takes for a majority through change.
function changeMajority(change) {
  const { get } = Object.getOwnPropertyDescriptor(Raft.prototype, 'majority');
  Object.defineProperty(Raft.prototype, 'majority', {
    get() {
      return change(this, get.call(this));
    },
  });
}

function staysInCluster(bank, transfer) {
  return bank.topology.owner(transfer.to) === bank.cluster;
}

// partsOf returns the client and the timestamp that make up a request's name.
function partsOf(request) {
  const [client, timestamp] = request.split('/');
  return { client, timestamp: BigInt(timestamp) };
}

// pendingChange is what a transaction will add to the item that it has locked, if it commits.
function pendingChange(bank, transaction) {
  const outgoing = bank.coordinated.get(transaction);
  if (outgoing) return -BigInt(outgoing.transfer.amount);
  const incoming = bank.participated.get(transaction);
  return BigInt(incoming.amount);
}

// followsFor says whether a replica follows a leader that could answer a read.
function followsFor(replica, { epoch, item }) {
  if (replica?.epoch !== epoch) return false;
  const { raft, topology, cluster } = replica;
  const follows = raft.role === 'follower' && raft.quorum;
  return follows && topology.owner(item) === cluster;
}

export const mixedBugs3 = {
  'own-vote-not-counted': {
    about: 'a candidate begins its count at zero, and so needs a majority of the cluster without its own vote',
    plant: () => changeMajority((raft, majority) => (raft.role === 'candidate' ? majority + 1 : majority)),
  },
  'never-backs-up-to-start': {
    about: 'a leader that goes back in its log stops one entry short of the start, so a follower with an empty log gets nothing',
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const { raft } = this;
        const backedUpToStart = body.type === 'append' && body.prev === 0 && raft.firstIndex > 1;
        if (!backedUpToStart) return send(node, kind, body, timeout);
        const [first, ...entries] = body.entries;
        const fromSecond = { ...body, prev: 1, prevTerm: first.term, entries };
        const answer = await send(node, kind, fromSecond, timeout);
        const lacksFirst = !answer.ok && answer.term === body.term;
        if (!lacksFirst) return answer;
        raft.peers.get(node).answeredAt = Date.now();
        throw new Error('refused'); // the next tick sends the same again
      }),
  },
  'replay-needs-commit-record': {
    about: 'a restarting node takes its commit index from the last record of one, without checking that there is such a record',
    plant: () =>
      override(State, 'load', async function (load) {
        await load();
        const nothingCommitted = this.replica?.raft.commit === 0;
        if (nothingCommitted) throw new TypeError('there is no record of a commit index');
      }),
  },
  'replay-relocks-aborted': {
    about: 'a restart locks the item of each transaction that is not committed, also of one that was aborted',
    plant: () =>
      afterOpen(({ bank }) => {
        for (const [transaction, { transfer, commit }] of bank.coordinated) {
          if (!commit) bank.locks.set(transfer.from, transaction);
        }
        for (const [transaction, { to, commit }] of bank.participated) {
          const wasPrepared = to !== undefined;
          if (wasPrepared && !commit) bank.locks.set(to, transaction);
        }
      }),
  },
  'timeout-keeps-first-lock': {
    about: "a transfer within a cluster locks its sender and waits for the receiver's lock, and keeps the first when it gives up",
    plant: () =>
      override(Bank, 'transfer', function (apply, command, index) {
        const { request, transfer } = command;
        if (!staysInCluster(this, transfer)) return apply(command, index);
        const holdsSender = this.locks.get(transfer.from) === request;
        if (holdsSender) this.locks.delete(transfer.from);
        const result = apply(command, index);
        const waitsForReceiver = result.busy && !this.locks.has(transfer.from);
        if (waitsForReceiver) this.locks.set(transfer.from, request);
        return result;
      }),
  },
  'opposite-transfers-deadlock': {
    about: "a coordinator keeps its sender's lock and asks again for as long as the receiver is locked, so two can wait for each other",
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        for (;;) {
          const answer = await send(node, kind, body, timeout);
          const receiverLocked = kind === 'prepare' && answer.busy;
          if (!receiverLocked) return answer;
        }
      }),
  },
  'cleans-up-only-at-takeover': {
    about: 'a leader looks for abandoned transactions only when it takes over, and misses one that it logs after the deadline of its client',
    plant: () =>
      afterOpen(({ raft, transactions }) => {
        raft.onLead = transactions.inherit.bind(transactions);
        transactions.inherit = () => {};
      }),
  },
  'retries-remembered-leader': {
    about: 'a coordinator repeats its prepare to the leader that it remembers until that node answers, and tries no other',
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const cluster = this.topology.clusterOf.get(node);
        const remembered = this.transactions.hints.get(cluster) === node;
        if (kind !== 'prepare' || !remembered) return send(node, kind, body, timeout);
        while (this.raft.ready) {
          const answer = await send(node, kind, body, timeout).catch(() => null);
          if (answer) return answer;
          await sleep(retryAfter);
        }
        throw new Error(`${this.id} stopped leading`);
      }),
  },

  'voter-ignores-length': {
    about: 'a voter compares only the terms of the last entries, and so votes for a shorter log of the same term',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (message.type !== 'vote') return receive(message);
        return receive({ ...message, last: this.lastIndex });
      }),
  },
  'majority-of-reachable': {
    about: 'a leader takes a follower whose last append failed for dead, and needs only a majority of the rest',
    plant: () => {
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        if (body.type !== 'append') return send(node, kind, body, timeout);
        const peer = this.raft.peers.get(node);
        try {
          const answer = await send(node, kind, body, timeout);
          peer.dead = false;
          return answer;
        } catch (error) {
          peer.dead = true;
          throw error;
        }
      });
      changeMajority((raft, majority) => {
        if (raft.role !== 'leader') return majority;
        const dead = [...raft.peers.values()].filter((peer) => peer.dead);
        const reachable = raft.nodes.length - dead.length;
        return Math.floor(reachable / 2) + 1;
      });
    },
  },
  'repeated-append-stored-twice': {
    about: 'a follower puts entries that do not conflict at the end of its log, also those that it has already',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        const bringsEntries = message.type === 'append' && message.entries.length > 0;
        if (!bringsEntries) return receive(message);
        const placeTaken = this.log[message.prev + 1]?.term === message.entries[0].term;
        if (!placeTaken) return receive(message);
        return receive({ ...message, prev: this.lastIndex, prevTerm: this.log.at(-1).term });
      }),
  },
  'leader-executes-at-append': {
    about: 'an idle leader executes a transfer within its cluster when it appends it, and does not undo it when the entry is replaced',
    plant: () =>
      afterOpen(({ raft, bank }) => {
        const propose = raft.propose.bind(raft);
        raft.propose = (command) => {
          const idle = raft.ready && raft.applied === raft.lastIndex;
          const local = command.op === 'transfer' && staysInCluster(bank, command.transfer);
          // At the commit the request is known, and only its outcome is looked up.
          if (idle && local) bank.apply(command, raft.log.length);
          return propose(command);
        };
      }),
  },
  'restart-skips-open-entries': {
    about: 'a restarted node replays its committed entries, but goes on applying after its last entry, and so skips those in between',
    plant: () =>
      afterOpen(({ raft }) => {
        raft.applied = raft.lastIndex;
      }),
  },
  'restart-redoes-prepared': {
    about: 'a restarting participant redoes each credit that it has prepared and finds no abort of',
    plant: () =>
      afterOpen(({ bank }) => {
        for (const [transaction] of bank.undecided()) bank.finish({ transaction, commit: true });
      }),
  },
  'takes-busy-for-yes': {
    about: 'a coordinator commits unless the vote is a no, also when the participant says that the receiver is locked',
    plant: () =>
      override(Replica, 'send', async (send, node, kind, body, timeout) => {
        const answer = await send(node, kind, body, timeout);
        const voted = kind === 'prepare' && answer.done;
        if (!voted) return answer;
        return { ...answer, yes: answer.yes !== false };
      }),
  },
  'prepare-overwrites-senders-lock': {
    about: 'a prepare waits only for other prepares, so it takes over the lock of an item that is sending, and frees it at its own end',
    plant: () =>
      override(Bank, 'prepare', function (prepare, command) {
        const repeated = this.participated.has(command.transaction);
        const holder = this.locks.get(command.to);
        const lockedAsSender = this.coordinated.has(holder);
        if (lockedAsSender && !repeated) this.locks.delete(command.to);
        return prepare(command);
      }),
  },
  'follower-answers-reads': {
    about: 'a follower that knows a leader answers a read from its own balances, however far behind they are',
    plant: () => {
      let current;
      afterOpen((replica) => {
        current = replica;
      });
      override(grpc.Server, 'addService', (add, service, handlers) => {
        if (!service.Read) return add(service, handlers);
        const Read = (call, answer) => {
          const { epoch, item } = call.request;
          const answersAlone = followsFor(current, call.request) && !current.bank.locks.has(item);
          if (!answersAlone) return handlers.Read(call, answer);
          const balance = current.bank.balance(item).toString();
          return answer(null, { result: 'RESULT_COMMITTED', balance, epoch });
        };
        return add(service, { ...handlers, Read });
      });
    },
  },
  'reads-prepared-balance': {
    about: 'a read of a locked item returns the balance that the undecided transfer will leave if it commits',
    plant: () =>
      override(Bank, 'read', function (read, command) {
        const holder = this.locks.get(command.item);
        if (!holder) return read(command);
        const balance = this.balance(command.item) + pendingChange(this, holder);
        return { balance: balance.toString() };
      }),
  },
  'duplicate-always-succeeds': {
    about: 'only the names of executed requests are remembered, so a resend is told committed, also when the transfer was refused',
    plant: () =>
      override(Bank, 'known', function (known, request, transfer) {
        const outcome = known(request, transfer);
        const wasExecuted = Boolean(outcome?.transfer);
        if (!wasExecuted) return outcome;
        return { ...outcome, result: 'RESULT_COMMITTED', message: '' };
      }),
  },
  'overtaken-request-is-duplicate': {
    about: 'a request that arrives after a later one of its client was executed is taken for a duplicate, and told committed',
    plant: () => {
      override(Bank, 'settle', function (settle, request, ...rest) {
        const { client, timestamp } = partsOf(request);
        this.newest ??= new Map();
        const newest = this.newest.get(client) ?? 0n;
        if (timestamp > newest) this.newest.set(client, timestamp);
        return settle(request, ...rest);
      });
      override(Transactions, 'submit', function (submit, request, transfer, ...rest) {
        const { client, timestamp } = partsOf(request);
        const newest = this.bank.newest?.get(client) ?? 0n;
        const overtaken = timestamp < newest && !this.bank.known(request, transfer);
        if (overtaken) return { result: 'RESULT_COMMITTED', final: true };
        return submit(request, transfer, ...rest);
      });
    },
  },
};
