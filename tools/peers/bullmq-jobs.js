// Adds jobs to a queue of BullMQ, and prints the jobs per second. Arguments: the port on 127.0.0.1, the number of jobs,
// and the load. With "single", one producer adds them one after the other, while one worker runs them. With "busy",
// there are 8 producers, and 32 jobs run at once. With "bulk", they are added 500 at a time, and none runs.
const { Queue, Worker } = require("bullmq");

const [port, count] = process.argv.slice(2).map(Number);
const connection = { host: "127.0.0.1", port };

const load = process.argv[4] ?? "single";
const name = `jobs-${Date.now()}`;

async function addInBulk(queue) {
  const jobs = Array.from({ length: count }, (_, number) => ({ name: "job", data: { number } }));
  while (jobs.length > 0) await queue.addBulk(jobs.splice(0, 500));
}

async function addAndRun(queues, worker) {
  let added = 0;
  let completed = 0;
  const finished = new Promise((resolve, reject) => {
    worker.on("completed", () => ++completed === count && resolve());
    worker.on("error", reject);
  });
  const producers = queues.map(async (queue) => {
    while (added < count) await queue.add("job", { number: added++ });
  });
  await Promise.all([...producers, finished]);
}

async function main() {
  const [producers, concurrency] = load === "busy" ? [8, 32] : [1, 1];
  const queues = Array.from({ length: producers }, () => new Queue(name, { connection }));
  const workers = load === "bulk" ? [] : [new Worker(name, async () => {}, { connection, concurrency })];
  await Promise.all([...queues, ...workers].map((each) => each.waitUntilReady()));
  const began = performance.now();
  await (load === "bulk" ? addInBulk(queues[0]) : addAndRun(queues, workers[0]));
  console.log(Math.round((1000 * count) / (performance.now() - began)));
  await Promise.all([...queues, ...workers].map((each) => each.close()));
}

main();
