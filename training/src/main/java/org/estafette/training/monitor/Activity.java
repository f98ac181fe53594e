package org.estafette.training.monitor;

import java.util.function.Consumer;
import org.estafette.notice.Notice;
import org.slf4j.LoggerFactory;

/** What a run does besides training, in a word such as "validating", or "". Thread-safe. */
public final class Activity {
  private String word = "";
  private Consumer<String> viewer = ignored -> {};

  private volatile Consumer<Notice> waits = ignored -> {};

  Activity() {}

  public synchronized void set(String next) {
    word = next;
    viewer.accept(next);
  }

  /** Reports the current activity and all later ones to the one viewer. */
  public synchronized void showOn(Consumer<String> display) {
    viewer = display;
    display.accept(word);
  }

  /** Shows and logs a line that says what the run is waiting for. */
  public void reportWait(Notice wait) {
    LoggerFactory.getLogger(Activity.class).info("{}", wait.line());
    waits.accept(wait);
  }

  /** Sets where these lines are shown. */
  public void showWaitsOn(Consumer<Notice> screen) {
    waits = screen;
  }
}
