package org.estafette.actor.cluster;

import java.util.concurrent.CompletableFuture;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.RunResult;

/** A node that takes part in a run, as a member of its cluster or as a guest. */
public interface JoinedNode extends AutoCloseable {
  /** Completed when this node's part in the run is over. It fails if the node cannot take part. */
  CompletableFuture<RunResult> result();

  /** Asks the node to end; {@link #result} follows. */
  void stop(RunEnd end);

  /** Fails the node at once, because its coordinator is known to be gone. */
  void lose(JoinException why);

  @Override
  void close();
}
