package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Ending;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation.Guarantee;
import org.jspecify.annotations.Nullable;

/** Checks that each message is sent, then received, and has exactly one outcome. */
final class DeliveryCheck implements PeerHistoryCheck {
  private final Findings findings;
  private final boolean requests;
  private final Map<WorkerIncarnation, Integer> held;
  private final Map<MessageId, Copies> copies = new LinkedHashMap<>();
  private final Map<WorkerIncarnation, List<MessageId>> waiting = new HashMap<>();
  private final Map<Edge, PeerHistoryEvent.Sent> newest = new HashMap<>();
  private final Set<MessageId> averaged = new HashSet<>();
  private @Nullable MessageId lastEnded;
  private double last;

  private record Edge(int from, WorkerIncarnation to, int part) {}

  /** Counts the copies of one message by state. */
  private static final class Copies {
    final PeerHistoryEvent.Sent sending;
    final long digest;
    int sent = 1;
    int ended;
    int waiting;

    Copies(PeerHistoryEvent.Sent sending) {
      this.sending = sending;
      this.digest = VectorDigest.of(sending.vector());
    }
  }

  /**
   * @param requests whether messages can be requests, which may be retransmitted
   * @param held messages that each worker holds at the end
   */
  DeliveryCheck(Findings findings, boolean requests, Map<WorkerIncarnation, Integer> held) {
    this.findings = findings;
    this.requests = requests;
    this.held = held;
  }

  PeerHistoryEvent.Sent sending(MessageId messageId) {
    return sent(messageId).sending;
  }

  /** The message that a {@code Taken} event refers to: the last one to end. */
  @Nullable MessageId lastEnded() {
    return lastEnded;
  }

  boolean known(MessageId messageId) {
    return copies.containsKey(messageId);
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    last = event.at();
    switch (event) {
      case PeerHistoryEvent.Sent f -> {
        Copies c = copies.get(f.messageId());
        if (c == null) {
          copies.put(f.messageId(), new Copies(f));
        } else {
          c.sent++;
          findings.check(
              c.digest == VectorDigest.of(f.vector()),
              Guarantee.UNALTERED,
              f.at(),
              () -> f.messageId() + " was sent again with a different vector");
        }
      }
      case PeerHistoryEvent.Duplicated f -> sent(f.messageId()).sent++;
      case PeerHistoryEvent.Lost f -> sent(f.messageId()).ended++;
      case PeerHistoryEvent.Received f -> received(f);
      case PeerHistoryEvent.Refused f -> {
        if (known(f.messageId())) { // Otherwise a parameter request, or the worker's own steps.
          end(f.messageId(), f.by(), f.at());
        }
      }
      case PeerHistoryEvent.Ended f -> ended(f);
      case PeerHistoryEvent.Gone f -> {
        List<MessageId> left = waiting.remove(f.who());
        if (left != null) {
          left.forEach(messageId -> {
            sent(messageId).ended++;
            sent(messageId).waiting--;
          });
        }
      }
      default -> {}
    }
  }

  private Copies sent(MessageId messageId) {
    Copies c = copies.get(messageId);
    if (c == null) {
      throw new IllegalArgumentException(messageId + " was never sent");
    }
    return c;
  }

  private void received(PeerHistoryEvent.Received f) {
    Copies c = copies.get(f.messageId());
    if (c == null) {
      findings.report(
          Guarantee.APPLIED_ONLY_WHAT_CAME, f.at(), f.messageId() + " arrived but was never sent");
      return;
    }
    findings.check(
        c.digest == f.digest(),
        Guarantee.UNALTERED,
        f.at(),
        () -> f.messageId() + " arrived with a different vector than was sent");
    c.waiting++;
    waiting.computeIfAbsent(f.by(), k -> new ArrayList<>()).add(f.messageId());
    Edge edge = edge(c.sending, f.by());
    newest.merge(edge, c.sending, (a, b) -> newer(b, a) ? b : a);
  }

  private static Edge edge(PeerHistoryEvent.Sent s, WorkerIncarnation by) {
    return new Edge(s.messageId().name().slot(), by, s.tag().part());
  }

  /** Whether the first belongs to a later incarnation, generation, round or exchange. */
  private static boolean newer(PeerHistoryEvent.Sent a, PeerHistoryEvent.Sent b) {
    long[] x = position(a);
    long[] y = position(b);
    return Arrays.compare(x, y) > 0;
  }

  private static long[] position(PeerHistoryEvent.Sent s) {
    return new long[] {
      s.header().incarnation(),
      s.header().generation(),
      s.header().version(),
      s.tag().exchange(),
      s.header().round(),
      s.header().sequence()
    };
  }

  private void end(MessageId messageId, WorkerIncarnation by, double at) {
    Copies c = copies.get(messageId);
    List<MessageId> queue = waiting.get(by);
    if (c == null || queue == null || !queue.remove(messageId)) {
      findings.report(
          Guarantee.APPLIED_ONLY_WHAT_CAME,
          at,
          messageId + " has an outcome but was not queued at " + by);
      return;
    }
    c.waiting--;
    c.ended++;
  }

  private void ended(PeerHistoryEvent.Ended f) {
    lastEnded = f.messageId();
    if (f.ending() == Ending.AVERAGED && averaged.contains(f.messageId())) {
      findings.report(
          Guarantee.APPLIED_AT_MOST_ONCE, f.at(), f.messageId() + " was averaged again");
      return;
    }
    end(f.messageId(), f.by(), f.at());
    Copies c = copies.get(f.messageId());
    if (c == null) {
      return;
    }
    PeerHistoryEvent.Sent s = c.sending;
    switch (f.ending()) {
      case Ending.AVERAGED ->
          findings.check(
              averaged.add(f.messageId()),
              Guarantee.APPLIED_AT_MOST_ONCE,
              f.at(),
              () -> f.messageId() + " was averaged again");
      case Ending.SUPERSEDED -> {
        PeerHistoryEvent.Sent by = newest.get(edge(s, f.by()));
        findings.check(
            s.conflatable() && by != null && newer(by, s),
            Guarantee.SUPERSEDED_BY_NEWER,
            f.at(),
            () ->
                f.messageId()
                    + (s.conflatable()
                        ? " was superseded, but nothing newer has arrived"
                        : " is a share and was superseded (expected it to be added)"));
      }
      case Ending.HEARD ->
          findings.check(
              s.tag().isAnswer() || requests,
              Guarantee.ACCOUNTED_FOR,
              f.at(),
              () -> f.messageId() + " was read but not used (expected it in an average)");
    }
  }

  @Override
  public void end() {
    copies.forEach((messageId, c) ->
        findings.check(
            c.sent == c.ended + c.waiting,
            Guarantee.ACCOUNTED_FOR,
            last,
            () ->
                messageId
                    + ": sent "
                    + c.sent
                    + ", averaged, refused, superseded or lost "
                    + c.ended
                    + ", waiting "
                    + c.waiting
                    + " (expected the first to be the sum of the others)"));
    waiting.forEach((who, queued) ->
        findings.check(
            queued.size() == held.getOrDefault(who, 0),
            Guarantee.ACCOUNTED_FOR,
            last,
            () ->
                who
                    + " holds "
                    + held.getOrDefault(who, 0)
                    + " messages (expected "
                    + queued.size()
                    + (queued.isEmpty() ? "" : ", such as " + queued.getFirst())
                    + ")"));
  }
}
