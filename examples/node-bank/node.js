#!/usr/bin/env node
// One node of a replicated bank. The driver's client starts it, tells it with
// Control.Configure which node of which bank it is, and grades what it does.

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bugs, plant } from './bugs.js';
import { grpc, protoLoader } from './grpc.js';
import { channelOptions, peerService } from './peers.js';
import { bankService, controlService, inspectService } from './services.js';
import { State } from './state.js';
import { variations } from './variations.js';
import { printSteps } from './verbose.js';

const list = (planted) => Object.entries(planted).map(([name, { about }]) => `  ${name.padEnd(33)} ${about}`).join('\n');
const usage = `usage: node node.js --id ID --listen HOST:PORT --data DIRECTORY [--bug NAME | --variation NAME] [--verbose]

Bugs, for trying what a grader makes of them:
${list(bugs)}

Variations that are right, and that a grader must treat alike:
${list(variations)}
`;

function fail(code, message) {
  console.error(message);
  process.exit(code);
}

function parse() {
  const text = { type: 'string' };
  const flag = { type: 'boolean' };
  try {
    return parseArgs({ options: { id: text, listen: text, data: text, bug: text, variation: text, verbose: flag, help: flag } }).values;
  } catch (error) {
    return fail(64, `${error.message}\n\n${usage}`);
  }
}

const { id, listen, data, bug, variation, verbose, help } = parse();
if (help) {
  console.log(usage);
  process.exit(0);
}
if (!id || !listen || !data) fail(64, `--id, --listen and --data are needed\n\n${usage}`);
if (bug && !bugs[bug]) fail(64, `no bug is named ${bug}\n\n${usage}`);
if (variation && !variations[variation]) fail(64, `no variation is named ${variation}\n\n${usage}`);
const different = variations[variation ?? bugs[bug]?.variation];
different?.extend?.();
if (bug) plant(bug, id);
if (verbose) printSteps();

const files = ['bank', 'control', 'inspect', 'shards'].map((name) => `paxbank/v1/${name}.proto`);
const definition = protoLoader.loadSync(files, {
  includeDirs: [fileURLToPath(new URL('../../proto', import.meta.url))],
  keepCase: true,
  longs: String,
  enums: String,
  defaults: true,
});
const { Bank, Control, Inspect, Shards } = grpc.loadPackageDefinition(definition).paxbank.v1;

const state = new State(id, data);
await state.load().catch((error) => fail(70, `cannot use ${data}: ${error.message}`));

const server = new grpc.Server(channelOptions);
const services = { bank: bankService(state), control: controlService(state), inspect: inspectService(state) };
different?.plant(services, state);
server.addService(Bank.service, services.bank);
server.addService(Control.service, services.control);
server.addService(Inspect.service, services.inspect);
if (services.shards) server.addService(Shards.service, services.shards);
server.addService(peerService, {
  call: ({ request }, answer) => {
    const receiving = state.replica ? state.replica.receive(request) : Promise.reject(new Error(`${id} is not configured`));
    receiving.then(
      (reply) => answer(null, reply),
      (error) => answer({ code: grpc.status.UNAVAILABLE, details: error.message }),
    );
  },
});
server.bindAsync(listen, grpc.ServerCredentials.createInsecure(), (error) => {
  if (error) fail(69, `cannot listen on ${listen}: ${error.message}`);
});
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));
