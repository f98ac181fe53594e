package org.estafette.simulation;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.TrainedRound;

/** Receives the participants' decisions. */
@FunctionalInterface
public interface SimulationListener {
  /** {@code who} decided this at virtual second {@code at}. */
  void decided(double at, PeerId who, Decision decision);

  /** That worker has taken the steps of a round. */
  default void trained(double at, PeerId who, TrainedRound round) {}

  default void died(double at, PeerId who) {}
}
