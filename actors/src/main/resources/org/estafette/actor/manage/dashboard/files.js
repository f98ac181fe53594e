// Where the run's files are: its log, its model, its report.

import { $, el } from './dom.js';
import { clock, count } from './format.js';

let shown = '';

export function showFiles({ status, state, ended }) {
  const { folder, checkpoint, version } = status;
  const key = [folder, checkpoint?.path, state].join();
  if (key === shown) return;
  shown = key;
  const rows = [];
  if (checkpoint) rows.push(['Model', checkpoint.path, 'version ' + count(checkpoint.version) + ', saved at ' + clock(checkpoint.seconds) + (ended && checkpoint.version < version ? '; it is not the final model' : '')]);
  else rows.push(['Model', null, ended ? 'not saved' : 'not saved yet']);
  if (folder) {
    rows.push(['Log', folder + '/logs/estafette.log']);
    rows.push(ended && state !== 'failed' ? ['Report', folder + '/report.html'] : ['Run', folder]);
  }
  $('files').replaceChildren(...rows.map(([name, path, note]) => el('div', {},
    el('dt', {}, name), el('dd', {}, ...(path ? [el('code', {}, path)] : []), ...(note ? [el('p', {}, note)] : [])))));
}
