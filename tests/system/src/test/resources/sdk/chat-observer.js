// Reads what the page of the example chat shows. It changes nothing.
(() => {
  const textOf = (row, part) => row.querySelector(part).textContent;
  const rows = () => [...document.querySelectorAll('#messages li')];

  window.transcript = () => rows().map((row) => [
    row.value, textOf(row, '.author'), textOf(row, '.text'),
    ...[...row.querySelectorAll('.reaction')].map((reaction) => reaction.textContent),
  ].join(' '));
  window.shows = (text) => window.transcript().some((line) => line.includes(text));
  // The page shows only the last error.
  window.errors = [];
  new MutationObserver((changes) => {
    window.errors.push(...changes.flatMap(({ addedNodes }) => [...addedNodes].map((node) => node.textContent)));
  }).observe(document.querySelector('#error'), { childList: true });
})();
