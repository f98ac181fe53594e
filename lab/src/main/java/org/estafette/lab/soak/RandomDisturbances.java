package org.estafette.lab.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Generates a plan of disturbances as a pure function of the seed. They come as a Poisson process;
 * each worker and the server are killed at least as often as requested, and the rest is random.
 *
 * @param meanBetween mean number of seconds between two faults
 */
record RandomDisturbances(long seed, int workers, double meanBetween) {
  private static final int KINDS = 16;

  /** A disturbance and its time, in seconds since the first fault was possible. */
  record Timed(double at, Disturbance what) {}

  /**
   * @param seconds period in which faults begin
   * @param deaths minimum number of times that each worker and the server are killed
   */
  List<Timed> plan(double seconds, int deaths) {
    long key = CounterRandom.key(seed, 0x50AC);
    List<Double> times = new ArrayList<>();
    double at = 0;
    for (long i = 0; ; i++) {
      at -= meanBetween * Math.log1p(-CounterRandom.uniform(CounterRandom.key(key, i), 0));
      if (at >= seconds) {
        break;
      }
      times.add(at);
    }
    List<Disturbance> required = required(deaths);
    List<Timed> plan = new ArrayList<>();
    // Required deaths are spread evenly, so that the run can recover in between.
    int every = Math.max(1, times.size() / Math.max(1, required.size()));
    for (int i = 0; i < times.size(); i++) {
      boolean must = i % every == every / 2 && i / every < required.size();
      plan.add(
          new Timed(times.get(i), must ? required.get(i / every) : any(CounterRandom.key(key, i))));
    }
    return plan;
  }

  private List<Disturbance> required(int deaths) {
    List<Disturbance> required = new ArrayList<>();
    for (int round = 0; round < deaths; round++) {
      for (int worker = 0; worker < workers; worker++) {
        required.add(new Disturbance.KillWorker(worker));
      }
      required.add(new Disturbance.KillServer());
    }
    return required;
  }

  private Disturbance any(long k) {
    int worker = (int) CounterRandom.below(k, 1, workers);
    String who = "worker-" + worker;
    double seconds = 1 + 4 * CounterRandom.uniform(k, 2);
    double probability = 0.05 + 0.25 * CounterRandom.uniform(k, 3);
    return switch ((int) CounterRandom.below(k, 4, KINDS)) {
      case 0, 1 -> new Disturbance.KillWorker(worker);
      case 2 ->
          CounterRandom.below(k, 5, 2) == 0
              ? new Disturbance.KillServer()
              : new Disturbance.KillStandby();
      case 3, 4 -> new Disturbance.Stop(worker, seconds);
      case 5 -> new Disturbance.Stop(-1, Math.min(seconds, 2));
      case 6, 7 -> chance("lose", probability, seconds);
      case 8 -> chance("duplicate", probability, seconds);
      case 9 -> chance("corrupt", probability, seconds);
      case 10 -> injected("delay", "\"most\": %.2f, \"seconds\": %.1f", seconds / 4, seconds);
      case 11 ->
          injected("cut", "\"from\": \"%s\", \"to\": \"server\", \"seconds\": %.1f", who, seconds);
      case 12 ->
          injected("cut", "\"from\": \"server\", \"to\": \"%s\", \"seconds\": %.1f", who, seconds);
      case 13 ->
          injected(
              "slow",
              "\"who\": \"%s\", \"factor\": %.1f, \"seconds\": %.1f",
              who,
              2 + 6 * CounterRandom.uniform(k, 6),
              seconds);
      case 14 -> injected("freeze", "\"who\": \"%s\", \"seconds\": %.1f", who, seconds);
      default ->
          injected(
              "poison", "\"who\": \"%s\", \"venom\": \"nan\", \"seconds\": %.1f", who, seconds);
    };
  }

  private static Disturbance chance(String kind, double probability, double seconds) {
    return injected(kind, "\"probability\": %.3f, \"seconds\": %.1f", probability, seconds);
  }

  private static Disturbance injected(String kind, String rest, Object... values) {
    String body = String.format(Locale.ROOT, rest, values);
    return new Disturbance.Injected(kind, "{\"kind\": \"" + kind + "\", " + body + "}");
  }
}
