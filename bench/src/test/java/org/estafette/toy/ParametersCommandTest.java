package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.cli.Main;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Once registered, a command is listed in the help and gets the usual exit statuses. */
final class ParametersCommandTest {
  private final StringWriter out = new StringWriter();

  private int execute(String... args) {
    return Main.commandLine()
        .addSubcommand(new ParametersCommand())
        .setOut(new PrintWriter(out, true))
        .execute(args);
  }

  @Test
  void shouldRunAndBeListed(@TempDir Path dir) throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("run.conf"), "estafette { data.kind = blobs, model.kind = linear }");
    assertThat(execute("parameters", file.toString())).isZero();
    long length = Layout.builder().add("weight", 2, 4).add("bias", 2).build().length();
    assertThat(out.toString().strip()).isEqualTo(Long.toString(length));
    assertThat(execute("--help")).isZero();
    assertThat(out.toString()).contains("Prints the length of a run's parameter vector.");
  }

  @Test
  void missingConfigurationShouldBeAUsageError() {
    assertThat(execute("parameters", "missing.conf")).isEqualTo(2);
  }
}
