package org.estafette.actor.log;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import org.estafette.training.config.setting.Secrets;

/** Keeps secrets out of the log, also out of stack traces and the lines of libraries. */
public final class RedactingLayout extends PatternLayout {
  @Override
  public String doLayout(ILoggingEvent event) {
    return Secrets.hidden(super.doLayout(event));
  }
}
