package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.record.RunFolder;
import org.estafette.training.wire.Protocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeCommandTest {
  @Test
  void defaultNamesShouldDifferForTheSameHostNameAndProcessId() {
    assertThat(Stream.generate(NodeCommand::defaultName).limit(3))
        .doesNotHaveDuplicates()
        .allMatch(n -> n.matches("[A-Za-z0-9-]+-" + ProcessHandle.current().pid() + "-[a-z]{7}"));
  }

  @ParameterizedTest
  @CsvSource({"'', the coordinator", "protocol 1, the coordinator", "protocol 99, this node"})
  void aStandbyShouldRefuseACoordinatorOfAnotherProtocol(
      String line, String toUpgrade, @TempDir Path dir) throws IOException {
    RunFolder folder = RunFolder.createAt(dir.resolve("run"));
    folder.writeConfig("estafette.a-key-of-another-release = 1");
    ServerGenerations.Claim claim =
        ServerGenerations.claim(folder.checkpoints(), 1, "127.0.0.1:1, process 1", 9);
    assertThat(ServerGenerations.protocol(folder.checkpoints())).isEqualTo(Protocol.VERSION);
    Path file = claim.folder().resolve("epoch-00000001");
    Files.writeString(file, Files.readString(file).replace("protocol " + Protocol.VERSION, line));

    InProcessCli.Result result =
        InProcessCli.call("node", "--join", "127.0.0.1:1", "--standby", folder.path().toString());

    assertThat(result.status()).isNotZero();
    assertThat(result.err()).containsIgnoringWhitespaces("upgrade Estafette on " + toUpgrade);
  }
}
