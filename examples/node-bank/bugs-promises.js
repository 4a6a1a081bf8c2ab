// Wrong variants of the bank, each of which breaks one sentence of docs/reference/protocol.md that no
// other bug breaks. They are planted like those of bugs.js.

import { Bank } from './bank.js';
import { grpc } from './grpc.js';
import { afterReading, override } from './override.js';
import { Raft } from './raft.js';
import { Replica } from './replica.js';
import { Transactions } from './transactions.js';

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

// waitForVote makes a coordinator ask for a vote again and again, for so many milliseconds. The
// coordinator goes on after the deadline of its client.
export function waitForVote(limit) {
  const began = new Map(); // transaction -> when its first prepare was sent
  override(Replica, 'send', async function (send, node, kind, body, timeout) {
    if (kind !== 'prepare') return send(node, kind, body, timeout);
    if (!began.has(body.transaction)) began.set(body.transaction, Date.now());

    const nodes = this.topology.clusters.get(this.topology.owner(body.to));
    while (this.live && Date.now() - began.get(body.transaction) < limit) {
      for (const asked of nodes) {
        const answer = await send(asked, kind, body, timeout).catch(() => undefined);
        if (answer?.done) return answer;
      }
      await sleep(100);
    }
    return { done: true, yes: false, message: 'no vote came in time' };
  });
}

// changeService lets change replace the handlers of the Bank service. Without the stream, every
// transfer is a call of Submit.
function changeService(change) {
  override(grpc.Server, 'addService', (add, service, handlers) => {
    if (!service.Submit) return add(service, handlers);
    const { Submit, Read, Resolve } = handlers;
    return add(service, { Submit, Read, Resolve, ...change(handlers) });
  });
}

// changeAnswers passes the answers to one call through change, which gets the error and the reply
// and returns both.
function changeAnswers(name, change) {
  changeService((handlers) => ({
    [name]: (call, answer) => handlers[name](call, (error, reply) => answer(...change(error, reply))),
  }));
}

export const promiseBugs = {
  'never-aborts': {
    about: 'a coordinator has no timeout for the vote',
    plant: () => waitForVote(Infinity),
  },
  'never-aborts-bare': {
    about: 'the same, in a bank without the optional calls and fields',
    variation: 'bare',
    plant: () => waitForVote(Infinity),
  },
  'asks-only-at-takeover': {
    about: 'a participant asks for lost decisions only in the first second of its term',
    plant: () => {
      let since = 0;
      override(Bank, 'apply', (apply, command, index) => {
        if (command.op === 'lead') since = Date.now();
        return apply(command, index);
      });
      override(Replica, 'send', (send, node, kind, body, timeout) => {
        const skipped = kind === 'inquire' && Date.now() - since > 1000;
        return skipped ? Promise.resolve({}) : send(node, kind, body, timeout);
      });
    },
  },
  'intra-shard-needs-others': {
    about: 'a transfer within a cluster is refused unless every other cluster has a majority',
    plant: () =>
      override(Transactions, 'submit', async function (submit, ...args) {
        const { replica } = this;
        for (const [cluster, nodes] of replica.topology.clusters) {
          const asked = nodes.map((node) => replica.send(node, 'inquire', { transactions: [] }, 700));
          const answered = (await Promise.allSettled(asked)).filter(({ status }) => status === 'fulfilled');
          if (answered.length <= nodes.length / 2) return { result: 'RESULT_ABORTED', message: `${cluster} is away` };
        }
        return submit(...args);
      }),
  },
  'needs-every-node': {
    about: 'a cluster stops working as soon as one of its nodes is down',
    plant: () =>
      Object.defineProperty(Raft.prototype, 'majority', {
        get() {
          return this.nodes.length;
        },
      }),
  },
  'keeps-nothing-on-disk': {
    about: 'a restarted node begins with an empty log',
    plant: () => afterReading(() => []),
  },
  'refuses-after-executing': {
    about: 'every third transfer is executed, and then answered with the error that promises no effect',
    plant: () => {
      let count = 0;
      const refused = new Set();
      changeService((handlers) => ({
        Submit: (call, answer) =>
          handlers.Submit(call, (error, reply) => {
            const name = `${call.request.client_id}/${call.request.timestamp}`;
            if (reply?.success && ++count % 3 === 0) refused.add(name);
            if (refused.has(name)) return answer({ code: grpc.status.UNAVAILABLE, details: 'refused: too busy' });
            return answer(error, reply);
          }),
      }));
    },
  },
  'read-aborted': {
    about: 'a read of an empty account is answered as a lack of money',
    plant: () =>
      changeAnswers('Read', (error, reply) => {
        const empty = reply?.balance === '0';
        return [error, empty ? { ...reply, result: 'RESULT_INSUFFICIENT_FUNDS', success: false } : reply];
      }),
  },
  'success-without-commit': {
    about: 'success is set in every answer',
    plant: () => changeAnswers('Submit', (error, reply) => [error, reply && { ...reply, success: true }]),
  },
  'names-unknown-leader': {
    about: 'a follower names its leader by a number that is no node',
    plant: () =>
      changeAnswers('Submit', (error, reply) => {
        const redirects = reply?.result === 'RESULT_NOT_LEADER';
        return [error, redirects ? { ...reply, leader: 'node-0' } : reply];
      }),
  },
  'answers-other-request': {
    about: 'an answer has the timestamp of the next request',
    plant: () => changeAnswers('Submit', (error, reply) => [error, reply && { ...reply, timestamp: `${BigInt(reply.timestamp) + 1n}` }]),
  },
  'disconnected-answers-reads': {
    about: 'a disconnected node still answers reads, with the initial balance',
    plant: () =>
      changeAnswers('Read', (error, reply) => {
        const disconnected = error?.details.includes('disconnected');
        return disconnected ? [null, { result: 'RESULT_COMMITTED', success: true, balance: '10' }] : [error, reply];
      }),
  },
  'disconnected-hides-balances': {
    about: 'a disconnected node refuses the calls of Inspect',
    plant: () => {
      let live = true;
      override(Replica, 'setLive', (setLive, value) => setLive((live = value)));
      override(Bank, 'database', (database, all) => {
        if (!live) throw new Error('this node is disconnected');
        return database(all);
      });
    },
  },
};
