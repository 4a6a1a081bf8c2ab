// Mistakes of all kinds, for testing the search. The first eight leave the bank
// stuck, and the other twelve make it wrong. See bugs.js.

import { Bank } from './bank.js';
import { Journal } from './journal.js';
import { afterOpen, afterReading, override } from './override.js';
import { Lost, Raft } from './raft.js';
import { Replica } from './replica.js';
import { Transactions } from './transactions.js';

const noDeadline = 3_600_000; // ms

// takeLead does what Raft does, in a private method, when it has won an election.
function takeLead(raft) {
  const { id, term } = raft;
  const index = raft.log.length;
  const command = { op: 'lead', leader: id, commit: raft.commit };
  const newPeer = () => ({ next: index, match: 0, commit: 0, sentAt: 0, answeredAt: Date.now(), busy: false });
  raft.role = 'leader';
  raft.leader = id;
  raft.noQuorum = false;
  raft.elections++;
  raft.peers = new Map(raft.others.map((node) => [node, newPeer()]));
  raft.durable = index - 1;
  raft.firstIndex = index;
  raft.log.push({ term, command });
  raft.journal.append({ index, term, command });
  raft.journal.sync().then(() => {
    if (raft.term === term) raft.durable = Math.max(raft.durable, index);
  });
}

// isCurrentAppend says whether a message is an append of a leader whose term is not over.
function isCurrentAppend(raft, message) {
  return message.type === 'append' && message.term >= raft.term;
}

// beginsWithKnownEntry says whether a node already has the first entry of an append.
function beginsWithKnownEntry(raft, message) {
  if (!isCurrentAppend(raft, message) || message.entries.length === 0) return false;
  return raft.log[message.prev + 1]?.term === message.entries[0].term;
}

function clientOf(request) {
  return request.split('/')[0];
}

export const mixedBugs2 = {
  'vote-freed-only-by-leader': {
    about: 'a node is free to vote for another when it hears of a leader, not when a new term begins',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (isCurrentAppend(this, message)) this.pledged = '';
        if (message.type !== 'vote') return receive(message);
        this.pledged = this.vote || this.pledged;
        const taken = this.pledged && this.pledged !== message.candidate;
        return receive(taken ? { ...message, lastTerm: -1 } : message);
      }),
  },
  'resigned-leader-has-no-timer': {
    about: 'a leader stops its election timer, and starts it again when it votes or hears of a leader, but not when it steps down',
    plant: () => {
      Object.defineProperty(Raft.prototype, 'electionAt', {
        get() {
          return this.timedElections === this.elections ? this.at : Infinity;
        },
        set(at) {
          this.at = at;
        },
      });
      override(Raft, 'connect', function (connect) {
        if (!this.live) this.timedElections = this.elections;
        connect();
      });
      override(Raft, 'receive', async function (receive, message) {
        const led = isCurrentAppend(this, message);
        const answer = await receive(message);
        if (led || answer.ok) this.timedElections = this.elections;
        return answer;
      });
    },
  },
  'successor-awaits-inherited': {
    about: 'a new leader appends nothing until the entries that it inherited are committed, which takes an entry of its own',
    plant: () =>
      afterOpen(({ raft, journal }) => {
        const append = journal.append.bind(journal);
        journal.append = (record) => {
          const first = raft.role === 'leader' && record.index === raft.firstIndex;
          const inherited = raft.commit < raft.firstIndex - 1;
          if (first && inherited) raft.log.pop();
          else append(record);
        };
      }),
  },
  'repeated-append-unanswered': {
    about: 'a follower drops an append that begins with an entry that it has, and does not acknowledge it again',
    plant: () =>
      override(Raft, 'receive', async function (receive, message) {
        if (!beginsWithKnownEntry(this, message)) return receive(message);
        await receive({ ...message, entries: [] }); // it still counts as a heartbeat
        throw new Error('a duplicate');
      }),
  },
  'restart-discards-applied-entries': {
    about: 'a restarted node keeps no entry that it has applied, and so cannot send it to a follower that is behind',
    plant: () => {
      afterOpen(({ raft }) => {
        raft.discarded = raft.applied;
      });
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const { discarded, log } = this.raft;
        if (body.type !== 'append' || body.prev >= discarded) return send(node, kind, body, timeout);
        const heartbeat = { ...body, prev: discarded, prevTerm: log[discarded].term, entries: [] };
        const answer = await send(node, kind, heartbeat, timeout);
        if (answer.term > body.term) return answer;
        throw new Error(`entry ${body.prev + 1} is gone`);
      });
    },
  },
  'replay-wants-rising-terms': {
    about: 'a restarting node takes a journal in which a term goes down for corrupt, as it does when old entries were caught up on',
    plant: () =>
      afterReading((records) => {
        let highest = 0;
        for (const { term } of records) {
          if (term === undefined) continue;
          if (term < highest) throw new Error(`term ${term} after term ${highest}`);
          highest = term;
        }
        return records;
      }),
  },
  'replay-drops-decisions': {
    about: 'a restarted coordinator keeps only its undecided transactions, and so cannot answer an inquiry about the others',
    plant: () => {
      afterOpen(({ bank }) => {
        for (const [transaction, { commit }] of bank.coordinated) {
          if (commit !== undefined) bank.coordinated.delete(transaction);
        }
      });
      override(Bank, 'decide', function (decide, command) {
        return this.coordinated.has(command.transaction) ? decide(command) : {};
      });
    },
  },
  'error-keeps-senders-turn': {
    about: 'the transfers of a sender take turns at the leader, and one that ends with an error does not pass the turn on',
    plant: () =>
      override(Transactions, 'submit', async function (submit, request, transfer, ...rest) {
        this.turns ??= new Map();
        const earlier = this.turns.get(transfer.from);
        let passOn;
        const turn = new Promise((resolve) => (passOn = resolve));
        this.turns.set(transfer.from, turn);
        await earlier;
        const outcome = await submit(request, transfer, ...rest);
        passOn();
        return outcome;
      }),
  },

  'replay-skips-same-term-vote': {
    about: 'a restarting node takes term and vote only from a record with a higher term, and so misses the vote that followed',
    plant: () =>
      afterReading((records) => {
        let term = 0;
        return records.filter((record) => {
          if (record.vote === undefined) return true;
          const higher = record.term > term;
          term = record.term;
          return higher;
        });
      }),
  },
  'late-vote-counts-again': {
    about: 'a candidate waits for votes without a deadline, and counts one of an earlier term in its present election',
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        if (body.type !== 'vote') return send(node, kind, body, timeout);
        const { raft } = this;
        const answer = await send(node, kind, body, noDeadline);
        if (!answer.ok || raft.role !== 'candidate') return answer;
        if (raft.tally?.term !== raft.term) raft.tally = { term: raft.term, voters: new Set([raft.id]), late: false };
        raft.tally.voters.add(node);
        if (body.term < raft.term) raft.tally.late = true;
        if (raft.tally.late && raft.tally.voters.size >= raft.majority) takeLead(raft);
        return answer;
      }),
  },
  'own-vote-taken-for-victory': {
    about: 'a restarted node that finds a vote for itself on its disk goes on as the leader of that term',
    plant: () =>
      override(Raft, 'connect', function (connect) {
        const restarted = this.life === 0;
        connect();
        if (restarted && this.vote === this.id && this.others.length > 0) takeLead(this);
      }),
  },
  'restarted-voter-forgets-last-term': {
    about: 'a voter keeps the term of its last entry in a variable that appends set, but a restart does not',
    plant: () => {
      afterOpen(({ raft }) => {
        raft.replayedEntry = raft.lastIndex > 0 ? raft.log.at(-1) : null;
      });
      override(Raft, 'receive', function (receive, message) {
        const unset = this.log.at(-1) === this.replayedEntry;
        const seemsNewer = message.type === 'vote' && unset && message.lastTerm > 0;
        return receive(seemsNewer ? { ...message, lastTerm: Infinity } : message);
      });
    },
  },
  'adopts-term-and-leads-on': {
    about: 'a leader that finds a higher term in the answer to an append takes over the term, but does not step down',
    plant: () =>
      override(Replica, 'send', async function (send, node, kind, body, timeout) {
        const { raft } = this;
        const answer = await send(node, kind, body, timeout);
        if (body.type !== 'append' || raft.role !== 'leader' || answer.term <= raft.term) return answer;
        raft.term = answer.term;
        raft.vote = '';
        raft.journal.append({ term: raft.term, vote: '' });
        throw new Error('refused'); // the next tick sends it again, in the new term
      }),
  },
  'known-first-entry-skips-batch': {
    about: 'a follower that has the first entry of an append acknowledges all of them, and stores none',
    plant: () =>
      override(Raft, 'receive', function (receive, message) {
        if (!beginsWithKnownEntry(this, message)) return receive(message);
        return receive({ ...message, entries: message.entries.slice(0, 1) });
      }),
  },
  'journal-takes-only-new-indices': {
    about: 'only entries beyond the last one on the disk are written, so an entry is replaced in memory alone',
    plant: () => {
      afterOpen(({ raft, journal }) => {
        journal.lastIndex = raft.lastIndex;
      });
      override(Journal, 'append', function (append, record) {
        if (record.index <= this.lastIndex) return;
        this.lastIndex = record.index ?? this.lastIndex;
        append(record);
      });
    },
  },
  'failed-read-uses-own-copy': {
    about: 'a leader that cannot get a read through the log answers it from its own balances',
    plant: () =>
      override(Transactions, 'read', async function (read, item, until) {
        try {
          return await read(item, until);
        } catch (error) {
          if (!(error instanceof Lost) || this.bank.locks.has(item)) throw error;
          return { result: 'RESULT_COMMITTED', balance: this.bank.balance(item).toString() };
        }
      }),
  },
  'one-outcome-per-client': {
    about: "only a client's latest outcome is remembered, though it may have several requests under way",
    plant: () => {
      override(Bank, 'settle', function (settle, request, ...rest) {
        this.latest ??= new Map();
        this.latest.set(clientOf(request), request);
        return settle(request, ...rest);
      });
      override(Bank, 'known', function (known, request, transfer) {
        const latest = this.latest?.get(clientOf(request));
        if (latest !== request) this.outcomes.delete(request);
        return known(request, transfer);
      });
    },
  },
  'lock-belongs-to-client': {
    about: "a sender's lock is held in the name of the client, and lets other transfers of that client pass",
    plant: () =>
      override(Bank, 'transfer', function (apply, command, index) {
        const { request, transfer } = command;
        const holder = this.locks.get(transfer.from);
        const holding = this.coordinated.get(holder);
        if (!holding || clientOf(holding.request) !== clientOf(request)) return apply(command, index);
        this.locks.delete(transfer.from);
        const result = apply(command, index);
        if (!this.locks.has(transfer.from)) this.locks.set(transfer.from, holder);
        return result;
      }),
  },
  'new-participant-aborts-prepared': {
    about: 'a new leader aborts all that is undecided, also what its cluster has voted for as a participant',
    plant: () =>
      afterOpen(({ raft, bank }) => {
        const { onLead } = raft;
        raft.onLead = () => {
          onLead();
          for (const [transaction] of bank.undecided()) {
            raft.propose({ op: 'finish', transaction, commit: false }).catch(() => {});
          }
        };
      }),
  },
  'unlogged-commit-rolls-back': {
    about: 'a coordinator that cannot replicate its decision in time tells the participant to abort, though a commit may still get through',
    plant: () =>
      override(Transactions, 'submit', async function (submit, request, transfer, ...rest) {
        try {
          return await submit(request, transfer, ...rest);
        } catch (error) {
          const transaction = this.bank.open.get(request);
          const node = this.hints.get(this.replica.topology.owner(transfer.to));
          if (transaction && node) this.replica.send(node, 'finish', { transaction, commit: false }, 700).catch(() => {});
          throw error;
        }
      }),
  },
};
