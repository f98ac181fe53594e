package org.estafette.lab.history.peer;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Header;
import org.estafette.history.Violation.Guarantee;

/** Checks that averaged messages belong to the current graph, and that rounds never go back. */
final class GenerationCheck implements PeerHistoryCheck {
  private final Findings findings;
  private final DeliveryCheck deliveries;
  private final Map<WorkerIncarnation, PeerHistoryEvent.Wired> graphs = new HashMap<>();
  private final Map<WorkerIncarnation, long[]> positions = new HashMap<>();
  private final Map<Edge, long[]> averaged = new HashMap<>();

  private record Edge(int from, WorkerIncarnation to, int part) {}

  GenerationCheck(Findings findings, DeliveryCheck deliveries) {
    this.findings = findings;
    this.deliveries = deliveries;
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    switch (event) {
      case PeerHistoryEvent.Wired f -> {
        PeerHistoryEvent.Wired before = graphs.put(f.who(), f);
        findings.check(
            before == null || f.generation() >= before.generation(),
            Guarantee.EPOCHS_FENCE,
            f.at(),
            () -> f.who() + " went to epoch " + f.generation() + " after a later one");
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> {
        long[] now = {f.header().generation(), f.header().version(), f.tag().exchange()};
        long[] before = positions.put(f.who(), now);
        findings.check(
            before == null || Arrays.compare(before, now) <= 0,
            Guarantee.VERSIONS_INCREASE,
            f.at(),
            () ->
                f.messageId() + " belongs to an earlier round than its sender's previous message");
      }
      case PeerHistoryEvent.Ended f
          when f.ending() == Ending.AVERAGED && deliveries.known(f.messageId()) ->
          averaged(f, deliveries.sending(f.messageId()));
      default -> {}
    }
  }

  private void averaged(PeerHistoryEvent.Ended f, PeerHistoryEvent.Sent s) {
    Header h = s.header();
    PeerHistoryEvent.Wired graph = graphs.get(f.by());
    boolean fenced =
        findings.check(
            graph != null && graph.generation() == h.generation(),
            Guarantee.EPOCHS_FENCE,
            f.at(),
            () ->
                f.messageId()
                    + " of epoch "
                    + h.generation()
                    + " was averaged (expected epoch "
                    + (graph == null ? "none" : graph.generation())
                    + ")");
    if (!fenced) {
      return;
    }
    findings.check(
        graph == null
            || graph.around().from().contains(h.sender())
                && graph.around().carries(h.sender(), s.tag().part()),
        Guarantee.EPOCHS_FENCE,
        f.at(),
        () -> f.messageId() + " was averaged, and there is no such edge in the graph");
    if (s.conflatable()) {
      Edge edge = new Edge(h.sender().slot(), f.by(), s.tag().part());
      long[] now = {h.generation(), h.incarnation(), h.version(), s.tag().exchange()};
      long[] before = averaged.put(edge, now);
      findings.check(
          before == null || Arrays.compare(before, now) < 0,
          Guarantee.VERSIONS_INCREASE,
          f.at(),
          () -> f.messageId() + " was averaged after a newer one of its edge");
    }
  }
}
