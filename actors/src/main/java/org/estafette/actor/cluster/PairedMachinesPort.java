package org.estafette.actor.cluster;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.record.LongWait;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for the user's paired machines. It keeps their roll in the user's folder, and tells the
 * run when to stop waiting for them.
 */
final class PairedMachinesPort {
  private static final int CHECKS_PER_SAVE = 10;
  private static final Logger LOG = LoggerFactory.getLogger(PairedMachinesPort.class);

  private final GatewayRun run;
  private final GatewayPorts ports;
  private boolean machinesJoined;

  PairedMachinesPort(GatewayRun run, GatewayPorts ports) {
    this.run = run;
    this.ports = ports;
  }

  /** Opens the port, and keeps the roll until the run ends. */
  void serve() {
    try {
      PairedMachines paired =
          PairedMachines.in(PairedMachines.folder())
              .orElseThrow(() -> new IOException("they are not paired with this machine"));
      MachineRoll roll =
          new MachineRoll(paired, run.description().run(), InstantSource.system(), run::note);
      ports.whenFree("paired machines", paired.port(), () -> open(paired, roll));
      long deadline =
          System.nanoTime() + run.config().network().gateway().awaitMachines().toNanos();
      AtomicInteger checks = new AtomicInteger();
      LongWait wait = run.newWait();
      try (AddressWatch addresses = ports.watch(paired.invitations(), null, paired.port())) {
        ports.repeat(() -> {
          update(roll);
          if (!machinesJoined && (roll.complete() || System.nanoTime() - deadline > 0)) {
            stopAwaitingMachines();
          }
          String coming = String.join(", ", roll.awaited());
          wait.waiting(
              machinesJoined || coming.isEmpty()
                  ? ""
                  : coming + " to fetch and load the run's files (gateway.await-machines)");
          addresses.check();
          if (checks.incrementAndGet() % CHECKS_PER_SAVE == 0) {
            roll.save();
          }
        });
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      LOG.warn("the port for paired machines cannot be opened", e);
      run.note("paired machines cannot join: " + e.getMessage());
      stopAwaitingMachines();
    }
  }

  private void stopAwaitingMachines() {
    machinesJoined = true;
    var _ = run.server().thenAccept(actor -> actor.tell(new ServerMessage.MachinesJoined()));
  }

  private void update(MachineRoll roll) {
    roll.update(
        ports.gateway().invitations(),
        run.log().live().workers(),
        run.hosts().all().stream().map(HostInfo::key).toList());
  }

  private void open(PairedMachines paired, MachineRoll roll) {
    Map<String, Services.Call> calls =
        new HashMap<>(
            run.config().network().gateway().machinesDirect()
                ? ports.directCalls().forCallers(_ -> true)
                : Map.of(DirectCalls.OFFER, DirectCalls::onlyGuests));
    calls.put(
        Greeting.CALL,
        (caller, request) -> roll.greet(caller.invitation(), Greeting.read(request)).bytes());
    String host = run.config().network().gateway().bindHost();
    // The roll is saved before the port is closed, which lets the next run write.
    ports.listen(paired.invitations(), host, paired.port(), calls, () -> save(roll));
  }

  private static void save(MachineRoll roll) {
    try {
      roll.save();
    } catch (IOException e) {
      LOG.warn("what was seen of the paired machines is not saved: {}", e.toString());
    }
  }
}
