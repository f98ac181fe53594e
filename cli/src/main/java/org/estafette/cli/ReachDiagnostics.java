package org.estafette.cli;

import static org.estafette.cli.DoctorCommand.print;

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
final class ReachDiagnostics {
  private ReachDiagnostics() {}

  /** As a coordinator, and as a paired machine. */
  static void ofMachine() throws IOException {
    Reach.here().fromOthers().forEach(sentence -> print("ok", "network", sentence));
    PairedMachines paired = PairedMachines.in(PairedMachines.folder()).orElse(null);
    if (paired != null) {
      String listens = " paired; a run with --machines listens at TCP port " + paired.port();
      print("ok", "machines", paired.machines().size() + listens);
    }
    Pairing pairing = Pairing.read(Pairing.file()).orElse(null);
    if (pairing == null) {
      return;
    }
    towards(pairing.own());
    try (Dialer dialer = WaitingNode.dialer(pairing)) {
      String run = PlainText.line(GuestLink.describe(dialer).title(), PlainText.NAME);
      print("ok", "pairing", run + " admits this machine at " + dialer.address());
    } catch (IOException e) {
      print("note", "pairing", "no run is found, because " + e.getMessage());
    }
  }

  /** What each address of an invitation is to this machine. */
  static void towards(Invitation invitation) {
    Reach reach = Reach.here();
    invitation.dialable().forEach(at -> print("note", "coordinator", reach.towards(at)));
  }
}
