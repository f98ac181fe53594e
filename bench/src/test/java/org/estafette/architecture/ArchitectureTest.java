package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Enforces the dependency rules between packages. */
final class ArchitectureTest {
  private static JavaClasses product;

  @BeforeAll
  static void read() {
    product =
        new ClassFileImporter()
            .withImportOption(location ->
                !location.contains("/test-classes/") && !location.contains("-tests.jar"))
            .importPackages("org.estafette");
  }

  @TestFactory
  Stream<DynamicTest> projectShouldFollowRule() {
    return Rules.all().entrySet().stream()
        .map(r -> DynamicTest.dynamicTest(r.getKey(), () -> r.getValue().check(product)));
  }

  @Test
  void shouldHaveReadEveryPackage() {
    Set<String> packages = new TreeSet<>();
    product.forEach(c -> packages.add((c.getPackageName() + ".").split("\\.", 4)[2]));
    assertThat(packages)
        .contains(
            "topology",
            "platform",
            "memory",
            "kernel",
            "device",
            "channel",
            "algorithm",
            "simulation",
            "format",
            "training",
            "actor",
            "cli",
            "lab",
            "bench");
  }

  @Test
  void buildLauncherAndPageShouldListTheModulesInOrder() throws IOException {
    List<String> modules = Stream.of(MavenModule.values()).map(MavenModule::folder).toList();
    assertThat(found("<module>([\\w/-]+)</module>", "pom.xml")).isEqualTo(modules);
    assertThat(found("(?m)^\\| `([\\w/-]+)/` \\|", "docs/architecture.md")).isEqualTo(modules);
    // The launcher would not notice changes in a module that is missing there.
    assertThat(found("for module in ([^;]+);", "dev/build.sh").getFirst().split("[\\s\\\\]+"))
        .containsExactlyElementsOf(modules);
  }

  /** Not even its tests have an extension on their class path, so they pass without any. */
  @Test
  void coreShouldDependOnlyOnItselfAndTheLibraryOnEveryExtension() throws IOException {
    List<MavenModule> core = Stream.of(MavenModule.values()).filter(MavenModule::isCore).toList();
    for (MavenModule module : core) {
      assertThat(artifactsIn(module)).isSubsetOf(core.stream().map(MavenModule::artifact).toList());
    }
    assertThat(artifactsIn(MavenModule.LIBRARY))
        .containsAll(
            Stream.of(MavenModule.values())
                .filter(MavenModule::isExtension)
                .map(MavenModule::artifact)
                .toList());
  }

  private static List<String> artifactsIn(MavenModule module) throws IOException {
    return found("<artifactId>(estafette-[\\w-]+)<", module.folder() + "/pom.xml");
  }

  private static List<String> found(String pattern, String file) throws IOException {
    String text = Files.readString(Path.of(System.getProperty("estafette.root", ".."), file));
    return Pattern.compile(pattern).matcher(text).results().map(r -> r.group(1)).toList();
  }

  /** The page has the packages in the order that the rules enforce. */
  @Test
  void pageOnArchitectureShouldListThePackagesInOrder() throws IOException {
    String page =
        Files.readString(
            Path.of(System.getProperty("estafette.root", ".."), "docs", "architecture.md"));
    int from = page.indexOf("| packages, in order |");
    assertThat(from).isPositive();
    assertThat(
            Pattern.compile("`([a-z]+)`")
                .matcher(page.substring(from, page.indexOf("\n\n", from)))
                .results()
                .map(r -> r.group(1)))
        .containsExactlyElementsOf(
            Rules.ACTORS.stream().map(p -> p.replaceFirst("\\..*", "")).distinct().toList());
  }

  /** Each rule is broken once on purpose: a rule that cannot fail enforces nothing. */
  @TestFactory
  Stream<DynamicTest> ruleShouldCatchViolations() {
    JavaClasses wrong =
        new ClassFileImporter()
            .withImportOption(l -> l.contains("/wrong/"))
            .importPackages("org.estafette");
    return Rules.all().entrySet().stream()
        .map(r ->
            DynamicTest.dynamicTest(
                "violated: " + r.getKey(),
                () -> assertThat(broken(r.getValue(), wrong)).isNotEmpty()));
  }

  /** Every kind of impure call is caught by a rule. */
  @Test
  void shouldCatchClocksIoAndUnseededRandomness() {
    JavaClasses wrong =
        new ClassFileImporter()
            .withImportOption(l -> l.contains("/algorithm/wrong/"))
            .importPackages("org.estafette.algorithm.wrong");
    Set<String> refused = new TreeSet<>();
    Rules.all()
        .forEach((name, rule) -> {
          if (name.startsWith("algorithms ")) {
            broken(rule, wrong)
                .forEach(d -> refused.add(d.replaceAll("(?s).*?Impure\\.([a-zA-Z]+)\\(.*", "$1")));
          }
        });
    assertThat(refused)
        .contains(
            "clock",
            "wallClock",
            "instant",
            "thread",
            "socket",
            "path",
            "file",
            "logger",
            "random",
            "mathRandom",
            "threadRandom",
            "uuid");
  }

  /** Every way to depend on the system is caught, and what only looks like one is not. */
  @Test
  void shouldCatchPathsPermissionsAndSignalsOfOneSystem() {
    JavaClasses wrong =
        new ClassFileImporter()
            .withImportOption(l -> l.contains("/config/wrong/KnowsTheSystem"))
            .importPackages("org.estafette.training.config.wrong");
    assertThat(String.join("\n", broken(Rules.all().get(Rules.BEHIND_PLATFORM), wrong)))
        .contains("/proc/", "sys/fs/cgroup", "/dev/shm", "unix:ino", "posix:permissions")
        .contains("os.name", "kill -", "sigprocmask", "PosixFilePermission", "Process.destroy")
        .doesNotContain("processors", "destroyForcibly");
  }

  private static Set<String> broken(ArchRule rule, JavaClasses classes) {
    return new TreeSet<>(
        rule.allowEmptyShould(true).evaluate(classes).getFailureReport().getDetails());
  }
}
