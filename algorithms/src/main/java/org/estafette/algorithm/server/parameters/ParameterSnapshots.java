package org.estafette.algorithm.server.parameters;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The parameters on their way to workers: x itself if it is shared, otherwise one copy for all
 * workers that pull the same version. Delay compensation keeps each worker's copy until its push.
 */
public final class ParameterSnapshots {
  private static final String PREFIX = "pulled-";

  private record Kept(long version, Lease lease) {}

  private final GlobalParameters parameters;
  private final UnaryOperator<FlatVector> question;
  private final boolean keep;
  private final Map<PeerId, Kept> pulled = new HashMap<>();
  private @Nullable Kept newest;

  /**
   * @param question maps the parameters to what workers are sent, which a phased rule changes
   * @param keep whether each worker's copy is kept until its push
   */
  public ParameterSnapshots(
      GlobalParameters parameters, UnaryOperator<FlatVector> question, boolean keep) {
    this.parameters = parameters;
    this.question = question;
    this.keep = keep;
  }

  public Lease at(long version, PeerId worker, Effects effects) {
    FlatVector source = question.apply(parameters.vector());
    Lease lease = parameters.lend(source);
    if (lease == null) {
      lease = copy(source, version, effects).retain();
    }
    if (keep) {
      forget(worker);
      pulled.put(worker, new Kept(version, lease.retain()));
    }
    return lease;
  }

  private Lease copy(FlatVector source, long version, Effects effects) {
    Kept current = newest;
    if (current == null || current.version() != version) {
      dropNewest(); // The next lease may fail, and this one must not be closed twice.
      Lease lease = effects.lease();
      lease.vector().copyFrom(source);
      current = new Kept(version, lease);
      newest = current;
    }
    return current.lease();
  }

  /** A lease on one of the vectors that are {@link #kept}; null for any other. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Lease lend(FlatVector vector) {
    for (Kept kept : pulled.values()) {
      if (kept.lease().vector() == vector) {
        return kept.lease().retain();
      }
    }
    return null;
  }

  /** Adds λ·Δ⊙Δ⊙(x_now − x_pulled) to the push. */
  public void compensate(PseudoGradient push, double lambda, FlatVector now) {
    Kept start = pulled.get(push.header().sender());
    if (start != null && start.version() == push.header().version()) {
      push.delta().vector().delayCompensate(lambda, now, start.lease().vector());
    }
  }

  /** The copies kept for later pushes, named {@code pulled-SLOT@VERSION}; not copied again. */
  public SequencedMap<String, FlatVector> kept() {
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    new TreeMap<>(pulled)
        .forEach((worker, kept) ->
            vectors.put(PREFIX + worker.slot() + "@" + kept.version(), kept.lease().vector()));
    return vectors;
  }

  /** Restores what {@link #kept} returned; ignores vectors with other names. */
  public void restore(Map<String, FlatVector> vectors) {
    clear();
    vectors.forEach((name, vector) -> {
      if (keep && isKept(name)) {
        int at = name.indexOf('@');
        FlatVector copy = vector.precision().zeros(vector.length());
        copy.copyFrom(vector);
        pulled.put(
            PeerId.worker(Integer.parseInt(name.substring(PREFIX.length(), at))),
            new Kept(Long.parseLong(name.substring(at + 1)), Lease.unpooled(copy)));
      }
    });
  }

  public static boolean isKept(String name) {
    return name.startsWith(PREFIX);
  }

  public void forget(PeerId worker) {
    Kept old = pulled.remove(worker);
    if (old != null) {
      old.lease().close();
    }
  }

  public void clear() {
    pulled.values().forEach(k -> k.lease().close());
    pulled.clear();
    dropNewest();
  }

  /** Forces a fresh copy even if the version has not changed. */
  public void dropNewest() {
    if (newest != null) {
      newest.lease().close();
      newest = null;
    }
  }
}
