package org.estafette.actor.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.estafette.format.chat.VisibleText;

/** Waits between attempts to reach the coordinator, and gives up if nothing moves. Thread-safe. */
final class Retries {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  private final Duration patience;
  private final Class<? extends IOException> refusal;
  private final Consumer<String> notices;
  private final Pace pace = new Pace(System::nanoTime);
  private final Backoff backoff = new Backoff(FIRST_PAUSE);
  private boolean failing;
  private boolean told;
  private long failingSince;

  /**
   * @param patience for how long every attempt may fail
   * @param refusal a failure that is never tried again
   */
  Retries(Duration patience, Class<? extends IOException> refusal, Consumer<String> notices) {
    this.refusal = refusal;
    this.patience = patience;
    this.notices = notices;
  }

  /** A request to the coordinator. */
  @FunctionalInterface
  interface Request<T> {
    T send() throws IOException;
  }

  <T> T get(Request<T> request) throws IOException {
    while (true) {
      try {
        T answer = request.send();
        succeeded();
        return answer;
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  synchronized void succeeded() {
    failing = false;
    backoff.reset();
  }

  /** Returns when it is time for the next attempt, or throws the failure if there is to be none. */
  void failed(IOException failure) throws IOException {
    checkInterrupt();
    if (failure instanceof FileNotFoundException || refusal.isInstance(failure)) {
      throw failure;
    }
    Duration failed = failingFor();
    if (failed.compareTo(patience) >= 0) {
      throw failure;
    }
    if (isWorthTelling()) {
      notices.accept("  fetching  was interrupted, and will go on: " + reason(failure));
    }
    sleep(backoff.next(Duration.ZERO)); // Short pauses, because the patience is short.
  }

  private synchronized Duration failingFor() {
    long now = System.nanoTime();
    if (!failing) {
      failing = true;
      failingSince = now;
    }
    return Duration.ofNanos(now - failingSince);
  }

  private synchronized boolean isWorthTelling() {
    boolean tell = pace.isDue() || !told;
    told = true;
    return tell;
  }

  /** The message of a failure, which may come from another machine. */
  static String reason(IOException failure) {
    String message = failure.getMessage();
    return VisibleText.of(message == null ? failure.getClass().getSimpleName() : message);
  }

  static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }

  static void sleep(Duration pause) throws InterruptedIOException {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
