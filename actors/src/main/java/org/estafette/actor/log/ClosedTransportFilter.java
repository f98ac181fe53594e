package org.estafette.actor.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Suppresses a spurious error: when the nodes of a run end together, one may close a connection
 * just before another ends. That node's transport then tries to open it again, finds that it is
 * shutting down, and Akka logs this as an error. Named in estafette-logback.xml.
 */
public final class ClosedTransportFilter extends Filter<ILoggingEvent> {
  static final String SHUTTING_DOWN = "akka.remote.artery.ArteryTransport$ShuttingDown$";

  @Override
  public FilterReply decide(ILoggingEvent event) {
    return event.getThrowableProxy() != null
            && event.getThrowableProxy().getClassName().equals(SHUTTING_DOWN)
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
