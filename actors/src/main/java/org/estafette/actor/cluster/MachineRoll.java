package org.estafette.actor.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.actor.gateway.Gateway;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.invitation.Issued;
import org.estafette.actor.invitation.PairedMachines;
import org.estafette.actor.monitor.WorkerStatus;
import org.estafette.actor.record.WorkerMachine;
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
  private Set<String> linked = Set.of();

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
    List<Issued> before = machines.machines();
    Issued machine =
        greeting.hash().isEmpty()
            ? before.stream()
                .filter(one -> one.id().equals(shown))
                .findFirst()
                .orElseThrow(() -> new IOException("this machine has not been paired"))
            : machines.pair(shown, greeting.hash(), greeting.former(), greeting.name());
    if (!before.contains(machine)) {
      notes.accept(machine.label() + " is paired now, by line " + machine.line());
    }
    asked.put(machine.id(), greeting.skipped() == run ? Instant.MIN : clock.instant());
    saw(machine.id(), null, null);
    return new Greeting.Answer(run, machine.label());
  }

  /**
   * Notes what the guests do.
   *
   * @param guests the ids that they have shown, by their keys
   * @param hosts the keys of the run's stages and module servers
   */
  synchronized void update(
      Map<String, String> guests, List<WorkerStatus> workers, List<String> hosts) {
    Set<String> now = new HashSet<>();
    guests.forEach((node, id) -> {
      if (!machines.invitations().valid(id)) {
        return; // It has an invitation to this run alone.
      }
      List<WorkerStatus> own =
          workers.stream().filter(w -> w.live() && Gateway.isKeyOf(node, w.key())).toList();
      double speed = own.stream().mapToDouble(w -> tokensPerSecond(w.work())).sum();
      WorkerMachine machine = own.isEmpty() ? null : own.getFirst().machine();
      saw(id, machine == null ? null : machine.hardware(), speed > 0 ? (Double) speed : null);
      now.add(id);
      if (!own.isEmpty() || hosts.stream().anyMatch(key -> Gateway.isKeyOf(node, key))) {
        arrived.add(id);
      }
    });
    linked = now;
  }

  private static double tokensPerSecond(WorkerStatus.Work work) {
    Double steps = work.stepsPerSecond();
    return steps == null || work.localSteps() == 0 ? 0 : steps * work.tokens() / work.localSteps();
  }

  private void saw(String id, @Nullable String device, @Nullable Double speed) {
    long now = clock.instant().getEpochSecond();
    unsaved.put(id, new PairedMachines.Seen(now, device, speed).after(unsaved.get(id)));
  }

  /** Whether all machines that are waiting have joined, or never will. */
  synchronized boolean complete() {
    Instant now = clock.instant();
    Set<String> coming = new HashSet<>(linked);
    asked.forEach((id, at) -> {
      if (at.isAfter(now.minus(START))) {
        coming.add(id);
      }
    });
    return !now.isBefore(opened.plus(ROLL_CALL)) && arrived.containsAll(coming);
  }

  /** Writes down what has been seen. */
  synchronized void save() throws IOException {
    if (!unsaved.isEmpty()) {
      machines.record(unsaved);
      unsaved.clear();
    }
  }
}
