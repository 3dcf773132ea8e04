import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import { answer, fill, launch, open, press, see } from "./browser.js";
import { call, putAll, setting, valuesOf } from "./nodes.js";

const node = setting("CONSOLE_DEMO");
const browser = await launch();
const { page, errors } = await open(browser, node, { expected: /v1\/watch|ERR_FAILED.*v1\/types/ });
afterEach(() => assert.deepEqual(errors.splice(0), []));
after(() => browser.close());

/** @param {Record<string, string>} params */
const visit = (params) => page.goto(`${node}/#/keys?${new URLSearchParams(params)}`);

/** @param {string} text */
async function append(text) {
  await press(page, "Edit");
  await page.getByLabel("Value", { exact: true }).press("Control+End");
  await page.keyboard.insertText(text);
  await press(page, "Save");
  await page.getByRole("button", { name: "Edit", exact: true }).waitFor();
}

test("an edit keeps the expiry and all other bytes, also of a value that is shown cut off", async () => {
  const values = {
    lines: Buffer.from("\ufeff\nunix\nwindows\r\nmac\r\\x41\t"),
    binary: Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
    large: Buffer.from("\n0123456789 é 😀 \\n".repeat(2000)),
  };
  for (const [name, bytes] of Object.entries(values)) {
    const key = `test/${name}`;
    await putAll(node, [{ key, rawValue: bytes.toString("base64"), ttl: "3600s" }]);
    const [{ expiresAt }] = await valuesOf(node, key);
    await visit({ key });
    await page.getByRole("heading", { name: key }).waitFor();
    if (name === "large") await see(page, /This is the first .* of 44 kB/);
    await append("!");
    assert.deepEqual(await valuesOf(node, key), [{ bytes: Buffer.concat([bytes, Buffer.from("!")]), expiresAt }]);
  }
});

test("an uploaded file becomes the value byte for byte, and one that is too large is refused", async () => {
  const key = "test/upload";
  const bytes = Buffer.from(Array.from({ length: 1000 }, (_, index) => index % 256));
  const upload = (/** @type {Buffer} */ buffer) =>
    page.getByLabel("Or take a file").setInputFiles({ name: "value", mimeType: "application/octet-stream", buffer });
  await putAll(node, [{ key, value: "before" }]);
  await visit({ key });
  await page.getByRole("heading", { name: key }).waitFor();
  await press(page, "Edit");
  await upload(Buffer.alloc((16 << 20) + 1));
  await see(page, "too much for a value");
  await upload(bytes);
  await page.waitForFunction(() => ![...document.querySelectorAll("textarea")].some(({ value }) => value === "before"));
  await press(page, "Save");
  await page.getByRole("button", { name: "Edit", exact: true }).waitFor();
  assert.deepEqual(await valuesOf(node, key), [{ bytes, expiresAt: undefined }]);
});

test("a merge does not expire if one of the siblings does not", async () => {
  const key = "test/merge";
  const { context } = (await putAll(node, [{ key, value: "base" }])).results[0].put;
  await putAll(node, [
    { key, value: "lasting", context },
    { key, value: "expiring", context, ttl: "3600s" },
  ]);
  await visit({ key });
  await page.locator(".siblings li", { hasText: "expiring" }).getByRole("button", { name: "Start from this" }).click();
  await press(page, "Merge 2 siblings");
  await page.getByRole("button", { name: "Edit", exact: true }).waitFor();
  assert.deepEqual(await valuesOf(node, key), [{ bytes: Buffer.from("expiring"), expiresAt: undefined }]);
});

test("a binary key can be created, found, given an expiry, and deleted after a question", async () => {
  const key = Buffer.from("test/\xff +%#/..", "latin1");
  await visit({ new: "1", prefix: "test/\\xff" });
  await fill(page, "Key", "test/\\xff +%#/..");
  await fill(page, "Value", "odd");
  await press(page, "Create");
  await page.getByRole("link", { name: "test/\\xff +%#/.." }).click();
  await see(page, "Read from");
  await fill(page, "Time to live", "3h");
  await press(page, "Set expiry");
  await see(page, /^in 3 h$/);
  await press(page, "Delete");
  await answer(page, "Cancel");
  assert.equal((await valuesOf(node, key)).length, 1);
  await press(page, "Delete");
  await answer(page, "Delete");
  await see(page, "This key has no value");
  assert.deepEqual(await valuesOf(node, key), []);
});

test("keys are listed in pages, and one without a history says so", async () => {
  await putAll(
    node,
    Array.from({ length: 30 }, (_, i) => ({ key: `test/page/${100 + i}`, value: "" })),
  );
  await visit({});
  await fill(page, "Prefix", "test/page/");
  await press(page, "Search");
  await see(page, "test/page/119");
  assert.equal(await page.locator(".keys li").count(), 20);
  await press(page, "Next");
  await page.getByRole("link", { name: "test/page/129" }).click();
  await page.getByRole("link", { name: "History" }).click();
  await see(page, "No history is kept for this key");
});

test("a hash can be changed field by field, and created only once", async () => {
  await visit({ new: "1" });
  await fill(page, "Key", "test/hash");
  await page.getByLabel("Type").selectOption("Hash");
  await fill(page, "Field", "first");
  await press(page, "Create");
  await see(page, "1 element");
  await fill(page, "Field", "second");
  await fill(page, "Value", "2");
  await press(page, "Put");
  await see(page, "2 elements");
  await see(page, /^second$/);
  await press(page, "Remove first");
  await answer(page, "Remove");
  await see(page, "1 element");
  await visit({ new: "1" });
  await fill(page, "Key", "test/hash");
  await page.getByLabel("Type").selectOption("Hash");
  await fill(page, "Field", "third");
  await press(page, "Create");
  await see(page, "This key has a value already");
  await press(page, "Dismiss");
  const { elements } = await call(`${node}/v1/collections/scan?key=test/hash&kind=HASH`);
  assert.deepEqual(elements, [{ member: "second", value: "2" }]);
});

test("a write whose answer is lost has an unknown outcome, and its retry counts once", async () => {
  await call(`${node}/v1/types`, { key: "test/counter", counter: { add: "700" }, ttl: "3600s" });
  const { expiries } = (await call(`${node}/v1/types?key=test/counter`)).content;
  await visit({ key: "test/counter" });
  await fill(page, "Amount", "5");
  await page.route("**/v1/types", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press(page, "Add");
  await see(page, "The outcome is unknown");
  const retried = page.waitForResponse("**/v1/types");
  await press(page, "Retry the same change");
  assert.ok((await retried).ok());
  assert.equal((await retried).request().postDataJSON().retry, true);
  const { content } = await call(`${node}/v1/types?key=test/counter`);
  assert.deepEqual([content.counter.value, content.expiries], ["705", expiries]);
});

test("a strict key is not saved over a change that the user has not seen", async () => {
  const write = (/** @type {string} */ value) =>
    call(`${node}/v1/batch/strict`, { operations: [{ put: { key: "test/strict", value } }] });
  await write("first");
  await visit({ in: "strict", key: "test/strict" });
  await press(page, "Edit");
  await write("second");
  await press(page, "Save");
  await see(page, "The key has changed since it was read");
  await press(page, "Cancel");
  await see(page, /^second$/);
  await append("!");
  await see(page, /^second!$/);
});

test("a key that is created in another database stays there", async () => {
  await visit({ database: "3", new: "1" });
  await fill(page, "Key", "test/elsewhere");
  await press(page, "Create");
  await page.getByRole("link", { name: "test/elsewhere" }).waitFor();
  await see(page, "Read from");
  assert.deepEqual(await valuesOf(node, "test/elsewhere"), []);
  await page.getByLabel("Database").selectOption("1");
  await see(page, "do not see these keys");
});

test("a stream shows its entries, and takes and loses one", async () => {
  await call(`${node}/v1/collections/append`, { key: "test/stream", id: "5-1", fields: [{ name: "a", value: "b" }] });
  await visit({ key: "test/stream" });
  await fill(page, "Field", "c");
  await press(page, "Append");
  await see(page, "2 entries");
  await press(page, "Remove 5-1");
  await answer(page, "Remove");
  await see(page, "1 entry");
});
