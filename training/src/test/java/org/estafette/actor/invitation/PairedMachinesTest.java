package org.estafette.actor.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.actor.security.SecretFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both sides of a pairing, as their files keep it. */
final class PairedMachinesTest {
  private static final GatewayAddress HOME = GatewayAddress.of("192.168.1.2", 25444);

  @TempDir Path dir;
  private PairedMachines desktop;
  private Invitation line;

  @BeforeEach
  void invite() throws IOException {
    desktop = PairedMachines.open(dir.resolve("machines"));
    line = Invitation.parse(desktop.invite(List.of(HOME)).text());
  }

  private Invitation pair(String name) throws IOException {
    Invitation own = Pairing.with(line, null).own();
    desktop.pair(line.id(), own.hash(), "", name);
    return own;
  }

  private boolean admits(Invitation shown) throws IOException {
    PairedMachines reopened = PairedMachines.in(dir.resolve("machines")).orElseThrow();
    return reopened.invitations().admit(shown.secret()).isPresent();
  }

  @Test
  void aLineShouldBeAnInvitationThatSaysWhatItIsFor() {
    assertThat(line.isPairing()).isTrue();
    assertThat(line.dialable()).containsExactly(HOME);
    assertThat(Invitations.inMemory().issue(line.addresses(), null, "").isPairing()).isFalse();
  }

  @Test
  void removingAMachineShouldEndItsLineButNotTheOthers() throws IOException {
    Invitation laptop = pair("laptop");
    Invitation mini = pair("mini");
    assertThat(desktop.remove("laptop"))
        .extracting(Issued::id)
        .containsExactly(laptop.id(), line.id());
    assertThat(List.of(admits(laptop), admits(line), admits(mini)))
        .containsExactly(false, false, true);
    assertThatThrownBy(() -> pair("laptop")).hasMessageContaining("only a line");
    assertThat(desktop.remove("laptop")).isEmpty();
    assertThat(desktop.remove("")).isEmpty();
  }

  @Test
  void aMachineShouldNeitherPairOthersNorComeBackWithItsOldSecret() throws IOException {
    Invitation laptop = pair("laptop");
    assertThatThrownBy(() -> desktop.pair(laptop.id(), "a".repeat(64), "", "twin"))
        .hasMessageContaining("only a line");
    desktop.remove("laptop");
    line = desktop.invite(List.of(HOME));
    assertThatThrownBy(() -> desktop.pair(line.id(), laptop.hash(), "", "laptop"))
        .hasMessageContaining("cannot be used");
    assertThat(admits(laptop)).isFalse();
  }

  @Test
  void pairingShouldBeRepeatableAndGiveEachMachineAPlainNameOfItsOwn() throws IOException {
    Invitation first = pair("laptop");
    desktop.pair(line.id(), first.hash(), "", "laptop");
    for (String name : List.of("laptop", "--all\u001b[2J x", "", line.id())) {
      pair(name);
    }
    assertThat(desktop.machines())
        .extracting(Issued::label)
        .containsExactly("laptop", "laptop-2", "all-2J-x", "machine", "machine-2");
  }

  @Test
  void pairingAgainShouldReplaceTheMachineButTellNoOtherCoordinatorItsSecret() throws IOException {
    Pairing first = Pairing.with(line, null).confirmedAt(HOME);
    desktop.pair(line.id(), first.own().hash(), "", "laptop");
    Invitation later = desktop.invite(List.of(HOME));
    Pairing second = Pairing.with(later, first);
    assertThat(second.replaces()).isEqualTo(first.own());
    desktop.pair(later.id(), second.own().hash(), first.own().secret(), "laptop");
    assertThat(desktop.machines()).extracting(Issued::label).containsExactly("laptop");
    assertThat(admits(first.own())).isFalse();

    Invitation foreign = PairedMachines.open(dir.resolve("other")).invite(List.of(HOME));
    assertThat(Pairing.with(foreign, first).replaces()).isNull();
  }

  @Test
  void whatARunDoesNotLearnOfAMachineShouldBeKept() throws IOException {
    desktop.record(Map.of("a", new PairedMachines.Seen(1, "8 cores", 900.0)));
    desktop.record(Map.of("a", new PairedMachines.Seen(2, null, null)));
    assertThat(desktop.seen()).containsEntry("a", new PairedMachines.Seen(2, "8 cores", 900.0));
  }

  @Test
  void aMachineShouldKeepItsSecretForTheSameLineAndItsLimitsForAny() throws IOException {
    Path file = dir.resolve("new/folder/pairing.json");
    Pairing first = Pairing.with(line, null).limited(Map.of("--threads", "2", "--memory", "4GB"));
    first.write(file);
    assertThat(Pairing.read(file)).contains(first);
    assertThat(SecretFilePermissions.warning(file)).isNull();
    assertThat(first.own().secret()).isNotEqualTo(line.secret());

    first.confirmedAt(HOME).write(file);
    assertThat(file).content().doesNotContain(line.text());
    Pairing stored = Pairing.read(file).orElseThrow();
    assertThat(Pairing.with(line, stored)).isEqualTo(stored);
    Pairing other =
        Pairing.with(desktop.invite(List.of(HOME)), stored).limited(Map.of("--threads", "1"));
    assertThat(other.own().secret()).isNotEqualTo(stored.own().secret());
    assertThat(other.limits()).isEqualTo(Map.of("--threads", "1", "--memory", "4GB"));
  }

  @Test
  void foundAddressesShouldNeitherPileUpNorDisplaceOthers() {
    List<GatewayAddress> lasting =
        List.of(GatewayAddress.of("100.64.0.7", 25444), GatewayAddress.of("desktop", 25444));
    Pairing pairing = Pairing.with(desktop.invite(lasting), null);
    for (int host = 10; host < 20; host++) {
      pairing = pairing.confirmedAt(GatewayAddress.of("192.168.1." + host, 25444));
    }
    assertThat(pairing.own().isPairing()).isTrue();
    assertThat(pairing.own().dialable())
        .startsWith(GatewayAddress.of("192.168.1.19", 25444))
        .containsAll(lasting);
  }

  @Test
  void aDamagedPairingShouldBeNamedButNotQuoted() throws IOException {
    Path file = dir.resolve("pairing.json");
    Pairing pairing = Pairing.with(line, null);
    pairing.write(file);
    String text = Files.readString(file);
    Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n"));
    assertThat(Pairing.read(file)).contains(pairing);
    for (String damaged : List.of("", "[]", text.substring(0, text.length() - 9))) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> Pairing.read(file))
          .hasMessageContaining(file + " is damaged")
          .hasMessageNotContaining("est1");
    }
  }
}
