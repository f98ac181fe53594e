package org.estafette.training.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.history.Findings;
import org.estafette.history.HistoryChecker;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerHistoryChecker;
import org.estafette.history.PushId;
import org.estafette.history.Violation;
import org.estafette.platform.Folders;
import org.estafette.training.migration.Ledgers;
import org.jspecify.annotations.Nullable;

/**
 * The histories of all processes of a run, combined. The clocks of different processes are not
 * compared: what a push's sender recorded comes before what its receiver recorded, and servers are
 * ordered by their generations. A sender whose link breaks cannot know whether its push got
 * through, so such a loss counts only if that copy did not arrive.
 *
 * <p><b>After a crash.</b> If a sender's file was not closed, its last lines may be missing: a
 * received push that is newer than all in the file counts as sent. If a server's file was not
 * closed, pushes that had arrived but were not decided on count as lost with the server. A push
 * that never arrived is in flight if no newer one of its sender has arrived or if a server ended
 * meanwhile; otherwise it is missing. Senders without any file, for example on machines whose
 * folders were not given, are assumed to have sent what arrived.
 *
 * <p>What was recorded without a server goes to the {@link PeerHistoryChecker}.
 */
public final class CombinedHistory {
  private final List<ProcessHistory> processes;
  private final List<HistoryEvent> events = new ArrayList<>();
  private final Map<PushId, Copies> seen = new LinkedHashMap<>();
  private int inferred;
  private int sessions;
  private boolean interrupted;

  /** Counts the copies of one push in all files. */
  private static final class Copies {
    int sent;
    int received;
    int ended;
    int lostOnTheWay;
    long digest;
  }

  private record Sender(int slot, int incarnation) {
    static Sender of(PushId name) {
      return new Sender(name.slot(), name.incarnation());
    }
  }

  /**
   * The result of the check. Without a server, a push is a message to a neighbour, which is applied
   * by averaging it.
   *
   * @param files number of files read
   * @param killed files that were not closed
   * @param torn files with an incomplete last line
   * @param pushes number of different pushes
   * @param applied pushes, including those that a restart undid
   * @param refused pushes that were answered with a refusal
   * @param lost pushes that were lost for a known reason
   * @param inferred received pushes without a Sent event in any file
   * @param inFlight copies of pushes that were still in flight, with an unknown outcome
   * @param servers number of servers that accepted pushes, one after another
   * @param steps that are in the model
   * @param violations of Estafette's guarantees
   * @param peers further counts of a run without a server; null if it had one
   */
  public record Verdict(
      int files,
      int killed,
      int torn,
      int pushes,
      int applied,
      int refused,
      int lost,
      int inferred,
      int inFlight,
      int servers,
      HistoryChecker.StepCount steps,
      List<Violation> violations,
      PeerHistoryChecker.@Nullable Counts peers) {}

  private CombinedHistory(List<ProcessHistory> processes) {
    this.processes = processes;
  }

  /**
   * Reads the histories in these folders. A changed one is a {@link DamagedHistoryException}, and a
   * missing or unreadable one another {@link IOException}.
   */
  public static CombinedHistory read(List<Path> folders) throws IOException {
    List<ProcessHistory> all = new ArrayList<>();
    for (Path folder : folders) {
      Path files =
          Files.isDirectory(folder.resolve("history")) ? folder.resolve("history") : folder;
      if (!Files.isDirectory(files)) {
        throw new IOException(folder + " is no folder (expected that of a run, or of its history)");
      }
      for (Path file : Folders.list(files).stream().sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(".jsonl")
            && !name.matches("(metrics|data-manifest)\\.jsonl")
            && !Ledgers.FILES.contains(name)) {
          all.add(ProcessHistory.read(file));
        }
      }
    }
    if (all.stream().allMatch(p -> p.events().isEmpty())) {
      throw new IOException(
          "no history in " + folders + " (expected a run with history.record = true)");
    }
    return new CombinedHistory(List.copyOf(all));
  }

  /** Checks the history against Estafette's guarantees. */
  public Verdict check() {
    return new CombinedHistory(processes).combine();
  }

  private Verdict combine() {
    Map<Sender, Long> newest = new HashMap<>();
    Map<Sender, Boolean> closed = new HashMap<>();
    List<HistoryEvent.Lost> lostBySenders = new ArrayList<>();
    for (ProcessHistory p : processes) {
      for (HistoryEvent f : p.events()) {
        if (f instanceof HistoryEvent.Sent s) {
          Sender sender = Sender.of(s.name());
          newest.merge(sender, s.name().sequence(), Math::max);
          closed.merge(sender, p.closed(), Boolean::logicalAnd);
          copiesOf(s.name()).sent++;
          copiesOf(s.name()).digest = s.digest();
          events.add(s);
        } else if (f instanceof HistoryEvent.Duplicated d) {
          copiesOf(d.name()).sent++;
          events.add(d);
        } else if (f instanceof HistoryEvent.Lost lost && HistoryRecorder.notSent(lost)) {
          lostBySenders.add(lost);
        }
      }
    }
    List<Session> all = Session.of(processes);
    sessions = all.size();
    for (Session s : all) {
      interrupted |= !s.ended();
      s.events().forEach(f -> count(f));
    }
    infer(newest, closed);
    for (Session s : all) {
      events.addAll(s.events());
      if (!s.ended()) {
        for (PushId name : s.undecided()) {
          HistoryEvent gone =
              new HistoryEvent.Lost(s.last(), name, "gone with the server's process");
          count(gone);
          events.add(gone);
        }
        events.add(new HistoryEvent.ServerGone(s.last()));
      }
    }
    lostBySenders.forEach(this::addUnlessArrived);
    List<PushId> inFlight = inFlight(closed);
    boolean oneByOne = processes.stream().allMatch(ProcessHistory::oneByOne);
    return verdict(inFlight, HistoryChecker.check(events, oneByOne, inFlight));
  }

  private Copies copiesOf(PushId name) {
    return seen.computeIfAbsent(name, n -> new Copies());
  }

  private void count(HistoryEvent event) {
    switch (event) {
      case HistoryEvent.Received f -> {
        Copies copies = copiesOf(f.name());
        copies.received++;
        copies.digest = copies.sent == 0 ? f.digest() : copies.digest;
      }
      case HistoryEvent.Applied f -> copiesOf(f.name()).ended++;
      case HistoryEvent.Refused f -> {
        Copies copies = seen.get(f.name());
        if (copies != null) { // Otherwise it was a pull, which has no vector.
          copies.ended++;
        }
      }
      case HistoryEvent.Lost f -> copiesOf(f.name()).ended++;
      default -> {}
    }
  }

  private void addUnlessArrived(HistoryEvent.Lost lost) {
    Copies copies = copiesOf(lost.name());
    boolean arrived = copies.received > 0 && copies.received + copies.lostOnTheWay >= copies.sent;
    if (!arrived || !HistoryRecorder.mayHaveArrived(lost)) {
      copies.lostOnTheWay++;
      count(lost);
      events.add(lost);
    }
  }

  /** Adds a Sent event for each received push whose sender's file has none. */
  private void infer(Map<Sender, Long> newest, Map<Sender, Boolean> closed) {
    seen.forEach((name, copies) -> {
      Sender sender = Sender.of(name);
      boolean truncated = !closed.getOrDefault(sender, false);
      boolean unknown = !newest.containsKey(sender);
      boolean newer = truncated && name.sequence() >= newest.getOrDefault(sender, -1L);
      while (copies.sent < copies.received && (unknown || newer)) {
        copies.sent++;
        inferred++;
        events.add(new HistoryEvent.Sent(0, name, 0, copies.digest));
      }
    });
  }

  private List<PushId> inFlight(Map<Sender, Boolean> closed) {
    Map<Sender, Long> newestReceived = new HashMap<>();
    seen.forEach((name, copies) -> {
      if (copies.received > 0) {
        newestReceived.merge(Sender.of(name), name.sequence(), Math::max);
      }
    });
    List<PushId> inFlight = new ArrayList<>();
    seen.forEach((name, copies) -> {
      boolean last = name.sequence() >= newestReceived.getOrDefault(Sender.of(name), -1L);
      // A duplicate waits in its sender's process, and dies with it.
      boolean diedWithSender = copies.received > 0 && !closed.getOrDefault(Sender.of(name), true);
      // For pushes that arrived, the server's file has an outcome for every copy.
      for (int open = copies.sent - copies.ended; open > 0; open--) {
        if ((last || diedWithSender || sessions > 1 || interrupted)
            && copies.sent > copies.received) {
          inFlight.add(name);
        }
      }
    });
    return inFlight;
  }

  private Verdict verdict(List<PushId> inFlight, List<Violation> violations) {
    int applied = 0;
    int refused = 0;
    int lost = 0;
    for (HistoryEvent f : events) {
      applied += f instanceof HistoryEvent.Applied ? 1 : 0;
      refused += f instanceof HistoryEvent.Refused r && seen.containsKey(r.name()) ? 1 : 0;
      lost += f instanceof HistoryEvent.Lost ? 1 : 0;
    }
    List<PeerHistoryChecker.Part> parts =
        processes.stream().map(ProcessHistory::ofPeers).filter(p -> !p.events().isEmpty()).toList();
    Findings findings = new Findings();
    PeerHistoryChecker.Counts peers = PeerHistoryChecker.check(parts, findings);
    PeerHistoryChecker.Messages messages = peers.messages();
    return new Verdict(
        processes.size(),
        (int) processes.stream().filter(p -> !p.closed()).count(),
        (int) processes.stream().filter(ProcessHistory::torn).count(),
        seen.size() + messages.sent(),
        applied + messages.averaged(),
        refused + messages.refused(),
        lost + messages.lost(),
        inferred + messages.inferred(),
        inFlight.size() + messages.inFlight(),
        sessions,
        parts.isEmpty() ? HistoryChecker.steps(events) : peers.rounds().steps(),
        Stream.concat(violations.stream(), findings.violations().stream()).toList(),
        parts.isEmpty() ? null : peers);
  }

  /**
   * The part of a file that one server wrote.
   *
   * @param events in order
   * @param ended whether the end of the server was recorded
   */
  private record Session(long generation, List<HistoryEvent> events, boolean ended) {
    static List<Session> of(List<ProcessHistory> processes) {
      List<Session> all = new ArrayList<>();
      for (ProcessHistory p : processes) {
        List<HistoryEvent> now = new ArrayList<>();
        long generation = 0;
        for (HistoryEvent f : p.events()) {
          if (f instanceof HistoryEvent.Serving s) {
            add(all, generation, now);
            now = new ArrayList<>();
            generation = s.generation();
          }
          boolean ofSender = f instanceof HistoryEvent.Sent || f instanceof HistoryEvent.Duplicated;
          boolean ofServer = !ofSender && !(f instanceof PeerEvent) && !HistoryRecorder.notSent(f);
          if (ofServer && (!now.isEmpty() || f instanceof HistoryEvent.Serving)) {
            now.add(f instanceof HistoryEvent.Applied a ? withUniqueTurn(a, all.size()) : f);
          }
        }
        add(all, generation, now);
      }
      all.sort(Comparator.comparingLong(Session::generation));
      return all;
    }

    /** Each server counts its turns from 0, so the session makes them unique. */
    private static HistoryEvent withUniqueTurn(HistoryEvent.Applied a, int session) {
      long turn = a.turn() + ((long) session << 40);
      return new HistoryEvent.Applied(
          a.at(), a.name(), a.generation(), a.version(), a.weight(), turn, a.steps());
    }

    private static void add(List<Session> all, long generation, List<HistoryEvent> events) {
      if (!events.isEmpty()) {
        boolean ended = events.stream().anyMatch(f -> f instanceof HistoryEvent.ServerGone);
        all.add(new Session(generation, List.copyOf(events), ended));
      }
    }

    double last() {
      return events.getLast().at();
    }

    /** Received pushes without a decision, one entry per copy. */
    List<PushId> undecided() {
      Map<PushId, Integer> open = new LinkedHashMap<>();
      for (HistoryEvent f : events) {
        switch (f) {
          case HistoryEvent.Received r -> open.merge(r.name(), 1, Integer::sum);
          case HistoryEvent.Applied a ->
              open.computeIfPresent(a.name(), (n, c) -> c == 1 ? null : c - 1);
          case HistoryEvent.Refused r ->
              open.computeIfPresent(r.name(), (n, c) -> c == 1 ? null : c - 1);
          case HistoryEvent.Lost l ->
              open.computeIfPresent(l.name(), (n, c) -> c == 1 ? null : c - 1);
          default -> {}
        }
      }
      List<PushId> names = new ArrayList<>();
      open.forEach((name, copies) -> names.addAll(Collections.nCopies(copies, name)));
      return names;
    }
  }
}
