package org.estafette.algorithm;

import java.util.List;
import org.apiguardian.api.API;

/**
 * A worker's request for the model and for work, sent when it joins and when an answer is overdue.
 *
 * @param header names the worker and its incarnation
 * @param secondsPerStep expected time for a local step; NaN if unknown
 * @param diverged whether local training produced NaN or infinity, so that round {@code
 *     header.round()} is lost
 * @param codecs encodings in which the worker accepts answers; empty for plain float32 only
 */
@API(status = API.Status.STABLE)
public record Pull(Header header, double secondsPerStep, boolean diverged, List<String> codecs)
    implements Message {
  /** Copies the list; pulls saved by releases without codecs have none. */
  public Pull {
    codecs = codecs == null ? List.of() : List.copyOf(codecs);
  }

  /** For a worker that accepts answers in plain float32 only. */
  public Pull(Header header, double secondsPerStep, boolean diverged) {
    this(header, secondsPerStep, diverged, List.of());
  }

  /** For a worker whose last round did not diverge. */
  public Pull(Header header, double secondsPerStep) {
    this(header, secondsPerStep, false);
  }
}
