package org.estafette.cli.train;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.estafette.actor.session.RunLauncher;
import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.client.ManagementTarget;
import org.estafette.cli.client.RefusedException;
import org.estafette.cli.client.UnreachableException;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitCause;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.text.Json;

/** Gives the test kit its runs on processes. */
@AutoService(RunLauncher.class)
public final class ChildLauncher implements RunLauncher {
  @Override
  public Process start(List<String> arguments, Path output) throws IOException {
    List<String> command =
        ChildJvm.command(output.resolveSibling("launcher.log"), ChildJvm.TRIAL_MAIN);
    command.add(String.valueOf(ProcessHandle.current().pid()));
    command.add(output.resolveSibling("lock").toString());
    command.addAll(arguments);
    return Platform.current()
        .processes()
        .startStoppable(
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())));
  }

  @Override
  public Optional<String> inject(Path folder, String json)
      throws IOException, InterruptedException {
    if (!ManagementFile.isRunning(folder)) {
      return Optional.empty();
    }
    var given = new ManagementTarget.Given(null, folder, null, null, null);
    boolean asked = false;
    try (ManagementClient client =
        new ManagementClient(ManagementTarget.find(given, folder, _ -> null))) {
      client.get("/estafette/faults");
      asked = true;
      String answer = client.post("/estafette/faults", json);
      return Optional.of(Json.LINES.readTree(answer).path("detail").asText());
    } catch (RefusedException e) {
      if (asked) {
        throw new ConfigException(String.valueOf(e.getMessage()));
      }
    } catch (UnreachableException e) {
      // A fault may kill the server before it answers, and must not be asked for twice then.
    }
    return asked ? Optional.of("") : Optional.empty();
  }

  @Override
  public boolean finished(int status, Path output) throws IOException {
    if (status == ExitStatus.OK.code() || status == ExitStatus.INTERRUPTED.code()) {
      return status == ExitStatus.OK.code();
    }
    String cause =
        String.join("\n", ExitCause.of(status, output, 0)).replaceFirst("^" + Failures.PREFIX, "");
    if (status == ExitStatus.USAGE.code()) {
      throw new ConfigException(cause);
    }
    throw new IOException("the run ended with status " + status + ": " + cause);
  }
}
