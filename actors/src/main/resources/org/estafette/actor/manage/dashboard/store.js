// The run's state. Bounded, so that a page can stay open for days.

const MOST_POINTS = 3000;
const MOST_PUSHES = 5000;
const MOST_EVENTS = 400;
// Weight of the newest round in the running mean of the training loss, as at the server.
const NEWEST = 0.1;

const mean = (a, b) => (a == null ? b : b == null ? a : (a + b) / 2);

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

/** Merges two adjacent points: the later position, mean values, the newest measurement. */
const together = (a, b) => ({
  seconds: b.seconds,
  tokens: b.tokens,
  train: mean(a.train, b.train),
  validation: b.validation ?? a.validation,
  sample: b.sample ?? a.sample,
  question: b.question ?? a.question,
  score: b.score ?? a.score,
  answers: b.answers ?? a.answers,
  rate: mean(a.rate, b.rate),
  learningRate: mean(a.learningRate, b.learningRate),
  gradientNorm: mean(a.gradientNorm, b.gradientNorm),
  memory: mean(a.memory, b.memory),
  processors: mean(a.processors, b.processors),
  gpuMemory: mean(a.gpuMemory, b.gpuMemory),
  gpuBusy: mean(a.gpuBusy, b.gpuBusy),
  consensus: b.consensus ?? a.consensus,
  ...Object.fromEntries([...figuresOf(a), ...figuresOf(b)].map((key) => [key, mean(a[key], b[key])])),
});

const gib = (bytes) => (bytes == null ? null : bytes / 2 ** 30);

/** Of a progress line or the status of a run with rewards. */
export const answersPerSecond = (p) => (p.tokens_per_second * p.rewards.answers) / Math.max(1, p.tokens);

/** A run with rewards has answers, a reward and a score where others have tokens and two losses. */
const rewarded = (p) => ({
  tokens: p.rewards.answers,
  train: p.telemetry?.figures?.reward ?? null,
  validation: p.rewards.held_out?.value ?? null,
  rate: answersPerSecond(p),
  answers: p.rewards.samples,
});

const point = (p) => ({
  seconds: p.seconds,
  tokens: p.tokens,
  train: p.train_loss ?? null,
  validation: p.validation_loss ?? null,
  sample: p.sample ?? null,
  question: p.question ?? null,
  score: p.score ?? null,
  rate: p.tokens_per_second ?? null,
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

export class Store {
  constructor() {
    this.run = null;
    this.clear();
  }

  clear() {
    this.status = null;
    this.points = [];
    this.figures = new Set();
    this.pushes = [];
    this.events = [];
    this.workers = [];
    this.topology = null;
    this.health = null;
    this.writes = false;
    this.lastId = 0;
    this.ahead = { tokens: 0, train: null };
    this.beats = new Set();
    this.before = null;
  }

  /** Stores the previous run. */
  takeBefore({ name, progress }) {
    const points = progress.filter((p) => Boolean(p.rewards) === this.rewards).map(point);
    const measured = points.filter((p) => p.validation != null);
    const [curve, value] = measured.length > 1 ? [measured, 'validation'] : [points, 'train'];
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

  /**
   * Loads the history. Older data of the same run is kept: a restarted server may remember less than this page.
   */
  load(status, history) {
    if (status.run !== this.run) {
      this.clear();
      this.run = status.run;
    }
    const join = (own, theirs) => {
      const begin = theirs.length ? theirs[0].seconds : Infinity;
      return own.filter((v) => v.seconds < begin).concat(theirs);
    };
    this.status = status;
    const points = join(this.points, history.progress.map(point));
    this.points = [];
    points.forEach((p) => this.addPoint(p));
    this.pushes = join(this.pushes, history.pushes).slice(-MOST_PUSHES);
    this.events = join(this.events, history.events).slice(-MOST_EVENTS);
    this.lastId = history.next - 1;
    const last = this.points.at(-1);
    this.ahead = { tokens: last?.tokens ?? 0, train: last?.train ?? null };
    for (const push of history.pushes) {
      if (push.outcome !== 'refused' && push.seconds > (last?.seconds ?? 0)) this.trained(push);
    }
  }

  /** Adds a live event, unless the history already contains it. */
  hear(id, metric) {
    if (id != null) {
      if (id <= this.lastId) return;
      this.lastId = id;
    }
    switch (metric.type) {
      case 'progress':
        this.addPoint(point(metric));
        this.ahead = { tokens: metric.tokens, train: metric.train_loss ?? null };
        this.note(metric);
        break;
      case 'push':
        this.pushes.push(metric);
        if (this.pushes.length > MOST_PUSHES * 1.2) this.pushes.splice(0, this.pushes.length - MOST_PUSHES);
        this.beats.add(metric.worker);
        if (metric.outcome !== 'refused') this.trained(metric);
        break;
      default:
        this.events.push(metric);
        if (this.events.length > MOST_EVENTS) this.events.shift();
    }
  }

  /** Progress lines are far apart in a long run; between them the curve is extended from pushes. */
  trained(push) {
    if (this.rewards) return;
    const { ahead } = this;
    ahead.tokens += push.tokens;
    if (typeof push.loss === 'number') {
      ahead.train = ahead.train == null ? push.loss : (1 - NEWEST) * ahead.train + NEWEST * push.loss;
      this.status.train_loss = ahead.train;
    }
    const last = this.points.at(-1);
    if (ahead.train != null && (!last || ahead.tokens - last.tokens > this.status.budget_tokens / 1000)) {
      this.addPoint(point({ seconds: push.seconds, tokens: ahead.tokens, train_loss: ahead.train }));
    }
  }

  /** A progress line also updates the status. */
  note(p) {
    const { status } = this;
    for (const key of ['seconds', 'tokens', 'local_steps', 'train_loss', 'tokens_per_second', 'version', 'workers', 'pushes', 'staleness', 'exchanges', 'telemetry', 'validation_loss', 'validation_accuracy']) {
      if (p[key] != null) status[key] = p[key];
    }
    if (p.rewards) status.rewards = { ...status.rewards, ...p.rewards };
  }

  addPoint(p) {
    // Points that a resumed run repeats replace the earlier ones.
    while (this.points.length && (this.points.at(-1).tokens > p.tokens || this.points.at(-1).seconds > p.seconds)) {
      this.points.pop();
    }
    this.points.push(p);
    figuresOf(p).forEach((key) => this.figures.add(key));
    if (this.rewards) this.figures.delete(FIGURE + 'reward'); // It is the main curve.
    if (this.points.length > MOST_POINTS) {
      const half = [];
      for (let i = 0; i < this.points.length; i += 2) {
        half.push(i + 1 < this.points.length ? together(this.points[i], this.points[i + 1]) : this.points[i]);
      }
      this.points = half;
    }
  }

  column(name) {
    return this.points.map((p) => p[name]);
  }

  /** The latest token count, from events or polling. */
  get tokens() {
    return this.rewards ? this.status.tokens : Math.max(this.status.tokens, this.ahead.tokens);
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
