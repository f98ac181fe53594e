// Tables of workers, machines, pushes and events.

import { $, el, none, say, table } from './dom.js';
import { bytes, clock, count, duration, loss, milliseconds, naturally, number, percent } from './format.js';

const sum = (map) => Object.values(map ?? {}).reduce((a, b) => a + b, 0);

const reasons = (map) => Object.entries(map ?? {}).map(([reason, n]) => n + ' ' + reason).join(', ');

const staleness = ({ mean, max }) => mean.toFixed(2) + ' / ' + max;

const workerColumns = (rewards) => [
  { head: 'host' },
  { head: 'hardware' },
  { head: 'route', title: 'how its tensors travel' },
  { head: 'round trip', number: true, title: 'of a control message, the shortest of the last five' },
  { head: 'bytes', number: true, title: 'of the tensors that it has sent and received' },
  { head: 'codec', title: 'of the last tensor that it sent' },
  { head: 'steps/s', number: true, title: 'whole batches per second while it trains, in its recent rounds' },
  { head: rewards ? 'answers' : 'tokens', number: true },
  { head: 'rounds', number: true },
  { head: 'staleness', number: true, title: 'mean / max' },
  { head: 'share', number: true, title: 'of all that was applied' },
  rewards ? { head: 'last push', number: true } : { head: 'loss', number: true, title: 'of its newest round, and when it last pushed' },
];

/** A cell with a second line. */
const two = (first, second, title = null) => el('div', { title }, el('div', {}, first), el('div', { class: 'second' }, second));

const host = (w) => w.machine?.host ?? w.node;

function who(w) {
  const mark = (shown, title, text) => (shown ? el('small', { title }, ' ' + text) : '');
  return el('div', { class: 'who' },
    el('i', { class: 'node ' + (w.live ? 'up' : 'down') + (w.troubled ? ' troubled' : '') }),
    two(el('b', {}, host(w)), el('span', {}, w.worker,
      el('span', { class: 'hidden' }, w.live ? ' up' : ' down'),
      mark(w.quarantined, 'all its pushes are refused', 'in quarantine'),
      mark(w.late, 'its push is overdue, or its node cannot be reached', 'silent'),
      mark(w.outlier, w.outlier, 'outlier'),
      mark(w.incarnation > 1 && w.restarts.length > 0, 'incarnation', '#' + w.incarnation)), host(w) + ', ' + w.node));
}

function workerRow(w, now) {
  const { machine = {}, link } = w;
  const refused = sum(w.refused);
  const pushed = w.last_seconds == null || now == null ? '' : duration(Math.max(0, now - w.last_seconds)) + ' ago';
  return [
    who(w),
    two(machine.hardware ?? '–', machine.own_data == null ? '' : machine.own_data ? el('b', {}, 'its own data') : 'the run’s data'),
    machine.route ?? '–',
    milliseconds(link?.round_trip_seconds),
    link ? el('div', {}, el('div', {}, bytes(link.sent_bytes) + ' sent'), el('div', {}, bytes(link.received_bytes) + ' received')) : '–',
    link?.codec ?? '–',
    number(w.steps_per_second),
    two(count(w.answers ?? w.tokens), count(w.local_steps) + ' steps'),
    two(count(w.rounds), refused > 0 ? count(refused) + ' refused' : '',
      count(w.accepted) + ' accepted, ' + count(w.merged) + ' merged' + (refused > 0 ? '; refused: ' + reasons(w.refused) : '')),
    w.accepted + w.merged > 0 ? staleness(w.staleness) : '–',
    two(percent(w.contribution), el('meter', { min: 0, max: 1, value: w.contribution, 'aria-hidden': 'true' })),
    w.answers == null ? two(loss(w.loss), pushed) : pushed || '–',
  ];
}

/**
 * Those that need attention come first, since only a few rows of a large run are in view.
 * @param over why none is shown as up; empty while the run lives
 */
export function showWorkers(known, { seconds: now, warnings = [] }, over) {
  const workers = over ? known.map((w) => ({ ...w, live: false, quarantined: false })) : known;
  if (!workers.length) {
    $('workers').replaceChildren(none('No worker has joined yet.'));
    return;
  }
  const late = (w) => w.live && warnings.some((text) => text.startsWith(w.worker + ' on ') || text.startsWith('node ' + w.node + ' '));
  const troubled = new Set(workers.filter((w) => w.quarantined || w.outlier || late(w)));
  const up = workers.filter((w) => w.live).length;
  say($('workers-text'), over || up + ' up'
    + (troubled.size ? ', of which ' + troubled.size + (troubled.size === 1 ? ' needs' : ' need') + ' attention' : '')
    + (up < workers.length ? '; ' + (workers.length - up) + ' gone' : '') + '.');
  const sorted = workers.map((w) => ({ ...w, late: late(w), troubled: troubled.has(w) }))
    .sort((a, b) => b.troubled - a.troubled || b.live - a.live || naturally(host(a), host(b)) || naturally(a.worker, b.worker));
  $('workers').replaceChildren(table('Workers', workerColumns(workers[0].answers != null), sorted.map((w) => workerRow(w, now))));
}

const SHARE_COLUMNS = [
  { head: 'machine' },
  { head: 'role' },
  { head: 'answers', number: true, title: 'in its applied pushes' },
  { head: 'share', number: true },
  { head: 'staleness', number: true, title: 'mean / max' },
  { head: 'dropped answers', number: true, title: 'of rounds that were refused, lost or abandoned' },
];

export function showShares({ machines = [], relative_rate: rate }) {
  $('card-shares').hidden = !machines.length;
  say($('shares-text'), 'Since the run was last started.'
    + (rate == null ? '' : ' Together about ' + rate.toFixed(1) + ' times as many answers per second as ' + machines[0].name + ' alone.'));
  $('shares').replaceChildren(table('Answers by machine', SHARE_COLUMNS, machines.map((m) => [
    el('b', {}, m.name),
    m.role + (m.reason ? ': ' + m.reason : ''),
    count(m.answers),
    el('span', {}, percent(m.share, 0) + ' ', el('meter', { min: 0, max: 1, value: m.share, 'aria-hidden': 'true' })),
    m.answers > 0 ? staleness(m.staleness) : '–',
    reasons(m.dropped) || 'none',
  ])));
}

export function showPushes(pushes, withoutServer) {
  const refused = Object.entries(pushes.refused ?? {}).sort((a, b) => b[1] - a[1]);
  const all = pushes.accepted + pushes.merged + sum(pushes.refused);
  if (all === 0) {
    $('refused').replaceChildren(none('No push yet.'));
    return;
  }
  const row = (kind, text, n) => [
    el('span', { class: 'outcome ' + kind }, text), count(n), percent(n / all, n === 0 ? 0 : n / all < 0.001 ? 2 : 1),
    el('meter', { min: 0, max: 1, value: n / all, class: kind, 'aria-hidden': 'true' }),
  ];
  const rows = [row('accepted', withoutServer ? 'averaged' : 'accepted', pushes.accepted)];
  if (!withoutServer) rows.push(row('merged', 'merged with others', pushes.merged));
  refused.forEach(([reason, n]) => rows.push(row('refused', 'refused: ' + reason, n)));
  if (!refused.length) rows.push(row('refused', 'refused', 0));
  $('refused').replaceChildren(table('Pushes by outcome and reason', [{ head: 'outcome' }, { head: 'pushes', number: true }, { head: 'share', number: true }, { head: '' }], rows));
}

export function showRestarts(workers) {
  const rows = workers.flatMap((w) => w.restarts.map((r) => ({ worker: w.worker, ...r })))
    .sort((a, b) => b.seconds - a.seconds).slice(0, 100)
    .map((r) => [
      clock(r.seconds), r.worker + ' #' + r.incarnation, r.cause, count(r.steps_lost),
      r.seconds_lost == null ? 'not back' : duration(r.seconds_lost),
    ]);
  $('restarts').replaceChildren(rows.length
    ? table('Restarts', [{ head: 'at', number: true }, { head: 'worker' }, { head: 'cause' }, { head: 'steps lost', number: true }, { head: 'away', number: true, title: 'until the first push of its replacement was applied' }], rows)
    : none('None so far.'));
}

const MOST_EVENTS = 100;

/** A fault is labelled with its kind and phase; its target is in its text. */
const title = (e) => (e.type === 'fault'
  ? 'fault: ' + e.kind.replaceAll('-', ' ') + ' ' + e.phase.replaceAll('-', ' ')
  : (e.worker ? e.worker + ' ' : '') + (e.machine && !e.machine.local ? '(' + e.machine.host + ') ' : '') + e.kind.replaceAll('-', ' '));

/** Some texts begin with the word of their title: "paused by ada". */
function details(e) {
  const text = e.reason ?? e.text ?? '';
  return text.startsWith(title(e) + ' ') ? text.slice(title(e).length + 1) : text;
}

export function showEvents(events) {
  const newest = events.slice(-MOST_EVENTS).reverse();
  $('events').replaceChildren(...(newest.length ? newest.map((e) => el('li', {},
    el('time', {}, clock(e.seconds)),
    el('div', {},
      el('b', { class: 'kind ' + e.kind + (e.type === 'fault' ? ' fault' : '') }, title(e)), ' ', details(e)))) : [el('li', { class: 'none' }, 'Nothing yet.')]));
}

export function showHealth(health) {
  const bad = health.checks.filter((c) => !c.ok).length;
  say($('node-text'), bad ? bad + ' of ' + health.checks.length + ' checks fail: not ready.' : 'Ready.');
  $('checks').replaceChildren(...health.checks.map((c) => el('li', { class: c.ok ? 'ok' : 'bad' },
    el('b', {}, c.name), el('span', { class: 'hidden' }, c.ok ? ' passes: ' : ' fails: '), ' ', c.detail)));
}
