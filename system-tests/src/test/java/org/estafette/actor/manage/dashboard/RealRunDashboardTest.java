package org.estafette.actor.manage.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.Programs;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The page and the report of real runs that would take days, at the address that they print. */
@Tag("acceptance")
@Timeout(300)
class RealRunDashboardTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern ADDRESS = Pattern.compile("dashboard (http\\S+\\?token=\\S+)\\s");
  private static final Pattern CURVE =
      Pattern.compile("Training loss from (\\S+) to (\\S+), validation \\S+, after (.+) tokens");

  @TempDir static Path profile;
  private static Browser browser;

  @TempDir Path dir;
  private Programs programs;

  @BeforeAll
  static void start() {
    browser = Browser.start(profile);
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void prepare() {
    programs = new Programs(dir);
  }

  @AfterEach
  void close() {
    browser.leave();
    programs.close();
  }

  private Path run() {
    return dir.resolve("run");
  }

  private Process train(String... more) throws IOException {
    List<String> all = new ArrayList<>(List.of(more));
    TinyRuns.settings(
            TinyRuns.text(dir),
            "tokens",
            "100000000000",
            "workers.count",
            "2",
            "schedule.warmup",
            "0",
            "local-steps.count",
            "20",
            "management.port",
            "0",
            "management.writes",
            "true",
            "faults.enabled",
            "true")
        .forEach((key, value) -> all.addAll(List.of("--set", key + "=" + value)));
    return open("first", all);
  }

  /** Starts the run, and opens its page once the loss has a curve. */
  private Process open(String name, List<String> options) throws IOException {
    List<String> all = new ArrayList<>(List.of("train", "--plain", "--out", run().toString()));
    all.addAll(options);
    Process process = programs.start(programs.prepare(name, List.of(), all));
    await()
        .atMost(Duration.ofSeconds(120))
        .untilAsserted(() -> assertThat(programs.output(name)).containsPattern(ADDRESS));
    browser.open(
        ADDRESS.matcher(programs.output(name)).results().findFirst().orElseThrow().group(1),
        1280,
        900,
        false);
    awaitState("training");
    browser.await("document.querySelector('#chart-loss canvas') !== null");
    return process;
  }

  private static void awaitState(String state) {
    browser.await("document.getElementById('state').textContent === '" + state + "'");
  }

  private static void awaitText(String id, String text) {
    browser.await("document.getElementById('" + id + "').textContent.includes('" + text + "')");
  }

  private static void awaitLossBelow(double loss) {
    browser.await(
        "Number(document.getElementById('chart-loss').ariaLabel.match(/ to (\\S+),/)[1]) < "
            + loss);
  }

  private static Matcher curve() {
    Matcher curve =
        CURVE.matcher(
            String.valueOf(browser.evaluate("document.getElementById('chart-loss').ariaLabel")));
    assertThat(curve.find()).isTrue();
    return curve;
  }

  private String command(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--run", run().toString()));
    var result = InProcessCli.call(all.toArray(String[]::new));
    assertThat(result.status()).as("%s", result).isZero();
    return result.out();
  }

  private void endOnThePage(Process process) throws InterruptedException {
    browser.await("document.querySelector('[data-command=stop]') !== null");
    browser.click("[data-command=stop]");
    browser.click("#confirm button[value=yes]");
    awaitState("ended");
    process.waitFor();
  }

  /** The curves of a report, which must draw without a complaint. */
  private static JsonNode report(Path file) throws IOException {
    browser.leave();
    browser.complaints();
    browser.open(file.toUri().toString(), 1280, 900, false);
    browser.await("document.querySelector('[data-chart=loss-tokens] canvas') !== null");
    assertThat(browser.complaints()).isEmpty();
    return JSON.readTree((String) browser.evaluate("document.getElementById('data').textContent"))
        .at("/runs/0");
  }

  private static JsonNode last(JsonNode column) {
    return column.get(column.size() - 1);
  }

  @Test
  void shouldDrawARunThatIsStoppedEarlyThenResumedAndKilled() throws Exception {
    Process first = train();
    awaitLossBelow(1.5);
    String firstLoss = curve().group(1);
    assertThat(Double.parseDouble(firstLoss)).isGreaterThan(3);

    endOnThePage(first);

    JsonNode summary = JSON.readTree(run().resolve("summary.json").toFile());
    long tokens = summary.get("tokens").asLong();
    double loss = summary.get("final_loss").asDouble();
    assertThat(curve().group(2)).isEqualTo(NumberFormats.loss(loss));
    assertThat(curve().group(3)).isEqualTo(NumberFormats.count(tokens));
    String rate = NumberFormats.count(summary.get("tokens_per_second").asDouble());
    String time = NumberFormats.duration(summary.get("seconds").asDouble());
    assertThat(browser.text("#of")).startsWith(NumberFormats.count(tokens)).endsWith(time);
    assertThat(browser.text("#tiles")).contains(NumberFormats.loss(loss), rate, "saved at the end");
    assertThat(
            programs
                .output("first")
                .lines()
                .filter(line -> line.contains("tokens/s "))
                .toList()
                .getLast())
        .contains(time, "loss " + NumberFormats.loss(loss), "tokens/s " + rate);
    assertThat(browser.text("header")).doesNotContain("Pause", "stopping after", "to go");
    assertThat(browser.text("#workers-text")).isEqualTo("The run has ended.");
    JsonNode stopped = report(run().resolve("report.html"));
    assertThat(stopped.at("/train/0").asDouble())
        .isCloseTo(Double.parseDouble(firstLoss), within(1e-4));
    assertThat(last(stopped.get("tokens")).asLong()).isEqualTo(tokens);
    assertThat(last(stopped.get("train")).asDouble()).isCloseTo(loss, within(1e-5));

    Process second = open("second", List.of("--resume"));
    assertThat(curve().group(1)).isEqualTo(firstLoss);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            Files.readAllLines(run().resolve("metrics.jsonl")).stream()
                    .dropWhile(line -> !line.contains("the run goes on"))
                    .filter(line -> line.contains("\"progress\""))
                    .count()
                >= 3);
    second.destroyForcibly().waitFor();
    assertThat(run().resolve("report.html")).doesNotExist();

    awaitState("no answer");
    assertThat(browser.text("header"))
        .contains("has not answered")
        .doesNotContain("to go", "Pause");
    assertThat(browser.text("#tiles")).containsPattern("Throughput\\s+–");
    assertThat(
            browser.number(
                "document.querySelectorAll('main :is(#workers, #graph) .node.up').length"))
        .isZero();
    Path file = dir.resolve("killed.html");
    assertThat(InProcessCli.call("report", run().toString(), "--out", file.toString()).status())
        .isZero();
    JsonNode killed = report(file);
    assertThat(killed.at("/train/0")).isEqualTo(stopped.at("/train/0"));
    assertThat(killed.get("tokens").valueStream().map(JsonNode::asLong))
        .isSorted()
        .contains(tokens);
    assertThat(last(killed.get("tokens")).asLong()).isGreaterThan(tokens);
    assertThat(browser.text(".tiles"))
        .contains(NumberFormats.count(last(killed.get("tokens")).asLong()));
  }

  @Test
  @Tag("nightly")
  void shouldSayWhomARunOnSeveralProcessesWaitsFor() throws Exception {
    Process process = train("--processes");
    awaitText("workers-text", "2 up");
    awaitLossBelow(1.5);

    command("fault", "kind=freeze", "who=worker-0", "seconds=25");
    command("fault", "kind=freeze", "who=worker-1", "seconds=25");
    awaitState("stalled");
    assertThat(browser.text("#reason")).contains("waiting for the next step or push of worker-");
    assertThat(browser.text("#tiles")).containsPattern("Throughput\\s+0\\s");
    assertThat(browser.text("#eta")).isEmpty();
    assertThat(command("status")).contains("run: stalled, waiting for");
    assertThat(programs.output("first")).contains("for the next step or push of worker-");
    awaitState("training");

    command("fault", "kind=kill", "who=worker-1", "downtime=1");
    awaitText("restarts", "killed by injected fault 3");

    command("pause");
    awaitState("paused");
    assertThat(browser.text("#tiles")).containsPattern("Throughput\\s+0\\s");
    command("resume");
    awaitState("training");

    command("checkpoint", "now");
    long saved = JSON.readTree(command("status", "--json")).at("/checkpoint/version").asLong();
    command("fault", "kind=fill-disk", "seconds=600");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> JSON.readTree(command("status", "--json")).get("version").asLong() > saved);
    endOnThePage(process);
    assertThat(browser.text("#tiles")).contains("is not saved").doesNotContain("saved at the end");
  }
}
