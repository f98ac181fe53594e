package org.estafette.history;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.history.PeerEvent.Content;
import org.estafette.history.PeerHistoryChecker.Part;
import org.estafette.history.Violation.Guarantee;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Checks that averaged messages belong to the current graph, and that rounds never go back. */
final class GenerationCheck {
  private final Findings findings;
  private final Map<WorkerIncarnation, Worker> workers = new HashMap<>();

  /** For each generation, its workers by slot. */
  private final TreeMap<Long, Map<Integer, WorkerIncarnation>> members = new TreeMap<>();

  /** The way by which one part of a neighbour's messages reaches a worker. */
  record Edge(int from, int part) {
    static Edge of(MessageId message, Content content) {
      return new Edge(message.name().slot(), content.part());
    }
  }

  private static final class Worker {
    /** For each generation, those to whom it may send in some round. */
    final TreeMap<Long, Set<Integer>> to = new TreeMap<>();

    /** For each edge, the position of the newest model that it has averaged. */
    final Map<Edge, long[]> averaged = new HashMap<>();

    /** The models that arrived after it had averaged a newer one. */
    final Set<MessageId> outdated = new HashSet<>();

    PeerEvent.@Nullable Wired graph;
    long[] sent = {};

    boolean everHad(int neighbour) {
      return to.values().stream().anyMatch(some -> some.contains(neighbour));
    }
  }

  /** For the parts that have the same run number, whose events it must then be given in order. */
  GenerationCheck(Findings findings, List<Part> run) {
    this.findings = findings;
    for (Part part : run) {
      for (PeerEvent event : part.events()) {
        if (event instanceof PeerEvent.Wired e) {
          worker(e.worker())
              .to
              .computeIfAbsent(e.generation(), _ -> new HashSet<>())
              .addAll(e.to());
          members.computeIfAbsent(e.generation(), _ -> new HashMap<>()).put(e.slot(), e.worker());
        }
      }
    }
  }

  private Worker worker(WorkerIncarnation who) {
    return workers.computeIfAbsent(who, _ -> new Worker());
  }

  int graphs() {
    return members.size();
  }

  boolean inRounds(WorkerIncarnation who) {
    return worker(who).graph instanceof PeerEvent.Wired graph && graph.inRounds();
  }

  /** Whether the run had a graph after this worker's last one. */
  boolean wasOutlived(WorkerIncarnation who) {
    return !worker(who).to.isEmpty() && worker(who).to.lastKey() < members.lastKey();
  }

  /** Whether the run had a graph after the last one of the worker in that slot and generation. */
  boolean wasOutlived(int slot, long generation) {
    return members.getOrDefault(generation, Map.of()).get(slot) instanceof WorkerIncarnation who
        && wasOutlived(who);
  }

  void wired(PeerEvent.Wired e) {
    Worker w = worker(e.worker());
    findings.check(
        w.graph == null || e.generation() >= w.graph.generation(),
        Guarantee.EPOCHS_FENCE,
        e.at(),
        () -> e.worker() + " went to generation " + e.generation() + " after a later one");
    w.graph = e;
  }

  void sent(PeerEvent.Sent e) {
    Content c = e.content();
    if (inRounds(e.worker()) && !c.answersRequest()) {
      Worker w = worker(e.worker());
      long[] now = {c.generation(), c.version(), c.exchange()};
      findings.check(
          Arrays.compare(w.sent, now) <= 0,
          Guarantee.VERSIONS_INCREASE,
          e.at(),
          () -> e.message() + " belongs to an earlier round than its sender's previous message");
      w.sent = now;
    }
  }

  void received(PeerEvent.Received e, Content c) {
    Worker w = worker(e.worker());
    if (c.model()
        && Arrays.compare(w.averaged.get(Edge.of(e.message(), c)), position(e.message(), c)) > 0) {
      w.outdated.add(e.message());
    }
  }

  private static long[] position(MessageId message, Content c) {
    return new long[] {c.generation(), message.name().incarnation(), c.version(), c.exchange()};
  }

  void averaged(PeerEvent.Ended e, Content c) {
    MessageId message = e.message();
    Worker w = worker(e.worker());
    PeerEvent.Wired graph = w.graph;
    if (graph == null) {
      return; // A user's Peer need not name its neighbours.
    }
    if (graph.inRounds()
        && !findings.check(
            graph.generation() == c.generation(),
            Guarantee.EPOCHS_FENCE,
            e.at(),
            () ->
                Texts.format(
                    "%s of generation %s was averaged (expected generation %s)",
                    message, c.generation(), graph.generation()))) {
      return;
    }
    findings.check(
        hasEdge(w, graph, message, c),
        Guarantee.EPOCHS_FENCE,
        e.at(),
        () ->
            Texts.format(
                "%s was averaged (expected a message from one of the workers %s in generation %s)",
                message, graph.from(), graph.generation()));
    if (graph.inRounds() && c.model()) {
      // A mailbox may choose the order of the models that wait in it together.
      Edge edge = Edge.of(message, c);
      long[] now = position(message, c);
      int order = Arrays.compare(w.averaged.get(edge), now);
      findings.check(
          order != 0 && !w.outdated.contains(message),
          Guarantee.VERSIONS_INCREASE,
          e.at(),
          () -> message + " was averaged after a model of its edge that was at least as new");
      if (order < 0) {
        w.averaged.put(edge, now);
      }
    }
  }

  /** The sender's graphs count too, because it may be in another round of a graph that varies. */
  private boolean hasEdge(Worker receiver, PeerEvent.Wired graph, MessageId message, Content c) {
    int from = message.name().slot();
    if (graph.from().contains(from)) {
      return graph.partners().isEmpty()
          || c.part() < graph.partners().size() && graph.partners().get(c.part()).contains(from);
    }
    Worker sender = worker(message.sender());
    Set<Integer> to = sender.to.get(c.generation());
    // Nothing is known of a sender whose record is missing.
    return to == null
        || to.contains(message.to())
        || !graph.inRounds() && (receiver.everHad(from) || sender.everHad(message.to()));
  }
}
