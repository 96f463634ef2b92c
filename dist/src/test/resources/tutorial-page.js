// Two users on the page of docs/tutorial-chat.md.
const { ask, open, run, sees } = require('./browser-agent.js');

const send = (user, text) => ask(user, 'fill', { selector: 'input', text: `${text}\n` });

run(async () => {
  for (const user of ['ann', 'bob']) {
    await open(user, `http://127.0.0.1:3000/?user=${user}`);
    await sees(user, 'carol: Lunch at 1?');
  }
  await send('ann', '<b>Yes</b>');
  await sees('bob', 'ann: <b>Yes</b>');
  await ask('bob', 'click', { selector: 'li:last-child button' });
  await sees('ann', '👍 1');
  await sees('bob', '👍 1');
  await ask('bob', 'wait', { condition: 'document.activeElement.matches("li:last-child button")' });
  await send('bob', 'free money');
  await sees('bob', 'that looks like spam');
  await ask('bob', 'reload');
  await sees('bob', '👍 1');
});
