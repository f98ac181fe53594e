package org.estafette.training.transport;

import org.estafette.channel.ChannelStats;
import org.estafette.channel.Endpoint;
import org.estafette.training.fault.FrameCarrier;

/** How the frames of a {@link TensorPort} leave and enter its node. */
sealed interface Carrier extends FrameCarrier permits MemberCarrier, GuestCarrier {
  /** The address at which others reach the node. */
  Endpoint endpoint();

  /** Does ahead of the first frame to a peer what would delay it. */
  default void connect(Endpoint peer) {}

  /** Drops the frames for a peer that is gone. */
  void forget(Endpoint peer);

  ChannelStats stats();

  /** Vectors that hold frames of guests, or for them. */
  default int leased() {
    return 0;
  }

  /** The most of those that were leased at once. */
  default int mostLeased() {
    return 0;
  }
}
