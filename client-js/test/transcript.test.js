import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toFoldedPage } from '../dist/changes.js';
import { Transcript } from '../dist/transcript.js';

const ann = { user: 'ann', client: 'c1' };

function after(publication, ...changes) {
  const transcript = new Transcript('', toFoldedPage({ offset: 2, publications: [{ offset: 1, ...publication }] }));
  changes.forEach(([kind, author, tags], i) => {
    transcript.apply({ serial: 3 + i, change: { kind, target: 1 }, author, tags });
  });
  const [{ tags, editor }] = transcript.messages;
  return [tags, editor];
}

test('the tags of a hook go with the text that it saw', () => {
  const original = { version: 1, info: ann, tags: { rating: 'safe', checked: 'yes' } };
  assert.deepEqual(after(original, ['edit', ann, { rating: 'adult' }]), [{ rating: 'adult' }, 'ann']);
  assert.deepEqual(after(original, ['edit', undefined, {}], ['append', ann, { a: '1' }]), [{ a: '1' }, '']);
});

test('the tags of a backend outlast every edit', () => {
  const original = { version: 1, info: { user: 'ann' }, tags: { thread: '7' } };
  const edited = { ...original, version: 2, tags: { thread: '7', rating: 'adult' }, kept_tags: { thread: '7' } };
  assert.deepEqual(after(original, ['edit', ann, { rating: 'adult' }]), [edited.tags, 'ann']);
  assert.deepEqual(after(edited, ['edit', { user: 'mod' }, {}]), [original.tags, 'mod']);
});
