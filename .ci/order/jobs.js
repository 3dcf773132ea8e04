// Producers and a worker of BullMQ at each of the given ports of 127.0.0.1. BullMQ draws the ids of the jobs itself.
// Each line of the input says how many jobs are due so far. After the last, the queue is drained and listed.
// The output is the events that ledger.go judges. This runs with `node -e`.
const { createInterface } = require("node:readline");
const { setTimeout: sleep } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");
const Redis = require("ioredis");

const NAME = process.env.QUEUE;
const PATIENCE_MILLIS = 90_000;
const UNFINISHED = ["wait", "active", "delayed", "failed"];
const WORKER = { concurrency: 4, lockDuration: 8000, stalledInterval: 2000, maxStalledCount: 100, runRetryDelay: 1000 };

const producers = [];
const hasRun = new Set();
const jobs = { due: 0, adding: 0, added: 0, serial: 0 };
let progressAt = performance.now();

const tell = (kind, fields) => console.log(JSON.stringify({ kind, at: new Date(), ...fields }));
const isReady = ({ redis }) => redis.status === "ready";

function connect(port, node) {
  const connection = { host: "127.0.0.1", port, retryStrategy: () => 500 };
  const complain = (error) => error.code === "ECONNREFUSED" || tell("error", { node, error: error.message });
  // A producer sends nothing again, so each call of add() makes at most one job.
  const redis = new Redis({ ...connection, maxRetriesPerRequest: 0 }).on("error", complain);
  redis.once("ready", () => {
    const queue = new Queue(NAME, { connection: redis, skipVersionCheck: true }).on("error", complain);
    producers.push({ node, redis, queue, adding: 0 });
    new Worker(NAME, (job) => work(job, node), { connection, ...WORKER }).on("error", complain);
  });
}

async function work(job, node) {
  const fields = { node, id: job.id, serial: job.data.serial };
  tell("ran", { ...fields, stalls: job.stalledCounter });
  if (!hasRun.has(fields.serial)) progressAt = performance.now();
  hasRun.add(fields.serial);
  // The errors of a worker do not name their job.
  const complete = job.moveToCompleted.bind(job);
  job.moveToCompleted = (...parameters) => {
    const result = complete(...parameters);
    result.then(
      () => tell("finished", fields),
      (error) => tell("finished", { ...fields, error: error.message }),
    );
    return result;
  };
}

function addDueJobs() {
  while (jobs.added + jobs.adding < jobs.due) {
    const free = producers.filter((producer) => isReady(producer) && producer.adding < 3);
    if (free.length === 0) return;
    add(free[jobs.serial % free.length]);
  }
}

async function add(producer) {
  const fields = { node: producer.node, serial: ++jobs.serial };
  jobs.adding++;
  producer.adding++;
  try {
    // As the guide advises: BullMQ takes an error of the command that completes a job for a failure of the job.
    const { id } = await producer.queue.add("job", fields, { attempts: 10 });
    tell("added", { ...fields, id });
    jobs.added++;
  } catch (error) {
    tell("not added", { ...fields, error: error.message });
    await sleep(200);
  }
  jobs.adding--;
  producer.adding--;
  addDueJobs();
}

async function drainAndList() {
  const { queue, redis } = producers.find(isReady);
  const isDrained = async () =>
    jobs.added === jobs.due && (await queue.getJobCountByTypes(...UNFINISHED).catch(() => NaN)) === 0;
  while (performance.now() - progressAt < PATIENCE_MILLIS && !(await isDrained())) {
    addDueJobs();
    await sleep(300);
  }
  for (const id of await queue.getRanges(UNFINISHED, 0, -1)) tell("left", { id });
  for await (const page of redis.zscanStream(queue.toKey("completed"), { count: 1000 })) {
    for (let i = 0; i < page.length; i += 2) tell("completed", { id: page[i] });
  }
}

async function main() {
  process.argv.slice(1).map(Number).forEach(connect);
  for await (const line of createInterface({ input: process.stdin })) {
    jobs.due = Math.max(jobs.due, Number(line));
    addDueJobs();
  }
  progressAt = performance.now();
  setInterval(() => {
    if (performance.now() - progressAt > 3 * PATIENCE_MILLIS) throw new Error("The queue does not answer.");
  }, 1000);
  await drainAndList();
  process.exit(0);
}

main();
