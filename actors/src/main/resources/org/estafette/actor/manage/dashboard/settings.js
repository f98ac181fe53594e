// The changed settings, and all others on request.

import { $, el, none, say, table } from './dom.js';
import * as api from './api.js';
import { settings } from './hocon.js';

let all = [];

const marked = (text, word) => {
  const at = word ? text.toLowerCase().indexOf(word) : -1;
  return at < 0 ? [text] : [text.slice(0, at), el('mark', {}, text.slice(at, at + word.length)), text.slice(at + word.length)];
};

const code = (text) => el('code', {}, text === '' ? '""' : text);

function showChanged(changed) {
  const own = changed.filter((s) => !s.chosen).length;
  say($('config-count'), own === 0 ? 'All settings have their default values.' : own + (own === 1 ? ' was changed.' : ' were changed.'));
  $('changed').hidden = changed.length === 0;
  $('changed').replaceChildren(changed.length === 0 ? '' : table('Changed settings',
    [{ head: 'key' }, { head: 'value' }, { head: 'default' }],
    [...changed].sort((a, b) => a.chosen - b.chosen).map((s) => [
      code(s.key), el('span', {}, code(s.value), s.chosen ? el('small', { title: 'by estafette.tuning' }, ' chosen for this run') : ''), code(s.default_value),
    ])));
}

function showAll() {
  const words = $('config-search').value.trim().toLowerCase().split(/\s+/).filter(Boolean);
  const found = all.filter((s) => {
    const text = (s.key + ' ' + s.value + ' ' + s.note).toLowerCase();
    return words.every((word) => text.includes(word));
  });
  say($('config-summary'), words.length ? found.length + ' of ' + all.length + ' settings' : 'All ' + all.length + ' settings');
  const word = words.length === 1 ? words[0] : '';
  $('config').replaceChildren(found.length ? el('table', {},
    el('caption', { class: 'hidden' }, 'Configuration'),
    el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, 'key'), el('th', { scope: 'col' }, 'value'))),
    el('tbody', {}, ...found.map((s) => el('tr', {},
      el('td', {}, el('code', {}, ...marked(s.key.replace(/^estafette\./, ''), word)), s.note ? el('p', {}, ...marked(s.note, word)) : ''),
      el('td', {}, el('code', {}, ...marked(s.value, word))))))) : none('No setting matches.'));
}

$('config-search').addEventListener('input', () => {
  $('config-all').open = true;
  showAll();
});

/** Reloads the settings, which can change during a run. Returns their values by key; null if that fails. */
export async function loadSettings() {
  try {
    const [text, changed] = await Promise.all([api.config(), api.settings()]);
    all = settings(text);
    showChanged(changed);
    showAll();
  } catch (error) {
    if (!all.length) say($('config-count'), 'Cannot be read: ' + error.message);
    return null;
  }
  return new Map(all.map((s) => [s.key, s.value]));
}
