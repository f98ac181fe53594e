package org.estafette.actor.manage;

import java.util.function.Consumer;
import org.estafette.training.monitor.LiveEvent;
import org.estafette.training.monitor.RunView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscribes to a run's events and logs exceptions of the listener, after which the run sends it
 * nothing more.
 */
final class EventSubscription {
  private static final Logger LOG = LoggerFactory.getLogger(EventSubscription.class);

  private EventSubscription() {}

  static AutoCloseable follow(
      RunView view, long lastSeen, String who, Consumer<LiveEvent> listener) {
    return view.follow(
        lastSeen,
        event -> {
          try {
            listener.accept(event);
          } catch (RuntimeException e) {
            LOG.error("{} failed at event {} and was unsubscribed", who, event.id(), e);
            throw e;
          }
        });
  }
}
