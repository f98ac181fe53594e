package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.PushFormat;
import org.jspecify.annotations.Nullable;

/** What a server has measured of one worker's link. All times are in seconds. */
public interface Link {
  /** A hidden exchange costs fresh gradients rather than time, so it may take about a round. */
  double COST_OF_HIDDEN = 0.25;

  /** What the latest round took beyond its steps; negative if the worker began it early. */
  double overhead();

  /** The same, but a single slow exchange does not count. */
  double usualOverhead();

  /** The time of an exchange during which the worker trains on. */
  double overlapped();

  /** Whether speed and link are measured, and no whole model holds the round up. */
  boolean predictable();

  /** Chooses the bits and the overlap anew; see {@link LinkChoice#replan}. */
  void replan(RoundPlan run, double longestStall);

  /** Null until the link is measured and planned, and for a worker of an earlier release. */
  @Nullable LinkPlan plan();

  /** How the worker is to encode its next push; null unless it is known to compress. */
  @Nullable PushFormat format();
}
