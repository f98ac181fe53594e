package org.estafette.algorithm;

import org.apiguardian.api.API;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;

/**
 * A message with a tensor. The holder of an update owns its leases and must pass it on or
 * {@linkplain #discard() discard} it.
 *
 * <p>Only {@link Conflatable} updates may be replaced by a newer one from the same sender; dropping
 * a pseudo-gradient loses training.
 */
@API(status = API.Status.STABLE)
public sealed interface Update extends Message permits Update.Conflatable, Update.Contribution {
  /** Takes the place of the tensor in an update whose values travel in the direct exchange. */
  Lease NO_TENSOR = Lease.unpooled(Float32Vector.allocate(1));

  /** Releases the memory of an update that will not be used. */
  void discard();

  /** A whole model: a newer one replaces all older ones. */
  sealed interface Conflatable extends Update permits GlobalModel, NeighbourModel {}

  /** A term of a sum: each counts exactly once. */
  sealed interface Contribution extends Update
      permits PseudoGradient, MergedPush, NeighbourShare, DirectShare {}
}
