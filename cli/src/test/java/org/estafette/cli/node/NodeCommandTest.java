package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodeCommandTest {
  @Test
  void defaultNamesShouldDifferForTheSameHostNameAndProcessId() {
    assertThat(Stream.generate(NodeCommand::defaultName).limit(3))
        .doesNotHaveDuplicates()
        .allMatch(n -> n.matches("[A-Za-z0-9-]+-" + ProcessHandle.current().pid() + "-[a-z]{7}"));
  }
}
