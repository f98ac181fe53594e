package org.estafette.fault;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;

/**
 * The faults that are currently active, and their effect on messages and workers. Time must not go
 * backwards: expired faults are forgotten.
 */
public final class ActiveFaults {
  /** The reason given for the loss of a corrupted message. */
  public static final String CHECKSUM = "checksum";

  public static final Impairment CLEAR = new Impairment("", 0, Double.NaN);

  private final long seed;
  private final List<Active> active = new ArrayList<>();
  private final List<Expired> unreported = new ArrayList<>();
  private long messages;

  private static final class Active {
    private final long id;
    private final double until;
    private final Fault fault;
    private long effectCount;
    private boolean reported;

    Active(long id, double until, Fault fault) {
      this.id = id;
      this.until = until;
      this.fault = fault;
    }
  }

  /**
   * A fault that is over.
   *
   * @param at when it ended
   * @param effectCount how often it took effect
   */
  public record Expired(long id, double at, long effectCount) {}

  /**
   * How a message is delivered.
   *
   * @param lost why it does not arrive; empty if it does
   * @param delay additional delay in seconds
   * @param duplicateDelay seconds between its arrival and that of a duplicate; NaN if there is none
   */
  public record Impairment(String lost, double delay, double duplicateDelay) {
    public boolean arrives() {
      return lost.isEmpty();
    }

    public boolean twice() {
      return !Double.isNaN(duplicateDelay);
    }
  }

  /**
   * Starts without active faults.
   *
   * @param seed decides which messages are affected
   */
  public ActiveFaults(long seed) {
    this.seed = seed;
  }

  /** Activates a fault. Kills and freezes have no effect here: the caller carries them out. */
  public void begin(double at, long id, Fault fault) {
    collect(at);
    active.removeIf(a -> a.until <= at);
    active.add(new Active(id, at + duration(fault), fault));
  }

  private void collect(double at) {
    for (Active a : active) {
      if (!a.reported && a.until <= at) {
        a.reported = true;
        unreported.add(new Expired(a.id, a.until, a.effectCount));
        a.effectCount = 0;
      }
    }
    unreported.sort(Comparator.comparingDouble(Expired::at));
  }

  /** The numbered faults that have ended and were not yet reported. */
  public List<Expired> takeExpired(double at) {
    if (active.isEmpty() && unreported.isEmpty()) {
      return List.of();
    }
    collect(at);
    List<Expired> over = List.copyOf(unreported);
    unreported.clear();
    return over;
  }

  /** How often a fault has taken effect since the last call; 0 if it is unknown. */
  public long takeEffectCount(long id) {
    for (Active a : active) {
      if (a.id == id) {
        long count = a.effectCount;
        a.effectCount = 0;
        return count;
      }
    }
    return 0;
  }

  private static double duration(Fault fault) {
    return fault instanceof Fault.Kill || fault instanceof Fault.Freeze ? 0 : fault.seconds();
  }

  /** Decides how the next message is delivered. */
  public Impairment impairment(double at, PeerId from, PeerId to) {
    if (active.isEmpty()) {
      return CLEAR;
    }
    long key = CounterRandom.key(seed, messages++);
    double later = 0;
    double again = Double.NaN;
    for (int i = 0; i < active.size(); i++) {
      Active a = active.get(i);
      if (a.until <= at) {
        continue;
      }
      double chance = CounterRandom.uniform(key, i);
      switch (a.fault) {
        case Fault f when blocks(f, from, to) -> {
          a.effectCount++;
          return lost("cut off");
        }
        case Fault.Lose l when chance < l.probability() -> {
          a.effectCount++;
          return lost("lost in transit");
        }
        case Fault.Corrupt c when chance < c.probability() -> {
          a.effectCount++;
          return lost(CHECKSUM);
        }
        case Fault.Delay d -> {
          a.effectCount++;
          later += d.most() * chance;
        }
        case Fault.Reorder r when chance < r.probability() -> {
          a.effectCount++;
          later += r.most() * CounterRandom.uniform(key, 2000 + i);
        }
        case Fault.Duplicate d when chance < d.probability() -> {
          a.effectCount++;
          again = 1e-3 + 3 * CounterRandom.uniform(key, 1000 + i);
        }
        default -> {}
      }
    }
    return new Impairment("", later, again);
  }

  private static Impairment lost(String why) {
    return new Impairment(why, 0, Double.NaN);
  }

  /** The factor by which a worker's steps are slowed down. */
  public double slowness(double at, PeerId who) {
    double factor = 1;
    for (Active a : active) {
      if (a.until > at && a.fault instanceof Fault.Slow s && s.who().equals(who)) {
        a.effectCount++;
        factor *= s.factor();
      }
    }
    return factor;
  }

  /** The corruptions that currently apply to a worker's pseudo-gradients. */
  public List<Fault.Corruption> corruptions(double at, PeerId who) {
    if (active.isEmpty()) {
      return List.of();
    }
    List<Fault.Corruption> corruptions = new ArrayList<>();
    for (Active a : active) {
      if (a.until > at && a.fault instanceof Fault.Poison p && p.who().equals(who)) {
        a.effectCount++;
        corruptions.add(p.venom());
      }
    }
    return corruptions;
  }

  /** Whether a cut or partition blocks this direction; random faults are ignored. */
  public boolean cut(double at, PeerId from, PeerId to) {
    for (Active a : active) {
      if (a.until > at && blocks(a.fault, from, to)) {
        a.effectCount++;
        return true;
      }
    }
    return false;
  }

  private static boolean blocks(Fault fault, PeerId from, PeerId to) {
    return switch (fault) {
      case Fault.Cut c -> c.from().equals(from) && c.to().equals(to);
      case Fault.Partition p -> p.separates(from, to);
      default -> false;
    };
  }

  /** Whether the disk is full; if so, the call counts as a refused write. */
  public boolean diskFull(double at) {
    return full(at, Fault.FillDisk.class);
  }

  /** Whether shared memory is full; if so, the call counts as a refused stream. */
  public boolean sharedMemoryFull(double at) {
    return full(at, Fault.FillShm.class);
  }

  private boolean full(double at, Class<? extends Fault> kind) {
    for (Active a : active) {
      if (a.until > at && kind.isInstance(a.fault)) {
        a.effectCount++;
        return true;
      }
    }
    return false;
  }
}
