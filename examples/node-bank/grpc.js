// The gRPC libraries. They are CommonJS, and a node starts a quarter faster if
// they are loaded as such.

import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

export const grpc = require('@grpc/grpc-js');
export const protoLoader = require('@grpc/proto-loader');
