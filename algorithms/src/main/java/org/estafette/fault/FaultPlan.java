package org.estafette.fault;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.notice.Require;

/**
 * The faults of a run, and when each begins.
 *
 * @param seed decides which messages a probabilistic fault affects
 * @param faults in the order of their times
 * @param versioned in the order of their versions
 */
public record FaultPlan(long seed, List<Timed> faults, List<AtVersion> versioned) {
  public static final FaultPlan NONE = new FaultPlan(0, List.of());

  /**
   * A fault with its time.
   *
   * @param at seconds since the run began
   */
  public record Timed(double at, Fault fault) {
    public Timed {
      Require.argument(at >= 0 && Double.isFinite(at), "at=%s (expected >= 0, finite)", at);
    }
  }

  /**
   * A fault that begins when the global model has had that many updates; without a server, when the
   * workers have finished that many rounds.
   *
   * @param version at least 1
   */
  public record AtVersion(long version, Fault fault) {
    public AtVersion {
      Require.argument(version >= 1, "version=%s (expected >= 1)", version);
    }
  }

  /** Sorts the faults; ties keep their order. */
  public FaultPlan {
    faults = faults.stream().sorted(Comparator.comparingDouble(Timed::at)).toList();
    versioned = versioned.stream().sorted(Comparator.comparingLong(AtVersion::version)).toList();
  }

  public FaultPlan(long seed, List<Timed> faults) {
    this(seed, faults, List.of());
  }

  public boolean isEmpty() {
    return faults.isEmpty() && versioned.isEmpty();
  }

  /** All faults, those with a time first. */
  public Stream<Fault> all() {
    return Stream.concat(
        faults.stream().map(Timed::fault), versioned.stream().map(AtVersion::fault));
  }

  /** A copy with all times shifted by {@code second}. */
  public FaultPlan from(double second) {
    return new FaultPlan(
        seed, faults.stream().map(t -> new Timed(t.at() + second, t.fault())).toList(), versioned);
  }
}
