// Text that the model wrote at each validation, the newest unless an earlier one is chosen.

import { $, say } from './dom.js';
import { count, loss } from './format.js';

let samples = [];
let chosen = null; // Token count of the pinned sample; null follows the newest.

function show() {
  const at = chosen == null ? samples.length - 1 : Math.max(0, samples.findIndex((s) => s.tokens >= chosen));
  const { tokens, validation, sample } = samples[at];
  say($('sample'), sample);
  say($('sample-text'), 'After ' + count(tokens) + ' tokens, at a validation loss of ' + loss(validation) + '.');
  const range = $('sample-at');
  range.max = samples.length - 1;
  range.value = at;
  range.setAttribute('aria-valuetext', 'after ' + count(tokens) + ' tokens');
}

export function showSample(store) {
  samples = store.points.filter((p) => p.sample);
  $('card-sample').hidden = samples.length === 0;
  $('card-loss').classList.toggle('alone', samples.length === 0);
  $('sample-earlier').hidden = samples.length < 2;
  if (samples.length) show();
}

$('sample-at').addEventListener('input', (event) => {
  const at = Number(event.target.value);
  chosen = at === samples.length - 1 ? null : samples[at].tokens;
  show();
});
