const assert = require("node:assert");
const { setTimeout: sleep } = require("node:timers/promises");
const { Cluster } = require("ioredis");

async function run(name, options) {
  const client = new Cluster([{ host: "127.0.0.1", port: Number(process.argv[2]) }], options);
  client.on("error", console.error);
  await new Promise((resolve) => client.once("ready", resolve));

  await client.multi().set(`${name}:{a}1`, 1).set(`${name}:{a}2`, 1).exec();
  await client.pipeline().set(`${name}:{b}1`, 1).set(`${name}:{b}2`, 1).exec();
  const keys = await Promise.all(client.nodes("master").map((node) => node.keys(`${name}:*`)));
  assert.equal(keys.flat().length, 4);

  for (;;) {
    try {
      await client.set(`{steady}${name}`, "1");
      await client.get(`{steady}${name}`);
      console.log(name, "ok");
    } catch (error) {
      console.log(name, error.message);
    }
    await sleep(200);
  }
}

run("ioredis", {});
run("ioredis-refresh", { slotsRefreshInterval: 5000 });
