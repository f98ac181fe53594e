package org.estafette.training.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.estafette.training.record.LogLimit;
import org.slf4j.LoggerFactory;

/** Applies the {@link LogLimit} to a log, or to a folder of logs, until it is closed. */
public final class LogWatch implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Path logs;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean warned;

  private LogWatch(Path logs) {
    this.logs = logs;
  }

  /** Begins to watch, on a thread that does not keep the process alive. */
  public static LogWatch of(Path logs) {
    LogWatch watch = new LogWatch(logs);
    Thread.ofVirtual().name("log-watch").start(watch::run);
    return watch;
  }

  private void run() {
    try {
      while (!closed.await(INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
        check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void check() {
    try {
      LogLimit.apply(logs);
    } catch (IOException | UncheckedIOException e) {
      if (!warned) {
        warned = true;
        LoggerFactory.getLogger(LogWatch.class).warn("cannot shorten {}: {}", logs, e.toString());
      }
    }
  }

  /** Applies the limit a last time. */
  @Override
  public void close() {
    closed.countDown();
    check();
  }
}
