package org.estafette.actor.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.net.BindException;

/**
 * Keeps Akka's "Bind failed" off the screen. It comes when two runs have found the same port free,
 * and the loser then takes another, waits or fails, and says so itself. Named in
 * estafette-logback.xml.
 */
public final class BindFailureFilter extends Filter<ILoggingEvent> {
  @Override
  public FilterReply decide(ILoggingEvent event) {
    return event.getLoggerName().startsWith("akka.io.")
            && event.getThrowableProxy() != null
            && event.getThrowableProxy().getClassName().equals(BindException.class.getName())
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
