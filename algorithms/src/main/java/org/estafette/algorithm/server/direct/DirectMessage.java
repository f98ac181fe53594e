package org.estafette.algorithm.server.direct;

import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.PeerId;

/** The messages of a direct exchange; the package's documentation has their order. */
sealed interface DirectMessage {

  /**
   * From the server to a worker, and repeated before each answer, since one may be lost.
   *
   * @param receipts for its latest pushes
   */
  record Orders(Partition partition, List<Receipt> receipts) implements DirectMessage {}

  /**
   * Who sums which slice.
   *
   * @param owners none if the worker is to push to the server alone
   */
  record Partition(long number, List<PeerId> owners) {
    static final Partition NONE = new Partition(0, List.of());
  }

  /**
   * What has become of an accepted push.
   *
   * @param lost those of so many slices that are not in the model, and that its worker takes back
   * @param share of them that it takes back, which is below 1 if the push was discounted as stale
   */
  record Receipt(long sequence, int slices, BitSet lost, double share) {}

  /**
   * Comes with the bytes of a slice for its owner.
   *
   * @param of the sequence number of a worker's push, or the number of the exchange if the server
   *     sends it
   */
  record Slice(long of) implements DirectMessage {}

  /** Identifies a push, or the server's part of an exchange. */
  record Source(PeerId sender, int incarnation, long number) {}

  /** A push, and the factor with which it is added to the model. */
  record Term(Source source, double factor) {}

  /** Which slice of which exchange. */
  record Place(long exchange, int slice) {}

  /**
   * Asks an owner for its sum.
   *
   * @param patience the seconds for which it waits for the slices of the terms
   */
  record Call(
      Place place,
      long partition,
      int slices,
      int format,
      double patience,
      List<Term> terms,
      List<PeerId> receivers)
      implements DirectMessage {}

  /**
   * Comes with the bytes of a sum.
   *
   * @param missing the terms that it lacks
   * @param waited the seconds from the call until it was sent
   * @param ofServer the seconds from the call until the server's slice had arrived
   */
  record Sum(Place place, BitSet missing, double waited, double ofServer)
      implements DirectMessage {}

  /**
   * Asks the server for sums that have not come from their owners. The server sends it back if it
   * no longer has them all.
   */
  record Want(List<Place> places) implements DirectMessage {}
}
