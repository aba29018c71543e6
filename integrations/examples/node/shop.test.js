// @ts-check
// Run these tests with: lab run ../cluster.yaml -- npm test
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { env } from "node:process";
import { test } from "node:test";

/**
 * Runs a command of lab and returns its result. Fails the test if the command fails.
 * @param {string} verb
 * @param {string[]} words
 */
function lab(verb, ...words) {
  const { status, stdout } = spawnSync("lab", [verb, "--format", "json", ...words], { encoding: "utf8" });
  assert.equal(status, 0, `lab ${verb}: ${stdout}`);
  return JSON.parse(stdout);
}

test("the shop outlives a worker", async () => {
  const [web] = lab("deploy", "-c", "../compose.yaml", "--name", "shop");
  lab("fault", "kill", "worker-1");
  lab("wait", "shop_web", "--timeout", "2m");
  const response = await fetch(`http://${env.LAB_ADDRESS_MANAGER_1}:${web.ports[0]}/`);
  assert.match(await response.text(), /Hostname/);
});

test("a reset gives a fresh swarm", () => {
  lab("reset");
  const answers = lab("exec", "--", "docker ps --quiet");
  assert.deepEqual(answers.map((/** @type {{stdout: string}} */ answer) => answer.stdout), ["", ""]);
});
