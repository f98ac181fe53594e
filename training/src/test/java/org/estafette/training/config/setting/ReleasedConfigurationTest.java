package org.estafette.training.config.setting;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Option;
import org.estafette.fault.FaultPlan;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Releases;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.config.reference.FormerDefaults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The keys of every release, and the configurations and fault plans of the first, mean the same.
 */
final class ReleasedConfigurationTest {
  private static final Path RELEASED = Releases.FOLDER.resolve("d8cf15c");
  private static final Config REFERENCE =
      ConfigFactory.parseFile(RELEASED.resolve("estafette-reference.conf").toFile());

  private static List<Path> files(boolean plans) throws IOException {
    try (Stream<Path> all = Files.walk(RELEASED)) {
      return all.filter(f -> f.toString().endsWith(".conf"))
          .filter(f -> f.getParent().endsWith("faults") == plans)
          .sorted()
          .toList();
    }
  }

  /** Those that were shipped, shown in the documentation, or kept with a run; and all defaults. */
  static List<Path> configurations() throws IOException {
    return files(false);
  }

  static List<Path> keys() throws IOException {
    return Releases.files("keys.list");
  }

  @ParameterizedTest
  @MethodSource("configurations")
  void shouldHaveTheEffectThatItHad(Path file) {
    Config then = ConfigFactory.parseFile(file.toFile()).withFallback(REFERENCE).resolve();
    assertKept(then, ConfigReader.read(file, Map.of()).source());
  }

  @ParameterizedTest
  @MethodSource("keys")
  void everyKeyShouldBeReadAndKeepItsDefault(Path list) throws IOException {
    Config then = ConfigFactory.parseString(Files.readString(list));
    assertKept(then, ConfigReader.reference());
    // Reading turns tuning = auto into on or off.
    assertKept(then.withoutPath("estafette.tuning"), ConfigReader.read(list, Map.of()).source());
    assertThat(Files.readAllLines(list))
        .as("sections for the options of users' classes")
        .filteredOn(line -> line.endsWith(" = {}"))
        .allMatch(line -> ConfigReader.reference().hasPath(line.replace(" = {}", "")));
  }

  /**
   * But for {@code mailboxes}, since policies are known by their names now, without a section
   * there, and for the limit of text, its rules and the survivors of a partition, which only runs
   * that the release has begun keep.
   */
  private static void assertKept(Config then, Config now) {
    List<String> changed = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> e :
        then.getConfig("estafette").withoutPath("mailboxes").entrySet()) {
      String key = "estafette." + RenamedKeys.ALL.current(e.getKey());
      Object before = e.getValue().unwrapped();
      Object after = now.hasPath(key) ? now.getAnyRef(key) : null;
      boolean lifted = key.equals("estafette.data.max-bytes") && Objects.equals(after, "all");
      boolean safer = key.equals("estafette.cluster.survivors") && Objects.equals(after, "server");
      boolean revised = key.equals("estafette.data.rules") && Objects.equals(after, 6);
      if (!same(before, after) && !lifted && !safer && !revised) {
        changed.add(e.getKey() + " = " + before + ", now " + after);
      }
    }
    assertThat(changed)
        .as("A key that has another name now belongs into RenamedKeys; a default stays.")
        .isEmpty();
  }

  private static boolean same(Object before, Object after) {
    return before instanceof Number a && after instanceof Number b
        ? a.doubleValue() == b.doubleValue()
        : Objects.equals(before, after);
  }

  /**
   * A node of the release reads what it is sent over its own defaults. It names keys that it does
   * not know, which is right where it would do something else without them.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "seed=1",
        "workers.timeout=5s",
        "relay.patience=5s",
        "model.context=16",
        "outer.rule=adamw",
        "strategy=sync",
        "inner.optimizer=sgd",
        "strategy=relay",
        "exchange.bits=8"
      })
  void aNodeOfTheReleaseShouldKnowEveryKeyThatItIsSent(String setting) {
    String[] pair = setting.split("=");
    RunConfig config = ConfigReader.read(null, Map.of(pair[0], pair[1], "tokens", "5"));
    String sent = ConfigWriter.renderForNodes(config);
    Config there = ConfigFactory.parseString(sent);
    assertThat(there.entrySet())
        .isNotEmpty()
        .allMatch(e ->
            REFERENCE.hasPath(e.getKey())
                || FormerDefaults.has(e.getKey())
                // What it ignores, and what is not for it.
                || e.getKey().startsWith("estafette.tuned.")
                || e.getKey().equals("estafette.tuning")
                // It does not overlap synchronous rounds, so it is right to name this key.
                || e.getKey().equals("estafette.exchange.sync-overlap"));
    assertThat(ConfigReader.joined(sent, Settings.NONE).source().withoutPath("estafette.tuning"))
        .isEqualTo(config.source().withoutPath("estafette.tuning"));
  }

  @Test
  void aStandbyOfTheFourthReleaseShouldKnowEveryKeyOfAPlainRun() throws IOException {
    Config known =
        ConfigFactory.parseString(Files.readString(Releases.FOLDER.resolve("4bfdb558/keys.list")));
    Config written =
        ConfigFactory.parseString(ConfigWriter.render(ConfigReader.read(null, Map.of())));

    assertThat(written.entrySet())
        .extracting(Map.Entry::getKey)
        .as("A new key belongs into ConfigWriter.RECENT.")
        .isNotEmpty()
        .allMatch(known::hasPath);
    assertThat(written.hasPath("estafette.rewards")).as("an empty section").isFalse();
  }

  @Test
  void aRunThatUsesARecentKeyShouldRecordAllOfThem() {
    RunConfig config = ConfigReader.read(null, Map.of("evaluation.answer-tokens", "7"));
    Config written = ConfigFactory.parseString(ConfigWriter.render(config));

    assertThat(written.getInt("estafette.evaluation.answer-tokens")).isEqualTo(7);
    assertThat(written.hasPath("estafette.rewards.group")).isTrue();
  }

  /** The release left sizes to the HOCON library. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "100",
        "2 bytes",
        "3k",
        "3kB",
        "1.5MiB",
        "64 megabytes",
        "1 gibibyte",
        "1e3K",
        ".5G",
        "+2T",
        "1PB",
        "2 exbibytes"
      })
  void aSizeShouldMeanTheSameAsInHocon(String size) {
    assertThat(Option.bytes("size", "1", "").read(size))
        .isEqualTo(ConfigFactory.parseMap(Map.of("size", size)).getBytes("size"));
  }

  /** Plans also travel, fault by fault, to nodes of the release. */
  @Test
  void faultPlansShouldBringAboutTheSameFaults() throws Exception {
    List<String> now = new ArrayList<>();
    for (Path file : files(true)) {
      FaultPlan plan = FaultPlanReader.read(file, 4);
      now.add(RELEASED.resolve("conf").relativize(file) + " seed " + plan.seed());
      plan.faults().forEach(t -> now.add("  at " + t.at() + " " + FaultFormat.render(t.fault())));
      plan.versioned()
          .forEach(
              t -> now.add("  at version " + t.version() + " " + FaultFormat.render(t.fault())));
    }
    List<String> then = Files.readAllLines(RELEASED.resolve("fault-plans.list"));
    assertThat(now).hasSameSizeAs(then);
    ObjectMapper json = new ObjectMapper();
    for (int i = 0; i < then.size(); i++) {
      String[] before = then.get(i).split("(?=\\{)", 2);
      String[] after = now.get(i).split("(?=\\{)", 2);
      assertThat(after[0]).isEqualTo(before[0]);
      if (before.length == 2) {
        assertThat(json.readValue(after[1], Map.class))
            .usingRecursiveComparison()
            .ignoringCollectionOrder()
            .isEqualTo(json.readValue(before[1], Map.class));
      }
    }
  }
}
