// Uses the example chat through its page: writes numbered messages, edits some, and reacts to the other user's.
(() => {
  const me = document.querySelector('#user').textContent;
  const textOf = (row, part) => row.querySelector(part).textContent;
  const rows = () => [...document.querySelectorAll('#messages li')];
  const handled = new Set();

  window.say = (text) => {
    document.querySelector('#text').value = text;
    document.querySelector('#composer').requestSubmit();
  };
  window.transcript = () => rows().map((row) => [
    row.value, textOf(row, '.author'), textOf(row, '.text'),
    ...[...row.querySelectorAll('.reaction')].map((reaction) => reaction.textContent),
  ].join(' '));
  window.shows = (text) => window.transcript().some((line) => line.includes(text));
  window.written = 0;
  window.writing = false;
  // The page shows only the last error.
  window.errors = [];
  new MutationObserver((changes) => {
    window.errors.push(...changes.flatMap(({ addedNodes }) => [...addedNodes].map((node) => node.textContent)));
  }).observe(document.querySelector('#error'), { childList: true });

  setInterval(() => {
    if (window.writing) window.say(`m${window.written++}`);
    for (const row of rows().filter(({ value }) => !handled.has(value))) {
      const number = Number(/^m(\d+)/.exec(textOf(row, '.text'))?.[1]);
      const own = textOf(row, '.author') === me;
      handled.add(row.value);
      if (own && number % 3 === 0) {
        row.querySelector('.edit').click();
        window.say(`m${number} edited`);
      } else if (!own && number % 2 === 0) {
        row.querySelector('.react').click();
      }
    }
  }, 250);
})();
