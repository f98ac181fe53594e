package org.estafette.algorithm.peer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.algorithm.peer.IncomingEdge.Waiting;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A worker's queued messages per incoming edge. Knows which of them the mailbox gets in the current
 * exchange, and which are still missing.
 */
final class Inbox {
  /**
   * Positions that can be queued per neighbour in an undirected graph, where a neighbour is at most
   * one round ahead.
   */
  private static final int LOOK_AHEAD = 4;

  private final PeerContext context;
  private final PeerPlan plan;
  private final PeerAlgorithm method;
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
  void rewire(Set<PeerId> before) {
    highestRound = 0;
    Neighbourhood now = context.neighbourhood();
    Set<PeerId> live = context.live;
    long generation = context.generation;
    boolean varying = context.graphView.varying();
    lookAhead = now.undirected() && !varying ? LOOK_AHEAD : Math.max(LOOK_AHEAD, live.size() + 1);
    for (IncomingEdge e : edges.values()) {
      e.forget();
      while (!e.waiting.isEmpty() && e.waiting.getFirst().generation() < generation) {
        Waiting w = e.waiting.getFirst();
        refuse(w, Refusal.OLD_EPOCH, "epoch=" + w.generation() + " (expected " + generation + ")");
      }
      for (Waiting w : e.waiting) {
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
        // The newcomer learnt of this generation first, and has already sent a message.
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
  void leave() {
    String detail = "epoch=" + context.generation + " does not include this worker";
    dropAll(Refusal.OLD_EPOCH, detail);
    edges.clear();
  }

  /** Refuses what is queued for later rounds, after this worker's last one. */
  void end() {
    dropAll(Refusal.RUN_OVER, "all " + plan.rounds() + " rounds are done");
  }

  private void dropAll(Refusal why, String detail) {
    for (IncomingEdge e : edges.values()) {
      while (!e.waiting.isEmpty()) {
        refuse(e.waiting.getFirst(), why, detail);
      }
    }
  }

  /**
   * Queues a message that {@link MessageValidator#check} has accepted.
   *
   * @param mailbox gets the message at once if that has missed its round
   */
  void keep(Header h, ExchangeTag tag, Lease values, Consumer<Arrival> mailbox) {
    boolean late =
        !async
            && h.generation() == context.generation
            && IncomingEdge.position(h.version(), tag.exchange()) < need;
    long missed = late ? Math.max(1, IncomingEdge.roundOf(need) - h.version()) : 0;
    long staleness = async ? Math.max(0, context.round + 1 - h.round()) : missed;
    Waiting w = new Waiting(h, tag, values, context.now, staleness);
    int part = tag.part();
    IncomingEdge e = edge(h.sender());
    boolean firstMessage = !e.expected;
    if (h.incarnation() > e.incarnation) {
      while (!e.waiting.isEmpty()) {
        String detail = "incarnation=" + e.incarnation + " (expected " + h.incarnation() + ")";
        refuse(e.waiting.getLast(), Refusal.OLD_INCARNATION, detail);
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
    e.add(w);
    if (late && !method.takesLate()) {
      // The first message of a new incarnation, but too late for its round.
      skip(w);
      return;
    }
    if ((async || late) && method.conflatable()) {
      supersedeBy(w, e);
    }
    if (late) {
      e.offered.add(w);
      mailbox.accept(w);
    }
    while (!async && !late && e.positions() > lookAhead) {
      e.overrun = true;
      refuse(
          e.waiting.getFirst(),
          Refusal.BACKLOG,
          "more than " + lookAhead + " rounds of " + e.id + " are queued (this worker is behind)");
    }
  }

  private void supersedeBy(Waiting w, IncomingEdge e) {
    for (int i = e.waiting.indexOf(w) - 1; i >= 0; i--) {
      Waiting older = e.waiting.get(i);
      if (older.part() == w.part() && older.generation() == w.generation()) {
        e.remove(older);
        older.lease().close();
        context.effects().ended(older.header(), Ending.SUPERSEDED);
      }
    }
  }

  void refuse(Waiting w, Refusal why, String detail) {
    edge(w.sender()).remove(w);
    w.lease().close();
    context.decided(new Decision.Refused(w.header(), why, detail));
  }

  private void skip(Waiting w) {
    refuse(w, Refusal.ROUND_OVER, "round=" + w.header().version() + " was skipped");
  }

  /** The neighbours whose message for the current exchange is still to come. */
  SortedSet<PeerId> missing() {
    SortedSet<PeerId> missing = new TreeSet<>();
    for (IncomingEdge e : edges.values()) {
      if (!async
          && awaited(e)
          && !arrived(e)
          && !((plan.ordered() || e.overrun) && e.newestQueued(context.generation) > need)) {
        missing.add(e.id);
      }
    }
    return missing;
  }

  private boolean awaited(IncomingEdge e) {
    return e.source
        && e.expected
        && method.exchangesWith(e.id)
        && need >= e.since
        && IncomingEdge.roundOf(need) <= e.last;
  }

  private boolean arrived(IncomingEdge e) {
    Neighbourhood here = context.neighbourhood();
    for (int part = 0; part < method.parts(); part++) {
      if (here.carries(e.id, part)
          && e.taken[part] != need
          && e.find(context.generation, need, part) == null) {
        return false;
      }
    }
    return true;
  }

  /** The highest absolute round among the messages that were used in time in this exchange. */
  long highestRound() {
    return highestRound;
  }

  private boolean isDue(Waiting w) {
    return w.generation() == context.generation && (async || w.position() <= need);
  }

  /**
   * Whether the current exchange expects the message. After a lost message, one end of an edge may
   * consider it closed while the other does not.
   */
  private boolean isOfThisExchange(IncomingEdge e, Waiting w) {
    return async || e.source && w.position() == need && method.exchangesWith(e.id);
  }

  /** Gives the mailbox the messages that it may use in this exchange, by their senders' slots. */
  void offerDue(Consumer<Arrival> mailbox) {
    for (IncomingEdge e : edges.values()) {
      for (Waiting w = nextDue(e); w != null; w = nextDue(e)) {
        e.offered.add(w);
        mailbox.accept(w);
      }
    }
  }

  private @Nullable Waiting nextDue(IncomingEdge e) {
    for (int i = 0; i < e.waiting.size() && isDue(e.waiting.get(i)); i++) {
      Waiting w = e.waiting.get(i);
      if (!e.offered.contains(w) && (isOfThisExchange(e, w) || method.takesLate() && e.source)) {
        return w;
      }
    }
    return null;
  }

  /** Adds the messages that the mailbox has got and not used yet. */
  void addOffered(List<Arrival> all) {
    edges.values().forEach(e -> all.addAll(e.offered));
  }

  boolean holds(Waiting w) {
    IncomingEdge e = edges.get(w.sender());
    return e != null && e.offered.contains(w);
  }

  /** Counts a message as averaged, and hands over its lease. */
  Lease take(Waiting w) {
    IncomingEdge e = edge(w.sender());
    e.remove(w);
    e.heard |= isOfThisExchange(e, w);
    e.taken[w.part()] = Math.max(e.taken[w.part()], w.position());
    if (w.staleness() == 0) {
      highestRound = Math.max(highestRound, w.header().round());
    }
    context.effects().ended(w.header(), Ending.AVERAGED);
    context.observer.taken(w);
    return w.lease();
  }

  /**
   * Refuses what the mailbox has not used of this exchange and of earlier ones.
   *
   * @return number of neighbours from which something new was used
   */
  int endExchange() {
    int fresh = 0;
    highestRound = 0;
    for (IncomingEdge e : edges.values()) {
      while (!e.waiting.isEmpty() && isDue(e.waiting.getFirst())) {
        skip(e.waiting.getFirst());
      }
      fresh += e.heard ? 1 : 0;
      e.heard = false;
    }
    return fresh;
  }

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

  void clear() {
    edges.values().forEach(IncomingEdge::clear);
  }
}
