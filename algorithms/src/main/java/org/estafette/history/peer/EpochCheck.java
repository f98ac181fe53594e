package org.estafette.history.peer;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Header;
import org.estafette.history.Violation.Guarantee;

/** Checks that averaged messages belong to the current graph, and that rounds never go back. */
final class EpochCheck implements PeerHistoryCheck {
  private final Findings findings;
  private final DeliveryCheck letters;
  private final Map<WorkerIncarnation, PeerHistoryEvent.Wired> graphs = new HashMap<>();
  private final Map<WorkerIncarnation, long[]> places = new HashMap<>();
  private final Map<Edge, long[]> averaged = new HashMap<>();

  private record Edge(int from, WorkerIncarnation to, int part) {}

  EpochCheck(Findings findings, DeliveryCheck letters) {
    this.findings = findings;
    this.letters = letters;
  }

  @Override
  public void accept(PeerHistoryEvent fact) {
    switch (fact) {
      case PeerHistoryEvent.Wired f -> {
        PeerHistoryEvent.Wired before = graphs.put(f.who(), f);
        findings.hold(
            before == null || f.epoch() >= before.epoch(),
            Guarantee.EPOCHS_FENCE,
            f.at(),
            () -> f.who() + " went to epoch " + f.epoch() + " after a later one");
      }
      case PeerHistoryEvent.Sent f when !f.tag().isAnswer() -> {
        long[] now = {f.header().epoch(), f.header().version(), f.tag().exchange()};
        long[] before = places.put(f.who(), now);
        findings.hold(
            before == null || java.util.Arrays.compare(before, now) <= 0,
            Guarantee.VERSIONS_INCREASE,
            f.at(),
            () -> f.messageId() + " is of an earlier round than its sender's message before it");
      }
      case PeerHistoryEvent.Ended f
          when f.ending() == Ending.AVERAGED && letters.known(f.messageId()) ->
          averaged(f, letters.sending(f.messageId()));
      default -> {}
    }
  }

  private void averaged(PeerHistoryEvent.Ended f, PeerHistoryEvent.Sent s) {
    Header h = s.header();
    PeerHistoryEvent.Wired graph = graphs.get(f.by());
    boolean fenced =
        findings.hold(
            graph != null && graph.epoch() == h.epoch(),
            Guarantee.EPOCHS_FENCE,
            f.at(),
            () ->
                f.messageId()
                    + " of epoch "
                    + h.epoch()
                    + " was averaged (expected epoch "
                    + (graph == null ? "none" : graph.epoch())
                    + ")");
    if (!fenced) {
      return;
    }
    findings.hold(
        graph == null
            || graph.around().from().contains(h.sender())
                && graph.around().carries(h.sender(), s.tag().part()),
        Guarantee.EPOCHS_FENCE,
        f.at(),
        () -> f.messageId() + " was averaged, and there is no such edge in the graph");
    if (s.conflatable()) {
      Edge edge = new Edge(h.sender().slot(), f.by(), s.tag().part());
      long[] now = {h.epoch(), h.incarnation(), h.version(), s.tag().exchange()};
      long[] before = averaged.put(edge, now);
      findings.hold(
          before == null || java.util.Arrays.compare(before, now) < 0,
          Guarantee.VERSIONS_INCREASE,
          f.at(),
          () -> f.messageId() + " was averaged after a newer one of its edge");
    }
  }
}
