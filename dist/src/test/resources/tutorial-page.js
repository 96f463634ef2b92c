// Two users on the page of docs/tutorial-chat.md, through the browser agent of the system tests.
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

async function send(user, text) {
  await ask(user, 'fill', { selector: 'input', text });
  await ask(user, 'click', { selector: 'form button' });
}

async function chat() {
  if (!(await ask('', 'launch'))) {
    return 'no Chromium';
  }
  for (const user of ['ann', 'bob']) {
    await ask(user, 'open', { url: `http://127.0.0.1:3000/?user=${user}`, width: 800, height: 600, scheme: 'light' });
    await sees(user, 'carol: Lunch at 1?');
  }
  await send('ann', '<b>Yes</b>');
  await sees('bob', 'ann: <b>Yes</b>');
  await ask('bob', 'click', { selector: 'li:last-child button' });
  await sees('ann', '👍 1');
  await send('bob', 'free money');
  await sees('bob', 'that looks like spam');
  await ask('bob', 'reload');
  await sees('bob', '👍 1');
  return 'both pages agree';
}

chat().then(console.log).finally(() => agent.stdin.end());
