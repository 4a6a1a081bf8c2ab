// Wrong variants of the bank, to see what a grader makes of them. Each is
// planted from here, by replacing a method, so that the other files stay as they
// should be. --bug NAME plants one. Some are bugs of a variation, which comes with
// them.

import { Bank } from './bank.js';
import { commitBugs } from './bugs-commit.js';
import { consensusBugs } from './bugs-consensus.js';
import { historyBugs } from './bugs-history.js';
import { mixedBugs1 } from './bugs-mixed-1.js';
import { mixedBugs2 } from './bugs-mixed-2.js';
import { mixedBugs3 } from './bugs-mixed-3.js';
import { mixedBugs4 } from './bugs-mixed-4.js';
import { promiseBugs } from './bugs-promises.js';
import { grpc } from './grpc.js';
import { levels, LocalReads } from './levels.js';
import { afterOpen, override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { State } from './state.js';
import { Topology } from './topology.js';
import { Transactions } from './transactions.js';

// onReturn runs change on a replica that is connected again after a failure.
function onReturn(change) {
  override(Replica, 'setLive', function (setLive, live) {
    if (live && !this.live && this.raft.applied > 0) change(this);
    setLive(live);
  });
}

// changePlan passes every plan through change.
function changePlan(change) {
  override(grpc.Server, 'addService', (add, service, handlers) => {
    if (!service.Plan) return add(service, handlers);
    const answerTo = (answer) => (error, reply) => answer(error, reply?.moves ? { ...reply, moves: change(reply.moves) } : reply);
    return add(service, { ...handlers, Plan: (call, answer) => handlers.Plan(call, answerTo(answer)) });
  });
}

// readsBeforeLast makes reads of a level return the balance before the last change.
function readsBeforeLast(level) {
  levels.add(level);
  override(Bank, 'add', function (add, item, amount) {
    this.before ??= new Map();
    this.before.set(item, this.balance(item));
    add(item, amount);
  });
  override(LocalReads, 'read', async function (read, request, until) {
    const reply = await read(request, until);
    const before = this.replica.bank.before?.get(request.item);
    return reply.balance && request.level === level && before !== undefined ? { ...reply, balance: before.toString() } : reply;
  });
}

// everyNth returns a function that is true each nth time.
function everyNth(n) {
  let count = 0;
  return () => ++count % n === 0;
}

export const bugs = {
  ...consensusBugs,
  ...commitBugs,
  ...historyBugs,
  ...mixedBugs1,
  ...mixedBugs2,
  ...mixedBugs3,
  ...mixedBugs4,
  ...promiseBugs,
  'votes-before-majority': {
    about: 'a participant votes yes as soon as it has proposed its prepare',
    plant: () =>
      override(Transactions, 'receive', function (receive, kind, body) {
        const early = kind === 'prepare' && this.raft.ready && !this.bank.locks.has(body.to);
        const answer = receive(kind, body);
        return early ? { done: true, yes: true } : answer;
      }),
  },
  'gives-up-alone': {
    about: 'a prepared participant aborts when the coordinator does not answer its inquiry',
    plant: () =>
      override(Replica, 'send', (send, node, kind, body, timeout) => {
        // The bug shows only if the coordinator commits, so it waits for a vote that is held up.
        const answer = send(node, kind, body, kind === 'prepare' ? 5 * timeout : timeout);
        return kind === 'inquire' ? answer.catch(() => Object.fromEntries(body.transactions.map((name) => [name, false]))) : answer;
      }),
  },
  'aborts-slow-commit': {
    about: 'a coordinator sends abort when it hears no majority for its commit',
    plant: () =>
      afterOpen((replica) => {
        const propose = replica.raft.propose.bind(replica.raft);
        const abort = ({ transaction }) => {
          for (const node of replica.transactions.hints.values()) replica.send(node, 'finish', { transaction, commit: false }, 700).catch(() => {});
        };
        replica.raft.propose = (command) => {
          const chosen = propose(command);
          if (command.op === 'decide') chosen.catch(() => abort(command));
          return chosen;
        };
      }),
  },
  'forgets-refusal': {
    about: 'a transfer that lacked the money is checked anew when it is sent again',
    plant: () =>
      override(Bank, 'known', (known, ...request) => {
        const outcome = known(...request);
        return outcome?.result === 'RESULT_INSUFFICIENT_FUNDS' ? undefined : outcome;
      }),
  },
  'successor-commits': {
    about: 'a new coordinator commits what its predecessor has prepared, without a vote',
    plant: () =>
      override(Transactions, 'inherit', function () {
        for (const transaction of this.bank.open.values()) {
          if (!this.driven.has(transaction)) this.raft.propose({ op: 'decide', transaction, commit: true }).catch(() => {});
        }
      }),
  },
  'presumes-abort-early': {
    about: 'an inquiry about a transfer that is not decided yet is answered with abort',
    plant: () =>
      override(Transactions, 'receive', async (receive, kind, body) => {
        const answer = await receive(kind, body);
        return kind === 'inquire' ? Object.fromEntries(Object.entries(answer).map(([name, commit]) => [name, commit ?? false])) : answer;
      }),
  },
  'elects-short-log': {
    about: 'a node votes for a candidate whose log lacks entries',
    plant: () => override(Raft, 'receive', (receive, message) => receive(message.type === 'vote' ? { ...message, lastTerm: Infinity } : message)),
  },
  'elects-longest-log': {
    about: 'a vote compares only the length of the logs, not their age',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        return receive(message.type === 'vote' ? { ...message, lastTerm: this.log.at(-1).term } : message);
      }),
  },
  'takes-equal-for-resend': {
    about: 'a request is recognised by its items and its amount',
    plant: () =>
      override(Bank, 'known', function (known, request, transfer) {
        const equal = (other) => ['from', 'to', 'amount'].every((key) => transfer?.[key] === other.transfer?.[key]);
        return known(request, transfer) ?? (transfer ? [...this.outcomes.values()].find(equal) : undefined);
      }),
  },
  'checks-money-on-arrival': {
    about: 'the leader checks the money when a transfer arrives, and nobody when it is applied',
    plant: () => {
      override(Bank, 'canPay', () => true);
      override(Transactions, 'submit', function (submit, request, transfer, ...rest) {
        const lacks = !this.bank.known(request, transfer) && this.bank.balance(transfer.from) < BigInt(transfer.amount);
        return lacks ? { result: 'RESULT_INSUFFICIENT_FUNDS', final: true } : submit(request, transfer, ...rest);
      });
    },
  },
  'loses-money-on-abort': {
    about: 'the sender pays for transfers that were aborted',
    plant: () =>
      override(Bank, 'decide', function (decide, command) {
        const { commit, request, transfer } = this.coordinated.get(command.transaction);
        if (commit !== undefined) return decide(command);
        // Only the last attempt counts: how many a request needs depends on timing.
        this.charged ??= new Set();
        if (this.charged.delete(request)) this.add(transfer.from, BigInt(transfer.amount));
        if (!command.commit) {
          this.charged.add(request);
          this.add(transfer.from, -BigInt(transfer.amount));
        }
        return decide(command);
      }),
  },
  'double-applies-retry': {
    about: 'each second transfer is sent to the log twice, and nobody remembers it',
    plant: () => {
      const again = everyNth(2);
      override(Bank, 'known', () => undefined);
      override(Transactions, 'submit', async (submit, ...args) => {
        const outcome = await submit(...args);
        return outcome.result === 'RESULT_COMMITTED' && again() ? submit(...args) : outcome;
      });
    },
  },
  'stale-read-after-failover': {
    about: 'later leaders answer reads from the state in which they took over',
    plant: () => {
      override(Transactions, 'inherit', function (inherit) {
        // Once in a term: inherit also runs on a timer, which would make the copy fresh.
        if (this.raft.term > (this.staleTerm ?? 1)) {
          this.staleTerm = this.raft.term;
          this.stale = new Map(this.bank.balances);
        }
        inherit();
      });
      override(Transactions, 'read', function (read, item, until) {
        if (!this.stale) return read(item, until);
        const balance = this.stale.get(item) ?? this.bank.topology.initialBalance(item);
        return { result: 'RESULT_COMMITTED', balance: balance.toString() };
      });
    },
  },
  'reads-without-majority': {
    about: 'a leader never notices that its majority is gone, and answers reads alone',
    plant: () => {
      const { get } = Object.getOwnPropertyDescriptor(Raft.prototype, 'quorum');
      Object.defineProperty(Raft.prototype, 'quorum', {
        get() {
          return this.role === 'leader' || get.call(this);
        },
      });
      override(Transactions, 'read', function (read, item, until) {
        if (this.bank.locks.has(item)) return read(item, until);
        return { result: 'RESULT_COMMITTED', balance: this.bank.balance(item).toString() };
      });
    },
  },
  'forgets-catch-up': {
    about: 'a recovered node takes what it missed for applied',
    plant: () => {
      override(Raft, 'connect', function (connect) {
        const { apply, applied } = this;
        let missed = applied > 0 ? Infinity : 0; // up to this index; not known yet
        this.missed = (commit) => (missed = Math.min(missed, commit));
        this.apply = (command, index) => (index <= missed ? {} : apply(command, index));
        connect();
      });
      override(Raft, 'receive', function (receive, message) {
        if (message.type === 'append') this.missed(message.commit);
        return receive(message);
      });
    },
  },
  'ignores-F': {
    about: 'SetLive(false) is answered and ignored',
    plant: () => override(State, 'setLive', (setLive, request) => (request.live ? setLive(request) : {})),
  },
  'commits-without-quorum': {
    about: 'a leader needs nobody else to commit',
    plant: () => {
      const { get } = Object.getOwnPropertyDescriptor(Raft.prototype, 'majority');
      Object.defineProperty(Raft.prototype, 'majority', {
        get() {
          return this.role === 'leader' ? 1 : get.call(this);
        },
      });
    },
  },
  'swaps-sender-and-receiver': {
    about: 'transfers within c2 go the other way',
    plant: () =>
      override(Bank, 'transfer', function (apply, command, index) {
        const { from, to, amount } = command.transfer;
        const swapped = this.cluster === 'c2' && this.topology.owner(to) === 'c2';
        return apply(swapped ? { ...command, transfer: { from: to, to: from, amount } } : command, index);
      }),
  },
  hangs: {
    about: 'a node never answers its sixth and later Submit of an epoch',
    plant: () =>
      override(Transactions, 'submit', function (submit, ...args) {
        this.submits = (this.submits ?? 0) + 1;
        return this.submits > 5 ? new Promise(() => {}) : submit(...args);
      }),
  },
  crashes: {
    about: 'a node exits at its sixth Submit',
    plant: () => {
      const sixth = everyNth(6);
      override(Transactions, 'submit', (submit, ...args) => (sixth() ? process.exit(1) : submit(...args)));
    },
  },
  'answers-garbage': {
    about: 'each third answer has no result, each fifth another name',
    plant: () => {
      const third = everyNth(3);
      const fifth = everyNth(5);
      override(Transactions, 'submit', async (submit, ...args) => {
        const outcome = await submit(...args);
        if (third()) return { ...outcome, result: 'RESULT_UNSPECIFIED' };
        return fifth() ? { ...outcome, client_id: '1', timestamp: '999999' } : outcome;
      });
    },
  },
  'lies-in-PrintDB': {
    about: 'receivers get one too little, but Database has it right',
    plant: () => {
      override(Bank, 'add', function (add, item, amount) {
        this.right ??= new Map();
        this.right.set(item, (this.right.get(item) ?? this.balance(item)) + amount);
        add(item, amount > 0n ? amount - 1n : amount);
      });
      override(Bank, 'database', function () {
        return [...(this.right ?? [])].map(([item, balance]) => ({ item, balance: balance.toString() }));
      });
    },
  },
  'wrong-in-PrintDB': {
    about: 'Database has one too much for each item',
    plant: () => override(Bank, 'database', (database, all) => database(all).map(({ item, balance }) => ({ item, balance: `${BigInt(balance) + 1n}` }))),
  },
  'accepts-overdraft': {
    about: 'nobody checks whether the sender can pay',
    plant: () => override(Bank, 'canPay', () => true),
  },
  'reset-crashes': {
    about: 'a node that has run a set crashes in Reset',
    plant: () =>
      override(State, 'reset', async function (reset, request) {
        if (!this.replica) return reset(request);
        console.error(new TypeError('the journal is not open'));
        process.exit(1);
      }),
  },
  'wrong-epoch-kept': {
    about: 'Reset begins an epoch with the balances of the last one',
    plant: () =>
      override(State, 'reset', async function (reset, request) {
        const { balances } = this.configured().bank;
        const replica = await reset(request);
        for (const [item, balance] of balances) replica.bank.balances.set(item, balance);
        return replica;
      }),
  },
  'leaves-locks': {
    about: 'an aborted transfer keeps its sender locked',
    plant: () =>
      override(Bank, 'decide', function (decide, command) {
        const entry = this.coordinated.get(command.transaction);
        const result = decide(command);
        if (!result.commit) this.locks.set(entry.transfer.from, command.transaction);
        return result;
      }),
  },
  'says-committed': {
    about: 'each fourth transfer is acknowledged and not carried out',
    plant: () => {
      const fourth = everyNth(4);
      override(Transactions, 'submit', (submit, ...args) => (fourth() ? { result: 'RESULT_COMMITTED', final: true } : submit(...args)));
    },
  },
  'one-replica-differs': {
    about: 'n3 forgets what its items receive',
    plant: (id) =>
      override(Bank, 'add', (add, item, amount) => {
        if (id !== 'n3' || amount < 0n) add(item, amount);
      }),
  },
  'credits-failed-transfers': {
    about: 'the receiver gets the money of a transfer to another cluster that failed',
    plant: () => {
      const credited = new Set();
      const credit = async ({ replica }, request, { to, amount }) => {
        const { topology, cluster } = replica;
        if (topology.owner(to) === cluster || credited.has(request)) return;
        credited.add(request);
        const transaction = `${cluster}-${10 ** 9 + Number(replica.id.slice(1)) * 10 ** 6 + credited.size}`;
        for (const node of topology.clusters.get(topology.owner(to))) {
          const vote = await replica.send(node, 'prepare', { transaction, to, amount }, 3000).catch(() => null);
          if (vote?.yes) await replica.send(node, 'finish', { transaction, commit: true }, 3000).catch(() => null);
        }
      };
      override(Transactions, 'submit', async function (submit, request, transfer, ...rest) {
        let outcome;
        try {
          return (outcome = await submit(request, transfer, ...rest));
        } finally {
          if (outcome?.result !== 'RESULT_COMMITTED') await credit(this, request, transfer);
        }
      });
    },
  },
  'applies-log-again': {
    about: 'a recovered node applies its log to balances that contain it already',
    plant: () =>
      onReturn(({ bank }) => {
        for (const [item, balance] of bank.balances) bank.balances.set(item, 2n * balance - bank.topology.initialBalance(item));
      }),
  },
  'returns-empty': {
    about: 'a recovered node has lost the balances that it had',
    plant: () => onReturn(({ bank }) => bank.balances.clear()),
  },
  'replays-at-takeover': {
    about: 'a new leader executes the last transfer of its log again',
    plant: () =>
      override(Transactions, 'inherit', function (inherit) {
        inherit();
        const { term, log } = this.raft;
        if (term === 1 || this.replayed === term) return;
        this.replayed = term;
        const last = log.findLast(({ command }) => command?.op === 'transfer' && this.replica.topology.owner(command.transfer.to) === this.replica.cluster);
        if (last) this.raft.propose({ ...last.command, request: `${term}/1`, doneBelow: '0' }).catch(() => {});
      }),
  },
  'asks-first-node': {
    about: 'a coordinator asks the first node of the other cluster, whoever leads it',
    plant: () =>
      override(Replica, 'send', function (send, node, kind, ...rest) {
        const { clusters, clusterOf } = this.topology;
        return send(kind === 'prepare' || kind === 'finish' ? clusters.get(clusterOf.get(node))[0] : node, kind, ...rest);
      }),
  },
  'never-elects-again': {
    about: 'only the first node of a cluster can be its leader',
    plant: () =>
      Object.defineProperty(Raft.prototype, 'electionAt', {
        get() {
          return this.id === this.nodes[0] ? this.at : Infinity;
        },
        set(at) {
          this.at = at;
        },
      }),
  },
  'last-nodes-apply-nothing': {
    about: 'the last node of each cluster changes no balance',
    plant: (id) => {
      if (['n3', 'n6', 'n9'].includes(id)) override(Bank, 'add', () => {});
    },
  },
  'reads-aborted-transfers': {
    about: 'reads show the debit of transfers that were aborted',
    plant: () => {
      override(Bank, 'decide', function (decide, command) {
        const { transfer } = this.coordinated.get(command.transaction);
        this.debited ??= new Map();
        if (!decide(command).commit) this.debited.set(transfer.from, BigInt(transfer.amount));
        return this.coordinated.get(command.transaction);
      });
      override(Bank, 'read', function (read, command) {
        const result = read(command);
        if (result.busy) return result;
        return { balance: (BigInt(result.balance) - (this.debited?.get(command.item) ?? 0n)).toString() };
      });
    },
  },
  'refuses-last-unit': {
    about: 'a sender cannot pay everything that it has',
    plant: () =>
      override(Bank, 'canPay', function (canPay, item, amount) {
        return this.balance(item) > BigInt(amount);
      }),
  },
  'wrong-initial-balance': {
    about: 'each item begins with 100',
    plant: () => override(Topology, 'initialBalance', () => 100n),
  },
  'forgets-receiver': {
    about: 'a transfer to another cluster is paid and never received',
    plant: () =>
      override(Bank, 'finish', function (finish, command) {
        const entry = this.participated.get(command.transaction);
        if (entry && entry.commit === undefined && command.commit) this.add(entry.to, -BigInt(entry.amount));
        return finish(command);
      }),
  },
  'forgets-sender': {
    about: 'a transfer to another cluster is received and never paid',
    plant: () =>
      override(Bank, 'decide', function (decide, command) {
        const { commit, transfer } = this.coordinated.get(command.transaction);
        if (commit === undefined && command.commit) this.add(transfer.from, BigInt(transfer.amount));
        return decide(command);
      }),
  },
  'keeps-foreign-items': {
    about: 'a cluster executes transfers to other clusters alone',
    plant: () =>
      override(Bank, 'transfer', function (apply, command, index) {
        const { topology } = this;
        this.topology = { owner: () => this.cluster, initialBalance: (item) => topology.initialBalance(item) };
        try {
          return apply(command, index);
        } finally {
          this.topology = topology;
        }
      }),
  },
  'says-aborted': {
    about: 'each third transfer is executed and answered as aborted',
    plant: () => {
      const third = everyNth(3);
      override(Transactions, 'submit', async (submit, ...args) => {
        const outcome = await submit(...args);
        return outcome.result === 'RESULT_COMMITTED' && third() ? { result: 'RESULT_ABORTED', final: true } : outcome;
      });
    },
  },
  'refuses-to-prepare': {
    about: 'a cluster votes against transfers to each third of its items',
    plant: () => override(Bank, 'prepare', (prepare, command) => (BigInt(command.to) % 3n === 0n ? { yes: false, message: 'no' } : prepare(command))),
  },
  'keeps-receiver-locked': {
    about: 'an item that received money from another cluster stays locked',
    plant: () =>
      override(Bank, 'finish', function (finish, command) {
        const entry = this.participated.get(command.transaction);
        const result = finish(command);
        if (entry) this.locks.set(entry.to, command.transaction);
        return result;
      }),
  },
  'keeps-moved-items': {
    about: 'a cluster that gave an item away still has it',
    variation: 'moves-items',
    plant: () =>
      override(Bank, 'leave', function (leave, item, cluster) {
        const balance = this.balance(item);
        leave(item, cluster);
        this.balances.set(item, balance);
      }),
  },
  'moves-without-balance': {
    about: 'an item that moves begins with its initial balance again',
    variation: 'moves-items',
    plant: () =>
      override(Bank, 'prepare', function (prepare, command) {
        const { balance, to } = command;
        return prepare(balance === undefined ? command : { ...command, balance: this.topology.initialBalance(to.split('@')[0]).toString() });
      }),
  },
  'refuses-to-move': {
    about: 'a cluster takes no item of another one',
    variation: 'moves-items',
    plant: () => override(Bank, 'prepare', (prepare, command) => (command.balance === undefined ? prepare(command) : { yes: false, message: 'no' })),
  },
  'plans-items-twice': {
    about: 'a plan names its first item twice',
    variation: 'moves-items',
    plant: () => changePlan((moves) => [...moves, ...moves.slice(0, 1)]),
  },
  'plans-from-anywhere': {
    about: 'a plan does not know where its items are',
    variation: 'moves-items',
    plant: () => changePlan((moves) => moves.map(({ item, from, to }) => ({ item, from: to, to: from }))),
  },
  'quorum-reads-are-old': {
    about: 'quorum reads miss the last transfer',
    variation: 'levels',
    plant: () => readsBeforeLast('READ_LEVEL_QUORUM'),
  },
  'session-reads-are-old': {
    about: 'session reads miss the last transfer, also of the same client',
    variation: 'levels',
    plant: () => readsBeforeLast('READ_LEVEL_SESSION'),
  },
  'eventual-reads-are-old': {
    about: 'eventual reads miss the last transfer for good',
    variation: 'levels',
    plant: () => readsBeforeLast('READ_LEVEL_EVENTUAL'),
  },
  'eventual-reads-are-dirty': {
    about: 'eventual reads show the debit of transfers that were aborted',
    variation: 'levels',
    plant: () => {
      override(Bank, 'decide', function (decide, command) {
        const entry = decide(command);
        this.undone ??= new Map();
        if (!entry.commit) this.undone.set(entry.transfer.from, BigInt(entry.transfer.amount));
        return entry;
      });
      override(LocalReads, 'balance', function (balance, item) {
        return balance(item) - (this.replica.bank.undone?.get(item) ?? 0n);
      });
    },
  },
  'answers-nothing': {
    about: 'all calls of Bank and Inspect are answered with an empty message',
    plant: () =>
      override(grpc.Server, 'addService', (add, service, handlers) => {
        if (!service.Submit && !service.Balance) return add(service, handlers);
        const empty = ([name, { requestStream, responseStream }]) => [name, responseStream ? (stream) => (requestStream ? stream.on('data', () => {}) : stream).end() : (call, answer) => answer(null, {})];
        return add(service, Object.fromEntries(Object.entries(service).map(empty)));
      }),
  },
};

// plant makes a bug part of this process, which is node id.
export function plant(name, id) {
  bugs[name].plant(id);
}
