package org.estafette.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.RunFailedException;
import org.estafette.lab.soak.ProcessSoak;
import org.estafette.lab.soak.SoakVerdict;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * {@code soak --minutes}: runs real processes under random faults and compares the result with that
 * of an undisturbed run.
 */
final class ProcessSoakRunner {
  private ProcessSoakRunner() {}

  static int run(double minutes, double meanBetween, long seed, @Nullable Path wanted, boolean json)
      throws IOException, InterruptedException {
    Optional<String> obstacle = Platform.current().processes().cannotFreeze();
    if (obstacle.isPresent()) {
      throw new ConfigException(
          "soak --minutes freezes processes, and " + obstacle.get() + "; run it on Linux or macOS");
    }
    PrintStream out = json ? System.err : System.out;
    Path config = Path.of(System.getProperty("estafette.home", "."), "conf", "soak.conf");
    if (!Files.isRegularFile(config)) {
      throw new ConfigException(
          config + " does not exist (expected a source checkout, which soak --minutes needs)");
    }
    Path folder = folder(wanted);
    List<String> command = ChildJvm.command(folder.resolve("launcher.log"), List.of());
    ProcessSoak.Plan plan =
        new ProcessSoak.Plan(command, config, folder, minutes, meanBetween, seed);
    out.println("  soak       " + folder + ", seed " + seed);
    SoakVerdict verdict = new ProcessSoak(plan, out::println).run();
    verdict.lines().forEach(out::println);
    String text = new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(verdict);
    Files.writeString(folder.resolve("verdict.json"), text + "\n");
    if (json) {
      System.out.println(text);
    }
    if (!verdict.good()) {
      throw new RunFailedException(
          Texts.format(
              "%s checks failed, see above; `estafette soak --minutes %s --mean-between %s --seed"
                  + " %s` repeats the test, apart from process timing",
              verdict.failures().size(), minutes, meanBetween, seed));
    }
    return ExitStatus.OK.code();
  }

  private static Path folder(@Nullable Path wanted) throws IOException {
    if (wanted == null) {
      String time =
          LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
      return Path.of("runs", "soak-" + time);
    }
    if (Files.exists(wanted)) {
      throw new ConfigException("--out " + wanted + " already exists (expected a new folder)");
    }
    return wanted;
  }
}
