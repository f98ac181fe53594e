package org.estafette.actor.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.gateway.Greeting;
import org.estafette.notice.Texts;
import org.estafette.training.invitation.Issued;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.WorkerMachine;
import org.jspecify.annotations.Nullable;

/**
 * Who of the paired machines is there for a run. It pairs those that come for the first time, and
 * keeps what {@code estafette machines} shows. Thread-safe.
 */
final class MachineRoll {
  /** By then every waiting machine has asked, even if one of its addresses is dead. */
  private static final Duration ROLL_CALL = Duration.ofSeconds(7);

  /** A machine that has asked starts a JVM, and is linked soon after. */
  private static final Duration START = Duration.ofSeconds(30);

  private final PairedMachines machines;
  private final long run;
  private final InstantSource clock;
  private final Consumer<String> notes;
  private final Instant opened;
  private final Map<String, PairedMachines.Seen> unsaved = new HashMap<>();

  /** When each machine asked last; those that skip this run have the earliest time. */
  private final Map<String, Instant> asked = new HashMap<>();

  private final Set<String> arrived = new HashSet<>();
  private final TwinWatch twins = new TwinWatch();
  private final Set<String> reportedTwins = new HashSet<>();

  /** The id that each connected guest has shown. */
  private List<String> linked = List.of();

  MachineRoll(PairedMachines machines, long run, InstantSource clock, Consumer<String> notes) {
    this.machines = machines;
    this.run = run;
    this.clock = clock;
    this.notes = notes;
    this.opened = clock.instant();
  }

  /**
   * @param shown the id of the machine's secret, or of a line
   * @throws IOException if it cannot be paired
   */
  synchronized Greeting.Answer greet(String shown, Greeting greeting) throws IOException {
    String host = PlainText.line(greeting.name(), PlainText.NAME);
    String place =
        PlainText.line(Objects.requireNonNullElse(greeting.place(), host), PlainText.NAME);
    String id = greeting.hash().isEmpty() ? shown : pair(shown, greeting, place);
    twins.asked(id, place, host, clock.instant());
    String caution = checkTwins(id);
    Issued machine =
        machines.withId(id).orElseThrow(() -> new IOException("this machine has not been paired"));
    asked.put(id, greeting.skipped() == run ? Instant.MIN : clock.instant());
    saw(id, new PairedMachines.Seen(now(), null, null, List.of(host), List.of()));
    return new Greeting.Answer(run, machine.label(), caution);
  }

  /** Returns the id of the machine's own secret. */
  private String pair(String line, Greeting greeting, String place) throws IOException {
    save(); // Pairing asks whether the former secret has twins.
    List<Issued> before = machines.machines();
    Issued machine =
        machines.pair(
            line,
            greeting.hash(),
            greeting.former(),
            Objects.requireNonNullElse(greeting.earlierLines(), List.of()),
            greeting.name());
    if (!before.contains(machine) && !machine.replaced()) {
      notes.accept(machine.label() + " is paired now, by invitation " + machine.line());
      machine.earlier().forEach(id -> twins.gaveUp(id, place));
    }
    return machine.id();
  }

  /** Reports if a secret that is in use is, or was, on a second machine. Returns what is to do. */
  private @Nullable String checkTwins(String id) {
    Issued machine = machines.withId(id).orElse(null);
    if (machine == null) {
      return null;
    }
    if (machine.replaced() && !twins.isGivenUp(id)) {
      for (Issued clone : machines.restore(machine)) {
        notes.accept(
            Texts.format(
                "two machines had one secret, as after cloning a disk; %s keeps it, and the one"
                    + " with invitation %s is listed as %s",
                machines.withId(id).orElse(machine).label(), clone.line(), clone.label()));
      }
    }
    List<String> hosts = twins.twins(id, Collections.frequency(linked, id), clock.instant());
    if (hosts.isEmpty()) {
      return null;
    }
    String caution = PairedMachines.explainTwins(machine, hosts);
    saw(id, new PairedMachines.Seen(now(), null, null, List.of(), hosts));
    if (reportedTwins.add(id)) {
      notes.accept(caution);
    }
    return caution;
  }

  /** Records the guests' activity. {@code guests} maps their keys to the ids that they showed. */
  synchronized void update(
      Map<String, String> guests, List<WorkerStatus> workers, List<String> hosts) {
    List<String> now = new ArrayList<>();
    guests.forEach((node, id) -> {
      if (!machines.invitations().valid(id)) {
        return; // It has an invitation to this run alone.
      }
      List<WorkerStatus> own =
          workers.stream().filter(w -> w.live() && Gateway.isKeyOf(node, w.key())).toList();
      double speed = own.stream().mapToDouble(w -> w.work().tokensPerSecond()).sum();
      WorkerMachine machine = own.isEmpty() ? null : own.getFirst().machine();
      saw(
          id,
          new PairedMachines.Seen(
              now(),
              machine == null ? null : machine.hardware(),
              speed > 0 ? (Double) speed : null,
              machine == null ? List.of() : List.of(machine.host()),
              List.of()));
      now.add(id);
      if (!own.isEmpty() || hosts.stream().anyMatch(key -> Gateway.isKeyOf(node, key))) {
        arrived.add(id);
      }
    });
    linked = now;
    now.stream().distinct().forEach(this::checkTwins);
  }

  private void saw(String id, PairedMachines.Seen seen) {
    unsaved.put(id, seen.after(unsaved.get(id)));
  }

  private long now() {
    return clock.instant().getEpochSecond();
  }

  /** Whether all machines that are waiting have joined, or never will. */
  synchronized boolean complete() {
    return !clock.instant().isBefore(opened.plus(ROLL_CALL)) && awaited().isEmpty();
  }

  /** The names of the machines that have found the run, but do not work for it yet. */
  synchronized List<String> awaited() {
    Instant now = clock.instant();
    Set<String> coming = new HashSet<>(linked);
    asked.forEach((id, at) -> {
      if (at.isAfter(now.minus(START))) {
        coming.add(id);
      }
    });
    coming.removeAll(arrived);
    return coming.stream()
        .map(id -> machines.withId(id).map(Issued::label).orElse("a machine with invitation " + id))
        .sorted()
        .toList();
  }

  /** Writes down what has been seen. */
  synchronized void save() throws IOException {
    if (!unsaved.isEmpty()) {
      machines.record(unsaved);
      unsaved.clear();
    }
  }
}
