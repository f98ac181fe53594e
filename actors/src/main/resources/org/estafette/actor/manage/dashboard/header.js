// State with its reason, progress, and the headline figures.

import { $, el, say } from './dom.js';
import { count, duration, loss, number, percent, small } from './format.js';
import { REWARD_FIGURES, answersPerSecond } from './store.js';

const WORDS = { waiting: 'waiting', training: 'training', paused: 'paused', stopping: 'stopping', ended: 'ended' };

const MOST_WARNINGS = 8;

const tiles = new Map();

function tile(label, value, hint, main = false) {
  let parts = tiles.get(label);
  if (!parts) {
    parts = { value: el('dd', { class: 'value' }), hint: el('dd', { class: 'hint' }) };
    tiles.set(label, parts);
    $('tiles').append(el('div', { class: main ? 'tile main' : 'tile' }, el('dt', {}, label), parts.value, parts.hint));
  }
  say(parts.value, value);
  say(parts.hint, hint);
}

/** The connection status, next to the brand. */
export function showLink(state, words, ended) {
  const text = {
    live: 'live',
    connecting: 'connecting',
    reconnecting: ended ? 'the run has ended' : 'reconnecting',
    none: 'no run here',
    denied: 'not allowed',
  }[state];
  $('link').dataset.state = ended && state === 'reconnecting' ? 'ended' : state;
  $('link').title = words;
  say($('link-text'), text);
  if (state === 'none' || state === 'denied') say($('reason'), words);
}

/** The same rule as in StrategyWords.java. */
function inWords(strategy) {
  return strategy
    .replace(' by-cost', '')
    .replace(/^async sgd /, 'async sgd, ')
    .replace(/^async sgd(?=,|$)/, 'asynchronous Local-SGD');
}

export function showHeader(store) {
  const { status } = store;
  say($('name'), status.name);
  say($('state'), status.state === 'ended' && status.reason === 'finished' ? 'finished' : WORDS[status.state] ?? status.state);
  $('state').dataset.state = status.state;
  say($('reason'), [inWords(status.strategy ?? ''), status.reason].filter(Boolean).join(' · '));
  const share = status.budget_tokens > 0 ? Math.min(1, store.tokens / status.budget_tokens) : 0;
  $('progress').value = share;
  say($('share'), percent(share, share < 0.1 ? 1 : 0));
  const done = store.rewards ? count(status.rewards.answers) : count(store.tokens) + ' of ' + count(status.budget_tokens);
  say($('of'), done + ' ' + store.words.unit + ' in ' + duration(status.seconds));
  const remaining = status.state === 'training' && status.eta_seconds > 0;
  say($('eta'), remaining ? duration(status.eta_seconds) + ' to go' : '');
  document.title = percent(share, 0) + ' · ' + (status.train_loss != null ? 'loss ' + status.train_loss.toFixed(3) + ' · ' : '') + status.name + ' · Estafette';
  say($('release'), 'Estafette ' + status.release + ', run ' + status.run + '.');
  showTiles(status, store);
  warnings(status.warnings ?? []);
}

function showRewards({ rewards, telemetry }) {
  const score = rewards.held_out;
  const figures = telemetry?.figures ?? {};
  tile('Held-out score', score?.share ? percent(score.value) : number(score?.value), score ? 'on ' + count(score.answers) + ' problems' : 'not measured yet', true);
  tile('Reward', number(figures.reward), 'latest steps');
  REWARD_FIGURES.forEach(({ title, meaning, share }, name) => tile(title, share ? percent(figures[name], 0) : number(figures[name]), meaning));
}

function showTiles(status, store) {
  // The page may have moved on to a run of the other kind.
  if (tiles.has('Reward') !== store.rewards) {
    tiles.clear();
    $('tiles').replaceChildren();
    $('tiles').classList.toggle('rewards', store.rewards);
  }
  const refused = Object.values(status.pushes.refused ?? {}).reduce((a, b) => a + b, 0);
  const applied = status.pushes.accepted + status.pushes.merged;
  if (store.rewards) {
    showRewards(status);
  } else {
    tile('Validation loss', loss(status.validation_loss), status.validation_accuracy != null ? percent(status.validation_accuracy) + ' right' : 'nats', true);
    tile('Training loss', loss(status.train_loss), 'latest rounds');
  }
  const t = status.telemetry ?? {};
  tile('Learning rate', small(t.learning_rate), 'mean of the workers');
  tile('Gradient norm', number(t.gradient_norm), 'before clipping');
  const e = status.exchanges;
  if (store.withoutServer) tile('Rounds', count(applied), count(e.held) + ' of ' + count(e.fresh + e.held) + ' messages late');
  else tile('Version', count(status.version), count(applied) + ' applied, ' + count(refused) + ' refused');
  tile('Throughput', store.rewards ? number(answersPerSecond(status)) : count(status.tokens_per_second), store.words.unit + ' per second');
  tile('Workers', status.workers + (status.workers < status.workers_expected ? ' of ' + status.workers_expected : ''), status.restarts === 1 ? '1 restart' : count(status.restarts) + ' restarts');
  tile('Memory', t.memory_bytes == null ? '–' : number(t.memory_bytes / 2 ** 30) + ' GiB', number(t.processors) + ' processors busy');
  if (t.gpu_memory_bytes != null) tile('GPU memory', number(t.gpu_memory_bytes / 2 ** 30) + ' GiB', t.gpu_busy == null ? 'in use' : percent(t.gpu_busy, 0) + ' busy');
  if (store.withoutServer) tile('Consensus', number(e.consensus), 'epoch ' + e.epoch + ', ' + e.repairs + (e.repairs === 1 ? ' repair' : ' repairs'));
  else tile('Staleness', status.staleness.mean.toFixed(2), 'mean; ' + count(status.staleness.max) + ' at most');
  tile('Checkpoint', status.checkpoint ? 'v' + count(status.checkpoint.version) : '–', saved(status));
}

/** The age of the newest checkpoint; not shown once the run has ended. */
function saved({ checkpoint, state, seconds }) {
  if (!checkpoint) return 'none yet';
  return state === 'ended' ? 'saved at the end' : duration(Math.max(0, seconds - checkpoint.seconds)) + ' ago';
}

function warnings(list) {
  const host = $('warnings');
  const text = list.join('\n');
  if (host.dataset.text === text) return;
  host.dataset.text = text;
  host.hidden = list.length === 0;
  const rest = list.length > MOST_WARNINGS ? ['and ' + (list.length - MOST_WARNINGS) + ' more'] : [];
  host.replaceChildren(...[...list.slice(0, MOST_WARNINGS), ...rest].map((w) => el('li', {}, w)));
}
