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
 */
public record GlobalModel(
    Header header,
    Lease parameters,
    long answers,
    Outcome outcome,
    @Nullable Assignment assignment,
    long base)
    implements Update.Conflatable {
  /** An answer with whole parameters. */
  public GlobalModel(
      Header header,
      Lease parameters,
      long answers,
      Outcome outcome,
      @Nullable Assignment assignment) {
    this(header, parameters, answers, outcome, assignment, 0);
  }

  @Override
  public void discard() {
    parameters.close();
  }
}
