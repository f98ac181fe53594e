package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the shell scripts do before Java starts. */
final class LauncherTest {
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  @TempDir Path dir;

  /** Calls a program with only these environment variables, like a system service. */
  private String call(Path in, Map<String, String> environment, String... command)
      throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(in.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", System.getenv("PATH"));
    builder.environment().put("LC_ALL", "C");
    builder.environment().putAll(environment);
    Process done = builder.start();
    String printed = new String(done.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(done.waitFor(20, TimeUnit.SECONDS)).isTrue();
    assertThat(done.exitValue()).as(printed).isZero();
    return printed;
  }

  private String script(Path in, String text) throws Exception {
    return call(
        in, Map.of("ESTAFETTE_JAVA_HOME", JDK.toString()), "bash", "-euo", "pipefail", "-c", text);
  }

  /** A system service has neither a home nor a locale; with ASCII, Java would lose umlauts. */
  @Test
  void shouldFindJavaAndUseUtf8InAnEmptyEnvironment() throws Exception {
    String printed =
        script(
            InProcessCli.ROOT,
            ". dev/find-jdk.sh && find_jdk_25 && echo \"$JAVA\" && locale charmap");
    assertThat(printed.lines()).containsExactly(JDK.resolve("bin/java").toString(), "UTF-8");
  }

  @Test
  void shouldSkipAJdkOfAnotherVersion() throws Exception {
    Path old = jdk("17.0.15+6", "old");
    Path fitting = jdk("25.0.1+8-LTS", "fitting");
    Map<String, String> homes =
        Map.of("ESTAFETTE_JAVA_HOME", old.toString(), "JAVA_HOME", fitting.toString());
    String find = ". dev/find-jdk.sh && find_jdk_25 && echo \"$JAVA $JDK_VERSION\"";
    assertThat(call(InProcessCli.ROOT, homes, "bash", "-euo", "pipefail", "-c", find))
        .isEqualTo(fitting.resolve("bin/java") + " 25.0.1+8-LTS\n");
  }

  private String chosen(Path home, Map<String, String> environment) throws Exception {
    String find = "here=$1; . dev/find-jdk.sh; find_java; echo \"$JDK_VERSION\"";
    return call(
            InProcessCli.ROOT,
            environment,
            "bash",
            "-euo",
            "pipefail",
            "-c",
            find,
            "-",
            home.toString())
        .strip();
  }

  @Test
  void shouldPreferTheNamedJdkThenItsOwnRuntimeThenAnyJdk25() throws Exception {
    String later = jdk("27+3", "later").toString();
    String old = jdk("1.8.0_452", "old").toString();
    Path runtime = jdk("", "release/runtime");
    Files.writeString(
        runtime.resolve("release"), "JAVA_VERSION=\"25.0.7\"\r\nMODULES=\"java.base\"\r\n");
    Path release = runtime.getParent();
    assertThat(chosen(release, Map.of("ESTAFETTE_JAVA_HOME", later))).isEqualTo("27+3");
    assertThat(chosen(release, Map.of("ESTAFETTE_JAVA_HOME", old, "JAVA_HOME", JDK.toString())))
        .isEqualTo("25.0.7");
    assertThat(
            chosen(dir, Map.of("JAVA_HOME", later, "PATH", JDK + "/bin:" + System.getenv("PATH"))))
        .startsWith("25");
  }

  @Test
  void shouldTakeALaterJdkIfThereIsNo25() throws Exception {
    jdk("27+3", "home/.jdks/temurin-27");
    // Hides the JDKs of this machine.
    String find =
        "here=$HOME; . dev/find-jdk.sh; eval \"real_$(declare -f java_is)\";"
            + " java_is() { [[ $JAVA = $HOME/* ]] && real_java_is $1; };"
            + " find_jdk_25 2>/dev/null || find_java; echo $JDK_VERSION";
    assertThat(
            call(
                InProcessCli.ROOT,
                Map.of("HOME", dir + "/home"),
                "bash",
                "-euo",
                "pipefail",
                "-c",
                find))
        .isEqualTo("27+3\n");
  }

  /** Stand-ins refuse the options that only GNU's tools have. */
  @Test
  void shouldBuildACheckoutWithTheToolsOfMacos() throws Exception {
    Path bin = Files.createDirectories(dir.resolve("bin"));
    Path checkout = Files.createDirectories(dir.resolve("check out"));
    script(
        checkout,
        "bin='"
            + bin
            + "'\n"
            + """
            tool() { printf '#!/bin/sh\\n%s\\n' "$2" >"$bin/$1"; chmod +x "$bin/$1"; }
            bsd() { tool $1 "case \\" \\$*\\" in *$2*) exit 64 ;; esac; exec $(command -v $1) \\"\\$@\\""; }
            for name in bash cut find ls mkdir mv rm sed sort tail; do bsd $name --version; done
            bsd date %N; bsd touch "' -d'"; bsd xargs "' -r'"; bsd cp "' -l'"
            tool shasum "shift 2; exec $(command -v sha256sum) \\"\\$@\\""
            tool locale 'echo US-ASCII'
            tool mvn 'mkdir -p topology/target; cd topology/target; : >estafette-topology-1.jar; : >runtime.classpath'
            mkdir -p conf/recipes topology/src/main target/app/{1,2,3}
            touch conf/jvm.options topology/pom.xml
            echo '  <revision>1</revision>' >pom.xml
            """);
    String build =
        "here=$PWD; . '%1$s/dev/find-jdk.sh' 2>/dev/null; . '%1$s/dev/launch.sh'; . '%1$s/dev/build.sh';"
                .formatted(InProcessCli.ROOT)
            + " build_if_needed topology t; echo $LC_ALL $(<\"$APP/classpath\")";
    Map<String, String> mac = Map.of("PATH", bin.toString(), "OSTYPE", "darwin24");
    String[] command = {"bash", "-euo", "pipefail", "-c", build};
    assertThat(call(checkout, mac, command))
        .contains("first use")
        .endsWith("en_US.UTF-8 estafette-topology-1.jar\n");
    assertThat(checkout.resolve("target/app").toFile().list()).hasSize(3);
    script(checkout, "touch -d 'now + 1 hour' pom.xml");
    assertThat(call(checkout, mac, command)).doesNotContain("building");
    script(checkout, "echo changed >>pom.xml; touch -d 'now + 1 hour' pom.xml");
    assertThat(call(checkout, mac, command)).contains("sources have changed");
  }

  /** cmd.exe reads a batch file in the console's code page, and finds labels only after CRLF. */
  @Test
  void theLauncherForWindowsShouldBeAsciiWithCrlf() throws Exception {
    String text =
        Files.readString(InProcessCli.ROOT.resolve("estafette.cmd"), StandardCharsets.US_ASCII);
    assertThat(text.replace("\r\n", "")).doesNotContain("\n");
  }

  /** A JDK whose java prints its arguments. */
  private Path jdk(String version, String name) throws Exception {
    Path home = dir.resolve(name);
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(
        home.resolve("release"), "JAVA_RUNTIME_VERSION=\"" + version + "\"\nOS_NAME=\"Linux\"\n");
    return home;
  }

  @Test
  void shouldHelpWithoutJavaAndWithoutABuild() throws Exception {
    Path link = Files.createSymbolicLink(dir.resolve("es"), InProcessCli.ROOT.resolve("estafette"));
    assertThat(call(dir, Map.of(), link.toString(), "--help")).startsWith("Usage: estafette [-hV]");
    assertThat(call(dir, Map.of(), link.toString(), "train", "my.conf", "-h"))
        .startsWith("Usage: estafette train ")
        .contains("--tokens=N");
    assertThat(call(dir, Map.of("JAVA_HOME", JDK.toString()), link.toString(), "--version"))
        .matches("estafette \\d+\\.\\d+\\.\\d+\\S*\nJDK 25\\S*\n");
  }

  /** A release may be anywhere, owned by another user and reached through symlinks. */
  @Test
  void shouldPassAllArgumentsToJavaInARelease() throws Exception {
    Path home = Files.createDirectories(dir.resolve("my programs/estafette-1.2.3"));
    Path lib = Files.createDirectories(home.resolve("lib"));
    Files.copy(InProcessCli.ROOT.resolve("estafette"), home.resolve("estafette"));
    for (String script : List.of("find-jdk.sh", "launch.sh", "launcher.options")) {
      Files.copy(InProcessCli.ROOT.resolve("dev").resolve(script), lib.resolve(script));
    }
    Files.writeString(lib.resolve("classpath"), "b.jar\na.jar\n");
    Files.writeString(lib.resolve("jvm.options"), "");
    Files.writeString(Files.createDirectory(lib.resolve("nd4j")).resolve("n.jar"), "");
    Files.createSymbolicLink(dir.resolve("relative"), dir.relativize(home.resolve("estafette")));
    Map<String, String> environment =
        new TreeMap<>(Map.of("ESTAFETTE_JAVA_HOME", jdk("25+36", "jdk").toString()));
    environment.put("ESTAFETTE_CLASSPATH", "/own/classes");
    environment.put("ESTAFETTE_OPTS", "-Xmx1g -Dx=y");
    List<String> arguments =
        call(dir, environment, "./relative", "node", "--key", "two words").lines().toList();
    String jars = lib.toRealPath().toString();
    assertThat(arguments)
        .startsWith("@" + jars + "/jvm.options", "@" + jars + "/launcher.options")
        .contains("-Xmx1g", "-Dx=y", "-Destafette.home=" + home.toRealPath())
        .endsWith(
            "-cp",
            Stream.of("b.jar", "a.jar", "nd4j/n.jar")
                    .map(j -> jars + "/" + j + ":")
                    .reduce("", String::concat)
                + "/own/classes",
            "org.estafette.cli.Main",
            "node",
            "--key",
            "two words");
  }

  /** An application folder for a JDK whose java notes each archive that it is asked to write. */
  private Path application(String folder, int status) throws Exception {
    Files.writeString(
        jdk("25", "jdk").resolve("bin/java"),
        """
        #!/bin/sh
        for flag; do case $flag in -XX:SharedArchiveFile=*) echo classes >"${flag#*=}" ;; esac; done
        echo written >>'%s'
        exit %d
        """
            .formatted(dir.resolve("attempts"), status));
    Path app = Files.createDirectories(dir.resolve(folder));
    Files.writeString(app.resolve("classpath"), "a.jar\n");
    Files.createFile(app.resolve("a.jar"));
    Files.createFile(app.resolve("classes.list"));
    return app;
  }

  /** What the launcher says about the class archive, and then the flag that names it, if any. */
  private String archiveOf(Path app, String options) throws Exception {
    String ask =
        ". dev/find-jdk.sh; . dev/launch.sh; find_jdk_25; class_path_of \"$APP\"; class_archive;"
            + " echo -n \"${ARCHIVE[0]:-}\"";
    Map<String, String> environment =
        Map.of(
            "APP",
            app.toString(),
            "ESTAFETTE_JAVA_HOME",
            dir + "/jdk",
            "ESTAFETTE_OPTS",
            options,
            "XDG_CACHE_HOME",
            dir + "/cache");
    return call(InProcessCli.ROOT, environment, "bash", "-euo", "pipefail", "-c", ask);
  }

  @Test
  void theFirstCommandShouldWriteTheClassArchiveAndAChangedJarShouldReplaceIt() throws Exception {
    Path app = application("lib", 0);
    String flag = "-XX:SharedArchiveFile=" + app.resolve("classes-jdk-25.jsa");
    assertThat(archiveOf(app, "")).isEqualTo(flag);
    assertThat(archiveOf(app, "-Xmx1g")).isEqualTo(flag);
    assertThat(dir.resolve("attempts")).hasContent("written");
    script(app, "touch -d '1 hour ago' a.jar");
    assertThat(archiveOf(app, "")).isEqualTo(flag);
    assertThat(dir.resolve("attempts")).hasContent("written\nwritten");
  }

  @Test
  void anArchiveThatCannotBeWrittenShouldBeReportedOnceAndLeftOut() throws Exception {
    Path app = application("lib", 1);
    assertThat(archiveOf(app, "")).contains("classes-jdk-25.jsa.log says why");
    assertThat(archiveOf(app, "")).isEmpty();
    assertThat(dir.resolve("attempts")).hasContent("written");
  }

  @Test
  void flagsThatShapeTheHeapShouldLeaveTheArchiveOut() throws Exception {
    Path app = application("lib", 0);
    for (String flag : List.of("-Xms8m", "-Xmn1g", "-Xmx32m", "-Xshare:off")) {
      assertThat(archiveOf(app, flag)).as(flag).isEmpty();
    }
  }

  /** pip would leave it behind, and with it a folder that Python takes for the package. */
  @Test
  void aWheelShouldKeepItsArchiveInTheCacheOrDoWithout() throws Exception {
    Path app = application("estafette/_app/lib", 0);
    Path blocker = Files.createFile(dir.resolve("cache"));
    assertThat(archiveOf(app, "")).isEmpty();
    Files.delete(blocker);
    assertThat(archiveOf(app, "")).startsWith("-XX:SharedArchiveFile=" + dir + "/cache/estafette/");
  }

  /** A copy has new timestamps but the same contents. */
  @Test
  void shouldRebuildAChangedCheckoutButNotACopiedOrMovedOne() throws Exception {
    Path checkout = Files.createDirectories(dir.resolve("check out"));
    for (String file :
        List.of(
            "pom.xml",
            "conf/jvm.options",
            "conf/recipes/a.conf",
            "topology/pom.xml",
            "topology/src/main/A.java")) {
      Files.createDirectories(checkout.resolve(file).getParent());
      Files.writeString(checkout.resolve(file), file);
    }
    Files.createDirectories(checkout.resolve("target/app/1"));
    Files.writeString(checkout.resolve("target/app/1/classpath"), "a.jar\n");
    String look =
        "here=$PWD; . '%s/dev/build.sh'; sources_of topology; "
            .formatted(InProcessCli.ROOT.toAbsolutePath());
    script(checkout, look + "printf '%s\\n' 1 \"$(fingerprint)\" >target/topology.app");
    String ask =
        look + "if fresh target/topology.app; then echo \"built $APP\"; else echo stale; fi";
    assertThat(script(checkout, ask)).isEqualTo("built " + checkout + "/target/app/1\n");
    Path moved = Files.move(checkout, dir.resolve("moved"));
    script(moved, "touch -d 'now + 1 hour' pom.xml topology/src/main/A.java");
    assertThat(script(moved, ask)).isEqualTo("built " + moved + "/target/app/1\n");
    Files.writeString(moved.resolve("topology/src/main/A.java"), "changed");
    script(moved, "touch -d 'now + 2 hours' topology/src/main/A.java");
    assertThat(script(moved, ask)).isEqualTo("stale\n");
  }
}
