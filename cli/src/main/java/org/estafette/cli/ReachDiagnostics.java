package org.estafette.cli;

import java.io.IOException;
import org.estafette.actor.gateway.GuestLink;
import org.estafette.actor.https.Dialer;
import org.estafette.cli.node.WaitingNode;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.invitation.Pairing;
import org.estafette.training.invitation.Reach;
import org.estafette.training.record.PlainText;

/** The part of {@code doctor} that says how this machine and others can reach each other. */
record ReachDiagnostics(Printer printer) {
  /** Prints a line that is no problem of this machine. */
  interface Printer {
    void print(String verdict, String what, String found);
  }

  /** As a coordinator, and as a paired machine. */
  void ofMachine() throws IOException {
    Reach.here().fromOthers().forEach(sentence -> printer.print("ok", "network", sentence));
    PairedMachines.in(PairedMachines.folder())
        .ifPresent(paired ->
            printer.print(
                "ok",
                "machines",
                paired.machines().size()
                    + " paired; a run with --machines listens at TCP port "
                    + paired.port()));
    Pairing pairing = Pairing.read(Pairing.file()).orElse(null);
    if (pairing == null) {
      return;
    }
    towards(pairing.own());
    try (Dialer dialer = WaitingNode.dialer(pairing)) {
      String run = PlainText.line(GuestLink.describe(dialer).title(), PlainText.NAME);
      printer.print("ok", "pairing", run + " admits this machine at " + dialer.address());
    } catch (IOException e) {
      printer.print("note", "pairing", "no run is found, because " + e.getMessage());
    }
  }

  /** What each address of an invitation is to this machine. */
  void towards(Invitation invitation) {
    Reach reach = Reach.here();
    invitation.dialable().forEach(at -> printer.print("note", "coordinator", reach.towards(at)));
  }
}
