package org.estafette.format.hub;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Waits for the Hub twice as long each time, or as long as it asks, and gives up after a time. */
final class HubPatience implements Retries.Patience {
  /**
   * The patience for a request without an alternative. The Hub counts requests in windows of five
   * minutes.
   */
  static final Duration LONG = Duration.ofMinutes(10);

  /** The patience if the cache or another machine can stand in for the Hub. */
  static final Duration BRIEF = Duration.ofSeconds(3);

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1).dividedBy(16);

  /** As in huggingface_hub. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(8);

  /** A signed address may expire on its way, but not so often in a row. */
  static final int STORAGE_REFUSALS = 9;

  private final Duration limit;
  private final Reach least;
  private final Consumer<Notice> notices;
  private int refusals;

  /**
   * @param least a request that has not got so far is not repeated
   */
  HubPatience(Duration limit, Reach least, Consumer<Notice> notices) {
    this.limit = limit;
    this.least = least;
    this.notices = notices;
  }

  /** The pause after so many failures in a row, of which this is the last. */
  static Duration pause(IOException failure, int failures) {
    Duration doubled = FIRST_PAUSE.multipliedBy(1L << Math.min(failures - 1, Byte.SIZE));
    Duration own = Collections.min(List.of(doubled, LONGEST_PAUSE));
    return failure instanceof TransferException transfer
        ? Collections.max(List.of(own, transfer.pause()))
        : own;
  }

  @Override
  public Duration after(IOException failure, int failures, Duration failingFor) throws IOException {
    Duration pause = pause(failure, failures);
    if (!(failure instanceof TransferException transfer)
        || !transfer.reached(least)
        || failingFor.plus(pause).compareTo(limit) > 0) {
      throw failure;
    }
    refusals = transfer.reached(Reach.STORAGE) ? (failures == 1 ? 0 : refusals) + 1 : 0;
    if (refusals == STORAGE_REFUSALS) {
      throw failure;
    }
    if (Integer.bitCount(failures) == 1 || !transfer.pause().isZero()) {
      String when = pause.toSeconds() == 0 ? "" : " in " + pause.toSeconds() + " s";
      String end =
          pause.compareTo(LONGEST_PAUSE) < 0
              ? ""
              : ", and for up to " + (limit.minus(failingFor).toMinutes() + 1) + " min";
      notices.accept(
          Notice.of(Label.DOWNLOAD, failure.getMessage() + "; trying again" + when + end));
    }
    return pause;
  }
}
