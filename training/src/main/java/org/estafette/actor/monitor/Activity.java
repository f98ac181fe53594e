package org.estafette.actor.monitor;

import java.util.function.Consumer;

/** What a run does besides training, in a word such as "validating", or "". Thread-safe. */
public final class Activity {
  private String word = "";
  private Consumer<String> viewer = ignored -> {};

  Activity() {}

  /** Another activity begins. */
  public synchronized void set(String next) {
    word = next;
    viewer.accept(next);
  }

  /** Reports the current activity and all later ones to the one viewer. */
  public synchronized void showOn(Consumer<String> display) {
    viewer = display;
    display.accept(word);
  }
}
