// Two users of the example chat at the given address, by keyboard alone.
const { ask, open, run, sees } = require('./browser-agent.js');

const type = (user, text) => ask(user, 'type', { text });
const press = (user, ...keys) => ask(user, 'press', { keys });
const wait = (user, condition) => ask(user, 'wait', { condition });
const reach = (user, key, selector) => ask(user, 'pressUntilFocused', { key, selector, pressesMax: 12 });

run(async () => {
  for (const user of ['ann', 'bob']) {
    await open(user, process.argv[2]);
    await wait(user, 'document.activeElement.id === "name"');
    await type(user, `${user}\n`);
    await wait(user, 'document.activeElement.id === "text"');
  }
  await reach('ann', 'Shift+Tab', '#create');
  await type('ann', '\nstaff\t \n');
  await wait('ann', 'document.querySelector("#title").textContent === "# staff"');
  await reach('ann', 'Tab', '#invitee');
  await type('ann', 'bob\n');
  await reach('ann', 'Shift+Tab', '#text');
  await sees('bob', 'staff');
  await reach('bob', 'Shift+Tab', '[href$=staff]');
  await press('bob', 'Enter');
  await wait('bob', 'document.activeElement.id === "text"');
  await type('ann', 'What the heck\n');
  await wait('bob', 'document.querySelector("#messages").innerText.includes("What the ****")');
  await press('bob', 'ArrowUp', 'Tab', 'Enter', 'Escape');
  await sees('ann', '👍 1');
  await type('bob', '@bot count to 3\n');
  await sees('ann', '1 2 3');
});
