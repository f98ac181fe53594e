package org.estafette.format.data.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.format.data.folder.SplitUse.MEASURING;
import static org.estafette.format.data.folder.SplitUse.TRAINING;
import static org.estafette.format.data.folder.SplitUse.TRAINING_AND_VALIDATION;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.hub.LocalHub;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data sets by name. Each file holds its own name. */
final class HubDataTest {
  private static final String SUBSETS =
      """
      ---
      dataset_info:
      - config_name: other
      configs:
      - config_name: main
        data_files:
        - split: train
          path: main/train-*
        - split: test
          path: main/test-*
      - config_name: more
        data_dir: more
      license: mit
      ---
      configs: of the text
      """;

  @TempDir Path dir;
  private LocalHub hub;
  private final List<String> notices = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private String publish(String readme, String... files) throws IOException {
    DataFolder folder = new DataFolder(Files.createTempDirectory(dir, "set"));
    folder.write("README.md", readme);
    for (String file : files) {
      folder.write(file, file);
    }
    return hub.publish("datasets/org/set", "main", folder.path);
  }

  /** For each file of the folder, its split and what it holds. */
  private List<String> fetch(String name, SplitUse use) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files =
        Files.walk(HubData.folder(name, use, Notices.asLines(notices::add)))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        found.add(file.getParent().getFileName() + " " + Files.readString(file));
      }
    }
    return found;
  }

  private void assertRefused(String name, String message) {
    assertThatThrownBy(() -> fetch(name, TRAINING))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldFetchOnlyTheSplitsThatAreNeededIntoTheUsualCache() throws IOException {
    String commit =
        publish("A", "a b/train.jsonl", "dev.jsonl", "test.jsonl", "train.csv", "x.png");
    assertThat(fetch("org/set", TRAINING)).containsExactly("train a b/train.jsonl");
    assertThat(hub.downloads()).containsExactly("README.md", "train.jsonl");
    assertThat(dir.resolve("home/hub/datasets--org--set/snapshots/" + commit + "/a b/train.jsonl"))
        .hasContent("a b/train.jsonl");
    assertThat(fetch("org/set", TRAINING_AND_VALIDATION))
        .containsExactly("train a b/train.jsonl", "validation dev.jsonl");
    assertThat(fetch("org/set", MEASURING)).containsExactly("validation dev.jsonl");
    assertThat(hub.downloads()).containsExactly("dev.jsonl");
    assertThat(fetch("org/set:test", MEASURING)).containsExactly("validation test.jsonl");
  }

  @Test
  void shouldAskWhichSubsetOrSplitIsMeant() throws IOException {
    String shard = "more/data/%s-00000-of-00001.parquet";
    String sft = shard.formatted("train_sft");
    publish(SUBSETS, "main/train-1.csv", "main/test-1.csv", sft, shard.formatted("train_gen"));
    assertRefused("org/set", "subsets (expected one of main, more); name it as in org/set:main");
    assertRefused("org/set:other", "it has no subset other");
    assertRefused("org/set:more", "train_gen, train_sft); name it as in org/set:more:train_sft");
    assertRefused("org/set:train[:5]", "name it as in org/set:main:train[:5]");
    assertRefused("org/set:main[:5]", "name it as in org/set:main:train[:5]");
    assertRefused("org/set:main:dev", "it has no split dev (expected one of train, test)");
    assertThat(fetch("org/set:main", TRAINING)).containsExactly("train main/train-1.csv");
    assertThat(fetch("org/set:main", MEASURING)).containsExactly("validation main/test-1.csv");
    assertThat(fetch("org/set@main:more:train_sft", TRAINING)).containsExactly("train " + sft);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\n- config_name: default\n  data_files: \"x/*.json\" # all\n- config_name: b",
        "\n  - config_name: a\n  - config_name: 'b'\n    default: true\n    data_dir: x/",
        "\r\n- config_name: a\r\n  data_files:\r\n    - x/a.json\r\n    - ./x/[b-c].json",
        "\n- data_files:\n  - path: [\"x/a.json\",\n      x/b.json]\n    split: train",
        "\n- data_files:\n  - split: train\n    path: >-\n      **/?.json",
        " [{config_name: a, data_files: [{split: train, path: 'x/**'}]}]"
      })
  void shouldReadTheConfigsInTheirUsualForms(String configs) throws IOException {
    publish("---\nconfigs:" + configs + "\n---\n", "x/a.json", "x/b.json", "train.json");
    assertThat(fetch("org/set", TRAINING)).containsExactly("train x/a.json", "train x/b.json");
  }

  @Test
  void shouldKeepACommitAndWorkFromTheCacheButNotFromAPartOfIt() throws IOException {
    String first = publish("", "train-1.txt", "train-2.txt");
    String pinned = HubData.pinned("org/set", TRAINING);
    assertThat(pinned).isEqualTo("org/set@" + first);
    publish("", "train-3.txt");
    assertThat(fetch("org/set", TRAINING)).containsExactly("train train-3.txt");
    hub.stop();
    assertThat(fetch("org/set", TRAINING)).containsExactly("train train-3.txt");
    assertThat(fetch(pinned, TRAINING)).hasSize(2);
    hub.set("HF_HUB_OFFLINE", "1");
    Path cache = dir.resolve("home/hub/datasets--org--set");
    Files.delete(cache.resolve("snapshots/" + first + "/train-2.txt"));
    assertRefused(pinned, "lacks train-2.txt, and HF_HUB_OFFLINE forbids a download");
    assertThat(HubData.cachedFolder(pinned, TRAINING)).isNull();

    // As another program leaves the cache.
    assertThat(notices).noneMatch(line -> line.startsWith("caution"));
    Files.delete(cache.resolve("estafette/" + first + "/files.json"));
    assertThat(fetch(pinned, TRAINING)).containsExactly("train train-1.txt");
    assertThat(notices.getLast()).contains("unknown whether the cache has all its files");
  }

  @Test
  void shouldSayWhyADataSetCannotBeRead() throws IOException {
    assertRefused("org/set", "has no such data set");
    publish("", "set.py");
    assertRefused("org/set", "it has only the script set.py");
    assertRefused("org/set@v2", "the data set has no revision v2");
    publish("", "test.jsonl");
    assertRefused("org/set", "no split for training (expected one of test)");
    publish("---\nconfigs:\n- data_files: [a.csv, ../b.csv]\n---", "a.csv");
    assertRefused("org/set", "it lacks ../b.csv, which its README lists");
    publish("---\nconfigs:\n- data_files: *files\n---", "a.csv");
    assertRefused("org/set", "the configs of its README have \"- data_files: *files\"");
    publish("", "train.jsonl");
    hub.gate("datasets/org/set");
    hub.set("HF_TOKEN", "");
    assertRefused("org/set", "this data set is gated; accept its terms at http://127.0.0.1");
    assertRefused("org/set", "/datasets/org/set, and ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "src/main",
        "data/train.jsonl",
        "data/a.bin",
        "book",
        "a/b/c",
        "data/a.csv[:5]",
        "0.1"
      })
  void shouldNotTakeAPathForAName(String path) {
    assertThat(DataSetName.of(path)).isNull();
  }

  @Test
  void shouldAdviseTheSplitThatSuitsTheUse() throws IOException {
    publish(
        "",
        Stream.of("test_gen", "test_sft", "train_gen", "train_sft")
            .map("data/%s-00000-of-00001.jsonl"::formatted)
            .toArray(String[]::new));
    assertRefused("org/set", "as in org/set:train_sft");
    assertRefused("org/set:train[:9]", "as in org/set:train_sft[:9]");
    assertRefused("org/set:test", "as in org/set:test_sft");
    assertThatThrownBy(() -> fetch("org/set", MEASURING)).hasMessageEndingWith("org/set:test_sft");
  }

  /** Ten records for training in two files, and one for tests. Each holds a letter. */
  private void publishLetters() throws IOException {
    DataFolder folder = new DataFolder(dir);
    String record = "{\"text\": \"$0\"}\n";
    folder.write("train-1.jsonl", "ABCD".replaceAll(".", record));
    folder.write("train-2.jsonl", "EFGHIJ".replaceAll(".", record));
    folder.write("test.jsonl", "Z".replaceAll(".", record));
    hub.publish("datasets/org/set", "main", folder.path);
  }

  private String letters(String name) throws IOException {
    return String.join("", fetch(name, TRAINING)).replaceAll("[^A-Z]", "");
  }

  /** acceptance/test_data.py asks {@code datasets} itself, for all formats. */
  @Test
  void aSliceShouldHaveTheRecordsThatDatasetsGives() throws IOException {
    publishLetters();
    assertThat(letters("org/set:train[:3]")).isEqualTo("ABC");
    assertThat(hub.downloads()).containsExactly("train-1.jsonl");
    assertThat(letters("org/set:default:train[3:6]@main")).isEqualTo("DEF");
    assertThat(letters("org/set:train[8:1_000]")).isEqualTo("IJ");
    assertThat(letters("org/set:train[-3:-1]")).isEqualTo("HI");
    assertThat(letters("org/set:train[25%:35%]")).isEqualTo("CD");
    assertThat(letters("org/set:test+train[-10%:]")).isEqualTo("ZJ");
  }

  @Test
  void aSliceShouldBeKeptWithItsCommitForResumesAndNodes() throws IOException {
    publishLetters();
    String pinned = HubData.pinned("org/set:train[1:3]", TRAINING);
    publish("", "train.txt");
    assertThat(letters(pinned)).isEqualTo("BC");
    hub.stop();
    assertThat(HubData.cachedFolder(pinned, TRAINING).resolve("train/slice-00000.jsonl"))
        .hasContent("{\"text\":\"B\"}\n{\"text\":\"C\"}\n");
  }

  @Test
  void shouldSayWhatIsWrongWithASlice() throws IOException {
    publishLetters();
    assertRefused("org/set:train[10:]", "within the split's 10 records");
    assertRefused("org/set:train[:1%]", "the slice of train is empty");
    assertRefused("org/set:train[:0.5%]", "train[:0.5%] is not a valid slice");
    assertRefused("org/set:train[5]", "train[5] is not a valid slice");
    assertRefused("org/set[:5]", "name it as in org/set:train[:5]");
  }
}
