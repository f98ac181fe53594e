// Text that the model wrote at each validation, the newest unless an earlier one is chosen.

import { $, el, say } from './dom.js';
import { count, loss, number, percent } from './format.js';

let samples = [];
let chosen = null; // Token count of the pinned sample; null follows the newest.

/** A sample that answers a held-out question stands beside the expected and the first answer. */
function showQuestion(question, answer, latest) {
  say($('h-sample'), question ? 'A held-out question' : 'What the model writes');
  $('question').hidden = !question;
  $('sample').hidden = Boolean(question);
  if (!question) return;
  say($('question-prompt'), question.prompt);
  say($('question-expected'), question.expected);
  $('question-before-label').hidden = $('question-before').hidden = question.before == null;
  say($('question-before'), question.before || '(nothing)');
  say($('question-now-label'), latest ? 'Now' : 'Then');
  say($('question-now'), answer || '(nothing)');
}

let listed = null;

/** Answers with their rewards, each below its problem. */
function showAnswers(answers) {
  say($('h-sample'), 'Answers and their rewards');
  $('question').hidden = $('sample').hidden = true;
  if (answers === listed) return;
  listed = answers;
  const entry = (label, text) => (text ? [el('dt', {}, label), el('dd', {}, text)] : []);
  $('answers').replaceChildren(...answers.flatMap((a, i) => [
    ...(a.question === answers[i - 1]?.question ? [] : [...entry('Problem', a.question), ...entry('Expected', a.expected)]),
    ...entry('Reward ' + number(a.reward) + (a.cut_off ? ', cut off' : ''), a.answer || '(nothing)'),
  ]));
}

function show() {
  const at = chosen == null ? samples.length - 1 : Math.max(0, samples.findIndex((s) => s.tokens >= chosen));
  const { tokens, validation, sample, question, answers } = samples[at];
  const done = count(tokens) + (answers ? ' answers' : ' tokens');
  $('answers').hidden = !answers;
  if (answers) showAnswers(answers);
  else showQuestion(question, sample, at === samples.length - 1);
  say($('sample'), sample ?? '');
  say($('sample-text'), 'After ' + done + (answers ? '' : ', at a validation loss of ' + loss(validation)) + '.');
  const range = $('sample-at');
  range.max = samples.length - 1;
  range.value = at;
  range.setAttribute('aria-valuetext', 'after ' + done);
}

function estimate(score, shares) {
  if (score.value === null) return '-inf';
  const shown = shares ? percent : (value) => value.toFixed(3);
  return shown(score.value) + ' (' + shown(score.low) + ' to ' + shown(score.high) + ')';
}

/** The score of a fine-tune's answers, as far as it is known. */
function showScore(scores, rewards) {
  const known = ['before', 'after'].filter((when) => scores?.[when]);
  const shares = known.every((when) => scores[when].share || scores[when].value === null);
  const figures = known.map((when) => estimate(scores[when], shares) + ' ' + when).join(', ');
  const sentences = known.length ? ['Score by ' + scores.name + ' on ' + count(scores[known[0]].answers) + ' held-out answers: ' + figures + '.'] : [];
  // A run with rewards has curves of what the other warnings count.
  sentences.push(...(scores?.warnings ?? []).filter((text) => !rewards || text === scores.failure));
  $('task-score').hidden = sentences.length === 0;
  say($('task-score'), sentences.join(' '));
}

export function showSample(store) {
  showScore(store.results.findLast((p) => p.score)?.score, store.rewards);
  samples = store.results.filter((p) => p.sample || p.question || p.answers);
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
