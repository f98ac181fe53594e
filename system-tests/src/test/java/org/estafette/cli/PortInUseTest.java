package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.cli.process.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The message about a port that is taken names the setting that changes this very port. */
@Tag("system")
class PortInUseTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --port=                                                 | --port, or 0
          --set=cluster.bind-port=                                | --set cluster.bind-port=N
          --invite --host=127.0.0.1 --port=0 --set=cluster.port=  | --set cluster.port=N
          """)
  void theRemedyShouldFit(String options, String remedy) throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      List<String> command = new ArrayList<>(List.of("train", "--out", dir.toString()));
      command.addAll(List.of("--data", InProcessCli.ROOT + "/docs/data/tables/both.csv"));
      command.addAll(List.of(("--label outcome " + options + taken.getLocalPort()).split(" ")));
      InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));

      assertThat(result.status()).as(result.err()).isEqualTo(ExitStatus.PORT.code());
      assertThat(result.err()).contains("port " + taken.getLocalPort(), "another with " + remedy);
    }
  }

  @Test
  void thePortOfTensorsShouldBeNamedToo() throws IOException {
    try (DatagramSocket taken = new DatagramSocket(0)) {
      InProcessCli.Result result =
          InProcessCli.call(
              "train",
              "--out=" + dir,
              "--data=" + InProcessCli.ROOT + "/docs/data/tables/both.csv",
              "--label=outcome",
              "--nodes-only",
              "--set=channel.port=" + taken.getLocalPort());

      assertThat(result.status()).isEqualTo(ExitStatus.CHANNEL.code());
      assertThat(result.err())
          .contains("UDP port 127.0.0.1:" + taken.getLocalPort(), "--set channel.port=N");
    }
  }

  @Test
  void aNumberThatIsNoPortShouldBeRefused() {
    for (String command : List.of("node", "doctor")) {
      assertThat(InProcessCli.call(command, "--port=70000").err())
          .contains("--port 70000 (expected");
    }
  }
}
