// Drives Chromium through the browser agent of the system tests. Each user has a page.
const { spawn } = require('node:child_process');
const { createInterface } = require('node:readline');

const agent = spawn('node', ['browser.js'], { stdio: ['pipe', 'pipe', 'inherit'] });
const answers = createInterface({ input: agent.stdout })[Symbol.asyncIterator]();

async function ask(client, action, fields) {
  agent.stdin.write(`${JSON.stringify({ id: 1, client, action, ...fields })}\n`);
  const { result } = JSON.parse((await answers.next()).value);
  if (result.problem) {
    throw new Error(`${action} ${JSON.stringify(fields)}: ${result.problem}`);
  }
  return result.value;
}

const sees = (user, text) => ask(user, 'wait', { condition: `document.body.innerText.includes('${text}')` });
const open = (user, url) => ask(user, 'open', { url, width: 800, height: 600, scheme: 'light' });

function run(steps) {
  ask('', 'launch')
    .then((version) => (version ? steps().then(() => 'both pages agree') : 'no Chromium'))
    .then(console.log)
    .finally(() => agent.stdin.end());
}

module.exports = { ask, open, run, sees };
