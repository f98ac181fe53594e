package org.estafette.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.actor.session.SoftwareVersions;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.estafette.cli.process.ChildJvm;
import org.estafette.format.model.KnownDigests;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.notice.Texts;

/**
 * Admits a JDK after 25 once the kernels have passed their check on it. They use the Vector API,
 * which any JDK may change. Only a success is remembered, since a failure may be the machine's.
 *
 * @param mark the file that says that they have passed
 */
record LaterJdk(Path mark, Function<CheckFolder, List<Finding>> check) {
  private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

  /** The JDK of this process, with this build of Estafette. */
  static LaterJdk current() {
    String key =
        KnownDigests.ofLines(
            List.of(
                System.getProperty("java.home", ""),
                Runtime.version().toString(),
                SoftwareVersions.own(),
                System.getProperty(ChildJvm.OPTIONS, "")));
    return new LaterJdk(UserCache.folder().resolve("jdks").resolve(key), KernelProcess::findings);
  }

  /** Whether a command must wait for the check. The doctor reports on it by itself. */
  static boolean concerns(String... args) {
    return args.length > 0
        && !args[0].equals("doctor")
        && !Boolean.getBoolean(ChildJvm.JDK_ADMITTED)
        && Stream.of(args).takeWhile(word -> !word.equals("--")).noneMatch(HELP::contains);
  }

  /** Why this JDK cannot be used; empty if it can. */
  Optional<String> refusal() {
    if (Files.exists(mark)) {
      return Optional.empty();
    }
    System.err.println(
        "checking the kernels on JDK "
            + Runtime.version()
            + ", as this is their first start on it");
    try {
      CheckFolder folder = CheckFolder.create();
      List<Finding> findings = check.apply(folder);
      folder.delete();
      Optional<Finding> bad = findings.stream().filter(f -> f.verdict() == Verdict.BAD).findFirst();
      if (bad.isPresent()) {
        return refusal("the kernels fail on it: " + bad.get().what() + ": " + bad.get().found());
      }
    } catch (IOException e) {
      return refusal("the kernels cannot be checked: " + e);
    }
    remember();
    return Optional.empty();
  }

  private static Optional<String> refusal(String reason) {
    return Optional.of(
        Texts.format(
            "JDK %s at %s cannot be used, because %s\n"
                + "Name a JDK 25 with ESTAFETTE_JAVA_HOME, or take the release with Java inside.",
            Runtime.version(), System.getProperty("java.home"), reason));
  }

  private void remember() {
    try {
      CacheFiles.write(mark, part -> Files.writeString(part, Runtime.version() + "\n"));
    } catch (IOException e) {
      System.err.println(
          Texts.format(
              "the kernels have passed, but %s cannot record that (%s), so every start checks them;"
                  + " name a writable folder with %s",
              mark.getParent(), UserCache.reason(e), UserCache.VARIABLE));
    }
  }
}
