package org.estafette.lab.history.peer;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.history.MessageId;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;

/** The workers' contributions to relayed sums, and which of them each message contains. */
final class Contributions {
  private final Map<Name, FlatVector> vectors = new HashMap<>();
  private final Map<WorkerIncarnation, Name> newest = new HashMap<>();
  private final Map<MessageId, List<Name>> byMessage = new HashMap<>();

  /** Identifies a contribution by its worker's incarnation and its number, counted from 0. */
  record Name(WorkerIncarnation who, long number) {
    @Override
    public String toString() {
      return who + "/" + number;
    }
  }

  void add(WorkerIncarnation who, FlatVector vector) {
    Name before = newest.get(who);
    Name next = new Name(who, before == null ? 0 : before.number() + 1);
    newest.put(who, next);
    vectors.put(next, vector);
  }

  boolean known(WorkerIncarnation who) {
    return newest.containsKey(who);
  }

  Name newest(WorkerIncarnation who) {
    return Objects.requireNonNull(newest.get(who), () -> who + " has contributed nothing");
  }

  FlatVector vector(Name name) {
    return Objects.requireNonNull(vectors.get(name), () -> name + " is unknown");
  }

  void put(MessageId messageId, Collection<Name> names) {
    byMessage.put(messageId, List.copyOf(names));
  }

  /** The contributions in a message; empty if it is not a relayed sum. */
  List<Name> in(MessageId messageId) {
    return byMessage.getOrDefault(messageId, List.of());
  }

  FlatVector sum(Collection<Name> names, FlatVector template) {
    FlatVector sum = template.precision().zeros(template.length());
    names.forEach(name -> sum.axpy(1, vector(name)));
    return sum;
  }

  /** The largest element of any of these contributions. */
  double scale(Collection<Name> names) {
    double scale = 0;
    for (Name name : names) {
      scale = Math.max(scale, PeerHistoryCheck.largest(vector(name)));
    }
    return scale;
  }

  /** Checks that a message is the sum of its contributions. */
  void checkSum(PeerHistoryEvent.Sent sent, PeerHistoryCheck.VectorFindings findings) {
    List<Name> names = in(sent.messageId());
    findings.checkClose(
        sent.vector(),
        sum(names, sent.vector()),
        scale(names),
        Guarantee.SUMS_OF_CONTRIBUTIONS,
        sent.at(),
        () -> sent.messageId() + ": ");
  }

  static List<Integer> duplicates(Collection<Name> names) {
    Set<Integer> seen = new HashSet<>();
    return names.stream().map(n -> n.who().id().slot()).filter(slot -> !seen.add(slot)).toList();
  }
}
