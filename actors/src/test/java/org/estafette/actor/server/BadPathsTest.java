package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.protocol.ServerMessage.BadPath;
import org.junit.jupiter.api.Test;

final class BadPathsTest {
  private final List<String> notes = new ArrayList<>();
  private final BadPaths paths = new BadPaths(Stream::empty, notes::add);

  @Test
  void shouldNameAPairOnceForEachFault() {
    paths.on(new BadPath("a:1", "b:1", 0));
    paths.on(new BadPath("b:1", "a:1", 0));
    paths.on(new BadPath("b:1", "a:1", 1216));
    assertThat(notes)
        .satisfiesExactly(
            cut -> assertThat(cut).contains("from a:1 to b:1", "through the coordinator"),
            narrow -> assertThat(narrow).contains("from b:1 to a:1", "packets of 1216 bytes"));
  }

  @Test
  void aNetworkThatIsolatesAllShouldNotFillTheScreen() {
    for (int port = 0; port < 500; port++) {
      paths.on(new BadPath("a:1", "b:" + port, 0));
    }
    assertThat(notes).hasSize(7).last().asString().startsWith("more paths");
  }
}
