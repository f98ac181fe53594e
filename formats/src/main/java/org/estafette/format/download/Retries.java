package org.estafette.format.download;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.apache.commons.io.function.IOSupplier;

/** Waits between attempts, and gives up when its {@link Patience} ends. Thread-safe. */
public final class Retries {
  /** Decides whether and when to try again, and tells the user. */
  @FunctionalInterface
  public interface Patience {
    /**
     * The pause before the next attempt.
     *
     * @param failures since the last success, this one included
     * @param failingFor the time since the first of them
     * @throws IOException the failure, if there is to be no other attempt
     */
    Duration after(IOException failure, int failures, Duration failingFor) throws IOException;
  }

  private final Patience patience;
  private int failures;
  private long failingSince;

  public Retries(Patience patience) {
    this.patience = patience;
  }

  /** Gives up at the first failure. */
  public static Retries none() {
    return new Retries((failure, _, _) -> {
      throw failure;
    });
  }

  /** Sends a request until it is answered. */
  public <T> T get(IOSupplier<T> request) throws IOException {
    while (true) {
      try {
        T answer = request.get();
        succeeded();
        return answer;
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  synchronized void succeeded() {
    failures = 0;
  }

  /** Returns when it is time for the next attempt, or throws the failure if there is to be none. */
  void failed(IOException failure) throws IOException {
    checkInterrupt();
    sleep(pauseAfter(failure));
  }

  private synchronized Duration pauseAfter(IOException failure) throws IOException {
    long now = System.nanoTime();
    if (failures++ == 0) {
      failingSince = now;
    }
    return patience.after(failure, failures, Duration.ofNanos(now - failingSince));
  }

  public static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw interrupted();
    }
  }

  /** Sleeps, unless the thread is interrupted. */
  public static void sleep(Duration pause) throws InterruptedIOException {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** The failure of an interrupted thread, which stays interrupted. */
  public static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted");
  }
}
