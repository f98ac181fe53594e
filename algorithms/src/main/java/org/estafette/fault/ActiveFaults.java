package org.estafette.fault;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.random.CounterRandom;

/**
 * What the faults of a plan do to messages and workers at a moment. Time only goes forward: faults
 * that are over are forgotten.
 */
public final class ActiveFaults {
  /** The reason given for the loss of a corrupted message. */
  public static final String CHECKSUM = "checksum";

  /** Normal delivery. */
  public static final Fate CLEAR = new Fate("", 0, Double.NaN);

  private final long seed;
  private final List<Active> active = new ArrayList<>();
  private final List<Over> past = new ArrayList<>();
  private long messages;

  private static final class Active {
    private final long id;
    private final double until;
    private final Fault fault;
    private long met;
    private boolean told;

    Active(long id, double until, Fault fault) {
      this.id = id;
      this.until = until;
      this.fault = fault;
    }
  }

  /**
   * A fault that is over.
   *
   * @param id its number
   * @param at when it ended
   * @param met how often it struck
   */
  public record Over(long id, double at, long met) {}

  /**
   * What becomes of a message.
   *
   * @param lost why it does not arrive; empty if it does
   * @param later seconds that it takes longer
   * @param again seconds after it that it arrives a second time; NaN if it does not
   */
  public record Fate(String lost, double later, double again) {
    /** Whether it arrives. */
    public boolean arrives() {
      return lost.isEmpty();
    }

    /** Whether it arrives twice. */
    public boolean twice() {
      return !Double.isNaN(again);
    }
  }

  /**
   * Starts without active faults.
   *
   * @param seed decides which messages are met
   */
  public ActiveFaults(long seed) {
    this.seed = seed;
  }

  /**
   * A fault begins. Kills and freezes are their carrier's business and change nothing here.
   *
   * @param id its number
   */
  public void begin(double at, long id, Fault fault) {
    collect(at);
    active.removeIf(a -> a.until <= at);
    active.add(new Active(id, at + lasts(fault), fault));
  }

  private void collect(double at) {
    for (Active a : active) {
      if (!a.told && a.until <= at) {
        a.told = true;
        past.add(new Over(a.id, a.until, a.met));
        a.met = 0;
      }
    }
    past.sort(Comparator.comparingDouble(Over::at));
  }

  /** The numbered faults that have ended and were not yet reported. */
  public List<Over> over(double at) {
    if (active.isEmpty() && past.isEmpty()) {
      return List.of();
    }
    collect(at);
    if (past.isEmpty()) {
      return List.of();
    }
    List<Over> over = List.copyOf(past);
    past.clear();
    return over;
  }

  /** How often that fault has taken effect since the last call; 0 if it is unknown. */
  public long takeEffectCount(long id) {
    for (Active a : active) {
      if (a.id == id) {
        long met = a.met;
        a.met = 0;
        return met;
      }
    }
    return 0;
  }

  private static double lasts(Fault fault) {
    return fault instanceof Fault.Kill || fault instanceof Fault.Freeze ? 0 : fault.seconds();
  }

  /** What becomes of the next message. */
  public Fate fate(double at, PeerId from, PeerId to) {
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
        case Fault.Cut c when c.from().equals(from) && c.to().equals(to) -> {
          a.met++;
          return lost("cut off");
        }
        case Fault.Partition p when p.separates(from, to) -> {
          a.met++;
          return lost("cut off");
        }
        case Fault.Lose l when chance < l.probability() -> {
          a.met++;
          return lost("lost on the way");
        }
        case Fault.Corrupt c when chance < c.probability() -> {
          a.met++;
          return lost(CHECKSUM);
        }
        case Fault.Delay d -> {
          a.met++;
          later += d.most() * chance;
        }
        case Fault.Reorder r when chance < r.probability() -> {
          a.met++;
          later += r.most() * CounterRandom.uniform(key, 2000 + i);
        }
        case Fault.Duplicate d when chance < d.probability() -> {
          a.met++;
          again = 1e-3 + 3 * CounterRandom.uniform(key, 1000 + i);
        }
        default -> {}
      }
    }
    return new Fate("", later, again);
  }

  private static Fate lost(String why) {
    return new Fate(why, 0, Double.NaN);
  }

  /** The factor by which a worker's steps are slowed down. */
  public double slowness(double at, PeerId who) {
    double factor = 1;
    for (Active a : active) {
      if (a.until > at && a.fault instanceof Fault.Slow s && s.who().equals(who)) {
        a.met++;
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
        a.met++;
        corruptions.add(p.venom());
      }
    }
    return corruptions;
  }

  /** Whether a cut or partition blocks this direction; random faults are ignored. */
  public boolean cut(double at, PeerId from, PeerId to) {
    for (Active a : active) {
      boolean between =
          switch (a.fault) {
            case Fault.Cut c -> c.from().equals(from) && c.to().equals(to);
            case Fault.Partition p -> p.separates(from, to);
            default -> false;
          };
      if (between && a.until > at) {
        a.met++;
        return true;
      }
    }
    return false;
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
        a.met++;
        return true;
      }
    }
    return false;
  }
}
