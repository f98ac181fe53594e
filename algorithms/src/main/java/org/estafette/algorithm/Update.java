package org.estafette.algorithm;

import org.apiguardian.api.API;

/**
 * A message with a tensor. The holder of an update owns its leases and must pass it on or
 * {@linkplain #discard() discard} it.
 *
 * <p>Only {@link Conflatable} updates may be replaced by a newer one from the same sender; dropping
 * a pseudo-gradient loses training.
 */
@API(status = API.Status.STABLE)
public sealed interface Update extends Message permits Update.Conflatable, Update.Contribution {
  /** Releases the memory of an update that will not be used. */
  void discard();

  /** A whole model: a newer one replaces all older ones. */
  sealed interface Conflatable extends Update permits GlobalModel, NeighbourModel {}

  /** A term of a sum: each counts exactly once. */
  sealed interface Contribution extends Update
      permits PseudoGradient, MergedPush, NeighbourShare, DirectShare {}
}
