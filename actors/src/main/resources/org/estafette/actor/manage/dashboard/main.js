import * as api from './api.js';
import * as cards from './cards.js';
import { $, say, segments } from './dom.js';
import { loss as lossText, number } from './format.js';
import { curves, figureChart, lossChart, stalenessChart } from './charts.js';
import { showFiles } from './files.js';
import { Graph } from './graph.js';
import { showControls } from './controls.js';
import { showHeader, showLink } from './header.js';
import { Link } from './link.js';
import { showSample } from './sample.js';
import { loadSettings } from './settings.js';
import { Store } from './store.js';
import { showEvents, showHealth, showPushes, showRestarts, showShares, showWorkers } from './tables.js';
import { timelineChart } from './timeline.js';

// More than two updates per second would be unreadable.
const DRAW_MS = 500;

const store = new Store();
const view = { curveX: 'tokens', lossLog: false, before: true, timeline: 'latest', oldest: 1, lanesLeftOut: 0 };
const loss = lossChart(store, view);
const others = curves(store, view);
const figures = new Map();
const staleness = stalenessChart(store);
const timeline = timelineChart(store, view);
const graph = new Graph();

// Skips redrawing if the object or number has not changed.
const seen = new Map();
const fresh = (name, ...values) => {
  const before = seen.get(name);
  seen.set(name, values);
  return !before || values.some((v, i) => v !== before[i]);
};

function drawCurves() {
  const theme = document.documentElement.dataset.theme;
  const measured = store.validations.length <= 60;
  view.lossLog &&= !store.rewards;
  loss.draw([theme, store.rewards, view.curveX, view.lossLog, view.before && store.lossBefore(view.curveX).length > 1, measured].join());
  const key = [theme, store.rewards, view.curveX].join();
  for (const name of store.figures) {
    if (!figures.has(name)) figures.set(name, figureChart(store, view, name));
  }
  // The page may have moved on to another run.
  figures.forEach((chart, name) => { chart.host.parentElement.hidden = !store.figures.has(name); });
  [...others, ...figures.values()].forEach((chart) => {
    if (!chart.host.closest('[hidden]')) chart.draw(key);
  });
  if (!store.withoutServer) staleness.draw(theme);
  timeline.draw([theme, view.timeline].join());
}

/** Some runs lack some metrics: a user's own process may not report its learning rate. */
function hideWhatIsUnknown() {
  $('card-consensus').hidden = !store.withoutServer;
  $('card-staleness').hidden = store.withoutServer;
  const known = (name) => store.points.length < 8 || store.points.some((p) => p[name] != null);
  $('card-learning-rate').hidden = !known('learningRate');
  $('card-gradient-norm').hidden = !known('gradientNorm');
  $('card-memory').hidden = !known('memory');
  $('card-processors').hidden = !known('processors');
  // Few runs have a GPU, so no space is reserved for its charts.
  $('card-gpu-memory').hidden = store.points.every((p) => p.gpuMemory == null);
  $('card-gpu-busy').hidden = store.points.every((p) => p.gpuBusy == null);
}

function showCaptions() {
  const { before } = store;
  $('loss-before').hidden = !before;
  const unit = store.rewards ? 'Answers' : 'Tokens';
  say($('h-loss'), store.words.curve);
  say($('curve-unit'), unit);
  say($('rate-text'), unit + ' per second, all workers.');
  $('loss-log').hidden = store.rewards;
  const measure = store.rewards ? 'Sampled answers in training, and the likeliest ones to held-out problems.' : 'Nats.';
  say($('loss-text'), before
    ? measure + ' Dashed: the last run on this data, ' + before.name + ', whose last ' + (store.rewards ? store.words[before.value] : store.words[before.value] + ' loss') + ' was ' + lossText(before.points.at(-1).loss) + '.'
    : store.rewards ? measure : 'Nats; training is the running mean of rounds.');
}

function draw() {
  if (!store.status) return;
  const without = store.withoutServer;
  // Nobody is up in a run that has ended, and nobody is known to be without an answer.
  const over = store.ended ? 'The run has ended.' : store.silence ? 'It is not known who is up.' : '';
  hideWhatIsUnknown();
  showHeader(store);
  showControls(store, () => link.refresh());
  drawCurves();
  showSample(store);
  showFiles(store);
  say($('ramp-from'), without ? 'all neighbours in step' : 'fresh');
  say($('ramp-to'), without ? 'all late' : 'staleness ' + number(view.oldest) + (view.oldest > 1 ? ' or more' : ''));
  say($('timeline-text'), 'One lane per worker, one bar per round; each bar ends with a push.' + (view.lanesLeftOut > 0 ? ' ' + view.lanesLeftOut + ' more workers are not shown.' : ''));
  say($('staleness-text'), 'Updates between a worker’s pull and its push; the newest ' + store.pushes.length.toLocaleString('en-US') + '.');
  if (store.topology) graph.draw(store.topology, over);
  store.takeBeats().forEach((id) => graph.beat(id));
  if (fresh('workers', store.workers, over)) {
    showWorkers(store.workers, store.state === 'silent' ? {} : store.status, over);
    showRestarts(store.workers);
  }
  if (fresh('shares', JSON.stringify(store.status.answer_shares))) showShares(store.status.answer_shares ?? {});
  for (const [field, show] of Object.entries(cards)) {
    if (fresh('card ' + field, JSON.stringify(store.status[field]))) show(store.status[field]);
  }
  if (fresh('pushes', JSON.stringify(store.status.pushes))) showPushes(store.status.pushes, without);
  if (fresh('events', store.events.at(-1), store.events.length)) showEvents(store.events);
  // A node releases its resources at the end, so failed checks are expected then.
  $('card-node').hidden = ['stopping', 'ended'].includes(store.status.state) || Boolean(store.silence);
  if (store.health && fresh('health', store.health)) showHealth(store.health);
  if (fresh('before', store.run)) {
    // Optional, and unavailable once the run has ended.
    api.previous().then((run) => { store.takeBefore(run); changed(); }, () => {});
  }
  if (fresh('before-text', store.before, store.rewards)) showCaptions();
  const changes = store.events.filter((e) => e.kind === 'changed').length;
  if (fresh('config', store.run, changes)) {
    loadSettings().then((values) => {
      if (!values) {
        seen.delete('config'); // The next drawing tries again.
        return;
      }
      store.writes = values.get('estafette.management.writes') === 'true';
      changed();
    });
  }
}

let due = false;
let drawnAt = 0;
function changed() {
  if (due || document.hidden) return;
  due = true;
  setTimeout(() => requestAnimationFrame((now) => {
    due = false;
    drawnAt = now;
    draw();
  }), Math.max(0, DRAW_MS - (performance.now() - drawnAt)));
}

const link = new Link(store, changed, (state, words) => {
  store.silence = state === 'live' ? null : { words, since: link.heardAt };
  showLink(state, words, store);
  changed();
});

segments('curve-x', (value) => { view.curveX = value; draw(); });
segments('timeline-span', (value) => { view.timeline = value; draw(); });
for (const [id, name] of [['loss-log', 'lossLog'], ['loss-before', 'before']]) {
  $(id).addEventListener('click', () => {
    view[name] = !view[name];
    $(id).setAttribute('aria-pressed', String(view[name]));
    draw();
  });
}
addEventListener('theme', draw);
document.addEventListener('visibilitychange', changed);
link.stay();
