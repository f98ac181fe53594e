package org.estafette.channel;

import io.aeron.driver.MediaDriver;
import org.agrona.MutableDirectBuffer;

/** Hooks for this package's tests, to lose packets and corrupt fragments. */
interface ChannelHooks {
  ChannelHooks NONE = new ChannelHooks() {};

  /** Called before the embedded driver starts. */
  default void driver(MediaDriver.Context context) {}

  /** Called before a fragment is committed to the stream. */
  default void outgoing(MutableDirectBuffer buffer, int offset, int length) {}

  /** Called before a fragment is committed whose payload is in the ring, at {@code address}. */
  default void outgoingInRing(long address, int length) {}
}
