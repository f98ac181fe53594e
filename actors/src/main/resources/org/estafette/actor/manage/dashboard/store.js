// The run's state. Bounded, so that a page can stay open for weeks.

// Beyond these, the page loads the history again, which the server has thinned out.
const MOST_POINTS = 3000;
const MOST_PUSHES = 5000;
const MOST_EVENTS = 400;

// A named figure is a column like any other, under a prefix that keeps it from replacing one.
export const FIGURE = 'figure:';
export const REWARD_FIGURES = new Map([
  ['entropy', { title: 'Entropy', meaning: 'nats for a sampled token' }],
  ['answer_tokens', { title: 'Length', meaning: 'tokens in an answer' }],
  ['cut_off', { title: 'Cut off', meaning: 'answers that did not end', share: true }],
  ['equal_groups', { title: 'Equal groups', meaning: 'groups with equal rewards', share: true }],
  ['redrawn', { title: 'Redrawn', meaning: 'groups that were stuck', share: true }],
  ['reward_failed', { title: 'Failed', meaning: 'answers whose reward failed', share: true }],
]);
const figuresOf = (p) => Object.keys(p).filter((key) => key.startsWith(FIGURE));

const gib = (bytes) => (bytes == null ? null : bytes / 2 ** 30);

/** The tokens of a progress line or a status, with those of unfinished rounds. */
export const reported = (p) => p.tokens + (p.unpushed_tokens ?? 0);

/** Of a progress line or the status of a run with rewards. */
export const answersPerSecond = (p) => (p.tokens_per_second * p.rewards.answers) / Math.max(1, reported(p));

/** A run with rewards has answers and a reward where others have tokens and a loss. */
const rewarded = (p) => ({
  tokens: p.rewards.answers,
  train: p.telemetry?.figures?.reward ?? null,
  rate: p.rewards.answers > 0 ? answersPerSecond(p) : null,
});

/** What a progress line says of the model, at the tokens that the model had; null if nothing. */
function result(p) {
  const validation = (p.rewards ? p.rewards.held_out?.value : p.validation_loss) ?? null;
  const answers = p.rewards?.samples;
  if (validation == null && !p.sample && !p.question && !p.score && !answers) return null;
  const tokens = p.validated_tokens ?? p.tokens;
  return {
    seconds: p.seconds,
    counted: p.tokens,
    tokens: p.rewards ? Math.round((p.rewards.answers * tokens) / Math.max(1, p.tokens)) : tokens,
    validation,
    sample: p.sample,
    question: p.question,
    score: p.score,
    answers,
  };
}

const point = (p) => ({
  seconds: p.seconds,
  tokens: reported(p),
  train: p.train_loss ?? null,
  rate: reported(p) > 0 ? p.tokens_per_second ?? null : null,
  learningRate: p.telemetry?.learning_rate ?? null,
  gradientNorm: p.telemetry?.gradient_norm ?? null,
  memory: gib(p.telemetry?.memory_bytes),
  processors: p.telemetry?.processors ?? null,
  gpuMemory: gib(p.telemetry?.gpu_memory_bytes),
  gpuBusy: p.telemetry?.gpu_busy == null ? null : 100 * p.telemetry.gpu_busy,
  consensus: p.exchanges?.consensus ?? null,
  ...Object.fromEntries(Object.entries(p.telemetry?.figures ?? {}).map(([name, value]) => [FIGURE + name, value])),
  ...(p.rewards ? rewarded(p) : {}),
});

/** Adds a point in place of those whose steps were lost, or which a resumed run repeats. */
function extend(points, p) {
  while (points.length && (points.at(-1).tokens > p.tokens || points.at(-1).seconds > p.seconds)) points.pop();
  points.push(p);
}

export class Store {
  constructor() {
    this.run = null;
    /** Why the server does not answer, and since when; null while it does. */
    this.silence = null;
    this.clear();
  }

  clear() {
    this.status = null;
    this.clearCurves();
    this.pushes = [];
    this.events = [];
    this.workers = [];
    this.topology = null;
    this.health = null;
    this.writes = null;
    this.lastId = 0;
    this.beats = new Set();
    this.before = null;
  }

  clearCurves() {
    this.points = [];
    this.results = [];
    this.line = null;
    this.figures = new Set();
  }

  /** Stores the previous run. */
  takeBefore({ name, progress }) {
    const alike = progress.filter((p) => Boolean(p.rewards) === this.rewards);
    const measured = alike.map(result).filter((r) => r?.validation != null);
    const trained = [];
    alike.forEach((p) => extend(trained, point(p)));
    const [curve, value] = measured.length > 1 ? [measured, 'validation'] : [trained, 'train'];
    const at = curve.filter((p) => p[value] != null).map((p) => ({ tokens: p.tokens, seconds: p.seconds, loss: p[value] }));
    this.before = at.length > 1 ? { name, value, points: at } : null;
  }

  /**
   * The previous run's loss, cut at this run's progress so that it does not dominate the chart.
   * @param x tokens or seconds
   */
  lossBefore(x) {
    const end = this.points.at(-1)?.[x] ?? 0;
    const all = this.before?.points ?? [];
    const next = all.findIndex((p) => p[x] > end);
    if (next <= 0) return next < 0 ? all : [];
    const [a, b] = [all[next - 1], all[next]];
    return [...all.slice(0, next), { [x]: end, loss: a.loss + ((b.loss - a.loss) * (end - a[x])) / (b[x] - a[x]) }];
  }

  /** Loads the history, which replaces all that the page has heard. */
  load(status, history) {
    if (status.run !== this.run) {
      this.clear();
      this.run = status.run;
    }
    this.status = status;
    this.clearCurves();
    history.progress.forEach((p) => this.addLine(p));
    this.pushes = history.pushes.slice(-MOST_PUSHES);
    this.events = history.events.slice(-MOST_EVENTS);
    this.lastId = history.next - 1;
    this.takeStatus(status);
  }

  /** Progress lines can be a minute apart, so the status extends the curves up to the tiles' figures. */
  takeStatus(status) {
    if (this.ended && status.state !== 'ended') return; // This answer was under way when the run ended.
    this.status = status;
    this.catchUp();
    if (status.state !== 'training' && status.state !== 'paused') return;
    const now = { ...point(status), provisional: true };
    if (status.state === 'paused') now.rate = null;
    const last = this.points.at(-1);
    if (now.tokens > (last?.tokens ?? 0) && now.seconds >= (last?.seconds ?? 0)) this.addPoint(now);
  }

  /** The tiles take the figures of a progress line that is newer than the status. */
  catchUp() {
    const { status, line } = this;
    if (status.state !== 'training' || !(line?.seconds > status.seconds)) return;
    const { seconds, tokens, unpushed_tokens, train_loss, tokens_per_second, telemetry, version, pushes } = line;
    this.status = {
      ...status, seconds, tokens, unpushed_tokens, train_loss, tokens_per_second, telemetry, version, pushes,
      training_seconds: status.training_seconds + seconds - status.seconds,
      rewards: status.rewards && { ...status.rewards, answers: line.rewards.answers },
    };
  }

  /** Adds a live event, unless the history already contains it. */
  hear(id, metric) {
    if (id != null) {
      if (id <= this.lastId) return;
      this.lastId = id;
    }
    switch (metric.type) {
      case 'progress':
        this.addLine(metric);
        this.catchUp();
        break;
      case 'push':
        this.pushes.push(metric);
        if (this.pushes.length > MOST_PUSHES * 1.2) this.pushes.splice(0, this.pushes.length - MOST_PUSHES);
        this.beats.add(metric.worker);
        break;
      default:
        this.events.push(metric);
        if (this.events.length > MOST_EVENTS) this.events.shift();
    }
  }

  addLine(line) {
    const { points, results } = this;
    this.line = line;
    while (points.at(-1)?.provisional) points.pop();
    this.addPoint(point(line));
    while (results.length && (results.at(-1).counted > line.tokens || results.at(-1).seconds > line.seconds)) results.pop();
    const found = result(line);
    if (found) results.push(found);
  }

  addPoint(p) {
    extend(this.points, p);
    figuresOf(p).forEach((key) => this.figures.add(key));
    if (this.rewards) this.figures.delete(FIGURE + 'reward'); // It is the main curve.
  }

  /** Whether it is time to load the history again. */
  get full() {
    return this.points.length > MOST_POINTS;
  }

  column(name) {
    return this.points.map((p) => p[name]);
  }

  get validations() {
    return this.results.filter((r) => r.validation != null);
  }

  get ended() {
    return this.status?.state === 'ended';
  }

  /** The state to show: the run's own, or one of stalled, failed, finished and silent. */
  get state() {
    const { state, reason, stalled } = this.status;
    if (state === 'ended') return reason === 'finished' ? 'finished' : reason.startsWith('failed') ? 'failed' : state;
    if (this.silence) return 'silent';
    // The first step of a large model is slow, but nothing has come to a halt then.
    return !stalled ? state : reported(this.status) > 0 ? 'stalled' : 'waiting';
  }

  /** Whether the run learns from rewards. */
  get rewards() {
    return this.status?.rewards != null;
  }

  get words() {
    return this.rewards
      ? { curve: 'Reward', unit: 'answers', train: 'reward', validation: 'held-out score' }
      : { curve: 'Loss', unit: 'tokens', train: 'training', validation: 'validation' };
  }

  get withoutServer() {
    return this.status?.exchanges != null;
  }

  /** Workers whose pushes came since the last call. */
  takeBeats() {
    const beats = this.beats;
    this.beats = new Set();
    return beats;
  }
}
