package org.estafette.algorithm.peer.allreduce;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.jspecify.annotations.Nullable;

/** How far the other workers have come, by the latest message of each of their hops. */
final class Senders {
  private record Edge(PeerId sender, int hop) {}

  private final Map<Edge, Position> latest = new HashMap<>();
  private Position farthest = Position.NONE;

  /** The run's rounds before the farthest generation, by the highest count that was heard. */
  private long roundsBefore;

  /** Records a message if it is new; otherwise returns why it is refused. */
  Outcome.@Nullable Refused take(Header h, Position at) {
    Edge edge = new Edge(h.sender(), at.hop());
    Position before = latest.getOrDefault(edge, Position.NONE);
    if (!before.isBefore(at)) {
      return new Outcome.Refused(
          before.equals(at) ? Refusal.DUPLICATE : Refusal.ROUND_OVER,
          at + " (expected a later one than " + before + ")");
    }
    latest.put(edge, at);
    if (at.generation() >= farthest.generation()) {
      long known = at.generation() == farthest.generation() ? roundsBefore : 0;
      roundsBefore = Math.max(known, h.round() - at.tick());
      farthest = farthest.isBefore(at) ? at : farthest;
    }
    return null;
  }

  /** Whether that worker's message has come, or one of a later round in the same graph. */
  boolean hasSent(PeerId worker, Position at) {
    Position known = latest.getOrDefault(new Edge(worker, at.hop()), Position.NONE);
    return known.generation() == at.generation() && !known.isBefore(at);
  }

  /** The number that the others give the run's round at that position; 0 if it is unknown. */
  long roundAt(Position at) {
    return farthest.generation() == at.generation() ? roundsBefore + at.tick() : 0;
  }

  /** The latest tick of that generation that another worker has begun; 0 for none. */
  long latestTick(long generation) {
    return farthest.generation() == generation ? farthest.tick() : 0;
  }
}
