const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { createSentinel } = require("redis");

const nodes = process.argv.slice(2).map((port) => ({ host: "127.0.0.1", port: Number(port) }));

async function write(name, client) {
  for (;;) {
    try {
      await client.set(name, "1");
      console.log(name, "ok");
    } catch (error) {
      console.log(name, error.message);
    }
    await sleep(200);
  }
}

// Only the first sentinel is asked for this name.
const ioredis = new Redis({ sentinels: nodes, name: "shop", failoverDetector: true, sentinelCommandTimeout: 2000 });
write("ioredis", ioredis.on("error", console.error));

createSentinel({
  sentinelRootNodes: nodes,
  name: "mymaster",
  sentinelClientOptions: { pingInterval: 1000, socket: { socketTimeout: 5000 } },
})
  .on("error", console.error)
  .connect()
  .then((client) => write("node-redis", client));
