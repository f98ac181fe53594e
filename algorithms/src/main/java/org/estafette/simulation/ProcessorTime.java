package org.estafette.simulation;

import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.server.direct.DirectWire;
import org.estafette.memory.Lease;

/**
 * What exchanges cost the processors of a simulated run, for a model of so many parameters. The
 * figures are in plain copies of the model, and were fitted to {@code dev/bench full-size}.
 *
 * @param parameters that the simulated model stands for; 0 if exchanges cost nothing
 */
public record ProcessorTime(long parameters) {
  /** Exchanges cost nothing. */
  public static final ProcessorTime FREE = new ProcessorTime(0);

  /** Seconds for copying one parameter in main memory. */
  private static final double COPY_SECONDS = 2e-10;

  /** A worker's copies for fetching and encoding a push, and again for taking in its answer. */
  private static final double OF_WORKER = 6;

  /** A server's for checking and adding a push, and again for encoding an answer. */
  private static final double OF_SERVER = 3;

  /** Either side's for a slice of a direct exchange, in copies of that slice. */
  private static final double OF_SLICE = 2;

  /** A peer's for handing a round's update to the exchange, and loading the next model. */
  private static final double OF_ROUND = 17;

  /** The seconds for sending or receiving this message. */
  double of(PeerId who, Message message) {
    return switch (message) {
      case DirectShare s -> copies(DirectWire.size(s).share() * OF_SLICE);
      // A member encodes its push and adds the sums as it would without slices.
      case PseudoGradient p when p.outline() != null ->
          ofMember(who, p.report().part() == null ? 1 : 1.0 / p.report().part().count());
      case GlobalModel m when m.sums() != null -> ofMember(who, m.sums().share());
      case PseudoGradient p -> ofTensor(who, p.delta());
      case GlobalModel m -> ofTensor(who, m.parameters());
      case NeighbourModel m -> copies(OF_SERVER);
      // Slices are encoded in the message itself, in at least one bit for each element.
      case NeighbourShare s -> {
        double share = Float.SIZE * PrefixLease.bytes(s.values()) / (double) bytes(s.values());
        yield copies(OF_SERVER * Math.min(0.5, share));
      }
      default -> 0;
    };
  }

  private double ofMember(PeerId who, double share) {
    return who.isServer() ? 0 : copies(share * OF_WORKER);
  }

  private static long bytes(Lease tensor) {
    return tensor.values().length() * Float.BYTES;
  }

  private double ofTensor(PeerId who, Lease tensor) {
    Level level = EncodedVector.level(tensor);
    double share =
        level != null
            ? 1.0 / level.fragments()
            : Math.min(1, (double) Float.SIZE * Link.bytes(tensor) / bytes(tensor));
    return copies(share * (who.isServer() ? OF_SERVER : OF_WORKER));
  }

  /** The seconds for which a peer's steps stop between two rounds. */
  double ofPeersRound() {
    return copies(OF_ROUND);
  }

  private double copies(double count) {
    return count * COPY_SECONDS * parameters;
  }
}
