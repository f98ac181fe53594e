package org.estafette.training.transport;

import java.util.function.Consumer;
import org.estafette.algorithm.Update;

/**
 * Forwards updates to an actor until the actor stops, and releases later ones: Akka would drop the
 * messages without releasing their vectors.
 */
public final class UpdateSink implements Consumer<Update> {
  private final Consumer<Update> tell;
  private boolean closed;

  public UpdateSink(Consumer<Update> tell) {
    this.tell = tell;
  }

  @Override
  public synchronized void accept(Update update) {
    if (closed) {
      update.discard();
    } else {
      tell.accept(update);
    }
  }

  /** Stops forwarding. Earlier updates are already in the actor's mailbox. */
  public synchronized void close() {
    closed = true;
  }
}
