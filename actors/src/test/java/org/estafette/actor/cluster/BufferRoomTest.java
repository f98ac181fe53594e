package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.training.config.ChannelTerm;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Test;

final class BufferRoomTest {
  private static final int MIB = 1 << 20;
  private final Set<String> members = new HashSet<>();
  private BufferRoom.Space space = new BufferRoom.Space(1024 * MIB, 0);
  private final BufferRoom room = new BufferRoom(16 * MIB, MIB, () -> space, () -> members);

  private RouteService.Reserved ask(int member) {
    members.add("node-" + member);
    return room.reserve("node-" + member, false);
  }

  @Test
  void aHundredThatAskAtOnceShouldFitIntoAGibibyte() {
    List<Integer> terms = IntStream.range(0, 100).mapToObj(i -> ask(i).term()).toList();
    assertThat(terms).startsWith(16 * MIB).doesNotContain(0);
    assertThat(terms.stream().mapToLong(term -> 6L * term).sum()).isLessThan(1000L * MIB);
  }

  @Test
  void aMemberShouldBeRefusedUntilAnotherHasLeftAndItsStreamsAreGone() {
    space = new BufferRoom.Space(16 * MIB, 0);
    assertThat(ask(0).term()).isEqualTo(MIB);
    assertThat(ask(1).refusal()).contains("has 2 MiB", "expected 6 MiB");
    members.remove("node-0");
    space = new BufferRoom.Space(2 * MIB, 14 * MIB);
    assertThat(ask(1).refusal()).isNotNull();
    space = new BufferRoom.Space(8 * MIB, 8 * MIB);
    assertThat(ask(1).refusal()).isNull();
  }

  @Test
  void termsShouldFollowTheModelUnlessTheyAreSet() {
    RunConfig usual = ConfigReader.read(null, Map.of());
    assertThat(ChannelTerm.termFor(usual, 370_000)).isEqualTo(2 * MIB);
    assertThat(ChannelTerm.termFor(usual, 20_000_000)).isEqualTo(16 * MIB);
    assertThat(ChannelTerm.termFor(ConfigReader.read(null, Map.of("channel.term", "16MiB")), 1))
        .isEqualTo(16 * MIB);
  }
}
