package org.estafette.training.transport;

import java.util.function.Function;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.jspecify.annotations.Nullable;

/** Where a gateway connects its guests to the node's {@link TensorPort}. Thread-safe. */
public interface GuestRoutes {
  /** Gives a guest the address at which all nodes of the run reach it. */
  Endpoint add(Tunnel tunnel);

  /** Forwards the frames that other members send for this slot to that guest. */
  void route(int slot, Endpoint guest);

  /** Undoes {@link #route}, unless the slot has gone to another guest. */
  void unroute(int slot, Endpoint guest);

  /** Makes frames for this address fail. */
  void remove(Endpoint guest);

  /**
   * Takes the frames that come from one guest.
   *
   * @param destinations gives the address to forward a frame to; null if it is for this node
   */
  ChannelListener listener(Function<FrameHeader, @Nullable Endpoint> destinations);
}
