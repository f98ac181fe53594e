package org.estafette.format.hub;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Waits for the Hub twice as long each time, or as long as it asks, and gives up after some. */
record HubPatience(Predicate<TransferException> passing, Consumer<Notice> notices)
    implements Retries.Patience {
  private static final int ATTEMPTS = 6;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

  /** The Hub counts requests in windows of five minutes. */
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /** Retries after every failure of the network or the server. */
  static Retries retries(Consumer<Notice> notices) {
    return new Retries(new HubPatience(_ -> true, notices));
  }

  @Override
  public Duration after(IOException failure, int failures, Duration failingFor) throws IOException {
    if (!(failure instanceof TransferException transfer) || !passing.test(transfer)) {
      throw failure;
    }
    Duration pause = FIRST_PAUSE.multipliedBy(1L << (failures - 1));
    if (transfer.pause().compareTo(pause) > 0) {
      pause = transfer.pause();
    }
    if (failures == ATTEMPTS || pause.compareTo(LONGEST_PAUSE) > 0) {
      throw failure;
    }
    String when = pause.toSeconds() == 0 ? "" : " in " + pause.toSeconds() + " s";
    notices.accept(Notice.of(Label.DOWNLOAD, failure.getMessage() + "; trying again" + when));
    return pause;
  }
}
