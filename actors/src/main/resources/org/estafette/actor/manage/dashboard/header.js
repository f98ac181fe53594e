// State with its reason, progress, and the headline figures.

import { $, el, say } from './dom.js';
import { count, duration, loss, number, percent, small } from './format.js';
import { REWARD_FIGURES, answersPerSecond, reported } from './store.js';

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
export function showLink(state, words, store) {
  const { ended } = store;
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
  if (!store.status && (state === 'none' || state === 'denied')) say($('reason'), words);
}

/** The same rule as in StrategyWords.java. */
function inWords(strategy) {
  return strategy
    .replace(' by-cost', '')
    .replace(/^async sgd /, 'async sgd, ')
    .replace(/^async sgd(?=,|$)/, 'asynchronous Local-SGD');
}

function silence({ words, since }) {
  return 'The coordinator has not answered for ' + duration((Date.now() - since) / 1000) + ' (' + words + '). It has died or cannot be reached, and these are the last known figures.';
}

export function showHeader(store) {
  const { status, state } = store;
  const word = state === 'silent' ? 'no answer' : state;
  say($('name'), status.name);
  say($('state'), word);
  $('state').dataset.state = state;
  document.body.dataset.state = state;
  const reason = status.reason === word ? '' : status.reason;
  say($('reason'), state === 'silent' ? silence(store.silence) : [inWords(status.strategy ?? ''), reason].filter(Boolean).join(' · '));
  const share = status.budget_tokens > 0 ? Math.min(1, reported(status) / status.budget_tokens) : 0;
  $('progress').value = share;
  say($('share'), percent(share, share < 0.1 ? 1 : 0));
  const done = store.rewards ? count(status.rewards.answers) : count(reported(status)) + ' of ' + count(status.budget_tokens);
  say($('of'), done + ' ' + store.words.unit + ' in ' + duration(status.training_seconds));
  const remaining = state === 'training' && status.eta_seconds > 0;
  say($('eta'), remaining ? duration(status.eta_seconds) + ' to go' : '');
  document.title = [state === 'training' ? '' : word, percent(share, 0), status.train_loss == null ? '' : 'loss ' + status.train_loss.toFixed(3), status.name, 'Estafette'].filter(Boolean).join(' · ');
  say($('release'), 'Estafette ' + status.release + ', run ' + status.run + '.');
  showTiles(status, store);
  warnings(status.warnings ?? []);
}

/** Which model was validated last. */
const age = (last, unit) => (last.tokens > 0 ? 'after ' + count(last.tokens) + ' ' + unit : 'before training');

function showRewards({ rewards, telemetry }, last) {
  const score = rewards.held_out;
  const figures = telemetry?.figures ?? {};
  tile('Held-out score', score?.share ? percent(score.value) : number(score?.value), score ? (last ? age(last, 'answers') + ', ' : '') + 'on ' + count(score.answers) + ' problems' : 'not measured yet', true);
  tile('Reward', number(figures.reward), 'latest steps');
  REWARD_FIGURES.forEach(({ title, meaning, share }, name) => tile(title, share ? percent(figures[name], 0) : number(figures[name]), meaning));
}

function validated({ validation_loss: value, validation_accuracy: accuracy }, last) {
  if (value == null) return 'not measured yet';
  if (accuracy != null) return percent(accuracy) + ' right';
  return last?.validation === value ? age(last, 'tokens') : 'nats';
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
    showRewards(status, store.validations.at(-1));
  } else {
    tile('Validation loss', loss(status.validation_loss), validated(status, store.validations.at(-1)), true);
    tile('Training loss', loss(status.train_loss), 'latest rounds');
  }
  const t = status.telemetry ?? {};
  tile('Learning rate', small(t.learning_rate), 'mean of the workers');
  tile('Gradient norm', number(t.gradient_norm), 'before clipping');
  const e = status.exchanges;
  if (store.withoutServer) tile('Rounds', count(applied), count(e.held) + ' of ' + count(e.fresh + e.held) + ' messages late');
  else tile('Version', count(status.version), count(applied) + ' applied, ' + count(refused) + ' refused');
  const silent = store.state === 'silent';
  const rate = store.rewards ? number(answersPerSecond(status)) : count(status.tokens_per_second);
  tile('Throughput', silent ? '–' : rate, store.words.unit + ' per second' + (['stopping', 'ended'].includes(status.state) ? ', whole run' : ''));
  const workers = status.workers + (status.workers < status.workers_expected ? ' of ' + status.workers_expected : '');
  tile('Workers', silent || store.ended ? '–' : workers, status.restarts === 1 ? '1 restart' : count(status.restarts) + ' restarts');
  tile('Memory', t.memory_bytes == null ? '–' : number(t.memory_bytes / 2 ** 30) + ' GiB', number(t.processors) + ' processors busy');
  if (t.gpu_memory_bytes != null) tile('GPU memory', number(t.gpu_memory_bytes / 2 ** 30) + ' GiB', t.gpu_busy == null ? 'in use' : percent(t.gpu_busy, 0) + ' busy');
  if (store.withoutServer) tile('Consensus', number(e.consensus), 'epoch ' + e.epoch + ', ' + e.repairs + (e.repairs === 1 ? ' repair' : ' repairs'));
  else tile('Staleness', status.staleness.mean.toFixed(2), 'mean; ' + count(status.staleness.max) + ' at most');
  tile('Checkpoint', status.checkpoint ? 'v' + count(status.checkpoint.version) : '–', silent && status.checkpoint ? 'the last that is known' : saved(status));
}

/** The age of the newest checkpoint, or whether it has the final model once the run has ended. */
function saved({ checkpoint, state, seconds, version }) {
  if (!checkpoint) return state === 'ended' ? 'none was saved' : 'none yet';
  if (state !== 'ended') return duration(Math.max(0, seconds - checkpoint.seconds)) + ' ago';
  return checkpoint.version >= version ? 'saved at the end' : 'older; v' + count(version) + ' is not saved';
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
