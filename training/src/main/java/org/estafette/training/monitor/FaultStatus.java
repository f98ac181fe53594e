package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/**
 * An injected fault.
 *
 * @param id number of the fault in the run, from 1
 * @param kind its name in fault plans
 * @param worker its first target; null if it has none
 * @param phase "began", "effect", "ended" or "not-carried-out"
 * @param began when it began, in seconds of the run
 * @param ended when it ended; null while it lasts
 * @param text what it does
 * @param detail the latest report on it
 * @param met how many times it has taken effect, as far as is known
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FaultStatus(
    long id,
    String kind,
    @Nullable String worker,
    String phase,
    double began,
    @Nullable Double ended,
    String text,
    String detail,
    long met) {
  /** The status after one more record of the fault; {@code before} is null at its first. */
  public static FaultStatus of(@Nullable FaultStatus before, Metric.FaultRecord r) {
    boolean over = r.phase().equals("ended") || r.phase().equals("not-carried-out");
    if (before == null) {
      return new FaultStatus(
          r.id(),
          r.kind(),
          r.worker(),
          r.phase(),
          r.seconds(),
          over ? (Double) r.seconds() : null,
          r.reason(),
          r.reason(),
          r.met());
    }
    boolean late = before.ended() != null;
    return new FaultStatus(
        before.id(),
        before.kind(),
        before.worker(),
        late ? before.phase() : r.phase(),
        before.began(),
        late ? before.ended() : over ? (Double) r.seconds() : null,
        before.text(),
        r.reason(),
        late ? before.met() + r.met() : Math.max(before.met(), r.met()));
  }
}
