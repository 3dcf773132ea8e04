// The application of move-check: it writes keys of all types, and adds and runs jobs of BullMQ, until SIGTERM.
// Arguments: the URL, writes a second, and the number of this run. Its files tell what was acknowledged.
const fs = require("fs");
const Redis = require("ioredis");
const { Queue, Worker } = require("bullmq");

const [url, rate, run] = process.argv.slice(2);
const JOBS_PER_SECOND = 25;
const KEYS = 5000;
const MOST_IN_FLIGHT = 200;
const databases = new Map([0, 2].map((number) => [number, new Redis(`${url}/${number}`)]));
const queue = new Queue("jobs", { connection: { url } });
const worker = new Worker("jobs", async (job) => note("jobs-run", job.id), { connection: { url }, concurrency: 5 });
const inFlight = new Set();

function note(file, line) {
  fs.appendFileSync(file, `${line}\n`);
}

function track(promise) {
  inFlight.add(promise);
  promise.then(() => inFlight.delete(promise));
}

// None of these depends on chance or on the time, so that a replay gives the same keys.
function commandOf(n) {
  const key = (Math.floor(n / 20) * 7919) % KEYS;
  const few = key % 50;
  const group = (...words) => [0, ...words.map((word) => word.replace("@", `w:stream:${few % 3}`))];
  return [
    [0, "SET", `w:string:${key}`, `${run}-${n}`],
    [0, "INCR", `w:counter:${few}`],
    [0, "SET", `w:brief:${key}`, n],
    [0, "DEL", `w:brief:${key}`],
    [0, "HSET", `w:hash:${key}`, `f${n % 7}`, n],
    [0, "RPUSH", `w:list:${few}`, n, n + 1],
    [0, "LPOP", `w:list:${few}`],
    [0, "SADD", `w:set:${few}`, n % 300],
    [0, "ZINCRBY", `w:zset:${few}`, 0.25, n % 90],
    [0, "PFADD", `w:visitors:${few}`, n],
    [0, "SET", `w:draft:${key}`, n],
    [0, "RENAME", `w:draft:${key}`, `w:final:${key}`],
    group("XADD", "@", `${run}-${n}`, "n", `${n}`),
    group("XREADGROUP", "GROUP", "g", `c${n % 3}`, "COUNT", "1", "STREAMS", "@", ">"),
    group("XACK", "@", "g", n % 100 < 20 ? "0-1" : `${run}-${n - 2}`),
    [0, "SETBIT", `w:bits:${few}`, n % 9999, 1],
    [0, "HSETEX", `w:codes:${few}`, "EX", 90000, "FIELDS", 1, `f${n % 7}`, n],
    [2, "SET", `w:session:${key}`, n, "EX", 90000],
    [2, "DEL", `w:session:${(key * 3) % KEYS}`],
    [2, "APPEND", `w:log:${few}`, `${n},`],
  ][n % 20];
}

async function write(n) {
  const [database, ...words] = commandOf(n);
  note("writes", JSON.stringify([database, ...words]));
  await databases.get(database).call(...words);
  note(`times-${run}`, Date.now());
}

async function addJob(n) {
  const jobId = `job-${run}-${n}`;
  await queue.add("job", {}, { jobId, delay: n % 2 ? 2000 : 0, removeOnComplete: n % 3 > 0 });
  note("jobs-added", jobId);
}

async function main() {
  for (let stream = 0; stream < 3; stream++) {
    const words = ["XGROUP", "CREATE", `w:stream:${stream}`, "g", "0", "MKSTREAM"];
    if (!(await databases.get(0).exists(words[2]))) {
      note("writes", JSON.stringify([0, ...words]));
      await databases.get(0).call(...words);
    }
  }
  const began = Date.now();
  let writes = 0;
  let jobs = 0;
  const timer = setInterval(() => {
    const seconds = (Date.now() - began) / 1000;
    while (rate > 0 && jobs < seconds * JOBS_PER_SECOND && inFlight.size < MOST_IN_FLIGHT) track(addJob(jobs++));
    while (writes < seconds * rate && inFlight.size < MOST_IN_FLIGHT) track(write(writes++));
  }, 10);
  process.on("SIGTERM", async () => {
    clearInterval(timer);
    await Promise.all([...inFlight, worker.close()]);
    process.exit(0);
  });
}

main();
