package org.estafette.training.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.estafette.training.security.SecretFilePermissions;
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
    line = Invitation.parse(desktop.invite(List.of(HOME), null).text());
  }

  private Invitation pair(String name) throws IOException {
    Invitation own = Pairing.with(line, null).own();
    desktop.pair(line.id(), own.hash(), "", List.of(), name);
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
    assertThatThrownBy(() -> pair("laptop")).hasMessageContaining("only an invitation");
    assertThat(desktop.remove("laptop")).isEmpty();
    assertThat(desktop.remove("")).isEmpty();
  }

  @Test
  void aMachineShouldNeitherPairOthersNorComeBackWithItsOldSecret() throws IOException {
    Invitation laptop = pair("laptop");
    assertThatThrownBy(() -> desktop.pair(laptop.id(), "a".repeat(64), "", List.of(), "twin"))
        .hasMessageContaining("only an invitation");
    desktop.remove("laptop");
    line = desktop.invite(List.of(HOME), null);
    assertThatThrownBy(() -> desktop.pair(line.id(), laptop.hash(), "", List.of(), "laptop"))
        .hasMessageContaining("cannot be used");
    assertThat(admits(laptop)).isFalse();
  }

  @Test
  void pairingShouldBeRepeatableAndGiveEachMachineAPlainNameOfItsOwn() throws IOException {
    Invitation first = pair("laptop");
    desktop.pair(line.id(), first.hash(), "", List.of(), "laptop");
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
    desktop.pair(line.id(), first.own().hash(), "", List.of(), "laptop");
    Invitation later = desktop.invite(List.of(HOME), null);
    Pairing second = Pairing.with(later, first);
    assertThat(second.replaces()).isEqualTo(first.own());
    desktop.pair(later.id(), second.own().hash(), first.own().secret(), List.of(), "laptop");
    assertThat(desktop.machines()).extracting(Issued::label).containsExactly("laptop");
    desktop.remove("laptop");
    assertThat(admits(first.own())).isFalse();

    Invitation foreign = PairedMachines.open(dir.resolve("other")).invite(List.of(HOME), null);
    assertThat(Pairing.with(foreign, first).replaces()).isNull();
  }

  @Test
  void whatARunDoesNotLearnOfAMachineShouldBeKept() throws IOException {
    desktop.record(Map.of("a", new PairedMachines.Seen(1, "8 cores", 900.0, List.of(), List.of())));
    desktop.record(Map.of("a", new PairedMachines.Seen(2, null, null, List.of(), List.of())));
    assertThat(desktop.seen())
        .containsEntry("a", new PairedMachines.Seen(2, "8 cores", 900.0, List.of(), List.of()));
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
        Pairing.with(desktop.invite(List.of(HOME), null), stored).limited(Map.of("--threads", "1"));
    assertThat(other.own().secret()).isNotEqualTo(stored.own().secret());
    assertThat(other.limits()).isEqualTo(Map.of("--threads", "1", "--memory", "4GB"));
  }

  @Test
  void foundAddressesShouldNeitherPileUpNorDisplaceOthers() {
    List<GatewayAddress> lasting =
        List.of(GatewayAddress.of("100.64.0.7", 25444), GatewayAddress.of("desktop", 25444));
    Pairing pairing = Pairing.with(desktop.invite(lasting, null), null);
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

  private Invitation newLine() {
    return desktop.invite(List.of(HOME), null);
  }

  private Pairing register(Pairing pairing, String name) throws IOException {
    Path file = dir.resolve("pairing.json");
    pairing.write(file);
    Pairing read = Pairing.read(file).orElseThrow();
    String former = read.replaces() == null ? "" : read.replaces().secret();
    desktop.pair(read.lineId(), read.own().hash(), former, read.earlierLines(), name);
    return read.confirmedAt(HOME);
  }

  @Test
  void removalShouldEndEveryLineAndSecretThatTheMachineHasHad() throws IOException {
    Invitation unused = newLine();
    Invitation third = newLine();
    Invitation ofFriend = newLine();
    Pairing first = register(Pairing.with(line, null), "laptop");
    Pairing last = register(Pairing.with(third, Pairing.with(unused, first)), "renamed");

    PairedMachines.open(dir.resolve("machines")).remove("renamed");

    for (Invitation way : List.of(line, unused, third, first.own(), last.own())) {
      assertThat(admits(way)).isFalse();
    }
    assertThat(admits(ofFriend)).isTrue();
  }

  @Test
  void removalShouldEndTheLinesThatOnlyTheMachinesNameLeadsTo() throws IOException {
    desktop.invitations().revoke(pair("laptop").id()); // As earlier releases replaced a secret.
    Invitation forOneRun = newLine();
    desktop.record(
        Map.of(
            forOneRun.id(), new PairedMachines.Seen(1, null, null, List.of("laptop"), List.of())));
    register(Pairing.with(newLine(), null), "laptop");

    desktop.remove("laptop");

    assertThat(desktop.lines()).isEmpty();
  }

  @Test
  void aSecretThatARemovedCloneHasHadShouldEndWhenTheOriginalGetsANewOne() throws IOException {
    Pairing original = register(Pairing.with(line, null), "laptop");
    register(Pairing.with(newLine(), original), "clone");
    desktop.restore(desktop.withId(original.own().id()).orElseThrow());

    desktop.remove("clone");
    assertThat(admits(original.own())).isTrue();
    register(Pairing.with(newLine(), original), "laptop");

    assertThat(admits(original.own())).isFalse();
  }

  @Test
  void anExpiredLineShouldPairNobody() throws IOException {
    line = desktop.invite(List.of(HOME), Instant.EPOCH);

    assertThat(admits(line)).isFalse();
    assertThatThrownBy(() -> pair("laptop")).hasMessageContaining("only an invitation");
    assertThat(desktop.expiredLines()).extracting(Issued::id).containsExactly(line.id());
  }

  @Test
  void whatAnEarlierReleaseHasSeenShouldBeRead() throws IOException {
    Files.writeString(
        dir.resolve("machines/seen.json"), "{\"a\": {\"at\": 1, \"device\": \"cpu\"}}");

    assertThat(desktop.seen())
        .containsEntry("a", new PairedMachines.Seen(1, "cpu", null, List.of(), List.of()));
  }

  @Test
  void aSecretWhoseConfirmationWasLostShouldBeReplacedToo() throws IOException {
    Pairing unconfirmed = Pairing.with(line, null);
    register(unconfirmed, "laptop");
    register(Pairing.with(newLine(), unconfirmed), "laptop");

    assertThat(desktop.machines()).extracting(Issued::label).containsExactly("laptop");
  }
}
