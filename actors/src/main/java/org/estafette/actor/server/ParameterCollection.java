package org.estafette.actor.server;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/** Collects the parameters of all workers that were asked for them. */
final class ParameterCollection implements AutoCloseable {
  private final long id;
  private final boolean awaitsRound;
  private final Map<Integer, Integer> missing = new HashMap<>();
  private final Map<PeerId, Long> answered = new HashMap<>();
  private final ParameterMean mean = new ParameterMean();

  /**
   * @param id identifies the request in its answers
   * @param awaitsRound whether workers answer only after a certain round
   */
  ParameterCollection(long id, boolean awaitsRound, Collection<RegisteredWorker> asked) {
    this.id = id;
    this.awaitsRound = awaitsRound;
    asked.forEach(w -> missing.put(w.id().slot(), w.incarnation()));
  }

  long id() {
    return id;
  }

  boolean awaitsRound() {
    return awaitsRound;
  }

  /** Accepts an answer; false if it belongs to another request, or its sender was not asked. */
  boolean take(NeighbourModel answer) {
    Header h = answer.header();
    if (h.version() != id || !missing.remove(h.sender().slot(), h.incarnation())) {
      return false;
    }
    mean.add(answer.parameters());
    answered.put(h.sender(), h.round());
    return true;
  }

  void skip(int slot, int incarnation) {
    missing.remove(slot, incarnation);
  }

  /** Slots of workers that have not answered yet. */
  Set<Integer> missing() {
    return missing.keySet();
  }

  /** The workers that have answered, each with the last round that it had reported. */
  Map<PeerId, Long> answered() {
    return answered;
  }

  /** The mean of the answers; null if there were none. */
  ParameterMean.@Nullable Result result() {
    return mean.count() == 0 ? null : mean.take();
  }

  @Override
  public void close() {
    mean.close();
  }
}
