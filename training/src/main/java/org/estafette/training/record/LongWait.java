package org.estafette.training.record;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user of a wait once it has lasted ten seconds, and then ever more rarely. Its owner
 * says every few seconds what it is waiting for. Not thread-safe.
 */
public final class LongWait {
  private static final long FIRST = Duration.ofSeconds(10).toNanos();
  private static final int GROWTH = 6;

  private final LongSupplier nanos;
  private final Consumer<Notice> screen;

  /** What stays the same for as long as the wait lasts; null if there is none. */
  private @Nullable Object subject;

  private long began;
  private long due;

  /** The text of a wait that has been reported; empty until then. */
  private String reported = "";

  /** About the longest that recent work has taken. */
  private long usual;

  /** A wait that its thread cannot report itself. */
  public interface Blocked extends AutoCloseable {
    @Override
    void close();
  }

  /** Begins without a wait. */
  public LongWait(LongSupplier nanos, Consumer<Notice> screen) {
    this.nanos = nanos;
    this.screen = screen;
  }

  /** Reports a wait from another thread, until the result is closed. */
  public static Blocked during(String what, Consumer<Notice> screen) {
    LongWait wait = new LongWait(System::nanoTime, screen);
    CountDownLatch over = new CountDownLatch(1);
    Thread.startVirtualThread(() -> {
      try {
        do {
          wait.waiting(what);
        } while (!over.await(1, TimeUnit.SECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    return over::countDown;
  }

  /**
   * The wait goes on, or another begins if the text is new.
   *
   * @param what continues a sentence after "waiting for"; empty if there is no wait
   */
  public void waiting(String what) {
    waiting(what, what);
  }

  /** The same for a wait whose text may change. Another begins if the subject is new. */
  public void waiting(Object newSubject, String what) {
    long now = nanos.getAsLong();
    if (what.isEmpty()) {
      subject = null;
      reported = "";
    } else if (!newSubject.equals(subject)) {
      subject = newSubject;
      reported = "";
      began = now;
      due = Math.max(FIRST, 2 * usual);
    } else if (now - began >= due || !reported.isEmpty()) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(now - began);
      reported =
          Texts.format(
              "for %s (%s so far)",
              what, seconds < 60 ? seconds + " s" : NumberFormats.duration(seconds));
      if (now - began >= due) {
        due = GROWTH * (now - began);
        screen.accept(Notice.of(Label.WAITING, reported));
      }
    }
  }

  /** The wait as it would be reported now, if the user has been told of it. */
  public Optional<String> current() {
    return reported.isEmpty() ? Optional.empty() : Optional.of("waiting " + reported);
  }

  /**
   * The same for work that recurs, such as steps. A large model needs minutes for each, so after
   * the first it reports only one that takes twice as long as usual.
   *
   * @param progress changes whenever a piece of the work is done
   */
  public void working(Object progress, String what) {
    if (subject != null && (what.isEmpty() || !progress.equals(subject))) {
      usual = Math.max(nanos.getAsLong() - began, usual / 2);
    }
    waiting(progress, what);
  }
}
