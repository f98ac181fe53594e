package org.estafette.training.monitor;

import java.util.stream.Collectors;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Texts;
import org.estafette.training.record.Metric;

/** Converts decisions about rounds and workers to metrics. */
public final class DecisionMetrics {
  private DecisionMetrics() {}

  static Metric.PushRecord of(double at, Decision.Applied a) {
    return new Metric.PushRecord(
        at,
        a.header().sender().toString(),
        a.header().round(),
        a.report().seconds(),
        a.report().steps(),
        a.report().tokens(),
        a.report().meanLoss(),
        a.staleness(),
        a.weight(),
        a.merged() ? Metric.PushStatus.MERGED : Metric.PushStatus.ACCEPTED,
        null);
  }

  static Metric.PushRecord of(double at, Decision.Mixed m) {
    return new Metric.PushRecord(
        at,
        m.worker().toString(),
        m.round(),
        m.report().seconds(),
        m.report().steps(),
        m.report().tokens(),
        m.report().meanLoss(),
        0,
        1,
        Metric.PushStatus.ACCEPTED,
        null,
        new Metric.Mix(m.fresh(), m.held(), m.mass(), Double.isNaN(m.spread()) ? null : m.spread()),
        null,
        null,
        null);
  }

  static Metric.PushRecord of(double at, Decision.Refused r) {
    return new Metric.PushRecord(
        at,
        r.header().sender().toString(),
        r.header().round(),
        0,
        0,
        0,
        Double.NaN,
        0,
        0,
        Metric.PushStatus.REFUSED,
        r.reason().key() + ": " + r.detail());
  }

  public static Metric.WorkerEvent of(double at, Decision.Quarantined q) {
    String count =
        q.refusals() == 0
            ? ""
            : q.refusals() + " of its recent pushes were refused, most recently: ";
    String why = count + q.reason().key() + ", " + q.detail();
    return line(at, q.worker(), Metric.Kind.QUARANTINED, why);
  }

  public static Metric.WorkerEvent of(double at, Decision.Released r) {
    String why =
        r.by().isEmpty() ? r.goodPushes() + " good pushes in a row" : "manually, by " + r.by();
    return line(at, r.worker(), Metric.Kind.RELEASED, why + "; its next round counts again");
  }

  public static Metric.WorkerEvent of(double at, Decision.Outlier o) {
    return line(
        at, o.worker(), o.marked() ? Metric.Kind.OUTLIER : Metric.Kind.ORDINARY, o.reason());
  }

  static Metric of(double at, Decision.Withdrawn w) {
    String text =
        Texts.format(
            "%s local steps (%s tokens) no longer count and are assigned again, because a part of"
                + " them has not reached the model",
            w.steps(), w.tokens());
    return new Metric.WorkerEvent(
        at, w.worker().toString(), Metric.Kind.NOTE, text, w.incarnation(), w.steps());
  }

  static Metric of(double at, Decision.Wasted w) {
    String text =
        Texts.format(
            "%s local steps (%s tokens) of round %s were discarded: %s",
            w.steps(), w.tokens(), w.round(), w.reason());
    return new Metric.WorkerEvent(
        at, w.worker().toString(), Metric.Kind.NOTE, text, w.incarnation(), w.steps());
  }

  static Metric of(double at, Decision.Rewired r) {
    String names = r.neighbours().stream().map(PeerId::toString).collect(Collectors.joining(", "));
    String text = Texts.format("neighbours are now %s (epoch %s)", names, r.generation());
    return line(at, r.worker(), Metric.Kind.NOTE, text);
  }

  private static Metric.WorkerEvent line(
      double at, PeerId worker, Metric.Kind kind, String reason) {
    return new Metric.WorkerEvent(at, worker.toString(), kind, reason);
  }
}
