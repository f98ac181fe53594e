package org.estafette.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Records what happens to every push in a run with a server. Events must be reported in order;
 * other kinds of updates are ignored.
 */
public final class History implements HistoryListener {
  private final List<HistoryEvent> events = new ArrayList<>();
  private final Map<PushId, FlatVector> vectors = new HashMap<>();
  private final Map<PushId, Integer> undecided = new LinkedHashMap<>();
  private final boolean keepVectors;
  private final AssignedSteps assigned;
  private long turn;

  /**
   * An empty history of a run whose workers may share their steps.
   *
   * @param keepVectors whether each pseudo-gradient is kept, which a replay needs
   */
  public History(boolean keepVectors, AssignedSteps assigned) {
    this.keepVectors = keepVectors;
    this.assigned = assigned;
  }

  @Override
  public void sent(double at, PeerId to, Update update) {
    if (update instanceof PseudoGradient push) {
      PushId name = PushId.of(push.header());

      events.add(new HistoryEvent.Sent(at, name, push.header().version(), VectorDigest.of(push)));
      if (keepVectors) {
        vectors.computeIfAbsent(
            name,
            n -> {
              FlatVector delta = push.delta().vector();
              FlatVector copy = delta.precision().zeros(delta.length());
              copy.copyFrom(delta);
              return copy;
            });
      }
    }
  }

  @Override
  public void duplicated(double at, PeerId to, Update update) {
    if (update instanceof PseudoGradient push) {
      events.add(new HistoryEvent.Duplicated(at, PushId.of(push.header())));
    }
  }

  @Override
  public void lost(double at, PeerId to, Update update, String why) {
    if (update instanceof PseudoGradient push) {
      events.add(new HistoryEvent.Lost(at, PushId.of(push.header()), why));
    }
  }

  @Override
  public void received(double at, PeerId by, int incarnation, Update update) {
    if (update instanceof PseudoGradient push) {
      PushId name = PushId.of(push.header());
      events.add(new HistoryEvent.Received(at, name, VectorDigest.of(push)));
      undecided.merge(name, 1, Integer::sum);
    }
  }

  @Override
  public void beforeEvent(double at, PeerId who, int incarnation, Event event) {
    if (who.isServer()) {
      turn++;
    }
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (!who.isServer()) {
      return;
    }
    switch (decision) {
      case Decision.Applied a -> {
        Header h = a.header();
        PushId name = PushId.of(h);
        events.add(
            new HistoryEvent.Applied(
                at, name, h.generation(), a.version(), a.weight(), turn, assigned.of(a)));
        decided(name);
      }
      case Decision.Refused r -> {
        PushId name = PushId.of(r.header());
        events.add(new HistoryEvent.Refused(at, name, r.reason()));
        decided(name);
      }
      case Decision.Withdrawn w -> events.add(HistoryEvent.Withdrawn.of(at, w));
      case Decision.Assigned a -> assigned.add(a);
      default -> {}
    }
  }

  private void decided(PushId name) {
    undecided.computeIfPresent(name, (n, copies) -> copies == 1 ? null : copies - 1);
  }

  @Override
  public void serverStarted(double at, long generation, long version) {
    events.add(new HistoryEvent.Serving(at, generation, version));
  }

  @Override
  public void died(double at, PeerId who, int incarnation) {
    if (!who.isServer()) {
      return;
    }
    events.add(new HistoryEvent.ServerGone(at));
    for (PushId name : undecided()) {
      events.add(new HistoryEvent.Lost(at, name, "gone with the server"));
    }
    undecided.clear();
  }

  /** Received pushes that await a decision, listed once per copy. */
  public List<PushId> undecided() {
    List<PushId> names = new ArrayList<>();
    undecided.forEach((name, n) -> names.addAll(Collections.nCopies(n, name)));
    return names;
  }

  public List<HistoryEvent> events() {
    return List.copyOf(events);
  }

  /** The pseudo-gradient of a push; null if it was never sent or is not kept. */
  public @Nullable FlatVector vector(PushId name) {
    return vectors.get(name);
  }
}
