package org.estafette.actor.worker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The vectors that a participant has loaded for its next round, kept until the training thread
 * takes them.
 */
final class NextVectors implements AutoCloseable {
  private final Supplier<Lease> leases;
  private final List<Lease> moments = new ArrayList<>();
  private @Nullable Lease parameters;

  NextVectors(Supplier<Lease> leases) {
    this.leases = leases;
  }

  void load(FlatVector vector) {
    dropParameters();
    parameters = leases.get();
    parameters.vector().copyFrom(vector);
  }

  void loadShared(Lease lease) {
    dropParameters();
    parameters = lease.retain();
  }

  void loadMoments(List<FlatVector> vectors) {
    dropMoments();
    for (FlatVector vector : vectors) {
      Lease lease = leases.get();
      lease.vector().copyFrom(vector);
      moments.add(lease);
    }
  }

  /**
   * Takes the parameters; the caller owns the lease.
   *
   * @param what the effect that needs them, for the error message
   */
  Lease takeParameters(String what) {
    Lease lease = Objects.requireNonNull(parameters, what + " before load");
    parameters = null;
    return lease;
  }

  /** Takes the moments, if any were loaded; the caller owns the leases. */
  List<Lease> takeMoments() {
    List<Lease> taken = List.copyOf(moments);
    moments.clear();
    return taken;
  }

  private void dropMoments() {
    moments.forEach(Lease::close);
    moments.clear();
  }

  private void dropParameters() {
    if (parameters != null) {
      parameters.close();
      parameters = null;
    }
  }

  @Override
  public void close() {
    dropParameters();
    dropMoments();
  }
}
