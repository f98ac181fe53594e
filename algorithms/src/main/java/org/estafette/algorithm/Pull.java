package org.estafette.algorithm;

import org.jspecify.annotations.Nullable;

/**
 * A worker's request for the model and for work, sent when it joins and when an answer is overdue.
 *
 * @param header names the worker and its incarnation
 * @param secondsPerStep expected time for a local step; NaN if unknown
 * @param diverged whether local training produced NaN or infinity, so that round {@code
 *     header.round()} is lost
 * @param offer what the worker's codec can do; null if it accepts answers in plain float32 only
 */
public record Pull(Header header, double secondsPerStep, boolean diverged, @Nullable Offer offer)
    implements Message {
  /**
   * What a worker with a codec can do.
   *
   * @param adapts whether it sends the bits that the server asks for, once it compresses at all
   * @param follows whether it has the memory to compress for the sake of long rounds, although its
   *     own link is fast
   * @param mayOverlap false if its machine has no memory for overlapped rounds
   * @param readsSeries whether an answer may be a series of encoded pushes
   * @param direct whether it can exchange directly with other workers
   * @param initial its initial parameters, if an answer may be a difference from them; otherwise
   *     null
   */
  public record Offer(
      boolean adapts,
      boolean follows,
      boolean mayOverlap,
      boolean readsSeries,
      boolean direct,
      @Nullable Initial initial) {
    public Offer withDirect(boolean other) {
      return new Offer(adapts, follows, mayOverlap, readsSeries, other, initial);
    }
  }

  /**
   * The initial parameters that a worker has.
   *
   * @param ofSeed whether they follow from a seed, so that the worker can compute them at any time
   */
  public record Initial(boolean ofSeed, String digest) {}

  public Pull(Header header, double secondsPerStep, boolean diverged) {
    this(header, secondsPerStep, diverged, null);
  }

  public Pull(Header header, double secondsPerStep) {
    this(header, secondsPerStep, false);
  }

  public Pull with(Offer other) {
    return new Pull(header, secondsPerStep, diverged, other);
  }
}
