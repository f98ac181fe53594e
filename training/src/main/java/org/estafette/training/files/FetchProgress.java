package org.estafette.training.files;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.cache.Sizes;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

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
      String rest = before == 0 ? "" : "the last " + Sizes.bytes(total - before) + " of ";
      notices.accept(
          Notice.of(Label.FETCHING, what + " from the coordinator: " + rest + Sizes.bytes(total)));
    }
  }

  void add(long bytes) {
    long sum = received.addAndGet(bytes);
    if (sum > 0 && before + sum < total && pace.isDue()) {
      double rate = sum / pace.seconds();
      String done = 100 * (before + sum) / total + " % of " + Sizes.bytes(total);
      String left = Sizes.seconds((total - before - sum) / rate);
      String text =
          Texts.format("%s: %s at %s/s, %s left", what, done, Sizes.bytes((long) rate), left);
      notices.accept(Notice.of(Label.FETCHING, text));
    }
  }

  void end() {
    double seconds = pace.seconds();
    String rate = seconds < 1 ? "" : ", " + Sizes.bytes((long) (received.get() / seconds)) + "/s";
    String text =
        what + ": " + Sizes.bytes(received.get()) + " in " + Sizes.seconds(seconds) + rate;
    notices.accept(Notice.of(Label.FETCHED, text));
  }
}
