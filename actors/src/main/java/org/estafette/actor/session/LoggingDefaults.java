package org.estafette.actor.session;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.process.LogWatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fallback configuration of Logback: a run's log goes to its folder. A file named {@code
 * logback.xml} in this jar would compete with the application's own.
 */
public final class LoggingDefaults extends ContextAwareBase implements Configurator {
  private static final String OWN = "estafette-logback.xml";

  /** The system's null device. */
  private static final String NOWHERE = String.valueOf(ProcessBuilder.Redirect.DISCARD.file());

  private static @Nullable LogWatch watch;

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    ClassLoader loader = LoggingDefaults.class.getClassLoader();
    URL own = loader.getResource(OWN);
    if (own == null
        || System.getProperty("logback.configurationFile") != null
        || List.of("logback-test.xml", "logback.xml").stream()
            .anyMatch(name -> loader.getResource(name) != null)) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    context.putProperty("estafette.nowhere", NOWHERE);
    JoranConfigurator reader = new JoranConfigurator();
    reader.setContext(context);
    try {
      reader.doConfigure(own);
      watch(System.getProperty("estafette.log", NOWHERE));
      return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    } catch (JoranException e) {
      addError("cannot read " + own, e);
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
  }

  /**
   * Moves the log to a file, even if loggers exist already. Leaves an application's own
   * configuration alone.
   */
  static synchronized void logTo(String file) {
    FileAppender<?> appender = appender();
    if (appender != null && !file.equals(appender.getFile())) {
      appender.stop();
      appender.setFile(file);
      appender.start();
      watch(file);
    }
  }

  private static synchronized void watch(String file) {
    if (watch != null) {
      watch.close();
    }
    watch = file.equals(NOWHERE) ? null : LogWatch.of(Path.of(file));
  }

  /** Closes a file if the log goes there, and discards further lines. */
  static synchronized void close(String file) {
    FileAppender<?> appender = appender();
    if (appender != null && file.equals(appender.getFile())) {
      logTo(NOWHERE);
    }
  }

  /** Null if the application has a configuration of its own. */
  static @Nullable FileAppender<?> appender() {
    return LoggerFactory.getILoggerFactory() instanceof LoggerContext context
            && context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("ESTAFETTE")
                instanceof FileAppender<?> appender
        ? appender
        : null;
  }
}
