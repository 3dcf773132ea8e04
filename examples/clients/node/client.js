const crypto = require('crypto');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

// Errors after which a retry through another node may succeed. All others are final.
const RETRIED = new Set([
  grpc.status.UNAVAILABLE, grpc.status.DEADLINE_EXCEEDED, grpc.status.ABORTED, grpc.status.RESOURCE_EXHAUSTED,
]);
const OPTIONS = {
  // Detects a dead machine within 15 s. A node accepts one ping per second.
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
  // Reconnects within a second to a node that was down.
  'grpc.max_reconnect_backoff_ms': 1_000,
};
const { ReplicationService } = grpc.loadPackageDefinition(
  loader.loadSync('dotkv/replication/v1/replication.proto', {
    includeDirs: [process.env.DOTKV_PROTOS || 'proto/src/main/proto'],
    keepCase: true, longs: String, enums: String, oneofs: true,
  })).dotkv.replication.v1;

/** Calls one of several nodes, and the next one after a failure. */
class Client {
  constructor(endpoints, timeout = 20_000, tryTimeout = 2_000) {
    this.nodes = endpoints.map(at => new ReplicationService(at, grpc.credentials.createInsecure(), OPTIONS));
    this.timeout = timeout;
    this.tryTimeout = tryTimeout;
    this.current = 0;
    this.retries = 0;
  }

  /** Put, Delete or Update. All attempts have one request id, so they are one write. Its retries are marked. */
  write(method, request) {
    return this.read(method, { request_id: crypto.randomUUID(), ...request });
  }

  /** Get, Read or Scan. */
  async read(method, request) {
    const end = Date.now() + this.timeout;
    for (let pause = 50; ; pause = Math.min(2 * pause, 1_000)) {
      const node = this.current;
      try {
        return await this.once(this.nodes[node], method, request, Math.min(Date.now() + this.tryTimeout, end));
      } catch (error) {
        if (request.retry) error.message += ' An earlier attempt may have been applied.';
        if (!RETRIED.has(error.code) || Date.now() + pause >= end) throw error;
        // Of these codes, only RESOURCE_EXHAUSTED tells without its details that nothing was applied.
        if (request.request_id && error.code !== grpc.status.RESOURCE_EXHAUSTED) request = { ...request, retry: true };
      }
      this.current = (node + 1) % this.nodes.length;
      this.retries++;
      await new Promise(done => setTimeout(done, Math.random() * pause));
    }
  }

  once(node, method, request, deadline) {
    return new Promise((answer, fail) =>
      node[method](request, { deadline }, (error, response) => error ? fail(error) : answer(response)));
  }
}
module.exports = { Client };
