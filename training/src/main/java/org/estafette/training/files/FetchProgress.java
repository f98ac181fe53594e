package org.estafette.training.files;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.cache.Sizes;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Tells in a few lines how the fetching of a part goes. Thread-safe. */
final class FetchProgress {
  /** Less than this is usually there before anybody wonders. */
  private static final long ANNOUNCED_BYTES = 10_000_000;

  private final String what;
  private final long total;
  private final long before;
  private final Consumer<Notice> notices;
  private final Pace pace;
  private final AtomicLong received = new AtomicLong();

  /** {@code before} of the {@code total} bytes are there already. */
  FetchProgress(Part part, long total, long before, Consumer<Notice> notices, LongSupplier clock) {
    this("the " + part.label, total, before, notices, clock);
  }

  FetchProgress(
      String what, long total, long before, Consumer<Notice> notices, LongSupplier clock) {
    this.what = what;
    this.total = total;
    this.before = before;
    this.notices = notices;
    this.pace = new Pace(clock);
  }

  void begin() {
    if (total >= ANNOUNCED_BYTES) {
      notices.accept(
          Notice.of(
              Label.FETCHING,
              what
                  + " from the coordinator: "
                  + (before == 0 ? "" : "the last " + Sizes.bytes(total - before) + " of ")
                  + Sizes.bytes(total)));
    }
  }

  void add(long bytes) {
    long sum = received.addAndGet(bytes);
    if (sum > 0 && before + sum < total && pace.isDue()) {
      double rate = sum / pace.seconds();
      notices.accept(
          Notice.of(
              Label.FETCHING,
              what
                  + ": "
                  + 100 * (before + sum) / total
                  + " % of "
                  + Sizes.bytes(total)
                  + " at "
                  + Sizes.bytes((long) rate)
                  + "/s, "
                  + Sizes.seconds((total - before - sum) / rate)
                  + " left"));
    }
  }

  void end() {
    double seconds = pace.seconds();
    notices.accept(
        Notice.of(
            Label.FETCHED,
            what
                + ": "
                + Sizes.bytes(received.get())
                + " in "
                + Sizes.seconds(seconds)
                + (seconds < 1
                    ? ""
                    : ", " + Sizes.bytes((long) (received.get() / seconds)) + "/s")));
  }
}
