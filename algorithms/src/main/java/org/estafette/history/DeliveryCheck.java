package org.estafette.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.Ending;
import org.estafette.history.PeerEvent.Content;
import org.estafette.history.PeerHistoryChecker.Part;
import org.estafette.history.Violation.Guarantee;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each message between workers is sent, then received unaltered, and has exactly one
 * outcome. A real channel may lose a message unseen, so only a simulation must account for those
 * that never arrive.
 */
final class DeliveryCheck {
  private final Findings findings;
  private final Map<MessageId, Copies> copies = new LinkedHashMap<>();
  private final Map<WorkerIncarnation, Worker> workers = new HashMap<>();
  private final Map<Ending, Integer> endings = new EnumMap<>(Ending.class);
  private final List<PeerEvent.Ended> supersededUnread = new ArrayList<>();
  private int sent;
  private int refused;
  private int lost;
  private int inFlight;
  private int inferred;

  /** Counts the copies of one message. */
  private static final class Copies {
    /** Null if neither end has recorded it. */
    @Nullable Content content;

    int sent;
    int received;
    int lost;
    boolean averaged;
    boolean unread;
  }

  private static final class Worker {
    final boolean closed;
    final List<MessageId> waiting = new ArrayList<>();

    /** For each edge, the position of the newest message that has arrived. */
    final Map<GenerationCheck.Edge, long[]> newest = new HashMap<>();

    /** For each receiver and part, the position of the newest message that it has sent. */
    final Map<List<Integer>, long[]> newestSent = new HashMap<>();

    long lastSent;
    boolean gone;

    Worker(boolean closed) {
      this.closed = closed;
    }
  }

  DeliveryCheck(Findings findings) {
    this.findings = findings;
  }

  /** Checks the parts that have the same run number. */
  void check(List<Part> run, GenerationCheck generations) {
    copies.clear();
    workers.clear();
    supersededUnread.clear();
    run.forEach(this::readSenders);
    for (Part part : run) {
      for (PeerEvent event : part.events()) {
        switch (event) {
          case PeerEvent.Wired e -> generations.wired(e);
          case PeerEvent.Sent e -> generations.sent(e);
          case PeerEvent.Lost e when copies.get(e.message()) instanceof Copies c -> c.lost++;
          case PeerEvent.Received e -> received(e, part.simulated(), generations);
          // A worker also refuses requests for parameters, and its own steps.
          case PeerEvent.Refused e when copies.containsKey(e.message()) ->
              refused += take(e) ? 1 : 0;
          case PeerEvent.Ended e -> ended(e, generations);
          case PeerEvent.Gone e -> gone(e);
          default -> {}
        }
      }
    }
    supersededUnread.forEach(this::superseded);
    boolean complete =
        run.stream().allMatch(part -> part.simulated() && part.closed())
            && workers.values().stream().allMatch(w -> w.gone);
    copies.forEach((message, c) -> account(message, c, complete, generations));
    workers.forEach((who, w) -> {
      if (generations.wasOutlived(who)) {
        lost += w.waiting.size();
      } else {
        inFlight += w.waiting.size();
      }
    });
    sent += copies.size();
  }

  private void readSenders(Part part) {
    for (PeerEvent event : part.events()) {
      if (event instanceof PeerEvent.OfWorker e) {
        workers.computeIfAbsent(e.worker(), _ -> new Worker(part.closed()));
      }
      if (event instanceof PeerEvent.Sent e) {
        Copies c = copies.computeIfAbsent(e.message(), _ -> new Copies());
        findings.check(
            c.content == null || c.content.equals(e.content()),
            Guarantee.UNALTERED,
            e.at(),
            () -> e.message() + " was sent again with a different content");
        c.content = e.content();
        c.sent++;
        worker(e)
            .newestSent
            .merge(
                List.of(e.message().to(), e.content().part()),
                position(e.message(), e.content()),
                DeliveryCheck::newer);
        worker(e).lastSent = Math.max(worker(e).lastSent, e.message().name().sequence());
      } else if (event instanceof PeerEvent.Duplicated e
          && copies.get(e.message()) instanceof Copies c) {
        c.sent++;
      }
    }
  }

  private Worker worker(PeerEvent.OfWorker event) {
    return Objects.requireNonNull(workers.get(event.worker()));
  }

  private void received(PeerEvent.Received e, boolean simulated, GenerationCheck generations) {
    MessageId message = e.message();
    Copies c = copies.computeIfAbsent(message, _ -> new Copies());
    c.received++;
    if (c.received > c.sent) {
      Worker sender = workers.get(message.sender());
      boolean unrecorded =
          sender == null
              ? !simulated
              : !sender.closed && message.name().sequence() >= sender.lastSent;
      if (findings.check(
          unrecorded,
          Guarantee.APPLIED_ONLY_WHAT_CAME,
          e.at(),
          () ->
              message
                  + (c.sent == 0
                      ? " arrived but was never sent"
                      : " arrived more often than it was sent"))) {
        inferred++;
      }
      c.sent++;
    }
    Content seen = e.content();
    c.unread |= seen == null;
    Content expected = c.content;
    if (expected == null) {
      c.content = seen;
    } else if (seen != null) {
      findings.check(
          seen.equals(expected),
          Guarantee.UNALTERED,
          e.at(),
          () -> message + " arrived with " + seen + " (expected " + expected + ")");
    }
    worker(e).waiting.add(message);
    if (c.content instanceof Content content) {
      worker(e)
          .newest
          .merge(
              GenerationCheck.Edge.of(message, content),
              position(message, content),
              DeliveryCheck::newer);
      generations.received(e, content);
    }
  }

  private static long[] newer(long[] a, long[] b) {
    return Arrays.compare(a, b) > 0 ? a : b;
  }

  private static long[] position(MessageId message, Content c) {
    return new long[] {
      message.name().incarnation(),
      c.generation(),
      c.version(),
      c.exchange(),
      c.round(),
      message.name().sequence()
    };
  }

  /** Takes a copy from those that wait; returns whether there was one. */
  private boolean take(PeerEvent.OfReceiver e) {
    return findings.check(
        worker(e).waiting.remove(e.message()),
        Guarantee.APPLIED_ONLY_WHAT_CAME,
        e.at(),
        () -> e.message() + " has an outcome but was not waiting at " + e.worker());
  }

  private void ended(PeerEvent.Ended e, GenerationCheck generations) {
    MessageId message = e.message();
    Copies c = copies.get(message);
    if (c != null && e.ending() == Ending.AVERAGED) {
      if (!findings.check(
          !c.averaged,
          Guarantee.APPLIED_AT_MOST_ONCE,
          e.at(),
          () -> message + " was averaged again")) {
        worker(e).waiting.remove(message);
        return;
      }
      c.averaged = true;
    }
    if (!take(e)) {
      return;
    }
    endings.merge(e.ending(), 1, Integer::sum);
    if (c == null || !(c.content instanceof Content content)) {
      return;
    }
    switch (e.ending()) {
      case AVERAGED -> generations.averaged(e, content);
      case SUPERSEDED -> {
        if (c.unread) {
          supersededUnread.add(e); // The message that has replaced it is read only afterwards.
        } else {
          superseded(e);
        }
      }
      case HEARD ->
          findings.check(
              content.answersRequest() || !generations.inRounds(e.worker()),
              Guarantee.ACCOUNTED_FOR,
              e.at(),
              () -> message + " was read but not used (expected it in an average)");
      case LEFT_OUT -> refused++;
    }
  }

  private void superseded(PeerEvent.Ended e) {
    MessageId message = e.message();
    Copies c = Objects.requireNonNull(copies.get(message));
    Content content = Objects.requireNonNull(c.content);
    long[] position = position(message, content);
    long[] newest = worker(e).newest.get(GenerationCheck.Edge.of(message, content));
    Worker sender = workers.get(message.sender());
    // What replaces an unread message may never be read, so it is enough that it may have been
    // sent.
    boolean replacedInQueue =
        c.unread
            && (c.sent > 1
                || sender == null
                || !sender.closed
                || Arrays.compare(
                        sender.newestSent.get(List.of(message.to(), content.part())), position)
                    > 0);
    findings.check(
        content.model() && (replacedInQueue || Arrays.compare(newest, position) > 0),
        Guarantee.SUPERSEDED_BY_NEWER,
        e.at(),
        () ->
            message
                + (content.model()
                    ? " was superseded, but nothing newer has arrived"
                    : " is a share and was superseded (expected it to be added)"));
  }

  private void gone(PeerEvent.Gone e) {
    List<MessageId> waiting = worker(e).waiting;
    findings.check(
        waiting.size() == e.held(),
        Guarantee.ACCOUNTED_FOR,
        e.at(),
        () ->
            e.worker()
                + " ended with "
                + e.held()
                + " waiting messages (expected "
                + waiting.size()
                + (waiting.isEmpty() ? "" : ", such as " + waiting.getFirst())
                + ": a Peer reports each outcome to Effects.ended, or as a refusal)");
    lost += waiting.size();
    waiting.clear();
    worker(e).gone = true;
  }

  private void account(MessageId message, Copies c, boolean complete, GenerationCheck generations) {
    findings.check(
        !complete || c.sent == c.received + c.lost,
        Guarantee.ACCOUNTED_FOR,
        Double.NaN,
        () ->
            Texts.format(
                "%s: sent %s, received %s, lost %s (expected the first to be the sum of the"
                    + " others)",
                message, c.sent, c.received, c.lost));
    // A sender whose link breaks reports a loss even if the message got through.
    int missing = c.sent - c.received;
    boolean died =
        missing > 0
            && c.content != null
            && generations.wasOutlived(message.to(), c.content.generation());
    int known = died ? missing : Math.min(missing, c.lost);
    lost += known;
    inFlight += missing - known;
  }

  PeerHistoryChecker.Messages messages() {
    return new PeerHistoryChecker.Messages(
        sent,
        endings.getOrDefault(Ending.AVERAGED, 0),
        endings.getOrDefault(Ending.SUPERSEDED, 0),
        endings.getOrDefault(Ending.HEARD, 0),
        refused,
        lost,
        inFlight,
        inferred);
  }
}
