package org.estafette.format.hub;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Consumer;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/**
 * Decides how long the ranges of one data set wait for the Hub, and reports an outage once for all
 * of them. A run of weeks meets many single failures, which are nothing to speak of. Thread-safe.
 */
final class RangePatience {
  /** A wait is reported from this length on, and again whenever it is four times as long. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  /**
   * The patience if another machine can stand in; waiting so long is still better than fetching a
   * block again.
   */
  private static final Duration WITH_STAND_IN = Duration.ofMinutes(2);

  /** One wrong answer must not end a run. */
  private static final int REFUSALS = 4;

  /** For how long refusals must last once ranges have been served. Only tests change it. */
  static volatile Duration doubt = Duration.ofSeconds(90);

  private final boolean hasStandIn;
  private final Consumer<Notice> notices;
  private volatile boolean served;
  private Duration due = QUIET;

  RangePatience(boolean hasStandIn, Consumer<Notice> notices) {
    this.hasStandIn = hasStandIn;
    this.notices = notices;
  }

  /** The retries for the request of one range. */
  Retries retries() {
    int[] refusals = {0};
    Duration[] firstRefusal = {Duration.ZERO};
    return new Retries((failure, failures, failingFor) -> {
      TransferException transfer = failure instanceof TransferException t ? t : null;
      boolean ofStorage = transfer != null && transfer.reached(Reach.STORAGE);
      refusals[0] = transfer == null || ofStorage ? refusals[0] + 1 : 0;
      firstRefusal[0] = refusals[0] > 1 ? firstRefusal[0] : failingFor;
      if (refusals[0] >= (ofStorage ? HubPatience.STORAGE_REFUSALS : REFUSALS)
          && (!served || failingFor.minus(firstRefusal[0]).compareTo(doubt) >= 0)) {
        throw ofStorage
            ? lasting(failure, "; check whether a proxy or firewall blocks it")
            : failure;
      }
      Duration pause = HubPatience.pause(failure, failures);
      Duration wait = failingFor.plus(pause);
      if (transfer != null) {
        check(transfer, wait);
      }
      tell(failure, failingFor, wait);
      return pause;
    });
  }

  private static IOException lasting(IOException failure, String advice) {
    return new ModelFileException(failure.getMessage() + advice);
  }

  private void check(TransferException failure, Duration wait) throws IOException {
    // What has worked before may be barred for a while, as by the login of another network.
    if (!served && !failure.reached(Reach.NOWHERE)) {
      throw lasting(failure, "");
    }
    boolean worthIt =
        served
            ? wait.compareTo(WITH_STAND_IN) <= 0
            : wait.compareTo(HubPatience.BRIEF) <= 0 && failure.reached(Reach.SERVER);
    if ((hasStandIn && !worthIt) || (!served && failure.isOfUnknownHost())) {
      throw failure;
    }
  }

  private synchronized void tell(IOException failure, Duration failingFor, Duration wait) {
    if (wait.compareTo(due) >= 0) {
      String since = failingFor.toSeconds() == 0 ? "" : ", " + failingFor.toSeconds() + " s so far";
      notices.accept(
          Notice.of(
              Label.WAITING,
              "for the Hub, because " + failure.getMessage() + " (" + now() + since + ")"));
      due = wait.multipliedBy(4).plusSeconds(10);
    }
  }

  /**
   * A range has arrived.
   *
   * @param late whether it has had to wait
   */
  synchronized void arrived(boolean late) {
    served = true;
    if (late && !due.equals(QUIET)) {
      due = QUIET;
      notices.accept(Notice.note("the Hub answers again (" + now() + ")"));
    }
  }

  /** A run shows no notice twice, and each outage is to be seen. */
  private static String now() {
    return LocalTime.now(ZoneId.systemDefault())
        .format(DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT));
  }
}
