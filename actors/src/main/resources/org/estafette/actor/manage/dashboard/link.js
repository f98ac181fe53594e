// The connection to the server: loads the history, follows the events, polls for what events do not
// carry, and reconnects.

import * as api from './api.js';
import { events } from './stream.js';

const POINTS = 1500;
const POLL_MS = 2000;
const METRICS = new Set(['progress', 'push', 'worker', 'run', 'fault']);
const LONGEST_WAIT_MS = 5000;
const LAST_EVENTS_MS = 1000;

const RELOAD = Symbol('load the history again');

const pause = (ms, signal) => new Promise((done) => {
  const end = () => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', end); // A page stays open for days, so these must not leak.
    done();
  };
  const timer = setTimeout(end, ms);
  signal?.addEventListener('abort', end);
});

export class Link {
  /**
   * @param store receives the data
   * @param changed called after each update
   * @param onState called with a state (live, reconnecting, none, denied) and a description
   */
  constructor(store, changed, onState) {
    this.store = store;
    this.changed = changed;
    this.onState = onState;
    this.poke = () => {};
    this.heardAt = Date.now();
  }

  /** Schedules a poll, for example after a command. */
  refresh() {
    this.poke();
  }

  async stay() {
    let wait = 500;
    for (;;) {
      const attempt = new AbortController();
      try {
        const [status, history] = await Promise.all([api.run(), api.history(POINTS)]);
        this.store.load(status, history);
        this.heardAt = Date.now();
        this.onState('live', '');
        this.changed();
        wait = 500;
        const following = this.follow(attempt.signal);
        // A node that ends refuses a poll while the run's last status is still in the stream.
        const polling = this.poll(attempt.signal).catch(async (error) => {
          await Promise.race([following, pause(LAST_EVENTS_MS)]);
          throw error;
        });
        if (await Promise.race([following, polling]) === RELOAD) continue;
        this.onState('reconnecting', 'the server ended the connection');
      } catch (error) {
        this.explain(error);
      } finally {
        attempt.abort();
      }
      await pause(wait * (0.8 + 0.4 * Math.random()));
      wait = Math.min(LONGEST_WAIT_MS, wait * 1.6);
    }
  }

  explain(error) {
    if (error.status === 401 || error.status === 403) this.onState('denied', error.message);
    else if (error.status === 404 || error.status === 503) this.onState('none', error.message);
    else this.onState('reconnecting', error.status ? error.message : error.name === 'TimeoutError' ? 'no reply in time' : 'no connection');
  }

  async follow(signal) {
    for await (const message of events('events?workers=true', this.store.lastId, signal)) {
      // These two are the last ones: how the run has ended.
      if (message.event === 'workers') this.store.workers = JSON.parse(message.data);
      if (message.event === 'status') {
        this.store.takeStatus(JSON.parse(message.data));
        this.changed();
      }
      if (!METRICS.has(message.event)) continue; // The hello event, or a type from a later release.
      const metric = JSON.parse(message.data);
      this.store.hear(message.id, metric);
      if (metric.type === 'worker' || metric.type === 'run') this.refresh();
      this.changed();
    }
  }

  async poll(signal) {
    while (!signal.aborted) {
      // An event that comes while this poll is under way asks for another.
      const due = new Promise((done) => { this.poke = () => setTimeout(done, 150); });
      const status = await api.run();
      if (signal.aborted) return;
      this.heardAt = Date.now();
      if (status.run !== this.store.run || this.store.full) return RELOAD;
      this.store.takeStatus(status);
      const [workers, topology, health] = await Promise.all([api.workers(), api.topology(), api.health()]);
      if (signal.aborted) return;
      Object.assign(this.store, { workers, topology, health });
      this.changed();
      await Promise.race([due, pause(POLL_MS, signal)]);
    }
  }
}
