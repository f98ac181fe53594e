package org.estafette.algorithm.server.direct;

import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.PeerId;

/** The messages of a direct exchange; the package's documentation has their order. */
sealed interface DirectMessage {

  /**
   * Tells a worker the partition and the receipts of its latest pushes. The server repeats the
   * orders before each answer, since they may be lost.
   */
  record Orders(Partition partition, List<Receipt> receipts) implements DirectMessage {}

  /**
   * Assigns the slices: owner i sums slice i.
   *
   * @param owners empty if the worker is to push to the server alone
   */
  record Partition(long number, List<PeerId> owners) {
    static final Partition NONE = new Partition(0, List.of());
  }

  /**
   * Tells a worker what has become of an accepted push.
   *
   * @param lost the slices that are not in the model, and that the worker adds to its next push
   * @param share the factor on those slices, which is below 1 if the push was discounted as stale
   */
  record Receipt(long sequence, int slices, BitSet lost, double share) {}

  /**
   * Carries one slice of a push to its owner, in the reduce-scatter.
   *
   * @param of the sequence number of a worker's push, or the number of the exchange if the server
   *     sends the slice
   */
  record Slice(long of) implements DirectMessage {}

  /** Identifies a push, or the server's part of an exchange. */
  record Source(PeerId sender, int incarnation, long number) {}

  /** A push, and the factor with which it is added to the model. */
  record Term(Source source, double factor) {}

  /** Identifies one slice of one exchange. */
  record Place(long exchange, int slice) {}

  /**
   * Asks an owner to sum its slice of the terms, and to send the sum to the receivers.
   *
   * @param patience the seconds for which the owner waits for the slices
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
   * Carries the sum of a slice from its owner, in the all-gather.
   *
   * @param missing the indices of the terms whose slices did not arrive in time
   * @param waited the seconds from the call until the sum was sent
   * @param ofServer the seconds from the call until the server's slice had arrived
   */
  record Sum(Place place, BitSet missing, double waited, double ofServer)
      implements DirectMessage {}

  /**
   * Asks the server for sums that have not come from their owners. The server returns this message
   * if it no longer has them all.
   */
  record Want(List<Place> places) implements DirectMessage {}
}
