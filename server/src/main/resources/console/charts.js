// Three minutes of the cluster as lines.

import { el, say, svg } from './dom.js';

const HEIGHT = 132;
const PAD = { label: 6, right: 8, top: 10, bottom: 18 };
const POINTS = 180;
const MARKS = [0, 0.5, 1];

// A round figure that the highest value fits under. From 2 up its half is whole, so no label is rounded.
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(value || 1));
  return [1, 2, 4, 6, 8, 10].map((step) => step * power).find((step) => step >= value) ?? power * 10;
}

// The indexes of each stretch of a line without a gap.
function runs(line) {
  const found = [];
  line.forEach((value, at) => {
    if (value !== null) {
      (at > 0 && line[at - 1] !== null ? found.at(-1) : found[found.push([]) - 1]).push(at);
    }
  });
  return found;
}

export class Chart {
  // Series are [name, key, css class]; unit writes a value.
  constructor(place, title, series, unit, least = 1) {
    this.series = series;
    this.unit = unit;
    this.least = least;
    this.drawing = svg('svg', { class: 'chart', height: HEIGHT, role: 'img', 'aria-label': title });
    this.values = series.map(() => el('b', {}));
    this.node = el('article', { class: 'card' }, el('header', {}, el('h3', {}, title)), this.drawing,
      el('div', { class: 'legend' }, ...series.map(([name, , style], index) => el('span', { class: style },
        el('i', { class: 'swatch' }), name, ' ', this.values[index]))));
    place.append(this.node);
    new ResizeObserver(() => this.lines && this.show(this.lines)).observe(this.node);
  }

  // The width of an axis label, which depends on the machine's fonts.
  widthOf(text) {
    const label = this.drawing.appendChild(svg('text', { class: 'axis' }, text));
    const width = Math.ceil(label.getComputedTextLength()) + 1;
    label.remove();
    return width;
  }

  // Lines by key, the newest value last.
  show(lines) {
    this.lines = lines;
    const shown = this.series.map(([, key]) => lines[key] ?? []);
    const width = Math.max(200, this.drawing.clientWidth || this.node.clientWidth - 32);
    const top = ceiling(Math.max(this.least, ...shown.flat()));
    const left = Math.max(...MARKS.map((part) => this.widthOf(this.unit(top * part)))) + PAD.label;
    const x = (index, length) => left + ((index + POINTS - length) / (POINTS - 1)) * (width - left - PAD.right);
    const y = (value) => PAD.top + (1 - value / top) * (HEIGHT - PAD.top - PAD.bottom);
    this.drawing.setAttribute('viewBox', `0 0 ${width} ${HEIGHT}`);
    const marks = MARKS.flatMap((part) => [
      svg('line', { class: 'mark', x1: left, x2: width - PAD.right, y1: y(top * part), y2: y(top * part) }),
      svg('text', { class: 'axis', x: left - PAD.label, y: y(top * part) + 4, 'text-anchor': 'end' },
        this.unit(top * part)),
    ]);
    const times = [
      svg('text', { class: 'axis', x: left, y: HEIGHT - 3 }, '3 min ago'),
      svg('text', { class: 'axis', x: width - PAD.right, y: HEIGHT - 3, 'text-anchor': 'end' }, 'now'),
    ];
    const paths = shown.flatMap((line, index) => runs(line).flatMap((run) => {
      const style = this.series[index][2];
      const across = (at) => x(at, line.length).toFixed(1);
      const d = `M${run.map((at) => `${across(at)} ${y(line[at]).toFixed(1)}`).join('L')}h0`;
      const area = `${d}V${y(0)}H${across(run[0])}Z`;
      return [
        ...(index === 0 ? [svg('path', { class: `area ${style}`, d: area })] : []),
        svg('path', { class: `line ${style}`, d }),
      ];
    }));
    this.drawing.replaceChildren(...marks, ...times, ...paths);
    shown.forEach((line, index) => say(this.values[index], Number.isFinite(line.at(-1)) ? this.unit(line.at(-1)) : '–'));
  }
}
