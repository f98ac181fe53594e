// The dashboard's card for the field "stages" of the status.

import { $, el, table } from './dom.js';
import { bytes, percent } from './format.js';

const COLUMNS = [
  { head: 'chain' },
  { head: 'stage', number: true },
  { head: 'host' },
  { head: 'layers' },
  { head: 'memory', number: true, title: 'as estimated' },
  { head: 'sends', title: 'the format of its activations' },
  { head: 'busy', number: true, title: 'the share of its recent time in which it computed' },
];

const card = el('section', { class: 'card wide', id: 'card-stages', 'aria-labelledby': 'h-stages' },
  el('h2', { id: 'h-stages' }, 'Stages'),
  el('p', { class: 'sub' }, 'A chain of stages is one worker. The busiest stage sets its pace; if none is busy, a link does, or a step has too few micro-batches.'),
  el('div', { class: 'scroll', id: 'stages', role: 'region', 'aria-labelledby': 'h-stages', tabindex: 0 }));
card.hidden = true;
$('curves').before(card);

export default function showStages(stages = []) {
  card.hidden = !stages.length;
  $('stages').replaceChildren(table('Stages', COLUMNS, stages.map((s) => [
    s.chain,
    String(s.stage),
    el('b', {}, s.host),
    s.first_layer === s.last_layer ? String(s.first_layer) : s.first_layer + '–' + s.last_layer,
    bytes(s.memory_bytes) + (s.recompute ? ', recomputes' : ''),
    s.activations ?? '–',
    el('span', {}, percent(s.busy, 0) + ' ', el('meter', { min: 0, max: 1, value: s.busy ?? 0, 'aria-hidden': 'true' })),
  ])));
}
