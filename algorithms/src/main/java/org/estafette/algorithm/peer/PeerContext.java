package org.estafette.algorithm.peer;

import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A worker's identity, current graph, and counters of rounds, exchanges and messages, from which it
 * makes the headers of its messages.
 */
final class PeerContext {
  enum Phase {
    NEW,
    JOINING,
    TRAINING,
    WAITING,
    DONE,
    OUT
  }

  private final long run;
  private final GraphView graphView;
  private @Nullable Neighbourhood around;

  Phase phase = Phase.NEW;
  PeerId self = PeerId.SERVER;
  int incarnation;
  long generation = Long.MIN_VALUE;
  SortedSet<PeerId> live = new TreeSet<>();

  /** Finished rounds. */
  long round;

  /** Rounds exchanged in this generation, including the current one while waiting. */
  long tick;

  /** Finished exchanges of the current round. */
  int exchange;

  /** Sequence number of the last message. */
  long sequence;

  PeerContext(long run, GraphView graphView) {
    this.run = run;
    this.graphView = graphView;
  }

  /** Its neighbours in the next exchange. */
  Neighbourhood neighbourhood() {
    return Objects.requireNonNull(around);
  }

  /** Switches to a new graph, whose rounds are counted from 0. */
  Neighbourhood enter(long newGeneration, SortedSet<PeerId> nowLive) {
    generation = newGeneration;
    live = graphView.shared(nowLive);
    tick = 0;
    Neighbourhood now = graphView.around(self, live, 1, 0);
    around = now;
    return now;
  }

  /** Its neighbours in a time-varying graph, for the current exchange of that round. */
  Neighbourhood neighbourhoodIn(long inRound) {
    Neighbourhood now = graphView.around(self, live, Math.max(inRound, 1), exchange);
    around = now;
    return now;
  }

  /** A header without a sequence number, for decisions about its own round. */
  Header localHeader(long absoluteRound) {
    return new Header(run, self, incarnation, 0, generation, tick, absoluteRound);
  }

  /** The header of its next message. */
  Header header(long absoluteRound) {
    return new Header(run, self, incarnation, ++sequence, generation, tick, absoluteRound);
  }
}
