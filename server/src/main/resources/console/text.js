// Shows what publishers wrote. It only ever becomes text nodes, and characters that are invisible or that reorder
// their neighbours are replaced by their code points.

import { el } from './dom.js';

// Control and format characters, except for tabs, line feeds and the joiners inside emoji.
const HIDDEN = new RegExp(
  '((?:(?![\\t\\n]|(?<=[\\p{Extended_Pictographic}\\p{Emoji_Modifier}\\uFE0F])\\u200D\\p{Extended_Pictographic})'
  + '[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}])+)', 'u');

// A name is split into its leading white space, its middle, and its trailing white space.
const EDGES = /^(\s*)(.*?)(\s*)$/su;

const HEX_BYTES_PER_LINE = 16;

function codePoints(characters) {
  return [...characters]
    .map((character) => `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`).join(' ');
}

function escaped(characters) {
  return el('span', { class: 'escape' }, codePoints(characters));
}

// An element whose direction does not affect the text around it.
export function untrusted(text) {
  const node = el('bdi', { dir: 'ltr' });
  text.split(HIDDEN).forEach((part, index) => {
    node.append(index % 2 ? escaped(part) : part);
  });
  return node;
}

// The same for a user's name. White space at its ends is replaced too, because " ann" and "ann" are different users.
export function userName(name) {
  const [, leading, middle, trailing] = EDGES.exec(name);
  const node = untrusted(middle);
  node.prepend(leading && escaped(leading));
  node.append(trailing && escaped(trailing));
  return node;
}

// The nodes for a text, for the result of `userName`, or for an array of both. Empty parts are left out.
export function textNodes(parts) {
  return [parts].flat().filter(Boolean).map((part) => (part instanceof Node ? part : untrusted(part)));
}

// Lines of an offset, 16 bytes in hexadecimal, and those of them that are printable ASCII.
export function hexDump(hex) {
  const bytes = hex.match(/../g) ?? [];
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += HEX_BYTES_PER_LINE) {
    const line = bytes.slice(offset, offset + HEX_BYTES_PER_LINE);
    const ascii = line.map((byte) => parseInt(byte, 16))
      .map((code) => (code >= 0x20 && code < 0x7f ? String.fromCharCode(code) : '.')).join('');
    lines.push(`${offset.toString(16).padStart(5, '0')}  ${line.join(' ').padEnd(3 * HEX_BYTES_PER_LINE)} ${ascii}`);
  }
  return lines.join('\n');
}

// Error messages quote names and values, so they are untrusted too.
export function showText(node, text) {
  node.replaceChildren(...textNodes(text));
}
