package org.estafette.training.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TableDataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.format.chat.Question;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Datasets;
import org.estafette.training.plan.Facts;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node gets the run's batches, and nothing else that is in its files. */
final class ServedSamplesTest {
  private static final String SECRET = "hunter2";

  private TwoDisks disks;

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    disks = new TwoDisks(dir);
  }

  private Path write(String name, int lines, IntFunction<String> line) throws IOException {
    Path file = disks.a.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.write(file, IntStream.range(0, lines).mapToObj(line).toList());
  }

  /** Files of text, of which those whose names begin with "!" hold the secret. */
  private void writeSet(String names) throws IOException {
    for (String given : names.split(" ", -1)) {
      String name = given.replace("!", "");
      String word = given.startsWith("!") ? SECRET : name;
      write(
          "set/" + name,
          given.startsWith("!") ? 20 : 200,
          i ->
              switch (name.substring(name.lastIndexOf('.') + 1)) {
                case "jsonl" ->
                    "{\"text\": \"line %d of %s\", \"by\": \"%s\"}".formatted(i, word, SECRET);
                case "db" -> "\0\0\1" + word;
                default -> "line " + i + " of " + word;
              });
    }
  }

  private Path zipOfSet() throws IOException {
    Path zip = disks.a.resolve("set.zip");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> all = Files.walk(disks.a.resolve("set"))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        out.putNextEntry(new ZipEntry(disks.a.relativize(file).toString().replace('\\', '/')));
        Files.copy(file, out);
      }
    }
    return zip;
  }

  private static List<Object> batches(Dataset data) {
    List<Object> all = new ArrayList<>();
    for (int shard = 0; shard < data.shards(); shard++) {
      all.add(data.shardTokens(shard));
      for (int step = 0; step < 50; step++) {
        Batch batch = data.newBatch(2);
        data.fill(batch, shard, step);
        all.add(batch);
      }
    }
    for (int step = 0; step < data.validationBatches(2); step++) {
      Batch batch = data.newBatch(2);
      data.fillValidation(batch, step);
      all.add(batch);
    }
    return all;
  }

  /** Joins, and returns the node's data after comparing it with the run's. */
  private Dataset assertSameBatches(TwoDisks.Run run) throws IOException {
    NodeFiles files = run.join();
    Dataset ofNode = TwoDisks.open(files.config());
    files.check(ofNode);
    assertThat(files.ownData()).isFalse();
    assertThat(batches(ofNode))
        .usingRecursiveComparison()
        .isEqualTo(batches(TwoDisks.open(run.config)));
    return ofNode;
  }

  /** All that a node can fetch, with one character for each byte and without zeros. */
  private String served(TwoDisks.Run run) throws IOException {
    FileManifest manifest = run.listed();
    StringBuilder all = new StringBuilder(new String(run.manifest(), UTF_8));
    for (Part part : List.of(Part.DATA, Part.VALIDATION, Part.SAMPLES)) {
      ListedPart listed = manifest.get(part);
      for (ListedFile file : listed == null ? List.<ListedFile>of() : listed.files()) {
        try (InputStream in = run.open(file.sha256(), 0)) {
          all.append(new String(in.readAllBytes(), ISO_8859_1).replace("\0", ""));
        }
      }
    }
    try (Stream<Path> files = Files.walk(disks.a)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(disks.a.resolve("out")) && !file.startsWith(disks.a.resolve("base"))) {
          String digest = KnownDigests.of(file, _ -> {});
          assertThatThrownBy(() -> run.open(digest, 0)).isInstanceOf(FileNotFoundException.class);
        }
      }
    }
    return all.toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "notes.txt !accounts.db",
        "train.jsonl valid.jsonl !test.jsonl !README.md !.env",
        "train/a.txt train/b.txt !test/c.txt",
        "src/a.py test/b.py !.git/config !node_modules/c.js",
        "a.txt !old/notes.txt !old/gateway/keys/tls.key !old/" + FolderScanner.RUN_MARK
      })
  void ofAFolderOrZipOnlyWhatIsTrainedOrValidatedOnShouldBeServed(String names) throws IOException {
    writeSet(names);
    zipOfSet();
    for (String data : List.of("@/set", "@/set.zip")) {
      TwoDisks.Run run = disks.opened("data.path", data);
      assertSameBatches(run);
      assertThat(served(run)).contains("line 7 of ").doesNotContain(SECRET, "accounts");
      run.served.close();
      assertThat(disks.a.resolve("out")).isEmptyDirectory();

      disks.sent.set(0);
      disks.opened("data.path", data).join();
      assertThat(disks.sent).as("fetched after a resume").hasValue(0);
    }
  }

  @Test
  void textBeyondTheLimitShouldNotBeServed() throws IOException {
    write("long.txt", 20_000, i -> "line " + (100_000 + i));
    TwoDisks.Run run = disks.opened("data.path", "@/long.txt", "data.max-bytes", "20kB");
    assertSameBatches(run);
    assertThat(served(run).split("line 1", -1)).hasSizeBetween(1000, 20_000 / 12 + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "2kB"})
  void tokenFilesShouldBeServedAsTheyAreUnlessTheyAreLimited(String limit) throws IOException {
    byte[] tokens = new byte[40_000];
    for (int i = 0; i < tokens.length; i += 2) {
      tokens[i] = (byte) (i * 31 % 101);
    }
    Files.write(disks.a.resolve("train.bin"), tokens);
    assertSameBatches(disks.opened("data.path", "@/train.bin", "data.max-bytes", limit));
    assertThat(disks.sent.get()).matches(n -> limit.equals("all") ? n == 40_000 : n < 4000);
  }

  private TwoDisks.Run ofChats(String... more) throws IOException {
    TinyFolders.model(disks.a.resolve("base"), "");
    write(
        "chats.jsonl",
        60,
        i ->
            """
            {"prompt": "Question %d?", "completion": "Answer %d.%s", "by": "%s", \
            "at": "2026-03-0%d", "weights": [1.5, %d], "label": %b}\
            """
                .formatted(i, i, i == 7 ? SECRET : "", SECRET, 1 + i % 9, i, i != 7));
    List<String> settings =
        new ArrayList<>(
            List.of(
                "data.path", "@/chats.jsonl", "data.tokenizer", "@/base", "model.context", "64"));
    settings.addAll(List.of(more));
    return disks.opened(settings.toArray(String[]::new));
  }

  @Test
  void ofChatsNeitherUnusedFieldsNorSkippedRecordsShouldBeServed() throws IOException {
    TwoDisks.Run run = ofChats();
    ExampleDataset ofNode = (ExampleDataset) assertSameBatches(run);
    assertThat(served(run)).doesNotContain(SECRET);
    String text =
        Stream.concat(
                ofNode.examples().training().stream(), ofNode.examples().validation().stream())
            .map(example -> ofNode.tokenizer().decode(example.tokens(0, example.length())))
            .collect(Collectors.joining());
    assertThat(text).contains("Answer 8").doesNotContain(SECRET);
    assertThat(ofNode.tokenizer().files())
        .usingRecursiveComparison()
        .isEqualTo(TwoDisks.open(run.config).tokenizer().files());
  }

  @Test
  void problemsShouldKeepAllThatARewardFunctionGets() throws IOException {
    TwoDisks.Run run = ofChats("data.problems", "true");
    List<List<Question>> both =
        Stream.of(assertSameBatches(run), TwoDisks.open(run.config))
            .map(data ->
                ((ExampleDataset) data)
                    .examples().training().stream().map(Question::behind).toList())
            .toList();
    assertThat(both.getFirst())
        .usingRecursiveComparison()
        .ignoringFields("place")
        .isEqualTo(both.getLast());
  }

  @Test
  void ofATableOnlyTheColumnsInUseShouldBeServed() throws IOException {
    Path table =
        write(
            "t.csv",
            101,
            i -> i == 0 ? "name,age,ward,ill" : SECRET + "," + i + ",w" + i % 3 + "," + i % 2);
    RunConfig given =
        ConfigReader.read(
            null,
            Map.of(
                "data.kind", "table",
                "data.path", table.toString(),
                "data.table.label", "ill",
                "data.table.ignore", "[name]",
                "model.kind", "multimodn",
                "files.serve-data", "true"));
    TwoDisks.Run run =
        disks.opened(
            DataUse.NEW.read(given, new Datasets(Facts.NONE, ReadProgress.NONE, _ -> {})).config());
    assertThat(assertSameBatches(run)).isInstanceOf(TableDataset.class);
    assertThat(served(run)).doesNotContain(SECRET);
  }

  @Test
  void aCopyOfTheFilesShouldStillBeTheRunsData() throws IOException {
    writeSet("train.txt !test.txt");
    Files.copy(zipOfSet(), disks.b.resolve("copy.zip"));
    NodeFiles files = disks.opened("data.path", "@/set.zip").join("data.path", "@/copy.zip");
    assertThat(files.ownData()).isFalse();
    assertThat(disks.sent).hasValue(0);
  }

  @Test
  void aNodeThatLacksOnlyTheValidationDataShouldGetTheRunsSamples() throws IOException {
    writeSet("a.txt held.txt");
    Files.copy(disks.a.resolve("set/a.txt"), disks.b.resolve("mine.txt"));
    TwoDisks.Run run =
        disks.opened("data.path", "@/set/a.txt", "data.validation", "@/set/held.txt");
    assertThat(batches(TwoDisks.open(run.join("data.path", "@/mine.txt").config())))
        .usingRecursiveComparison()
        .isEqualTo(batches(TwoDisks.open(run.config)));
  }

  @Test
  void samplesShouldBeServedAfterTheirFileHasChanged() throws IOException {
    writeSet("a.txt");
    TwoDisks.Run run = disks.opened("data.path", "@/set/a.txt");
    List<Object> before = batches(TwoDisks.open(run.config));
    write("set/a.txt", 300, _ -> SECRET);
    assertThat(batches(TwoDisks.open(run.join().config())))
        .usingRecursiveComparison()
        .isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"@/set", "@/set.zip"})
  void samplesShouldNotBeServedIfAKeyMayBeAmongThem(String data) throws IOException {
    writeSet("a.txt !copied/invitation.txt");
    zipOfSet();
    TwoDisks.Run run = disks.opened("data.path", data);
    assertThatThrownBy(run::join).hasMessageContaining("copied/invitation.txt");
    assertThat(run.listed().get(Part.SAMPLES)).isNull();
  }

  @Test
  void samplesShouldNotBeServedIfTheRunKeepsItsData() throws IOException {
    writeSet("a.txt");
    TwoDisks.Run run = disks.opened("data.path", "@/set", "files.serve-data", "false");
    assertThatThrownBy(run::join).hasMessageContaining("files.serve-data");
    assertThat(served(run)).doesNotContain("line");
    assertThat(run.listed().phrases(Part.DATA)).isEmpty();
  }

  @Test
  void theFolderOfARunShouldBeLeftOutWhateverLeadsToItOrIsLeftOfIt() throws IOException {
    writeSet("a.txt");
    for (String place : List.of("set/deep/old", "elsewhere")) {
      RunFolder old = RunFolder.createAt(disks.a.resolve(place));
      Files.delete(old.checkpoints());
      write(place + "/logs/token.txt", 20, _ -> SECRET);
    }
    Files.createSymbolicLink(disks.a.resolve("set/logs"), disks.a.resolve("elsewhere/logs"));
    Files.createSymbolicLink(disks.a.resolve("set/b.txt"), disks.a.resolve("set/logs/token.txt"));

    assertThat(served(disks.opened("data.path", "@/set"))).doesNotContain(SECRET);
    TwoDisks.Run ofOwnKind = disks.run("data.kind", OwnKind.class.getName(), "data.path", "@/set");
    assertThat(ofOwnKind.listed().get(Part.DATA).files())
        .extracting(ListedFile::name)
        .containsExactly("a.txt");
    assertThatThrownBy(() -> disks.opened("data.path", "@/elsewhere"))
        .hasMessageContaining("it is the folder of a run");
  }

  @Test
  void aZipWithTheFolderOfARunShouldNotBeServedWhole() throws IOException {
    writeSet("a.txt !old/notes.txt !old/" + FolderScanner.RUN_MARK);
    zipOfSet();
    assertThatThrownBy(
            disks.run("data.kind", OwnKind.class.getName(), "data.path", "@/set.zip")::join)
        .hasMessageContaining("set/old/");
  }

  /** A user's class, of which nobody knows what it reads. */
  public static final class OwnKind implements DatasetProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("own", "For a test.");
    }

    @Override
    public Dataset open(DatasetRequest request) {
      throw new AssertionError("only its files are listed");
    }
  }

  @Test
  void aNodeShouldRefuseSamplesThatAreCutOrHoldOtherTokensThanItsTokenizer() throws IOException {
    RunConfig node = ofChats().join().config();
    Path file = Path.of(node.data().path());
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length / 2));
    assertThatThrownBy(() -> TwoDisks.open(node)).isInstanceOf(UnreadableDataException.class);

    Files.write(file, whole);
    RunConfig ofBytes = node.withDerived("data.tokenizer", "", "a test");
    assertThatThrownBy(() -> TwoDisks.open(ofBytes)).isInstanceOf(UnreadableDataException.class);
  }
}
