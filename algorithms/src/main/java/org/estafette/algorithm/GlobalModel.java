package org.estafette.algorithm;

import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The server's answer to a worker: what became of its push, the current parameters, and the next
 * round.
 *
 * @param header {@code version} is that of the parameters
 * @param parameters x, shape (d)
 * @param answers sequence number of the worker's message that this answers
 * @param outcome what became of that message
 * @param assignment the next round; null if the run is over or the worker is to wait
 * @param base 0 for whole parameters; otherwise {@code parameters} is the difference from those in
 *     an earlier answer, and this is that answer's sequence number, or −1 for the run's initial
 *     parameters. Only {@link org.estafette.algorithm.server.encoding.EncodingWorker} sees such
 *     answers
 * @param sums null unless that difference came through the direct exchange, in which case {@code
 *     parameters} is {@link Update#NO_TENSOR}
 */
public record GlobalModel(
    Header header,
    Lease parameters,
    long answers,
    Outcome outcome,
    @Nullable Assignment assignment,
    long base,
    @Nullable NamedSums sums)
    implements Update.Conflatable {
  public GlobalModel(
      Header header,
      Lease parameters,
      long answers,
      Outcome outcome,
      @Nullable Assignment assignment,
      long base) {
    this(header, parameters, answers, outcome, assignment, base, null);
  }

  public GlobalModel(
      Header header,
      Lease parameters,
      long answers,
      Outcome outcome,
      @Nullable Assignment assignment) {
    this(header, parameters, answers, outcome, assignment, 0);
  }

  /** The same answer with another lease for its tensor; the present one stays open. */
  public GlobalModel with(Lease other) {
    return new GlobalModel(header, other, answers, outcome, assignment, base, sums);
  }

  @Override
  public void discard() {
    parameters.close();
  }
}
