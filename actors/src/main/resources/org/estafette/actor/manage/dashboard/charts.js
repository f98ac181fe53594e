// Curves and the histogram, drawn by uPlot.

import { $, el } from './dom.js';
import { clock, count, labels, loss, number, percent, small, tick } from './format.js';
import { FIGURE, REWARD_FIGURES } from './store.js';

const { uPlot } = window;

export const css = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const font = () => '12px ' + getComputedStyle(document.body).fontFamily;

// Clock-like steps of the time axis.
const CLOCK_STEPS = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 21600, 43200, 86400, 172800, 432000, 864000, 8640000];

export const axis = (extra) => ({
  stroke: css('--soft'), font: font(), grid: { stroke: css('--grid'), width: 1 },
  ticks: { stroke: css('--line'), width: 1, size: 5 }, ...extra,
});

export const timeAxis = () => axis({ values: (u, vs) => labels(vs, clock), incrs: CLOCK_STEPS, space: 70, size: 32 });
const tokenAxis = () => axis({ values: (u, vs) => labels(vs, tick), space: 64, size: 32 });
const valueAxis = (format) => axis({ values: (u, vs) => labels(vs, format), size: 56 });

// Ticks of a logarithmic axis that spans less than a few decades: evenly spaced and short.
const logTicks = (u, i, lo, hi) => [...new Set(Array.from({ length: 8 }, (_, k) => +(lo * (hi / lo) ** (k / 7)).toPrecision(2)))].filter((v) => v >= lo && v <= hi);

// Between two measurements the legend shows the one before.
const upTo = (column, i) => {
  for (; i >= 0; i--) if (column[i] != null) return column[i];
  return null;
};

// A line needs two points.
const lone = (u, s) => u.data[s].filter((v) => v != null).length === 1;

const line = (label, stroke, format, extra) => ({
  label, stroke, width: 2, spanGaps: true, points: { show: lone, fill: stroke },
  value: (u, v, s, i) => format(upTo(u.data[s], i ?? u.data[0].length - 1)), ...extra,
});

/** A chart that is rebuilt when its layout changes, and otherwise only gets new data. */
export class Chart {
  /**
   * @param id of its element
   * @param form () => options of uPlot
   * @param data () => its columns, or null if there is nothing to draw yet
   * @param words () => a description for screen readers
   */
  constructor(id, form, data, words, empty) {
    Object.assign(this, { host: $(id), form, data, words, empty, plot: null, key: '' });
    new ResizeObserver(() => this.fit()).observe(this.host);
  }

  /** The height from the style sheet, which depends on the screen's width. */
  get height() {
    return parseInt(getComputedStyle(this.host).getPropertyValue('--height'), 10) || 240;
  }

  fit() {
    if (this.plot && this.host.clientWidth > 0 && this.host.clientWidth !== this.plot.width) {
      this.plot.setSize({ width: this.host.clientWidth, height: this.plot.height });
    }
  }

  /** @param key identifies the layout; a new key rebuilds the chart */
  draw(key = '') {
    const columns = this.data();
    if (!columns) {
      this.drop(this.empty);
      return;
    }
    if (this.plot && key !== this.key) this.drop('');
    if (this.plot) {
      const { min, max } = this.plot.scales.x;
      const zoomed = this.zoomed;
      this.plot.setData(columns, !zoomed);
      if (zoomed) this.plot.setScale('x', { min, max });
    } else {
      this.host.textContent = '';
      this.key = key;
      this.zoomed = false;
      const form = this.form();
      this.plot = new uPlot({
        width: Math.max(200, this.host.clientWidth), height: this.height, padding: [10, 18, 0, 0],
        ...form,
        cursor: { y: false, points: { size: 7 }, drag: { x: true, y: false }, ...form.cursor },
        hooks: { ...form.hooks, setSelect: [(u) => { this.zoomed = u.select.width > 0; }] },
      }, columns, this.host);
      this.plot.over.addEventListener('dblclick', () => { this.zoomed = false; });
    }
    this.host.setAttribute('aria-label', this.words());
  }

  drop(text) {
    this.plot?.destroy();
    this.plot = null;
    this.host.textContent = text;
    this.host.setAttribute('aria-label', text);
  }
}

const positive = (u, lo, hi) => [0, hi > 0 ? hi * 1.08 : 1];
// By default, a single point would lie on an axis that goes far into the future.
const FROM_START = { time: false, range: (u, lo, hi) => (u.data[0].length > 1 && hi > lo ? [lo, hi] : [0, u.data[0].at(-1) || 1]) };
const WAITING = 'Waiting for the first step.';

/** The axis that all curves share: tokens or seconds. */
const shared = (store, view) => {
  const time = view.curveX === 'seconds';
  const format = time ? clock : count;
  return {
    axis: time ? timeAxis() : tokenAxis(),
    // Without a pointer on the chart, the legend shows the newest values.
    series: { label: time ? 'time' : store.words.unit, value: (u, v) => format(v ?? store.points.at(-1)?.[view.curveX]) },
  };
};

/** Loss or reward, with the previous run as a baseline. */
export function lossChart(store, view) {
  const before = () => (view.before ? store.lossBefore(view.curveX) : []);
  const form = () => {
    const measured = store.validations.length;
    const x = shared(store, view);
    return {
      series: [
        x.series,
        ...(before().length > 1 ? [line('last run', css('--past'), loss, { width: 2, dash: [5, 4] })] : []),
        line(store.words.train, css('--s1'), loss, { width: 1.5 }),
        line(store.words.validation, css('--s2'), loss, { width: 2.25, points: { show: measured <= 60, size: 6, fill: css('--s2') } }),
      ],
      axes: [x.axis, { ...valueAxis(tick), ...(view.lossLog ? { splits: logTicks, filter: (u, vs) => vs } : {}) }],
      scales: { x: FROM_START, y: view.lossLog ? { distr: 3, range: (u, lo, hi) => [lo * 0.97, hi * 1.03] } : {} },
    };
  };
  const data = () => {
    if (store.points.length === 0) return null;
    const past = before();
    const table = (points, name) => [points.map((p) => p[view.curveX]), points.map((p) => p[name])];
    return uPlot.join([...(past.length < 2 ? [] : [table(past, 'loss')]), table(store.points, 'train'), table(store.validations, 'validation')]);
  };
  const words = () => {
    const first = store.points.find((p) => p.train != null);
    const last = store.points.at(-1);
    return (store.rewards ? 'Reward from ' : 'Training loss from ') + loss(first?.train) + ' to ' + loss(upTo(store.column('train'), store.points.length - 1))
      + ', ' + store.words.validation + ' ' + loss(store.validations.at(-1)?.validation)
      + ', after ' + count(last.tokens) + ' ' + store.words.unit + '.';
  };
  return new Chart('chart-loss', form, data, words, WAITING);
}

const chartId = (name) => 'chart-' + name.replace(/[A-Z]/g, (c) => '-' + c.toLowerCase());

const curve = (store, view, name, label, format, ticks = tick, id = chartId(name), y = { range: positive }) => new Chart(
  id,
  () => {
    const x = shared(store, view);
    return {
      series: [x.series, line(label, css('--s1'), format, { width: 1.75, fill: css('--s1') + '14' })],
      axes: [x.axis, valueAxis(ticks)],
      scales: { x: FROM_START, y },
    };
  },
  () => {
    const points = store.points.filter((p) => p[name] != null);
    return points.length > 0 ? [points.map((p) => p[view.curveX]), points.map((p) => p[name])] : null;
  },
  () => {
    const values = store.column(name).filter((v) => v != null);
    return label + ' now ' + format(values.at(-1)) + ', between ' + format(Math.min(...values)) + ' and ' + format(Math.max(...values)) + '.';
  },
  WAITING,
);

/** The charts of all other metrics. */
export const curves = (store, view) => [
  curve(store, view, 'learningRate', 'learning rate', small, small),
  curve(store, view, 'gradientNorm', 'norm', number),
  curve(store, view, 'rate', 'per second', (v) => (v < 100 ? number(v) : count(v))),
  curve(store, view, 'memory', 'GiB', number),
  curve(store, view, 'processors', 'busy', number),
  curve(store, view, 'gpuMemory', 'GiB', number),
  curve(store, view, 'gpuBusy', '% busy', number),
  curve(store, view, 'consensus', 'Ξ', number),
];

/** Adds the card of a named figure, which may be negative, and returns its chart. */
export function figureChart(store, view, key) {
  const name = key.slice(FIGURE.length);
  const known = store.rewards ? REWARD_FIGURES.get(name) : null;
  $(store.rewards ? 'card-learning-rate' : 'card-rate').before(el('section', { class: 'card', 'aria-labelledby': 'h-' + key },
    el('h2', { id: 'h-' + key }, known?.title ?? name), el('p', { class: 'sub' }, known ? 'The ' + known.meaning + '.' : 'Mean over the workers.'),
    el('div', { class: 'chart', id: 'chart-' + key, role: 'img', 'aria-label': name })));
  if (known?.share) return curve(store, view, key, 'share', percent, (v) => percent(v, 0), 'chart-' + key, { range: [0, 1] });
  return curve(store, view, key, name, small, small, 'chart-' + key, {});
}

const MOST_BINS = 32;

// The share of the pushes whose staleness decides the scale.
const USUAL = 0.97;

/**
 * Bins of equal width over the staleness of the pushes that were applied. A push that comes very
 * late would press all others into one bin, so such pushes share a last one: the `rest`.
 */
export function bins(pushes) {
  const applied = pushes.filter((p) => p.outcome !== 'refused').map((p) => p.staleness).sort((a, b) => a - b);
  if (applied.length === 0) return [];
  const limit = 2 * applied[Math.floor(USUAL * (applied.length - 1))] + 8;
  const most = applied.findLast((v) => v <= limit);
  const width = Math.ceil((most + 1) / MOST_BINS);
  const result = Array.from({ length: Math.floor(most / width) + 1 }, (_, i) => ({ from: i * width, to: (i + 1) * width - 1, count: 0 }));
  const rest = { from: result.length * width, to: applied.at(-1), count: 0, rest: true };
  for (const v of applied) (result[Math.floor(v / width)] ?? rest).count++;
  return rest.count > 0 ? [...result, rest] : result;
}

/** The staleness histogram. */
export function stalenessChart(store) {
  let shown = [];
  const label = (i) => (shown[i] == null ? '' : shown[i].rest ? shown[i].from + '+' : shown[i].from === shown[i].to ? String(shown[i].from) : shown[i].from + '–' + shown[i].to);
  return new Chart(
    'chart-staleness',
    () => ({
      series: [
        { label: 'staleness', value: (u, v) => (v == null ? 'all' : label(v)) },
        { label: 'pushes', stroke: css('--s1'), fill: css('--s1') + 'b0', width: 0, points: { show: false },
          paths: uPlot.paths.bars({ size: [0.82, 64], radius: 0.12 }), value: (u, v, s, i) => count(i == null ? u.data[1].reduce((a, b) => a + b, 0) : v) },
      ],
      axes: [
        axis({ splits: () => shown.map((b, i) => i), grid: { show: false }, size: 32,
          values: (u, vs) => {
            const every = Math.ceil((vs.length * (Math.max(...vs.map((v) => label(v).length)) * 8 + 12)) / Math.max(100, u.width - 80));
            const labelled = shown.at(-1)?.rest ? vs.length - 1 : 0;
            return vs.map((v, i) => ((i - labelled) % every ? '' : label(v)));
          } }),
        { ...valueAxis(tick), incrs: [1, 2, 5].flatMap((v) => [0, 1, 2, 3, 4, 5, 6].map((e) => v * 10 ** e)).sort((a, b) => a - b) },
      ],
      scales: { x: { time: false, range: () => [-0.6, shown.length - 0.4] }, y: { range: (u, lo, hi) => [0, Math.max(1, hi * 1.06)] } },
      cursor: { drag: { x: false, y: false } },
    }),
    () => {
      shown = bins(store.pushes);
      return shown.length ? [shown.map((b, i) => i), shown.map((b) => b.count)] : null;
    },
    () => 'Pushes by staleness: ' + shown.filter((b) => b.count).map((b, i) => b.count + ' of ' + (b.from === b.to ? b.from : b.from + ' to ' + b.to)).join(', ') + '.',
    'Waiting for the first push.',
  );
}
