package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Tries to reach the coordinator again and again, and gives up if nothing moves for some time. */
final class CoordinatorPatience implements Retries.Patience {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  private final Duration patience;
  private final Class<? extends IOException> refusal;
  private final Consumer<Notice> notices;
  private final Pace pace = new Pace(System::nanoTime);
  private final Backoff backoff = new Backoff(FIRST_PAUSE);
  private boolean told;

  private CoordinatorPatience(
      Duration patience, Class<? extends IOException> refusal, Consumer<Notice> notices) {
    this.patience = patience;
    this.refusal = refusal;
    this.notices = notices;
  }

  /** Retries until all attempts have failed for {@code patience}, but never after a refusal. */
  static Retries retries(
      Duration patience, Class<? extends IOException> refusal, Consumer<Notice> notices) {
    return new Retries(new CoordinatorPatience(patience, refusal, notices));
  }

  @Override
  public Duration after(IOException failure, int failures, Duration failingFor) throws IOException {
    if (failure instanceof FileNotFoundException
        || refusal.isInstance(failure)
        || failingFor.compareTo(patience) >= 0) {
      throw failure;
    }
    if (pace.isDue() || !told) {
      notices.accept(
          Notice.of(
              Label.FETCHING,
              "was interrupted, and will go on: " + VisibleText.messageOf(failure)));
    }
    told = true;
    if (failures == 1) {
      backoff.reset();
    }
    return backoff.next(Duration.ZERO); // Short pauses, because the patience is short.
  }
}
