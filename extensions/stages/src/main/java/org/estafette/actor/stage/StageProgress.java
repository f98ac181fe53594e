package org.estafette.actor.stage;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.record.NumberFormats;

/** Tells the user of a stage host's machine what it does. Thread-safe. */
final class StageProgress {
  private static final String IDLE = "waiting for the coordinator to give it layers";

  private final Consumer<Notice> notices;
  private final Consumer<String> line;
  private final LongSupplier nanos;
  private boolean joined;
  private String layers = "";
  private long loadingSince;
  private long tokens;
  private long counted;
  private boolean training;

  /**
   * @param notices receives lines that stay
   * @param line shows the present state; empty for none
   */
  StageProgress(Consumer<Notice> notices, Consumer<String> line, LongSupplier nanos) {
    this.notices = notices;
    this.line = line;
    this.nanos = nanos;
  }

  synchronized void registered(String route) {
    notices.accept(Notice.of(joined ? Label.REJOINED : Label.JOINED, "as a stage, over " + route));
    joined = true;
    line.accept(IDLE);
  }

  synchronized void loading(int stage, int stages, LayerRange range) {
    layers = range.toString();
    loadingSince = nanos.getAsLong();
    training = false;
    line.accept(""); // A download needs the last line.
    notices.accept(
        Notice.labelled("stage", stage + " in a chain of " + stages + ": loading " + range));
  }

  synchronized void loaded() {
    training = true;
    double seconds = (nanos.getAsLong() - loadingSince) / 1e9;
    notices.accept(Notice.of(Label.LOADED, Texts.format("%s in %.1f s", layers, seconds)));
    line.accept("waiting for the other stages");
  }

  /**
   * @param sinceStart tokens of the host's present life
   * @param busy NaN unless it has begun to train
   */
  synchronized void update(long sinceStart, double busy) {
    tokens += sinceStart >= counted ? sinceStart - counted : sinceStart;
    counted = sinceStart;
    if (training && !Double.isNaN(busy)) {
      line.accept(
          Texts.format(
              "%s: %s tokens, busy %.0f %% of the time",
              layers, NumberFormats.count(tokens), 100 * busy));
    }
  }

  synchronized void released() {
    training = false;
    line.accept(IDLE);
  }

  synchronized void hangs(long seconds) {
    notices.accept(
        Notice.of(
            Label.HANGS,
            "this stage has not finished a layer for "
                + seconds
                + " s (workers.timeout), so the run drops it; check this machine's GPU and disk,"
                + " and start the node again"));
  }

  synchronized void recovered() {
    notices.accept(Notice.labelled("stage", "it computes again"));
  }

  synchronized void lost(String why) {
    notices.accept(Notice.of(Label.LOST, "its place in the run: " + why));
    line.accept("waiting for the coordinator");
  }

  synchronized void ended() {
    line.accept("");
    if (joined) {
      notices.accept(Notice.of(Label.COMPUTED, NumberFormats.count(tokens) + " tokens as a stage"));
    }
  }
}
