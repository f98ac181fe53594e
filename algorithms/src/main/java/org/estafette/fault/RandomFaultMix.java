package org.estafette.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Require;

/**
 * Generates faults of the given kinds as a Poisson process; a pure function of the seed.
 *
 * @param from time in seconds before which no fault begins
 * @param seconds length of the interval in which faults begin
 * @param meanBetween mean seconds between two faults
 * @param least minimum duration or downtime of a fault
 * @param most maximum duration or downtime of a fault
 * @param server whether the server may be killed, frozen and cut off too
 * @param kinds the kinds to draw from, uniformly
 */
public record RandomFaultMix(
    double from,
    double seconds,
    double meanBetween,
    double least,
    double most,
    boolean server,
    List<FaultKind> kinds) {
  /** Limit on the expected number of faults in a plan. */
  private static final int MAX_FAULTS = 100_000;

  public RandomFaultMix {
    kinds = List.copyOf(kinds);
    Require.argument(!kinds.isEmpty(), "kinds=[] (expected at least one)");
    Require.argument(
        from >= 0 && seconds > 0 && meanBetween > 0 && seconds / meanBetween <= MAX_FAULTS,
        "from=%s, seconds=%s, meanBetween=%s (expected >= 0, > 0, > 0, no more than %s faults)",
        from,
        seconds,
        meanBetween,
        MAX_FAULTS);
    Require.argument(
        least >= 0 && most >= least && Double.isFinite(most),
        "least=%s, most=%s (expected 0 <= least <= most)",
        least,
        most);
  }

  public FaultPlan plan(long seed) {
    long key = CounterRandom.key(seed, 0xFA17);
    List<FaultPlan.Timed> faults = new ArrayList<>();
    double at = 0;
    for (long i = 0; ; i++) {
      long own = CounterRandom.key(key, i);
      at -= meanBetween * Math.log1p(-CounterRandom.uniform(own, 0));
      if (at >= seconds) {
        return new FaultPlan(seed, faults);
      }
      faults.add(new FaultPlan.Timed(from + at, new Fault.Drawn(this, own)));
    }
  }

  FaultKind kind(long key) {
    return kinds.get((int) CounterRandom.below(key, 5, kinds.size()));
  }

  /** The fault with that key, aimed at those who are there; empty if no worker is. */
  public Optional<Fault> draw(long key, Targets targets) {
    List<PeerId> reached = targets.reached();
    List<PeerId> workers = reached.stream().filter(who -> !who.isServer()).toList();
    return workers.isEmpty()
        ? Optional.empty()
        : Optional.of(draw(key, workers, reached.contains(PeerId.SERVER)));
  }

  private Fault draw(long key, List<PeerId> workers, boolean served) {
    double time = least + (most - least) * CounterRandom.uniform(key, 1);
    double probability = 0.05 + 0.4 * CounterRandom.uniform(key, 2);
    int count = workers.size();
    int index = (int) CounterRandom.below(key, 3, count);
    PeerId worker = workers.get(index);
    PeerId who =
        server && served && CounterRandom.below(key, 4, count + 1L) == count
            ? PeerId.SERVER
            : worker;
    PeerId other = served ? PeerId.SERVER : workers.get((index + 1) % count);
    return switch (kind(key)) {
      case KILL -> new Fault.Kill(who, time);
      case FREEZE -> new Fault.Freeze(who, time);
      case SLOW -> new Fault.Slow(worker, 1 + 9 * CounterRandom.uniform(key, 6), time);
      case CUT ->
          CounterRandom.below(key, 6, 2) == 0
              ? new Fault.Cut(worker, other, time)
              : new Fault.Cut(other, worker, time);
      case PARTITION -> new Fault.Partition(Set.of(worker), time);
      case ISOLATE -> new Fault.Isolate(who.toString(), Math.min(time, Fault.Isolate.LONGEST));
      case LOSE -> new Fault.Lose(probability, time);
      case DELAY -> new Fault.Delay(time / 2, time);
      case DUPLICATE -> new Fault.Duplicate(probability, time);
      case REORDER -> new Fault.Reorder(probability, time / 2, time);
      case CORRUPT -> new Fault.Corrupt(probability, time);
      case POISON -> new Fault.Poison(worker, corruption(key), time);
      case FILL_DISK -> new Fault.FillDisk(time);
      case FILL_SHM -> new Fault.FillShm(time);
      case KILL_DRIVER -> new Fault.KillDriver(worker);
      case SKEW_CLOCK ->
          new Fault.SkewClock(who, 7200 * CounterRandom.uniform(key, 6) - 3600, time);
    };
  }

  private static Fault.Corruption corruption(long key) {
    Fault.Corruption[] all = Fault.Corruption.values();
    return all[(int) CounterRandom.below(key, 6, all.length)];
  }
}
