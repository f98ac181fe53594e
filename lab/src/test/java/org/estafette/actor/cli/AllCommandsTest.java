package org.estafette.actor.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.actor.cli.InProcessCli.call;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceConfigurationError;
import org.estafette.actor.cli.InProcessCli.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command line with the commands of all modules, which only this module's tests can see. */
final class AllCommandsTest {
  @Test
  void shouldShowAnExampleInTheHelpOfEveryCommand() {
    Map<String, CommandLine> commands = Main.commandLine().getSubcommands();
    assertThat(commands).isNotEmpty();
    commands.forEach((name, command) -> {
      Result help = call(name, "--help");
      assertThat(help.status()).isZero();
      assertThat(help.out()).as(name).contains("Example").contains("estafette " + name);
    });
  }

  @Test
  void providedCommandsShouldStandWhereTheyAskTo() {
    assertThat(Main.commandLine().getSubcommands().keySet())
        .containsSequence("runs", "reproduce", "topology", "tokenizer", "soak", "history");
  }

  @Test
  void aBuiltInCommandShouldLookForNoOthers(@TempDir Path classes) throws Exception {
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(services.resolve(CommandProvider.class.getName()), "org.example.Missing\n");
    assertThat(call(classes, "runs", "--help").status()).isZero();
    assertThatThrownBy(() -> call(classes, "soak", "--help"))
        .isInstanceOf(ServiceConfigurationError.class);
  }

  @Test
  void soakShouldCheckAtLeastOneRun() {
    Result none = call("soak", "--runs", "0");
    assertThat(none.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(none.err()).contains("--runs 0 (expected >= 1)");
  }
}
