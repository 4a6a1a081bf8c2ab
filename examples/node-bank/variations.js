// Right variations of the bank: other than the usual one, and as right. A grader
// has to treat them alike. --variation NAME plants one, from here as in bugs.js.

import { Bank } from './bank.js';
import { waitForVote } from './bugs-promises.js';
import { serveLevels } from './levels.js';
import { override } from './override.js';
import { call } from './peers.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { extend, shardsService } from './shards.js';
import { Transactions } from './transactions.js';

const pause = 50; // ms
const reasons = ['RESULT_INSUFFICIENT_FUNDS', 'RESULT_ABORTED', 'RESULT_UNAVAILABLE'];

// changeReplies passes every reply of the Bank service through change.
function changeReplies(bank, change) {
  for (const name of ['Submit', 'Read', 'Resolve']) {
    const handle = bank[name];
    bank[name] = (request, answer) => handle(request, (error, reply) => answer(error, reply && change(reply)));
  }
  const handle = bank.SubmitStream;
  bank.SubmitStream = (stream) => {
    const write = stream.write.bind(stream);
    stream.write = ({ replies }) => write({ replies: replies.map(change) });
    handle(stream);
  };
}

export const variations = {
  slow: {
    about: `each answer to a client takes ${pause} ms more`,
    plant: (services) => {
      for (const service of Object.values(services)) {
        for (const [name, handle] of Object.entries(service)) {
          // A stream keeps its answers to itself, and is not slowed down.
          if (handle.length > 1) service[name] = (call, answer) => handle(call, (...reply) => setTimeout(answer, pause, ...reply));
        }
      }
    },
  },
  bare: {
    about: 'no call and no field that the contract does not need',
    plant: ({ bank, inspect }) => {
      delete bank.SubmitStream;
      delete bank.Resolve;
      delete inspect.Views;
      override(Replica, 'status', (status) => {
        const { node_id, configured, topology, epoch, ready, leader, quorum, commit_index, applied_index } = status();
        return { node_id, configured, topology, epoch, ready, leader, quorum, commit_index, applied_index };
      });
    },
  },
  'last-leads': {
    about: 'the last node of a fresh cluster leads first, and later elections take longer',
    plant: () =>
      override(Raft, 'connect', function (connect) {
        const fresh = this.term === 0 && !this.live;
        connect();
        const place = this.nodes.length - 1 - this.nodes.indexOf(this.id);
        if (fresh) this.electionAt = Date.now() + 50 + 200 * place;
        else this.electionAt += 500;
      }),
  },
  'asks-for-leader': {
    about: 'the last node leads first, and a coordinator asks the nodes of another cluster in turn whether they lead',
    plant: () => {
      variations['last-leads'].plant();
      override(Transactions, 'receive', function (receive, kind, body) {
        return kind === 'leads' ? { leads: this.raft.ready } : receive(kind, body);
      });
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const ledLast = [...this.transactions.hints.values()].includes(node);
        if (kind === 'prepare' && !ledLast) {
          const { leads } = await send(node, 'leads', {}, timeout);
          if (!leads) return {}; // without a hint, the next node is asked
        }
        return send(node, kind, body, timeout);
      });
    },
  },
  'slow-elections': {
    about: 'every election, also the first, takes ten seconds more',
    plant: () =>
      Object.defineProperty(Raft.prototype, 'electionAt', {
        get() {
          return this.usualElectionAt + 10_000;
        },
        set(time) {
          this.usualElectionAt = time;
        },
      }),
  },
  'plain-failed': {
    about: 'whatever did not happen has simply failed',
    plant: ({ bank }) => changeReplies(bank, (reply) => (reasons.includes(reply.result) ? { ...reply, result: 'RESULT_FAILED' } : reply)),
  },
  'stays-leader': {
    about: 'a leader without a majority goes on trying until the deadline, and then does not know; there is no Resolve',
    plant: ({ bank }) => {
      delete bank.Resolve;
      const { get } = Object.getOwnPropertyDescriptor(Raft.prototype, 'quorum');
      Object.defineProperty(Raft.prototype, 'quorum', {
        get() {
          return this.role === 'leader' || get.call(this);
        },
      });
    },
  },
  'lazy-catch-up': {
    about: 'a recovered node is sent what it missed with the next command, not before',
    plant: () => {
      const away = new Map(); // node that did not answer -> the leader's last index when it did again, once known
      override(Replica, 'send', async function (send, node, kind, message, timeout) {
        if (kind !== 'raft' || message.type !== 'append') return send(node, kind, message, timeout);
        const { lastIndex } = this.raft;
        const nothingNew = this.raft.commit === lastIndex && lastIndex <= (away.get(node) ?? lastIndex);
        const waits = away.has(node) && message.entries.length > 0 && nothingNew;
        const { prev, commit } = message;
        const sent = waits ? { ...message, entries: [], commit: Math.min(commit, prev) } : message;
        const answer = await send(node, kind, sent, timeout).catch((error) => {
          away.set(node, undefined);
          throw error;
        });
        if (!waits) {
          away.delete(node);
          return answer;
        }
        away.set(node, away.get(node) ?? lastIndex);
        await new Promise((resolve) => setTimeout(resolve, pause));
        return { ...answer, ok: false, last: prev };
      });
    },
  },
  'first-is-no-view': {
    about: 'the first election of a cluster does not count as a new view',
    plant: () => override(Replica, 'views', (views) => views().slice(1)),
  },
  'elects-on-demand': {
    about: 'a fresh cluster elects a leader when the first client asks it',
    plant: ({ bank }, state) => {
      override(Raft, 'connect', function (connect) {
        const fresh = this.term === 0 && !this.live;
        connect();
        if (fresh) this.electionAt = Infinity;
      });
      for (const [name, handle] of Object.entries(bank)) {
        bank[name] = (...args) => {
          const raft = state.replica?.raft;
          if (raft?.electionAt === Infinity) raft.electionAt = Date.now();
          return handle(...args);
        };
      }
    },
  },
  'names-no-leader': {
    about: 'who does not lead says so, and the client has to find the leader',
    plant: ({ bank }) => changeReplies(bank, (reply) => ({ ...reply, leader: '' })),
  },
  'unavailable-while-electing': {
    about: 'without a leader a node says that the cluster is unavailable, also when it is about to elect one',
    plant: ({ bank }) =>
      changeReplies(bank, (reply) => (reply.result === 'RESULT_NOT_LEADER' && !reply.leader ? { ...reply, result: 'RESULT_UNAVAILABLE' } : reply)),
  },
  forwards: {
    about: 'who does not lead asks the leader and passes its answer on',
    plant: ({ bank }, state) => {
      const handlers = { Submit: bank.Submit, Read: bank.Read };
      const ask = (name, request) =>
        new Promise((resolve, reject) => handlers[name]({ request }, (error, reply) => (error ? reject(error) : resolve(reply))));
      override(Transactions, 'receive', (receive, kind, body) => (handlers[kind] ? ask(kind, body) : receive(kind, body)));
      delete bank.SubmitStream;
      for (const name of Object.keys(handlers)) {
        bank[name] = ({ request }, answer) =>
          ask(name, request)
            .then((reply) => {
              if (reply.result !== 'RESULT_NOT_LEADER' || !reply.leader) return reply;
              const { epoch, fingerprint, topology } = state.replica;
              return call(topology.addresses.get(reply.leader), { to: reply.leader, epoch, fingerprint, kind: name, body: request }, request.deadline_ms);
            })
            .then((reply) => answer(null, reply), answer);
      }
    },
  },
  'moves-items': {
    about: 'items move to other clusters: M and PrintReshard',
    extend, // before the log is read
    plant: (services, state) => (services.shards = shardsService(services.bank, state)),
  },
  levels: {
    about: 'any node answers session and eventual reads',
    plant: ({ bank }, state) => serveLevels(bank, state, changeReplies),
  },
  'long-vote-timeout': {
    about: 'a coordinator waits 20 seconds for a vote before it aborts',
    plant: () => waitForVote(20_000),
  },
  'aborts-at-locks': {
    about: 'a transfer that meets a locked item is aborted at once',
    plant: () => {
      override(Bank, 'transfer', (transfer, ...args) => {
        const result = transfer(...args);
        return result.busy ? { result: 'RESULT_ABORTED', message: 'an item is locked' } : result;
      });
      override(Bank, 'prepare', (prepare, ...args) => {
        const result = prepare(...args);
        return result.busy ? { yes: false, message: 'the item is locked' } : result;
      });
    },
  },
};
