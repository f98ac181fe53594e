package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Releases;
import org.estafette.training.config.reference.UnknownKeyCheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class EarlierSettingsTest {
  /** The methods of the tests add keys that no release had. */
  private static final List<String> OF_TESTS =
      List.of(
          "data.noise-scale",
          "data.stripe",
          "data.blobs.radius",
          "exchange.answers",
          "exchange.memory",
          "gossip.toy-part",
          "loss.penalty",
          "outer.share",
          "staleness.versions",
          "topology.reach");

  static List<Path> storedRuns() throws IOException {
    try (Stream<Path> all = Files.walk(Releases.FOLDER)) {
      return all.filter(file -> file.endsWith("config.conf")).sorted().toList();
    }
  }

  private static Config upgraded(String settings) {
    return EarlierSettings.upgrade(ConfigFactory.parseString("estafette {" + settings + "}"))
        .getConfig("estafette");
  }

  @ParameterizedTest
  @MethodSource("storedRuns")
  void aStoredRunShouldGetEveryKeyOfTodayAndNoOther(Path file) {
    Config run = EarlierSettings.upgrade(ConfigFactory.parseFile(file.toFile()));

    UnknownKeyCheck.check(run);
    assertThat(ConfigReader.reference().getConfig("estafette").entrySet())
        .extracting(Map.Entry::getKey)
        .as("A new key needs a value in format-1.conf, or its default would reach stored runs.")
        .filteredOn(key -> !run.hasPath("estafette." + key) && !OF_TESTS.contains(key))
        .isEmpty();
  }

  @Test
  void whatARunHasWrittenShouldWinOverTheFrozenDefaults() {
    assertThat(upgraded("").getDouble("schedule.cooldown")).isEqualTo(0.2);
    assertThat(upgraded("schedule.cooldown = 0.5").getDouble("schedule.cooldown")).isEqualTo(0.5);
  }

  @Test
  void aRenamedKeyShouldKeepItsValue() {
    Config run = upgraded("model.gpt.context = 16, simulation.regions.pushes = 7");

    assertThat(run.getInt("model.context")).isEqualTo(16);
    assertThat(run.getInt("regions.pushes")).isEqualTo(7);
    assertThat(run.hasPath("model.gpt.context")).isFalse();
  }

  @Test
  void aDurationWithoutAUnitShouldStayInMilliseconds() {
    Config run = upgraded("checkpoint.every = 60000, workers.patience = 5000");

    assertThat(run.getString("checkpoint.every")).isEqualTo("60000ms");
    assertThat(run.getString("workers.timeout")).isEqualTo("5000ms");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bits = 32 | none",
        "bits = 8 | 8-bit",
        "bits = 4, codec = none | 4-bit",
        "bits = 8, codec = top-k | top-k",
        "bits = 32, codec = auto | auto"
      })
  void theBitsShouldBecomeTheCodecUnlessOneWasNamed(String exchange, String codec) {
    Config run = upgraded("exchange {" + exchange + "}");

    assertThat(run.getString("exchange.codec")).isEqualTo(codec);
    assertThat(run.hasPath("exchange.bits")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "gossip, gossip.method, by-agreement, async",
    "relay, relay.form, by-agreement, async",
    "relay, relay.form, 1, sync"
  })
  void anAllReduceShouldBecomeAServerThatAddsTheUpdatesAsTheyAre(
      String strategy, String key, String weight, String server) {
    Config run =
        upgraded(
            "strategy = %s, %s = all-reduce, outer { weight = %s, rule = nesterov, rate = 0.7 }"
                .formatted(strategy, key, weight));

    assertThat(run.getString("strategy")).isEqualTo(server);
    assertThat(run.getString("outer.rule")).isEqualTo("sgd");
    assertThat(run.getDouble("outer.rate")).isEqualTo(1);
    assertThat(run.getString(key)).isNotEqualTo("all-reduce");
  }

  @Test
  void aMailboxThatTheRunHasChangedOrNamedShouldStay() {
    String fifo =
        "mailboxes.fifo { policy = org.estafette.algorithm.mailbox.FifoQueue, capacity = ";

    assertThat(upgraded(fifo + "1024 }").hasPath("mailboxes.fifo")).isFalse();
    assertThat(upgraded(fifo + "8 }").getInt("mailboxes.fifo.capacity")).isEqualTo(8);
    assertThat(upgraded(fifo + "1024 }, mailbox = fifo").hasPath("mailboxes.fifo.policy")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "DelayedNesterovQueue, MergingQueue",
    "GossipQueue, FifoQueue",
    "RelayQueue, FifoQueue"
  })
  void aQueueThatIsGoneShouldBecomeItsSuccessor(String former, String now) {
    Config run = upgraded("mailboxes.own.policy = org.estafette.algorithm.mailbox." + former);

    assertThat(run.getString("mailboxes.own.policy"))
        .isEqualTo("org.estafette.algorithm.mailbox." + now);
  }

  @Test
  void aGossipMethodThatIsNamedByItsClassShouldGetItsNewName() {
    Config run = upgraded("gossip.method = \"org.estafette.algorithm.peer.gossip.D2$Provider\"");

    assertThat(run.getString("gossip.method"))
        .isEqualTo("org.estafette.methods.peer.gossip.D2$Provider");
  }

  @Test
  void aClassThatHasMovedShouldGetItsNewName() {
    Config run =
        upgraded(
            "outer.rule = org.estafette.algorithm.outer.FedMomProvider, mailbox ="
                + " org.estafette.algorithm.Pull");

    assertThat(run.getString("outer.rule")).isEqualTo("org.estafette.methods.outer.FedMomProvider");
    assertThat(run.getString("mailbox")).isEqualTo("org.estafette.algorithm.Pull");
  }
}
