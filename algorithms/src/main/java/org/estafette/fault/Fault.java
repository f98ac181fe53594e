package org.estafette.fault;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Require;

/** A fault to inject. Times are in seconds, virtual in the simulator. */
public sealed interface Fault {
  /** Its duration: for a kill the downtime, which may be infinite; 0 if it is instantaneous. */
  default double seconds() {
    return 0;
  }

  /**
   * A participant dies at once; it is replaced after {@code downtime}, or never if that is
   * infinite.
   */
  record Kill(PeerId who, double downtime) implements Fault {
    public Kill {
      Require.argument(downtime >= 0, "downtime=%s (expected >= 0)", downtime);
    }

    @Override
    public double seconds() {
      return downtime;
    }
  }

  /** A participant is suspended for a while and then continues. */
  record Freeze(PeerId who, double seconds) implements Fault {
    public Freeze {
      checkDuration("seconds", seconds);
    }
  }

  /** A worker's local steps take {@code factor} times as long for a while. */
  record Slow(PeerId who, double factor, double seconds) implements Fault {
    public Slow {
      checkDuration("seconds", seconds);
      Require.argument(factor >= 1 && factor <= 1e6, "factor=%s (expected 1 … 1e6)", factor);
    }
  }

  /**
   * A fault that strikes one part of a worker that is divided among machines.
   *
   * @param index of the part, from 0
   * @param fault a {@link Kill}, {@link Freeze} or {@link Slow} that names the worker
   */
  record OfPart(PartKind kind, int index, Fault fault) implements Fault {
    public OfPart {
      Require.argument(index >= 0, "%s=%s (expected >= 0)", kind.name(), index);
      if (!(fault instanceof Kill || fault instanceof Freeze || fault instanceof Slow)
          || FaultKind.named(fault).getFirst().isServer()) {
        throw new IllegalArgumentException(
            "fault=" + fault + " (expected a kill, freeze or slowdown of a worker)");
      }
    }

    public PeerId who() {
      return FaultKind.named(fault).getFirst();
    }

    @Override
    public double seconds() {
      return fault.seconds();
    }
  }

  /** All messages from {@code from} to {@code to} are lost; the other direction still works. */
  record Cut(PeerId from, PeerId to, double seconds) implements Fault {
    public Cut {
      checkDuration("seconds", seconds);
    }
  }

  /** All messages between {@code side} and the other participants are lost, in both directions. */
  record Partition(SortedSet<PeerId> side, double seconds) implements Fault {
    public Partition {
      side = Collections.unmodifiableSortedSet(new TreeSet<>(side));
      Require.argument(!side.isEmpty(), "side=[] (expected at least one participant)");
      checkDuration("seconds", seconds);
    }

    public Partition(Set<PeerId> side, double seconds) {
      this(new TreeSet<>(side), seconds);
    }

    boolean separates(PeerId one, PeerId other) {
      return side.contains(one) != side.contains(other);
    }
  }

  /**
   * A node is cut off in both directions, heartbeats included, until its own clock heals it.
   *
   * @param who the name of the node, or of a participant on it
   */
  record Isolate(String who, double seconds) implements Fault {
    /** The most seconds, since nobody can call the fault off. */
    public static final double LONGEST = 3600;

    public Isolate {
      checkDuration("seconds", seconds);
    }
  }

  /**
   * A fault that names nodes. It is read again when it is due, because only then is it known which
   * workers they have.
   *
   * @param names all targets, those that are no nodes too
   * @param source the fault in the syntax of plans
   */
  record OfNodes(FaultKind kind, List<String> names, double seconds, String source)
      implements Fault {}

  /** A random fault, whose targets are drawn from those that are live when it is due. */
  record Drawn(RandomFaultMix mix, long key) implements Fault {}

  /** Messages are lost, each with this probability. */
  record Lose(double probability, double seconds) implements Fault {
    public Lose {
      checkProbability(probability);
      checkDuration("seconds", seconds);
    }
  }

  /**
   * Each message is delayed by a random time of up to {@code most} seconds, which reorders them.
   */
  record Delay(double most, double seconds) implements Fault {
    public Delay {
      checkDuration("most", most);
      checkDuration("seconds", seconds);
    }
  }

  /** Messages arrive twice, each with this probability. */
  record Duplicate(double probability, double seconds) implements Fault {
    public Duplicate {
      checkProbability(probability);
      checkDuration("seconds", seconds);
    }
  }

  /**
   * Messages are held back by up to {@code most} seconds, each with this probability, so that later
   * ones overtake them.
   */
  record Reorder(double probability, double most, double seconds) implements Fault {
    public Reorder {
      checkProbability(probability);
      checkDuration("most", most);
      checkDuration("seconds", seconds);
    }
  }

  /**
   * Messages are corrupted in transit with this probability; the receiver's checksum detects it.
   */
  record Corrupt(double probability, double seconds) implements Fault {
    public Corrupt {
      checkProbability(probability);
      checkDuration("seconds", seconds);
    }
  }

  /** A worker's pseudo-gradients are corrupted before it sends them. */
  record Poison(PeerId who, Corruption venom, double seconds) implements Fault {
    public Poison {
      checkDuration("seconds", seconds);
    }
  }

  /** The disk is full, so no checkpoint can be written. */
  record FillDisk(double seconds) implements Fault {
    public FillDisk {
      checkDuration("seconds", seconds);
    }
  }

  /** The shared memory of the tensor channel is full. */
  record FillShm(double seconds) implements Fault {
    public FillShm {
      checkDuration("seconds", seconds);
    }
  }

  /** The media driver of the node that hosts this participant dies. */
  record KillDriver(PeerId who) implements Fault {}

  /** The wall clock of a participant's node is wrong by {@code offset} seconds for a while. */
  record SkewClock(PeerId who, double offset, double seconds) implements Fault {
    public SkewClock {
      checkDuration("seconds", seconds);
      Require.argument(Math.abs(offset) <= 1e9, "offset=%s (expected -1e9 … 1e9)", offset);
    }
  }

  /** How a pseudo-gradient is corrupted. Fault plans call this {@code venom}. */
  enum Corruption {
    /** One element is not a number. */
    NAN,
    /** One element is infinite. */
    INFINITE,
    /** All elements are a hundred times too large. */
    SCALE,
    /** All elements are negated. */
    SIGN;

    /** Corrupts a vector in place. */
    public void apply(FlatVector delta) {
      switch (this) {
        case NAN -> delta.set(delta.length() / 2, Double.NaN);
        case INFINITE -> delta.set(delta.length() / 2, Double.POSITIVE_INFINITY);
        case SCALE -> delta.scale(100);
        case SIGN -> delta.scale(-1);
      }
    }
  }

  private static void checkProbability(double p) {
    Require.argument(p >= 0 && p <= 1, "probability=%s (expected 0 … 1)", p);
  }

  private static void checkDuration(String name, double value) {
    Require.argument(
        value >= 0 && Double.isFinite(value), "%s=%s (expected >= 0, finite)", name, value);
  }
}
