// Command buttons, shown only if the server accepts writes.

import { $, el, say } from './dom.js';
import * as api from './api.js';

const COMMANDS = {
  pause: { text: 'Pause', when: ['training', 'waiting'] },
  resume: { text: 'Resume', when: ['paused'] },
  checkpoint: { text: 'Checkpoint', when: ['training', 'paused'] },
  stop: { text: 'End…', when: ['waiting', 'training', 'paused'], danger: true },
};

// A reply is about one moment, and would soon contradict the state.
const REPLY_MS = 10000;

let shown = '';
let busy = false;
let replyOver = 0;
/** The state that the last command was given in or has led to. */
let repliedIn = [];

export function showControls(store, refresh) {
  const { state } = store.status;
  const reachable = !store.silence;
  const names = store.writes && reachable ? Object.keys(COMMANDS).filter((name) => COMMANDS[name].when.includes(state)) : [];
  $('read-only').hidden = store.writes !== false || !reachable || !COMMANDS.stop.when.includes(state);
  if (!busy && repliedIn.length) {
    if (state === repliedIn.at(-1)) repliedIn = [state];
    if (!repliedIn.includes(state) || !reachable) tell('');
  }
  if (!names.includes('stop')) $('confirm').close('no');
  if (names.join() === shown) return;
  const host = $('controls');
  const focused = host.contains(document.activeElement);
  shown = names.join();
  host.hidden = names.length === 0;
  host.replaceChildren(...names.map((name) => {
    const { text, danger } = COMMANDS[name];
    const button = el('button', { type: 'button', class: danger ? 'danger' : null, 'data-command': name, 'aria-disabled': busy }, text);
    button.addEventListener('click', () => give(name, store, refresh));
    return button;
  }));
  if (focused) (host.querySelector('button') ?? $('main')).focus({ preventScroll: true });
}

/** A button that is really disabled would lose the focus. */
function setBusy(value) {
  busy = value;
  for (const button of $('controls').children) button.setAttribute('aria-disabled', value);
}

async function give(name, store, refresh) {
  if (busy || (name === 'stop' && !(await confirmed()))) return;
  setBusy(true);
  const before = store.status.state;
  tell(COMMANDS[name].text.replace('…', '') + ' …');
  try {
    const { detail, state } = await api.command(name);
    tell(detail || 'done');
    repliedIn = [before, state ?? before];
    replyOver = setTimeout(tell, REPLY_MS, '');
  } catch (error) {
    tell('Failed: ' + error.message, true);
    repliedIn = [before];
  }
  setBusy(false);
  refresh();
}

function tell(text, bad = false) {
  clearTimeout(replyOver);
  repliedIn = [];
  $('said').dataset.bad = bad;
  say($('said'), text);
}

function confirmed() {
  const dialog = $('confirm');
  return new Promise((answer) => {
    dialog.returnValue = 'no';
    for (const button of dialog.querySelectorAll('button')) button.onclick = () => dialog.close(button.value);
    dialog.addEventListener('close', () => answer(dialog.returnValue === 'yes'), { once: true });
    dialog.showModal();
  });
}
