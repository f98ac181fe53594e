package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.memory.FlatVector;

/**
 * The state that a {@link PeerWorker} needs to continue after a restart. Its vectors are not
 * copied; whoever saves them must.
 *
 * @param schema version of this format
 * @param slot the worker
 * @param incarnation its incarnation
 * @param epoch of the graph
 * @param live slots of the live workers of that epoch
 * @param round finished rounds
 * @param tick finished rounds since the epoch began
 * @param sequence sequence number of the last message
 * @param neighbours what was received from each
 * @param waiting messages queued for later rounds
 * @param parameters x
 * @param vectors the method's, by name
 */
public record PeerState(
    int schema,
    int slot,
    int incarnation,
    long epoch,
    List<Integer> live,
    long round,
    long tick,
    long sequence,
    List<Neighbour> neighbours,
    List<Kept> waiting,
    FlatVector parameters,
    List<PeerMethod.Named> vectors) {
  /** The format that this release writes and reads. */
  public static final int SCHEMA = 1;

  /** Copies the lists, not the vectors. */
  public PeerState {
    live = List.copyOf(live);
    neighbours = List.copyOf(neighbours);
    waiting = List.copyOf(waiting);
    vectors = List.copyOf(vectors);
  }

  /**
   * Checks that a worker with that many parameters can restore this state.
   *
   * @throws IllegalArgumentException if it has another format or model
   */
  public void checkFits(long length) {
    if (schema != SCHEMA || parameters.length() != length) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "saved state has schema=%d, parameters=%d (expected schema=%d, parameters=%d)",
              schema,
              parameters.length(),
              SCHEMA,
              length));
    }
  }

  /**
   * What a worker knows about a neighbour.
   *
   * @param slot the neighbour
   * @param incarnation latest known incarnation
   * @param expected whether to wait for it
   * @param since first position for which to wait
   * @param last last round of the epoch in which it takes part
   * @param taken newest position used, for each part
   * @param newest newest round received, for each part
   * @param seen which of the 64 rounds up to that one were received, one bit each
   */
  public record Neighbour(
      int slot,
      int incarnation,
      boolean expected,
      long since,
      long last,
      List<Long> taken,
      List<Long> newest,
      List<Long> seen) {
    /** Copies the lists. */
    public Neighbour {
      taken = List.copyOf(taken);
      newest = List.copyOf(newest);
      seen = List.copyOf(seen);
    }
  }

  /** A message queued for a later round. */
  public record Kept(Header header, ExchangeTag tag, FlatVector vector) {}
}
