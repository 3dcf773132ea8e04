// The application of move-check: it writes keys of all types, and adds and runs jobs of BullMQ, until SIGTERM.
// Arguments: the URL, writes a second, and the number of this run. Its files tell what was acknowledged.
// Variables: CLUSTER for cluster mode, PASSWORD_<port>, and SNAPSHOTS for the number of those that RedisShake reads.
const fs = require("fs");
const Redis = require("ioredis");
const { Queue, Worker } = require("bullmq");

const [url, rate, run] = process.argv.slice(2);
const WRITES_PER_JOB = 100;
const KEYS = 5000;
// Jobs have a limit of their own. Slow jobs would otherwise stop the other writes, which would count as a pause.
const MOST_WRITES = 200;
const MOST_JOBS = 10;
const { CLUSTER, SNAPSHOTS } = process.env;
const SESSIONS = CLUSTER ? 0 : 2;
const databases = new Map([...new Set([0, SESSIONS])].map((number) => [number, connect(number)]));
const queue = new Queue("jobs", { connection: connect(0), prefix: "{bull}" });
const ofWorker = { connection: connect(0), prefix: "{bull}", concurrency: 5 };
const worker = new Worker("jobs", async (job) => note("jobs-run", job.id), ofWorker);
const files = new Map();
const writing = new Set();
const adding = new Set();
let isAfterSnapshot = run > 1;

function connect(database) {
  const options = { password: process.env[`PASSWORD_${new URL(url).port}`], maxRetriesPerRequest: null };
  return CLUSTER ? new Redis.Cluster([url], { redisOptions: options }) : new Redis(`${url}/${database}`, options);
}

function note(file, line) {
  if (!files.has(file)) files.set(file, fs.openSync(file, "a"));
  fs.writeSync(files.get(file), `${line}\n`);
}

function track(promise, inFlight = writing) {
  inFlight.add(promise);
  promise.then(() => inFlight.delete(promise));
}

// None of these depends on chance or on the time, so that a replay gives the same keys. The rare ones are those for
// which a pipeline has to wait: they have two keys, change a group, or select another database.
function commandOf(n) {
  const key = (Math.floor(n / 20) * 7919) % KEYS;
  const few = key % 50;
  const stream = `w:stream:${key % 3}`;
  const usual = [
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
    [0, "SETBIT", `w:bits:${few}`, n % 9999, 1],
    [0, "HSETEX", `w:codes:${few}`, "EX", 90000, "FIELDS", 1, `f${n % 7}`, n],
    [0, "SET", `w:draft:{${key}}`, n, "EX", 90000],
    [0, "XADD", stream, `${run}-${n}`, "n", n],
  ];
  const rare = [
    [0, "RENAME", `w:draft:{${key}}`, `w:final:{${key}}`],
    [0, "XREADGROUP", "GROUP", "g", `c${n % 3}`, "COUNT", 5, "STREAMS", stream, ">"],
    [0, "XACK", stream, "g", ...Array.from({ length: 40 }, (_, back) => `${run}-${Math.max(1, n - 3 - 60 * back)}`)],
    [SESSIONS, "SET", `w:session:${key}`, n, "EX", 90000],
    [SESSIONS, "DEL", `w:session:${(key * 3) % KEYS}`],
    [SESSIONS, "APPEND", `w:log:${few}`, `${n},`],
  ];
  return [...usual, ...(n % 400 < 20 ? rare : usual)][n % 20];
}

async function write([database, ...words]) {
  note("writes", JSON.stringify([database, ...words]));
  await databases.get(database).call(...words);
  note(`times-${run}`, Date.now());
}

// RedisShake 4.2 cannot read a snapshot with consumer groups or with fields that expire. So these begin after it.
function snapshotsAreMade() {
  const log = fs.existsSync("shake.log") ? fs.readFileSync("shake.log", "utf8") : "";
  return new Set(log.match(/(src-\d+, )?syncing (?=rdb|aof)/g)).size >= Number(SNAPSHOTS);
}

function writeNumber(n) {
  if (!isAfterSnapshot && n % 100 === 0 && snapshotsAreMade()) {
    isAfterSnapshot = true;
    [0, 1, 2].forEach((stream) => track(write([0, "XGROUP", "CREATE", `w:stream:${stream}`, "g", "$", "MKSTREAM"])));
  }
  const command = commandOf(n);
  const isTooEarly = !isAfterSnapshot && /XREADGROUP|XACK|HSETEX/.test(command[1]);
  track(write(isTooEarly ? [0, "INCR", "w:early"] : command));
}

async function addJob(n) {
  const jobId = `job-${run}-${n}`;
  await queue.add("job", {}, { jobId, delay: n % 2 ? 2000 : 0, removeOnComplete: n % 3 > 0 });
  note("jobs-added", jobId);
}

function main() {
  const began = Date.now();
  let writes = 0;
  let jobs = 0;
  const timer = setInterval(() => {
    const seconds = (Date.now() - began) / 1000;
    while (jobs < (seconds * rate) / WRITES_PER_JOB && adding.size < MOST_JOBS) track(addJob(jobs++), adding);
    while (writes < seconds * rate && writing.size < MOST_WRITES) writeNumber(writes++);
  }, 10);
  process.on("SIGTERM", async () => {
    clearInterval(timer);
    await Promise.all([...writing, ...adding, worker.close()]);
    process.exit(0);
  });
}

main();
