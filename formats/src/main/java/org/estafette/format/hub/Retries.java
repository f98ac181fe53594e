package org.estafette.format.hub;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;

/** Waits between attempts, twice as long each time, and gives up after some. */
final class Retries {
  private static final int ATTEMPTS = 6;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

  /** The Hub counts requests in windows of five minutes. */
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private final Consumer<String> notices;
  private int failures;

  Retries(Consumer<String> notices) {
    this.notices = notices;
  }

  /** Returns when it is time for the next attempt, or throws the failure if there is none. */
  void after(TransferException failure) throws IOException {
    Duration pause = FIRST_PAUSE.multipliedBy(1L << failures);
    if (failure.pause().compareTo(pause) > 0) {
      pause = failure.pause();
    }
    if (++failures == ATTEMPTS || pause.compareTo(LONGEST_PAUSE) > 0) {
      throw failure;
    }
    String when = pause.toSeconds() == 0 ? "" : " in " + pause.toSeconds() + " s";
    notices.accept("download  " + failure.getMessage() + "; trying again" + when);
    sleep(pause);
  }

  /** An attempt got further than the ones before it, so these no longer count. */
  void reset() {
    failures = 0;
  }

  static void sleep(Duration pause) throws InterruptedIOException {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("the download was interrupted");
  }
}
