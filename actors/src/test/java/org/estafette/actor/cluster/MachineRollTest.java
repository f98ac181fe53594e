package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.actor.gateway.Greeting;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Issued;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.invitation.Pairing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which paired machines a run finds, and when it may begin, in virtual time. */
final class MachineRollTest {
  private static final long RUN = 7;

  private Instant now = Instant.EPOCH;
  private final List<String> notes = new ArrayList<>();
  private PairedMachines machines;
  private MachineRoll roll;
  private Invitation line;
  private Invitation laptop;

  @BeforeEach
  void pair(@TempDir Path dir) throws IOException {
    machines = PairedMachines.open(dir);
    line = machines.invite(List.of(GatewayAddress.of("127.0.0.1", 9)), null);
    laptop = Pairing.with(line, null).own();
    roll = new MachineRoll(machines, RUN, () -> now, notes::add);
    assertThat(roll.greet(line.id(), new Greeting("laptop", laptop.hash(), "", 0, null, "here")))
        .isEqualTo(new Greeting.Answer(RUN, "laptop", null));
  }

  private boolean completeAfter(int seconds) {
    now = now.plusSeconds(seconds);
    return roll.complete();
  }

  @Test
  void shouldWaitForAMachineThatIsLinkedUntilItWorks() {
    roll.update(Map.of("laptop-1", laptop.id()), List.of(), List.of("laptop-10"));
    assertThat(completeAfter(300)).isFalse();
    assertThat(roll.awaited()).containsExactly("laptop");
    roll.update(Map.of("laptop-1", laptop.id()), List.of(), List.of("laptop-1-0"));
    assertThat(completeAfter(0)).isTrue();
  }

  @Test
  void shouldGiveOthersTimeToAskButNotWaitForOneThatSkipsTheRun() throws IOException {
    roll.greet(laptop.id(), new Greeting("laptop", "", "", RUN, null, "here"));
    assertThat(completeAfter(3)).isFalse();
    assertThat(completeAfter(5)).isTrue();
  }

  @Test
  void shouldGiveUpOnAMachineThatHasAskedAndVanished() {
    roll.update(Map.of("invited", "0123abcd"), List.of(), List.of());
    assertThat(completeAfter(20)).isFalse();
    assertThat(completeAfter(20)).isTrue();
  }

  @Test
  void aLineAloneShouldNotPassForAMachine() {
    assertThatThrownBy(() -> roll.greet(line.id(), new Greeting("laptop", "", "", 0, null, "here")))
        .hasMessageContaining("not been paired");
  }

  private Greeting.Answer askFrom(String place) throws IOException {
    return roll.greet(laptop.id(), new Greeting("laptop", "", "", 0, List.of(), place));
  }

  private Invitation pairAgainFrom(String place) throws IOException {
    Invitation next = machines.invite(line.dialable(), null);
    Invitation own = Pairing.with(next, null).own();
    roll.greet(next.id(), new Greeting("laptop", own.hash(), laptop.secret(), 0, List.of(), place));
    return own;
  }

  private List<String> twins() throws IOException {
    roll.save();
    return machines.seen().get(laptop.id()).twins();
  }

  @Test
  void twinsShouldBeReportedUntilTheCloneHasItsOwnSecret() throws IOException {
    assertThat(askFrom("there").caution())
        .startsWith("2 machines (laptop, laptop) use the secret")
        .isEqualTo(notes.getLast());
    assertThat(twins()).hasSize(2);

    pairAgainFrom("there");

    assertThat(machines.machines()).extracting(Issued::label).containsExactly("laptop", "laptop-2");
    assertThat(askFrom("here")).isEqualTo(new Greeting.Answer(RUN, "laptop", null));
    assertThat(twins()).isEmpty();
  }

  @Test
  void aTwinThatComesLaterShouldBeToldFromARebootAndFromASecondNode() throws IOException {
    Map<String, String> both = Map.of("a", laptop.id(), "b", laptop.id());
    roll.update(both, List.of(), List.of());
    roll.update(Map.of("a", laptop.id()), List.of(), List.of());
    now = now.plusSeconds(60);
    askFrom("there");
    assertThat(twins()).isEmpty();

    roll.update(both, List.of(), List.of());

    assertThat(twins()).hasSize(2);
  }

  @Test
  void anOriginalThatWasOffWhileItsCloneWasPairedShouldReturnUnderItsName() throws IOException {
    roll = new MachineRoll(machines, RUN, () -> now, notes::add);
    Invitation clone = pairAgainFrom("there");
    roll = new MachineRoll(machines, RUN, () -> now, notes::add);

    assertThat(askFrom("here").name()).isEqualTo("laptop");

    assertThat(machines.machines()).extracting(Issued::id).containsExactly(laptop.id(), clone.id());
    assertThat(notes.getLast()).contains("two machines had one secret", "listed as laptop-2");
  }

  @Test
  void aMachineThatIsPairedAgainDuringARunShouldNotBecomeItsOwnTwin() throws IOException {
    Invitation own = pairAgainFrom("here");
    askFrom("here");
    roll.update(Map.of("old", laptop.id(), "new", own.id()), List.of(), List.of());

    assertThat(machines.machines()).extracting(Issued::id).containsExactly(own.id());
  }
}
