// Adds jobs to a queue of BullMQ, one after the other, while one worker runs them. Prints the jobs per second.
// Arguments: the port on 127.0.0.1, and the number of jobs.
const { Queue, Worker } = require("bullmq");

const [port, count] = process.argv.slice(2).map(Number);
const connection = { host: "127.0.0.1", port };

async function main() {
  const queue = new Queue(`jobs-${Date.now()}`, { connection });
  const worker = new Worker(queue.name, async () => {}, { connection });
  let completed = 0;
  const finished = new Promise((resolve, reject) => {
    worker.on("completed", () => ++completed === count && resolve());
    worker.on("error", reject);
  });
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
  const began = performance.now();
  for (let number = 0; number < count; number++) await queue.add("job", { number });
  await finished;
  console.log(Math.round((1000 * count) / (performance.now() - began)));
  await Promise.all([queue.close(), worker.close()]);
}

main();
