package org.estafette.algorithm.peer;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.jspecify.annotations.Nullable;

/**
 * A worker's queued messages per incoming edge. Knows which belong to the current graph and whether
 * everything for the next exchange has arrived.
 */
final class Inbox {
  /**
   * Positions that can be queued per neighbour in an undirected graph, where a neighbour is at most
   * one round ahead.
   */
  private static final int LOOK_AHEAD = 4;

  private final PeerContext context;
  private final PeerPlan plan;
  private final PeerMethod method;
  private final boolean async;
  private final Map<PeerId, IncomingEdge> edges = new TreeMap<>();

  /**
   * Workers that have finished all rounds, with the incarnation that did; kept across generations.
   */
  private final Map<PeerId, Integer> finished = new HashMap<>();

  /** Workers that joined after this one and have not sent it anything yet. */
  private final Set<PeerId> newcomers = new TreeSet<>();

  private int lookAhead = LOOK_AHEAD;

  /** Position of the messages needed for the next average. */
  private long need;

  private long highestRound;

  Inbox(PeerContext context) {
    this.context = context;
    this.plan = context.plan;
    this.method = context.method;
    this.async = plan.pace() == Pace.ASYNCHRONOUS;
  }

  /** The worker's edge; null if there is none. */
  @Nullable IncomingEdge known(PeerId id) {
    return edges.get(id);
  }

  private IncomingEdge edge(PeerId id) {
    return edges.computeIfAbsent(id, k -> new IncomingEdge(k, method.parts()));
  }

  long need() {
    return need;
  }

  void need(long round, int exchange) {
    need = IncomingEdge.position(round, exchange);
  }

  /**
   * Follows the worker into the graph of a new generation. Workers that were not live {@code
   * before} become newcomers, except in the first generation that this worker sees.
   */
  void rewire(Set<PeerId> before, Effects effects) {
    Neighbourhood now = context.neighbourhood();
    Set<PeerId> live = context.live;
    long generation = context.generation;
    boolean varying = context.graphView.varying();
    lookAhead = now.undirected() && !varying ? LOOK_AHEAD : Math.max(LOOK_AHEAD, live.size() + 1);
    for (IncomingEdge e : edges.values()) {
      e.forget();
      while (!e.waiting.isEmpty() && e.waiting.getFirst().generation() < generation) {
        drop(
            e,
            0,
            Refusal.OLD_EPOCH,
            "epoch=" + e.waiting.getFirst().generation() + " (expected " + generation + ")",
            effects);
      }
      for (IncomingEdge.Waiting w : e.waiting) {
        if (w.generation() == generation) {
          e.note(w.tag().part(), w.header().version());
        }
      }
    }
    edges.values().removeIf(e -> !live.contains(e.id) && e.waiting.isEmpty());
    for (PeerId id : live) {
      if (!id.equals(now.self()) && (varying || now.from().contains(id))) {
        edge(id);
      }
    }
    if (!before.isEmpty()) {
      live.stream().filter(id -> !before.contains(id)).forEach(newcomers::add);
    }
    newcomers.retainAll(live);
    for (IncomingEdge e : edges.values()) {
      e.expected = !newcomers.contains(e.id);
      if (!e.expected && !e.waiting.isEmpty() && e.waiting.getFirst().generation() == generation) {
        // It learnt of this generation earlier and has already sent something.
        e.expected = true;
        e.since = e.waiting.getFirst().position();
        newcomers.remove(e.id);
      }
      if (finished.getOrDefault(e.id, -1) >= e.incarnation) {
        e.last = -1;
      }
    }
    sources(now);
  }

  /** Sets the sources of the next exchange. */
  void sources(Neighbourhood now) {
    for (IncomingEdge e : edges.values()) {
      e.source = false;
    }
    for (PeerId id : now.from()) {
      edge(id).source = true;
    }
  }

  /** The new generation does not include this worker: drops everything. */
  void leave(Effects effects) {
    String detail = "epoch=" + context.generation + " does not include this worker";
    dropAll(Refusal.OLD_EPOCH, detail, effects);
    edges.clear();
  }

  /** Refuses what is queued for later rounds, after this worker's last one. */
  void end(Effects effects) {
    dropAll(Refusal.RUN_OVER, "all " + plan.rounds() + " rounds are done", effects);
  }

  private void dropAll(Refusal why, String detail, Effects effects) {
    for (IncomingEdge e : edges.values()) {
      while (!e.waiting.isEmpty()) {
        drop(e, 0, why, detail, effects);
      }
    }
  }

  /** Queues a message that {@link MessageValidator#check} has accepted. */
  void keep(IncomingEdge.Waiting w, Effects effects) {
    Header h = w.header();
    int part = w.tag().part();
    IncomingEdge e = edge(h.sender());
    boolean firstMessage = !e.expected;
    if (h.incarnation() > e.incarnation) {
      while (!e.waiting.isEmpty()) {
        drop(
            e,
            e.waiting.size() - 1,
            Refusal.OLD_INCARNATION,
            "incarnation=" + e.incarnation + " (expected " + h.incarnation() + ")",
            effects);
      }
      if (e.incarnation > 0) {
        e.forget();
        firstMessage = true;
      }
      e.incarnation = h.incarnation();
    }
    if (h.generation() == context.generation) {
      if (firstMessage) {
        e.expected = true;
        e.since = w.position();
        newcomers.remove(e.id);
      }
      e.note(part, h.version());
      if (h.round() >= plan.rounds()) {
        e.last = h.version();
        finished.put(e.id, h.incarnation());
      }
    }
    if (async && method.conflatable()) {
      // The newest message replaces older ones.
      for (int i = e.waiting.size() - 1; i >= 0; i--) {
        IncomingEdge.Waiting older = e.waiting.get(i);
        if (older.tag().part() == part && older.generation() == h.generation()) {
          e.waiting.remove(i).lease().close();
          effects.ended(older.header(), Ending.SUPERSEDED);
        }
      }
    } else if (h.generation() == context.generation && w.position() < need && !async) {
      if (method.takesLate()) {
        deliver(e, w, effects);
      } else {
        // The first message of a new incarnation, but too late for its round.
        w.lease().close();
        effects.decided(
            new Decision.Refused(h, Refusal.ROUND_OVER, "round=" + h.version() + " was skipped"));
      }
      return;
    }
    e.add(w);
    while (!async && e.positions() > lookAhead) {
      e.overrun = true;
      drop(
          e,
          0,
          Refusal.BACKLOG,
          "more than " + lookAhead + " rounds of " + e.id + " are queued (this worker is behind)",
          effects);
    }
  }

  private void drop(IncomingEdge e, int index, Refusal why, String detail, Effects effects) {
    IncomingEdge.Waiting w = e.waiting.remove(index);
    w.lease().close();
    effects.decided(new Decision.Refused(w.header(), why, detail));
  }

  /** Whether every message that the next average has to wait for has arrived. */
  boolean complete() {
    for (IncomingEdge e : edges.values()) {
      if (awaited(e)
          && !arrived(e)
          && !((plan.ordered() || e.overrun) && e.newestQueued(context.generation) > need)) {
        return false;
      }
    }
    return true;
  }

  private boolean awaited(IncomingEdge e) {
    return e.source
        && e.expected
        && method.exchangesWith(e.id)
        && need >= e.since
        && IncomingEdge.roundOf(need) <= e.last;
  }

  /** The neighbours whose message the next average needs, whether it has arrived or not. */
  Set<PeerId> awaited() {
    return edges.values().stream()
        .filter(this::awaited)
        .map(e -> e.id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean arrived(IncomingEdge e) {
    Neighbourhood here = context.neighbourhood();
    for (int part = 0; part < method.parts(); part++) {
      if (here.carries(e.id, part) && e.find(context.generation, need, part) == null) {
        return false;
      }
    }
    return true;
  }

  /** The highest absolute round among the messages delivered by the last {@link #take}. */
  long highestRound() {
    return highestRound;
  }

  /**
   * Delivers this exchange's messages to the method, in the order of the neighbours' slots.
   *
   * @return number of neighbours from which something new was used
   */
  int take(Effects effects) {
    int fresh = 0;
    highestRound = 0;
    for (IncomingEdge e : edges.values()) {
      boolean any = false;
      for (int i = 0; i < e.waiting.size(); ) {
        IncomingEdge.Waiting w = e.waiting.get(i);
        if (w.generation() != context.generation || w.position() > need && !async) {
          break;
        }
        if (method.takesLate() && w.position() < e.taken[w.tag().part()]) {
          // A newer message missed its round and was delivered on arrival; this one is outdated.
          e.waiting.remove(i).lease().close();
          effects.ended(w.header(), Ending.SUPERSEDED);
          continue;
        }
        // After a lost message, one end of an edge may consider it closed while the other does not.
        boolean now = async || e.source && w.position() == need && method.exchangesWith(e.id);
        if (now || method.takesLate() && e.source) {
          e.waiting.remove(i);
          deliver(e, w, effects);
          any |= now;
        } else {
          drop(e, i, Refusal.ROUND_OVER, "round=" + w.header().version() + " was skipped", effects);
        }
      }
      fresh += any ? 1 : 0;
    }
    return fresh;
  }

  private void deliver(IncomingEdge e, IncomingEdge.Waiting w, Effects effects) {
    int part = w.tag().part();
    e.taken[part] = Math.max(e.taken[part], w.position());
    highestRound = Math.max(highestRound, w.header().round());
    effects.ended(w.header(), Ending.AVERAGED);
    method.receive(e.id, part, w.tag().mass(), w.lease());
  }

  /** Number of queued messages. */
  int size() {
    int size = 0;
    for (IncomingEdge e : edges.values()) {
      size += e.waiting.size();
    }
    return size;
  }

  /**
   * The next round of this generation for a worker that has done {@code tick}: the following one,
   * or the neighbours' newest if the worker has fallen behind.
   *
   * @param behind whether it is known to have fallen behind
   */
  long next(long tick, boolean behind) {
    long next = tick + 1;
    for (IncomingEdge e : edges.values()) {
      if (!async && (behind || e.overrun)) {
        long newest = IncomingEdge.roundOf(e.newestQueued(context.generation));
        next = Math.max(next, newest + (plan.pace() == Pace.OVERLAPPED ? 1 : 0));
      }
      e.overrun = false;
    }
    return next;
  }

  /** Records from the header of a worker's parameters that it takes part from that round on. */
  void takesPartFrom(Header h) {
    IncomingEdge e = edges.get(h.sender());
    if (e != null && h.generation() == context.generation && h.incarnation() >= e.incarnation) {
      e.since = Math.max(e.since, IncomingEdge.position(h.version(), 0));
    }
  }

  /** Records that a worker has finished all rounds: nobody waits for this incarnation any more. */
  void gone(PeerId id, int incarnation) {
    finished.merge(id, incarnation, Math::max);
    IncomingEdge e = edges.get(id);
    if (e != null && e.incarnation <= incarnation) {
      e.last = -1;
    }
  }

  /** Releases all queued messages. */
  void clear() {
    edges.values().forEach(IncomingEdge::clear);
  }
}
