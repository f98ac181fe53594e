package org.estafette.lab.chaos;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;

/**
 * Generates the fault plans of simulated chaos runs; a pure function of the seed.
 *
 * @param workers number of slots that faults can affect
 * @param seconds length of the interval in which faults begin
 * @param meanBetween mean seconds between two faults; arrivals are a Poisson process
 * @param server whether the server may be killed, frozen and cut off too
 */
record RandomFaultPlans(int workers, double seconds, double meanBetween, boolean server) {
  private static final int KINDS = 9;

  FaultPlan plan(long seed) {
    long key = CounterRandom.key(seed, 0xFA);
    List<FaultPlan.Timed> faults = new ArrayList<>();
    double at = 0;
    for (long i = 0; ; i++) {
      at -= meanBetween * Math.log1p(-CounterRandom.uniform(CounterRandom.key(key, i), 0));
      if (at >= seconds) {
        return new FaultPlan(seed, faults);
      }
      for (Fault fault : draw(CounterRandom.key(key, i))) {
        faults.add(new FaultPlan.Timed(at, fault));
      }
    }
  }

  private List<Fault> draw(long key) {
    PeerId who = who(key);
    double time = meanBetween * (0.2 + 3 * CounterRandom.uniform(key, 2));
    double probability = 0.05 + 0.4 * CounterRandom.uniform(key, 3);
    return switch ((int) CounterRandom.below(key, 4, KINDS)) {
      case 0, 1 -> List.of(new Fault.Kill(who, time));
      case 2 -> List.of(new Fault.Freeze(who, time));
      case 3 -> List.of(new Fault.Slow(worker(key), 1 + 9 * CounterRandom.uniform(key, 5), time));
      case 4 -> cuts(who, (int) CounterRandom.below(key, 6, 3), time);
      case 5 -> List.of(new Fault.Lose(probability, time));
      case 6 -> List.of(new Fault.Delay(time / 2, time));
      case 7 -> List.of(new Fault.Duplicate(probability, time));
      default ->
          List.of(
              CounterRandom.below(key, 7, 2) == 0
                  ? new Fault.Poison(worker(key), Fault.Corruption.NAN, time)
                  : new Fault.Corrupt(probability, time));
    };
  }

  /** Cuts a worker's outgoing messages, its incoming ones, or both. */
  private static List<Fault> cuts(PeerId who, int direction, double time) {
    PeerId worker = who.isServer() ? PeerId.worker(0) : who;
    Fault outgoing = new Fault.Cut(worker, PeerId.SERVER, time);
    Fault incoming = new Fault.Cut(PeerId.SERVER, worker, time);
    return switch (direction) {
      case 1 -> List.of(incoming);
      case 2 -> List.of(outgoing);
      default -> List.of(outgoing, incoming);
    };
  }

  private PeerId who(long key) {
    return server && CounterRandom.below(key, 1, workers + 1L) == workers
        ? PeerId.SERVER
        : worker(key);
  }

  private PeerId worker(long key) {
    return PeerId.worker((int) CounterRandom.below(key, 8, workers));
  }
}
