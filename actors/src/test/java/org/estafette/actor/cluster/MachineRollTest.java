package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.estafette.actor.gateway.Greeting;
import org.estafette.actor.invitation.GatewayAddress;
import org.estafette.actor.invitation.Invitation;
import org.estafette.actor.invitation.PairedMachines;
import org.estafette.actor.invitation.Pairing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a run that awaits its paired machines may begin, in virtual time. */
final class MachineRollTest {
  private static final long RUN = 7;

  private Instant now = Instant.EPOCH;
  private MachineRoll roll;
  private Invitation line;
  private Invitation laptop;

  @BeforeEach
  void pair(@TempDir Path dir) throws IOException {
    PairedMachines machines = PairedMachines.open(dir);
    line = machines.invite(List.of(GatewayAddress.of("127.0.0.1", 9)));
    laptop = Pairing.with(line, null).own();
    roll = new MachineRoll(machines, RUN, () -> now, _ -> {});
    assertThat(roll.greet(line.id(), new Greeting("laptop", laptop.hash(), "", 0)))
        .isEqualTo(new Greeting.Answer(RUN, "laptop"));
  }

  private boolean completeAfter(int seconds) {
    now = now.plusSeconds(seconds);
    return roll.complete();
  }

  @Test
  void shouldWaitForAMachineThatIsLinkedUntilItWorks() {
    roll.update(Map.of("laptop-1", laptop.id()), List.of(), List.of("laptop-10"));
    assertThat(completeAfter(300)).isFalse();
    roll.update(Map.of("laptop-1", laptop.id()), List.of(), List.of("laptop-1-0"));
    assertThat(completeAfter(0)).isTrue();
  }

  @Test
  void shouldGiveOthersTimeToAskButNotWaitForOneThatSkipsTheRun() throws IOException {
    roll.greet(laptop.id(), new Greeting("laptop", "", "", RUN));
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
    assertThatThrownBy(() -> roll.greet(line.id(), new Greeting("laptop", "", "", 0)))
        .hasMessageContaining("not been paired");
  }
}
