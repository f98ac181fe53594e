package org.estafette.algorithm.peer;

import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a {@link PeerWorker} share: its settings and parameters, its current graph, and
 * the counters of rounds, exchanges and messages from which it makes the headers of its messages.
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

  final PeerPlan plan;
  final GraphView graphView;
  final PeerAlgorithm method;
  final FlatVector x;
  private @Nullable Neighbourhood around;

  PeerObserver observer = new PeerObserver() {};

  /** The time of the event that is being handled. */
  double now;

  private @Nullable Effects effects;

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

  private long sequence;

  PeerContext(PeerPlan plan, GraphView graphView, PeerAlgorithm method, FlatVector x) {
    this.plan = plan;
    this.graphView = graphView;
    this.method = method;
    this.x = x;
  }

  void during(double at, Effects ofEvent) {
    now = at;
    effects = ofEvent;
  }

  /** Effects are valid only during their event. */
  void afterEvent() {
    effects = null;
  }

  void decided(Decision decision) {
    effects().decided(decision);
  }

  Effects effects() {
    return Objects.requireNonNull(effects);
  }

  /** The worker's neighbours in the next exchange. */
  Neighbourhood neighbourhood() {
    return Objects.requireNonNull(around);
  }

  /** Switches to a new graph, whose rounds are counted from 0. */
  Neighbourhood enter(long newGeneration, SortedSet<PeerId> nowLive) {
    generation = newGeneration;
    live = graphView.shared(nowLive);
    tick = 0;
    return neighbourhoodIn(1, 0);
  }

  /** Switches the worker and its method to the neighbours of that exchange. */
  Neighbourhood neighbourhoodIn(long inRound, int inExchange) {
    Neighbourhood next = graphView.around(self, live, Math.max(inRound, 1), inExchange);
    around = next;
    observer.rewired(next, generation);
    method.rewire(next, generation);
    return next;
  }

  /** A header without a sequence number, for decisions about the worker's own round. */
  Header localHeader(long absoluteRound) {
    return new Header(plan.run(), self, incarnation, 0, generation, tick, absoluteRound);
  }

  /** The header of the worker's next message. */
  Header header(long absoluteRound) {
    return new Header(plan.run(), self, incarnation, ++sequence, generation, tick, absoluteRound);
  }
}
