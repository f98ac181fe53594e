package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.grace}. */
public record GraceSection(GraceWindow window) {
  private static final GraceWindow AUTO = GraceWindow.ofRound(0.25);
  private static final GraceWindow SLACK = GraceWindow.ofSlack(0.5);

  private static final Option<GraceWindow> WINDOW =
      Option.duration(
              "grace.window",
              "0s",
              Range.atLeast(0),
              "Pushes that arrive within this time of the first are answered together. \"auto\": as"
                  + " long as others are expected, at most a quarter of a round; with outer.weight"
                  + " = by-agreement, workers get work that ends together. \"slack\": half of the"
                  + " time that overlap has to spare, at most a step.")
          .map(time -> new GraceWindow(time.toNanos() / 1e9, false))
          .or("slack", SLACK)
          .or("auto", AUTO);
  private static final Option<Boolean> PREDICTIVE =
      Option.flag("grace.predictive", true, "End it early if no other worker is expected in time.");
  private static final Option<Integer> QUORUM =
      Option.integer(
          "grace.quorum",
          0,
          Range.atLeast(0),
          "Pushes needed to open the window (docs/appendix/methods.md), at most workers.count; 0:"
              + " the first.");
  private static final Option<Integer> TOGETHER =
      Option.integer(
          "grace.together",
          0,
          Range.atLeast(0),
          "Every N-th such group waits for all workers; 0: none.");

  public static final Keys KEYS = new Keys().add(WINDOW, PREDICTIVE, QUORUM, TOGETHER);

  public static GraceSection read(SectionReader v, int workers, ExchangeSection.Overlap overlap) {
    GraceWindow window = v.get(WINDOW);
    if (window.equals(SLACK) && overlap == ExchangeSection.Overlap.OFF) {
      throw v.invalid(
          WINDOW,
          "a duration or auto, or exchange.overlap = true: workers that wait for every answer have"
              + " no slack");
    }
    boolean predictive = v.get(PREDICTIVE);
    if (!window.equals(AUTO) && !window.equals(SLACK)) {
      window = new GraceWindow(window.seconds(), predictive);
    }
    int quorum = v.get(QUORUM.atMost(workers));
    int together = v.get(TOGETHER);
    if (together > 0 && quorum == 0) {
      throw v.invalid(TOGETHER, "0, or grace.quorum >= 1");
    }
    return new GraceSection(window.after(quorum, together));
  }
}
