package org.estafette.actor.manage;

import java.util.OptionalInt;
import org.estafette.channel.ChannelStats;
import org.jspecify.annotations.Nullable;

/** A node's own metrics. Called from any thread, at each scrape. */
public interface NodeGauges {
  /** Off-heap vectors in use by updates; empty before the channel is open. */
  OptionalInt leasedVectors();

  /** Updates waiting in mailboxes; empty if no actor of this node has such a mailbox. */
  OptionalInt mailboxDepth();

  /** Statistics of the tensor channel; null before it is open. */
  @Nullable ChannelStats channel();
}
