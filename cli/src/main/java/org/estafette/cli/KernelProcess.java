package org.estafette.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.estafette.cli.process.ChildJvm;
import org.estafette.format.chat.VisibleText;
import org.estafette.kernel.KernelCheck;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.kernel.VectorModule;

/**
 * Runs the {@link KernelCheck} in a JVM of its own. It needs its own flags, and if a kernel crashes
 * the JVM, somebody is left to say so.
 */
final class KernelProcess {
  private static final String NAME = "kernels";
  private static final String MARK = "finding\t";
  private static final Pattern FINDING = Pattern.compile(MARK + "([A-Z]+)\t(.*?)\t(.*)");

  private KernelProcess() {}

  /** What the child runs. */
  public static void main(String[] args) {
    VectorModule.load();
    KernelCheck.run(KernelCheck.ROUNDS, KernelProcess::print);
    System.exit(0);
  }

  /** How a child reports. */
  static void print(Finding f) {
    System.out.println(MARK + f.verdict() + "\t" + f.what() + "\t" + VisibleText.of(f.found()));
  }

  static List<Finding> findings(CheckFolder folder) {
    return findings(
        folder,
        NAME,
        ChildJvm.command(folder.log(NAME), KernelCheck.JVM_FLAGS, KernelProcess.class.getName()));
  }

  /** What any child has {@linkplain #print printed}, and how it has failed. */
  static List<Finding> findings(CheckFolder folder, String name, List<String> command) {
    String failure = "";
    try {
      folder.run(name, command);
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    }
    List<Finding> findings = new ArrayList<>();
    try {
      // All of it: the user's JVM options may print much after a bad finding, or on its line.
      String printed = new String(Files.readAllBytes(folder.output(name)), StandardCharsets.UTF_8);
      FINDING
          .matcher(printed)
          .results()
          .forEach(
              f -> findings.add(new Finding(Verdict.valueOf(f.group(1)), f.group(2), f.group(3))));
    } catch (IOException e) {
      failure = failure.isEmpty() ? "its output cannot be read: " + e : failure;
    }
    if (!failure.isEmpty() || findings.isEmpty()) {
      findings.add(new Finding(Verdict.BAD, name, failure.isEmpty() ? "no result" : failure));
    }
    return findings;
  }
}
