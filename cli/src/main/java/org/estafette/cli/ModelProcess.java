package org.estafette.cli;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.OutOfMemoryExit;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.HubModel;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.kernel.KernelWarmUp;
import org.estafette.kernel.VectorModule;
import org.slf4j.LoggerFactory;

/** Runs the self-test's {@link ModelTrial} in its own JVM, with these options of {@code train}. */
record ModelProcess(Path model, List<String> options) {
  private static final String NAME = "training";

  /** The text has enough lines for a run to choose its usual step. */
  private static final int LINES = 40_000;

  /** The folders of an absolute path. Their names may have one space, as those of users do. */
  private static final Pattern FOLDERS =
      Pattern.compile(
          "(?<![^\\s\"'(=])(?:[A-Za-z]:)?[/\\\\]++(?:[^\\s/\\\\]++(?:"
              + " [\\p{L}\\p{N}]++)?[/\\\\])++");

  /** What the child runs. */
  public static void main(String[] args) {
    OutOfMemoryExit.install();
    VectorModule.load();
    ExitStatus status = ExitStatus.OK;
    try (var _ = KernelWarmUp.ofTraining()) {
      new ModelTrial(KernelProcess::print).run(List.of(args));
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(ModelProcess.class).info("the trial has failed", e);
      System.out.println(Failures.PREFIX + (e.getMessage() == null ? e : e.getMessage()));
      status = ExitStatus.RUN;
    }
    System.exit(status.code());
  }

  List<Finding> findings(CheckFolder folder) {
    List<Finding> findings = new ArrayList<>();
    findings.add(
        new Finding(
            Verdict.OK, NAME, (location() + " --lora " + String.join(" ", options)).strip()));
    try {
      HubName name = HubName.of(model);
      if (name != null) {
        var _ = HubModel.fetch(name); // Here it shows its progress, and has no time limit.
      }
      List<String> command =
          new ArrayList<>(ChildJvm.command(folder.log(NAME), ModelProcess.class.getName()));
      command.addAll(arguments(folder));
      findings.addAll(KernelProcess.findings(folder, NAME, command));
    } catch (IOException e) {
      findings.add(new Finding(Verdict.BAD, NAME, String.valueOf(e.getMessage())));
    }
    return findings.stream()
        .map(f -> new Finding(f.verdict(), f.what(), anonymous(f.found())))
        .toList();
  }

  /** Writes a text into the folder, and returns the arguments for training on it. */
  List<String> arguments(CheckFolder folder) throws IOException {
    Path text = folder.path().resolve("sums.txt");
    Files.write(
        text,
        IntStream.range(0, LINES)
            .mapToObj(i ->
                "The sum of " + i % 199 + " and " + i % 211 + " is " + (i % 199 + i % 211) + ".")
            .toList());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--model=" + location(),
                "--lora",
                "--workers=1",
                "--data=" + text,
                "--out=" + folder.path().resolve(NAME),
                "--set=data.cache="
                    + ConfigUtil.quoteString(folder.path().resolve("tokens").toString())));
    arguments.addAll(options);
    return arguments;
  }

  private String location() {
    HubName name = HubName.of(model);
    return name == null ? model.toAbsolutePath().normalize().toString() : name.toString();
  }

  /** Leaves only the last name of each path, and nothing of the model's folder. */
  String anonymous(String text) {
    String rest = HubName.of(model) == null ? text.replace(location(), "MODEL") : text;
    return FOLDERS.matcher(rest).replaceAll(".../");
  }
}
