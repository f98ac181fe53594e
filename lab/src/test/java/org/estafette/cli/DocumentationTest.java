package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.algorithm.Refusal;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.process.Python;
import org.estafette.training.sweep.ExperimentDesign;
import org.estafette.training.sweep.ExperimentFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** What the documentation names is there: files, links, options, keys, classes, messages. */
final class DocumentationTest {
  /** Files that a run or a user has, and not the repository. */
  private static final Pattern ELSEWHERE =
      Pattern.compile(
          "(runs|logs|\\.\\./shared|checkpoints|target|my|my/.*|keys|ca|gateway|machines|corrupt-version-…|\\.writing-)(/.*)?"
              + "|(config\\.conf|metrics\\.jsonl|summary\\.json|report\\.html|tables\\.md|figures\\.html"
              + "|(best|base)\\.conf|(results|sweep)\\.json|trials(\\.jsonl|/.*)"
              + "|pairing\\.json|privacy\\.jsonl?|validation\\.json|(train|validation|test)\\.jsonl"
              + "|data-manifest\\.jsonl|metrics-digest\\.json|best-undone"
              + "|findings\\.json|verdict\\.(md|json)|src\\.zip|lib/src\\.zip|data_batch_1\\.bin|test_batch\\.bin"
              + "|org/example|([a-z-]+\\.)+options|hs_err_pid|adapter_names\\.json|config\\.json|management\\.json|estafette\\.classpath)");

  /** Files of a folder of keys whose names look like keys of the configuration. */
  private static final Set<String> KEY_FILES =
      Set.of("channel.key", "management.password", "management.token");

  private static List<Markdown> pages = List.of();
  private static List<Path> files = List.of();
  private static String sources = "";
  private static Set<String> options = Set.of();
  private static Config reference = com.typesafe.config.ConfigFactory.empty();

  @BeforeAll
  static void read() throws IOException {
    pages = Markdown.all();
    assertThat(pages).hasSizeGreaterThan(10);
    files = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    for (String module :
        List.of(
            "topology",
            "native",
            "algorithms",
            "formats",
            "methods",
            "training",
            "actors",
            "cli",
            "extensions",
            "library",
            "lab",
            "bench",
            "system-tests",
            "conf",
            "docs",
            "dev",
            "python")) {
      try (Stream<Path> all = Files.walk(InProcessCli.ROOT.resolve(module))) {
        for (Path file : all.filter(f -> !f.toString().contains("/target/")).toList()) {
          files.add(InProcessCli.ROOT.relativize(file));
          if (file.toString().contains("/src/main/") && file.toString().endsWith(".java")) {
            text.append(Files.readString(file)).append('\n');
          }
        }
      }
    }
    // Join concatenated literals, as they appear in the message.
    sources = text.toString().replaceAll("\"\\s*(\\.formatted\\([^()]*\\)\\s*)?\\+\\s*\"", "");
    options = new TreeSet<>();
    collect(Main.commandLine());
    collectScripts();
    reference = ConfigReader.reference().getConfig("estafette");
  }

  /** What the scripts for GPUs and the benchmark understand stands in their text. */
  private static void collectScripts() throws IOException {
    for (String script :
        List.of(
            "dev/gpu-check",
            "dev/gpu/run",
            "dev/peers",
            "dev/release",
            "dev/site",
            "bench/race/race.py",
            "bench/full_size/full_size.py",
            "bench/src/main/java/org/estafette/bench/finetune/FinetuneBench.java")) {
      Pattern.compile("(?<![\\w-])--[a-z][a-z-]*")
          .matcher(Files.readString(InProcessCli.ROOT.resolve(script)))
          .results()
          .forEach(r -> options.add(r.group()));
    }
  }

  private static void collect(CommandLine command) {
    command.getCommandSpec().options().forEach(o -> options.addAll(List.of(o.names())));
    command.getSubcommands().values().forEach(DocumentationTest::collect);
  }

  @Test
  void everyLinkShouldLeadSomewhere() throws IOException {
    List<String> dead = new ArrayList<>();
    for (Markdown page : pages) {
      for (String link : page.links()) {
        if (link.matches("(https?|mailto):.*")) {
          continue;
        }
        String[] parts = link.split("#", 2);
        Path target =
            parts[0].isEmpty()
                ? page.file()
                : page.file().getParent().resolve(parts[0]).normalize();
        boolean there =
            Files.exists(target)
                && (parts.length == 1 || Markdown.read(target).anchors().contains(parts[1]));
        if (!there) {
          dead.add(InProcessCli.ROOT.relativize(page.file()) + ": " + link);
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  @Test
  void readmeShouldLeadToEveryPage() throws IOException {
    assertThat(Markdown.read(InProcessCli.ROOT.resolve("README.md")).links())
        .contains("docs/README.md");
    Path docs = InProcessCli.ROOT.resolve("docs");
    assertThat(pages.stream().map(page -> docs.relativize(page.file()).toString()))
        .filteredOn(name -> name.matches("(\\.\\./extensions/|\\w).*") && !name.equals("README.md"))
        .hasSizeGreaterThan(10)
        .isSubsetOf(Markdown.read(docs.resolve("README.md")).links());
  }

  /** Pages that messages and comments send people to. */
  @Test
  void everyPageThatTheSourcesNameShouldBeThere() {
    assertThat(
            Pattern.compile("\\b(docs/[a-z/-]+|extensions/[a-z-]+/README)\\.md\\b")
                .matcher(sources)
                .results()
                .map(r -> r.group())
                .distinct())
        .hasSizeGreaterThan(3)
        .allSatisfy(page -> assertThat(InProcessCli.ROOT.resolve(page)).exists());
  }

  @Test
  void everyTestThatAPageNamesShouldBeThere() {
    Set<String> names = new TreeSet<>();
    files.forEach(f -> names.add(f.getFileName().toString()));
    for (Markdown page : pages) {
      assertThat(page.codes().stream().filter(c -> c.matches("[A-Z]\\w+Test")))
          .as(page.file().toString())
          .allSatisfy(test -> assertThat(names).contains(test + ".java"));
    }
  }

  @Test
  void everyClassThatAPageNamesShouldBeThere() {
    Set<String> names = new TreeSet<>();
    files.forEach(f -> names.add(f.getFileName().toString().replace(".java", "")));
    for (Markdown page : pages) {
      if (page.file().endsWith("CHANGELOG.md")) {
        continue; // Tells of what was, too.
      }
      for (String code : page.codes()) {
        if (code.matches("([A-Z][a-z0-9]+){2,}") && !code.matches(".*(Exception|Error)")) {
          assertThat(names).as(page.file().toString()).contains(code);
        }
      }
    }
  }

  @Test
  void everyFileInBackticksShouldBeThere() {
    List<String> missing = new ArrayList<>();
    for (Markdown page : pages) {
      if (page.file().endsWith("CHANGELOG.md")) {
        continue; // Tells of what was, too.
      }
      for (String code : page.codes()) {
        if (isFile(code) && !there(page, code)) {
          missing.add(InProcessCli.ROOT.relativize(page.file()) + ": " + code);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  private static boolean isFile(String code) {
    return !code.contains(" ")
        && !code.matches(".*[<>{}()$=|].*")
        && (code.matches("[A-Za-z…._/-]*/[A-Za-z0-9…._/*-]*")
            || code.matches(".*\\.(md|conf|java|json|jsonl|html|sh|options)"));
  }

  private static boolean there(Markdown page, String code) {
    String path = code.replaceFirst("^\\./", "").replaceFirst("/$", "");
    // An absolute path is an endpoint or a file of the reader's machine, which this one may lack.
    if (ELSEWHERE.matcher(path).matches() || path.matches("(/|application|text).*")) {
      return true;
    }
    if (Files.exists(InProcessCli.ROOT.resolve(path))
        || Files.exists(page.file().getParent().resolve(path))) {
      return true;
    }
    PathMatcher matcher =
        FileSystems.getDefault()
            .getPathMatcher("glob:" + (path.contains("/") ? "" : "**/") + path.replace("…", "**"));
    PathMatcher below =
        FileSystems.getDefault().getPathMatcher("glob:**/" + path.replace("…", "**"));
    return files.stream().anyMatch(f -> matcher.matches(f) || below.matches(f));
  }

  @Test
  void everyOptionShouldBeOneThatACommandHas() {
    List<String> unknown = new ArrayList<>();
    Pattern option = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");
    for (Markdown page : pages) {
      for (String code : page.codes()) {
        if (code.matches("(docker|mvn|kubectl|sysctl|curl|git|-X|javac|java) .*")) {
          continue;
        }
        option
            .matcher(code)
            .results()
            .map(r -> r.group())
            .filter(o -> !options.contains(o) && !o.matches("--(add|shm|release).*"))
            .forEach(o -> unknown.add(InProcessCli.ROOT.relativize(page.file()) + ": " + o));
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void everyKeyShouldBeInTheReference() {
    List<String> unknown = new ArrayList<>();
    Pattern key = Pattern.compile("(?:estafette\\.)?([a-z][a-z0-9-]*(?:\\.[a-z0-9-]+)+)( ?=.*)?");
    for (Markdown page : pages) {
      if (page.file().endsWith("CHANGELOG.md")) {
        continue; // It also names the keys that are gone.
      }
      if (page.file().endsWith("metrics-file.md")) {
        continue; // Its fields look like keys, and MetricsReferenceTest checks them.
      }
      for (String code : page.codes()) {
        Matcher m = key.matcher(code.replaceFirst("^--set ", ""));
        if (!m.matches()
            || code.endsWith("…")
            || KEY_FILES.contains(code)
            || !reference.root().containsKey(m.group(1).split("\\.")[0])) {
          continue; // No key: a file, a package, a method.
        }
        String path = m.group(1);
        boolean free =
            path.matches("(model|data|outer)\\.options\\..*|(mailboxes|strategy-options)\\..*");
        if (!free
            && !reference.hasPathOrNull(path)
            && !code.matches(".*\\.(json|conf|jsonl|html)")) {
          unknown.add(InProcessCli.ROOT.relativize(page.file()) + ": " + code);
        }
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void everyBlockShouldBeOfALanguageThatIsChecked() {
    for (Markdown page : pages) {
      for (Markdown.Block block : page.blocks()) {
        assertThat(block.language())
            .as(block.toString())
            .isIn(
                "", "console", "hocon", "java", "json", "yaml", "message", "python", "nginx",
                "jinja");
      }
    }
  }

  @Test
  void everyConfigurationShouldBeRead(@TempDir Path folder) throws IOException {
    int read = 0;
    for (Markdown.Block block : blocks("hocon")) {
      Path file = Files.writeString(folder.resolve("block.conf"), block.text());
      try {
        if (block.text().startsWith("faults {")) {
          FaultPlanReader.read(file);
        } else if (ExperimentFile.of(file).isPresent()) {
          ExperimentDesign design = ExperimentFile.of(file).orElseThrow().design(1);
          for (int trial = 1; trial <= design.cells().size(); trial++) {
            Request.of(ConfigReader.set(design.settings(trial)))
                .withFile(ConfigReader.shared(file))
                .resolve();
          }
        } else {
          ConfigReader.read(file, Map.of());
        }
      } catch (RuntimeException e) {
        throw new AssertionError(block + ": " + e.getMessage(), e);
      }
      read++;
    }
    assertThat(read).isGreaterThanOrEqualTo(2);
  }

  @Test
  void everyPythonShouldBeOfItsGrammar(@TempDir Path folder) throws Exception {
    String compile = "import sys; [compile(open(f).read(), f, 'exec') for f in sys.argv[1:]]";
    Path script = Files.writeString(folder.resolve("compile.py"), compile);
    List<String> command = new ArrayList<>(Python.command("", script));
    for (Markdown.Block block : blocks("python")) {
      command.add(
          Files.writeString(folder.resolve(command.size() + ".py"), block.text()).toString());
    }
    assertThat(command).hasSizeGreaterThan(2);
    Process python = new ProcessBuilder(command).redirectErrorStream(true).start();
    String printed = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(python.waitFor()).as(printed).isZero();
  }

  @Test
  void everyJsonAndYamlShouldBeRead() throws IOException {
    for (Markdown.Block block : blocks("json")) {
      assertThat(new ObjectMapper().readTree(block.text()).isContainerNode())
          .as(block.toString())
          .isTrue();
    }
    for (Markdown.Block block : blocks("yaml")) {
      assertThat(new Yaml().<Object>load(block.text()))
          .as(block.toString())
          .isInstanceOf(Map.class);
    }
  }

  /** A whole class is compiled by {@code BringYourOwnDocTest}. */
  @Test
  void everyExcerptShouldStandInAnExample() throws IOException {
    StringBuilder examples = new StringBuilder();
    for (Path file : files) {
      if ((file.startsWith("docs/examples") || file.toString().contains("/estafette/toy/"))
          && file.toString().endsWith(".java")) {
        examples.append(Files.readString(InProcessCli.ROOT.resolve(file)));
      }
    }
    for (Markdown.Block block : blocks("java")) {
      if (!block.text().startsWith("package ")) {
        assertThat(examples.toString()).as(block.toString()).contains(block.text());
      }
    }
  }

  @Test
  void everyMessageShouldBeOneThatTheProgramPrints() throws IOException {
    int found = 0;
    for (Markdown.Block block : blocks("message")) {
      for (String message : block.text().lines().toList()) {
        assertPrinted(block.toString(), message);
        found++;
      }
    }
    // Those in running text and in tables begin with what varies.
    for (Markdown page : pages) {
      for (String code : page.codes()) {
        if (code.startsWith("… ")) {
          assertPrinted(page.file().toString(), code);
          found++;
        }
      }
    }
    assertThat(found).isGreaterThan(12);
  }

  private static void assertPrinted(String where, String message) {
    for (String piece : Notice.parseIndented(message).text().split("…|%[sd]")) {
      String text = piece.strip().replaceAll("^[:;(),]+|[:;(),]+$", "").strip();
      if (text.matches(".*[a-z]{2}.*")) {
        assertThat(anyOrder(text) || sources.replaceAll("%[,.0-9]*[sdf]", "%s").contains(text))
            .as("%s quotes \"%s\"", where, text)
            .isTrue();
      }
    }
  }

  /** A list that is passed into a message is a separate literal in the sources. */
  private static boolean anyOrder(String text) {
    return Stream.of(text.replaceFirst("^expected ", "").split(", or "))
        .allMatch(part -> sources.contains(part.strip()));
  }

  @Test
  void troubleshootingShouldHaveEveryReasonForARefusal() throws IOException {
    String page = Files.readString(InProcessCli.ROOT.resolve("docs/troubleshooting.md"));
    for (Refusal refusal : Refusal.values()) {
      assertThat(page).contains("| `" + refusal.key() + "` | " + refusal.sentence() + " |");
    }
  }

  @Test
  void everyMetricShouldStandOnItsPage() throws IOException {
    String page = Files.readString(InProcessCli.ROOT.resolve("docs/metrics.md"));
    Pattern metric = Pattern.compile("\\bestafette_[a-z_]+");
    for (Markdown other : pages) {
      for (String code : other.codes()) {
        metric
            .matcher(code)
            .results()
            .forEach(r -> assertThat(page).as("%s: %s", other.file(), code).contains(r.group()));
      }
    }
  }

  private static List<Markdown.Block> blocks(String language) {
    return pages.stream()
        .flatMap(p -> p.blocks().stream())
        .filter(b -> b.language().equals(language) && !b.how().startsWith("skip"))
        .toList();
  }
}
