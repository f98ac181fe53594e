package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.LocalHub;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;
import org.estafette.training.model.BaseSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs with several paths of data, or with a name on the Hub, and the nodes that join them. */
final class SeveralDataTest {
  @TempDir Path dir;
  private TwoDisks disks;

  @BeforeEach
  void write() throws IOException {
    disks = new TwoDisks(dir);
    writeData(disks.a);
  }

  private static void writeData(Path disk) throws IOException {
    Path set = Files.createDirectories(disk.resolve("set"));
    Files.writeString(disk.resolve("one.txt"), "one ".repeat(2000));
    for (String split : List.of("train", "valid", "test")) {
      Files.writeString(set.resolve(split + ".txt"), (split + " ").repeat(1000));
    }
  }

  private static String paths(Path disk, String... names) {
    return TwoDisks.list(Stream.of(names).map(n -> disk.resolve(n).toString()).toList());
  }

  private long tokens(RunConfig config) throws IOException {
    Map<String, String> cache = Map.of("data.cache", paths(dir, "tokens"));
    return Datasets.open(config.with(ConfigReader.set(cache)), ReadProgress.NONE, _ -> {})
        .shardTokens(0);
  }

  @Test
  void shouldFetchWhatAnInvitedNodeNeedsOfEachPath() throws IOException {
    TwoDisks.Run run = disks.opened("data.path", paths(disks.a, "one.txt", "set"));
    writeData(disks.b);
    run.listed();
    RunConfig confined = InvitedFiles.confine(run.onNode());
    RunConfig node =
        NodeFiles.obtain(confined, run, false, disks.cache(), Retries.none(), _ -> {}).config();
    assertThat(node.data().paths()).singleElement().asString().contains("cache");
    assertThat(tokens(node)).isEqualTo(tokens(run.config));
  }

  @Test
  void shouldTellCopiesFromDataOfTheNodesOwn() throws IOException {
    TwoDisks.Run run = disks.opened("data.path", paths(disks.a, "one.txt", "set"));
    writeData(disks.b);
    assertThat(run.join("data.path", paths(disks.b, "one.txt", "set")).ownData()).isFalse();
    assertThat(run.join("data.path", paths(disks.b, "one.txt")).ownData()).isTrue();
    Files.writeString(disks.b.resolve("set/train.txt"), "other");
    assertThat(run.join("data.path", paths(disks.b, "one.txt", "set")).ownData()).isTrue();
    assertThat(disks.sent).hasValue(0);
    assertThat(tokens(run.join().config())).isEqualTo(tokens(run.config));
  }

  @Test
  void shouldKeepTheCommitOfANameAndServeItToANodeWithoutTheHub() throws IOException {
    try (LocalHub hub = new LocalHub(false)) {
      hub.use(disks.a.resolve("hf"));
      String commit = hub.publish("datasets/org/set", "main", disks.a.resolve("set"));
      RunConfig given =
          ConfigReader.read(
              null, Map.of("data.path", "org/set", "data.validation", "org/set:test"));
      Settings pins = BaseSettings.recorded(given, false);
      RunConfig begun = given.with(pins);
      assertThat(begun.data().path()).isEqualTo("org/set@" + commit);
      assertThat(hub.downloads()).containsExactly("train.txt", "test.txt");

      hub.publish("datasets/org/set", "main", disks.a.resolve("set"));
      Path recorded = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(begun));
      assertThat(BaseSettings.keptCommits(() -> ConfigReader.recorded(recorded), given))
          .isEqualTo(pins);

      hub.stop();
      long tokens = tokens(begun);
      TwoDisks.Run run =
          disks.opened(
              "data.path",
              begun.data().path(),
              "data.validation",
              begun.source().getString("estafette.data.validation"));
      run.listed();
      hub.use(disks.b.resolve("hf"));
      assertThat(tokens(run.join().config())).isEqualTo(tokens);
    }
  }
}
