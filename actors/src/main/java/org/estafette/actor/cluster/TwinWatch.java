package org.estafette.actor.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Notices during a run that several machines have one secret, as after a disk was cloned. */
final class TwinWatch {
  /** No machine asks for a run, reboots and asks again within this time. */
  private static final Duration SAME_TIME = Duration.ofSeconds(7);

  private static final int MAX_PLACES = 8;

  private record Visit(String host, Instant at) {}

  /** By the id of a secret, and then by place. The newest is last. */
  private final Map<String, SequencedMap<String, Visit>> visits = new HashMap<>();

  /** The secrets that machines have given up in this run, each with the machine's place. */
  private final Map<String, String> givenUp = new HashMap<>();

  /** A machine has asked for the run with this secret. */
  void asked(String id, String place, String host, Instant now) {
    // A second process on a machine that was just paired again may still show the old secret.
    if (!place.equals(givenUp.get(id))) {
      SequencedMap<String, Visit> places = visits.computeIfAbsent(id, _ -> new LinkedHashMap<>());
      places.putLast(place, new Visit(host, now));
      if (places.size() > MAX_PLACES) {
        places.pollFirstEntry();
      }
    }
  }

  /** The machine at that place has a new secret in place of this one. */
  void gaveUp(String id, String place) {
    givenUp.put(id, place);
    visits.getOrDefault(id, new LinkedHashMap<>()).remove(place);
  }

  /** Whether the only machine that has come with this secret has given it up since. */
  boolean isGivenUp(String id) {
    return givenUp.containsKey(id) && visitsOf(id).isEmpty();
  }

  /**
   * The host names of the machines that use a secret at the same time; empty unless there are
   * several.
   *
   * @param links the guests that are connected with it
   */
  List<String> twins(String id, int links, Instant now) {
    List<Visit> all = visitsOf(id);
    long recent = all.stream().filter(visit -> visit.at().isAfter(now.minus(SAME_TIME))).count();
    List<String> hosts =
        all.reversed().stream().limit(Math.max(links, recent)).map(Visit::host).sorted().toList();
    return hosts.size() > 1 ? hosts : List.of();
  }

  private List<Visit> visitsOf(String id) {
    return List.copyOf(visits.getOrDefault(id, new LinkedHashMap<>()).values());
  }
}
