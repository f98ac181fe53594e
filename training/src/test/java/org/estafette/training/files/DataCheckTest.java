package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.download.Retries;
import org.estafette.platform.FileVersion;
import org.estafette.platform.Sha256;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.DataUse;
import org.estafette.training.files.DataCheck.Occasion;
import org.estafette.training.files.PieceDigests.Range;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataCheckTest {
  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();
  private RunFolder folder;
  private Path books;
  private Path text;

  @BeforeEach
  void writeText() throws IOException {
    folder = RunFolder.at(dir.resolve("run"));
    books = Files.createDirectories(dir.resolve("books"));
    text = TinyRuns.text(books);
  }

  private void begin(Path data, String... more) throws IOException {
    Map<String, String> settings = TinyRuns.settings(data, more);
    settings.put("data.cache", dir.resolve("tokens").toString());
    if (settings.containsKey("epochs")) {
      settings.remove("tokens");
    }
    try (RunParts parts =
        RunBuilder.open(
            Request.of(TinyRuns.asStored(settings)).resolve(),
            DataUse.NEW,
            ReadProgress.NONE,
            _ -> {})) {
      DataCheck.ofNewRun(parts, _ -> {}).write(folder);
      folder.writeConfig(ConfigWriter.render(parts.config()));
    }
  }

  private void beginChats(Path data, String... more) throws IOException {
    List<String> settings = new ArrayList<>(List.of("model.context", "64", "epochs", "1"));
    settings.addAll(List.of(more));
    begin(data, settings.toArray(String[]::new));
  }

  /** Returns the findings. */
  private List<String> goOn(Occasion occasion, String... typed) throws IOException {
    RunConfig before = ConfigReader.recorded(folder.config());
    Map<String, String> settings = new HashMap<>();
    for (int i = 0; i < typed.length; i += 2) {
      settings.put(typed[i], typed[i + 1]);
    }
    RunConfig config = ConfigReader.recorded(folder.config(), ConfigReader.set(settings));
    DataUse use = config.epochs().off() ? DataUse.RECORDED : new DataUse.Resumed(before);
    try (RunParts parts = RunBuilder.open(config, use, ReadProgress.NONE, _ -> {})) {
      DataManifest recorded = DataManifest.read(folder).orElse(null);
      DataCheck.ofBegunRun(folder, before, recorded, parts, occasion, n -> notices.add(n.line()))
          .write(folder);
      folder.writeConfig(ConfigWriter.render(parts.config()));
    }
    return DataManifest.changes(folder);
  }

  private void checkFiles(Occasion occasion) throws IOException {
    DataCheck.ofFiles(folder, ConfigReader.recorded(folder.config()), occasion, _ -> {});
  }

  /** Keeps the file's size and its time of modification. */
  private static void replace(Path file, String old, String with) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    Files.writeString(file, Files.readString(file).replace(old, with));
    Files.setLastModifiedTime(file, modified);
  }

  private Path records(String name, int from, int to, IntFunction<String> record)
      throws IOException {
    return Files.write(dir.resolve(name), IntStream.range(from, to).mapToObj(record).toList());
  }

  private Path chats(String name, int from, int to) throws IOException {
    return records(name, from, to, n -> "{\"prompt\": \"Box " + n + "?\", \"completion\": \"7\"}");
  }

  @Test
  void shouldListEachPieceWithItsHashAndTokensButNoAbsolutePath() throws IOException {
    Path training = chats("a.jsonl", 10, 40);
    beginChats(training, "data.validation", chats("b.jsonl", 40, 50).toString());
    DataManifest manifest = DataManifest.read(folder).orElseThrow();
    assertThat(manifest.pieces()).extracting(DataPiece::name).containsExactly("b.jsonl", "a.jsonl");
    DataPiece piece = manifest.pieces().getLast();
    assertThat(piece.sha256()).isEqualTo(sha256(Files.readAllBytes(training)));
    assertThat(piece.bytes()).isEqualTo(Files.size(training));
    assertThat(piece.trainingTokens()).isEqualTo(manifest.head().trainingTokens());
    assertThat(piece.validationTokens()).isZero();
    assertThat(manifest.pieces().getFirst().validationTokens())
        .isEqualTo(manifest.head().trainingTokens() / 3);
    assertThat(folder.path().resolve("data-manifest.jsonl"))
        .content()
        .doesNotContain(dir.toString());
  }

  private static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(Sha256.of(bytes));
  }

  @ParameterizedTest
  @ValueSource(strings = {"whole-documents", ""})
  void aTakeoverShouldRefuseOtherTextOfTheSameSizeUntilItIsPutBack(String reading)
      throws IOException {
    begin(books, "data.reading", reading);
    replace(text, "fox", "dog");
    assertThatThrownBy(() -> goOn(Occasion.TAKEOVER))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("tiny.txt has changed")
        .hasMessageNotContaining("--resume with");
    replace(text, "dog", "fox");
    assertThat(goOn(Occasion.TAKEOVER)).isEmpty();
    assertThat(notices).isEmpty();
  }

  @Test
  void aResumeShouldKeepAnAcceptedChangeOnRecord() throws IOException {
    begin(text, "epochs", "1");
    Files.writeString(text, Files.readString(text).substring(0, 30_000));
    assertThatThrownBy(() -> goOn(Occasion.TAKEOVER)).hasMessageContaining("tiny.txt has changed");
    assertThatThrownBy(() -> goOn(Occasion.RESUME, "epochs", "2"))
        .hasMessageContaining("--resume with other training data: tiny.txt has changed");
    List<String> findings = goOn(Occasion.RESUME);
    assertThat(findings)
        .singleElement()
        .asString()
        .contains("tiny.txt has changed", "held-out data is affected");
    assertThat(goOn(Occasion.TAKEOVER)).isEqualTo(findings);
    assertThat(notices).singleElement().asString().contains("caution", "tiny.txt has changed");
  }

  @Test
  void aFinishedJobShouldRefuseChangedAndAddedFilesButNotTouchedOrDeletedData() throws IOException {
    begin(books);
    Files.setLastModifiedTime(text, FileTime.fromMillis(1000));
    checkFiles(Occasion.FINISHED);
    Path more = Files.writeString(books.resolve("more.txt"), "One more line.\n");
    assertThatThrownBy(() -> checkFiles(Occasion.FINISHED)).hasMessageContaining("more.txt is new");
    Files.delete(more);
    replace(text, "fox", "dog");
    assertThatThrownBy(() -> checkFiles(Occasion.FINISHED))
        .hasMessageContaining("has finished on other data: tiny.txt has changed");
    Files.delete(text);
    Files.delete(books);
    checkFiles(Occasion.FINISHED);
  }

  @Test
  void shouldIgnoreAMoveAndFilesThatAreNotRead() throws IOException {
    begin(books, "epochs", "1");
    Path moved = Files.move(books, dir.resolve("moved"));
    Files.write(moved.resolve("cover.png"), new byte[2000]);
    assertThat(goOn(Occasion.RESUME, "data.path", moved.toString(), "epochs", "2")).isEmpty();
  }

  @Test
  void aJobShouldOutliveItsOwnLogInTheFolderOfData() throws IOException {
    begin(books);
    Files.writeString(books.resolve("slurm-7.out"), "The job has begun.\n");
    assertThat(goOn(Occasion.TAKEOVER)).singleElement().asString().contains("slurm-7.out is new");
  }

  @Test
  void shouldNoticeOneOtherTokenInAShard() throws IOException {
    Path shards = Files.createDirectories(dir.resolve("shards"));
    byte[] tokens = new byte[20_000];
    for (int i = 0; i < tokens.length; i += 2) {
      tokens[i] = (byte) (i % 113);
    }
    Files.write(shards.resolve("train.bin"), tokens);
    Files.write(shards.resolve("val.bin"), Arrays.copyOf(tokens, 2000));
    Path tokenizer = Path.of("../formats/src/test/resources/tokenizers/stories260K");
    begin(shards, "data.tokenizer", tokenizer.toAbsolutePath().toString());
    assertThat(DataManifest.read(folder).orElseThrow().pieces())
        .extracting(DataPiece::trainingTokens)
        .containsExactlyInAnyOrder(10_000L, 0L);
    tokens[500]++;
    Files.write(shards.resolve("train.bin"), tokens);
    assertThat(goOn(Occasion.RESUME))
        .singleElement()
        .asString()
        .endsWith("train.bin has changed. The held-out data is the same.");
  }

  @Test
  void shouldNameAnotherSplitOfTheSameFiles() throws IOException {
    begin(text);
    assertThat(goOn(Occasion.RESUME, "data.validation", "0.3"))
        .singleElement()
        .asString()
        .contains("the same files now give other tokens or another split");
  }

  @Test
  void aResumeShouldRefuseToReadTheSameFileOtherwise() throws IOException {
    Files.write(text, (Files.readString(text) + "Zażółć gęślą.\n").getBytes("windows-1250"));
    begin(books, "data.encoding", "windows-1250");
    assertThatThrownBy(() -> goOn(Occasion.RESUME, "data.encoding", "ISO-8859-1"))
        .hasMessageContainingAll("other tokens from tiny.txt", "data.encoding");
    assertThat(goOn(Occasion.RESUME, "data.encoding", "cp1250")).isEmpty();
  }

  @Test
  void shouldRefuseOtherChatsWithAsManyTokens() throws IOException {
    beginChats(chats("a.jsonl", 10, 40));
    chats("a.jsonl", 20, 50);
    assertThatThrownBy(() -> goOn(Occasion.RESUME))
        .hasMessageContaining("--resume with other training data: a.jsonl has changed");
  }

  @Test
  void shouldTakeChatsInAnotherFormForTheSameAndAcceptOtherHeldOutOnes() throws IOException {
    beginChats(chats("a.jsonl", 10, 40), "data.validation", chats("b.jsonl", 40, 50).toString());
    Path table = records("a.csv", 9, 40, n -> n == 9 ? "completion,prompt" : "7,Box " + n + "?");
    assertThat(goOn(Occasion.RESUME, "data.path", table.toString(), "epochs", "2")).isEmpty();
    chats("b.jsonl", 50, 60);
    assertThat(goOn(Occasion.RESUME, "data.path", dir.resolve("a.jsonl").toString(), "epochs", "3"))
        .singleElement()
        .asString()
        .startsWith("The held-out data changed");
  }

  @Test
  void shouldNoticeAColumnThatOnlyARewardGets() throws IOException {
    Path problems =
        records("p.jsonl", 10, 40, n -> "{\"prompt\": \"Box " + n + "?\", \"level\": 7}");
    beginChats(problems, "data.problems", "true");
    replace(problems, ": 7", ": 8");
    assertThatThrownBy(() -> goOn(Occasion.RESUME)).hasMessageContaining("p.jsonl has changed");
  }

  @Test
  void aRunOfAnEarlierReleaseShouldBeComparedByItsSizeAndGetAManifest() throws IOException {
    beginChats(chats("a.jsonl", 10, 40));
    DataManifest.delete(folder);
    chats("a.jsonl", 10, 41);
    assertThatThrownBy(() -> goOn(Occasion.RESUME)).hasMessageContaining("tokens instead of");
    chats("a.jsonl", 10, 40);
    assertThat(goOn(Occasion.RESUME)).isEmpty();
    assertThat(DataManifest.read(folder)).isPresent();
  }

  @Test
  void shouldRefuseAManifestThatIsCutOff() throws IOException {
    begin(text);
    Path file = folder.path().resolve("data-manifest.jsonl");
    Files.write(file, Files.readAllLines(file).subList(0, 1));
    assertThatThrownBy(() -> goOn(Occasion.RESUME)).hasMessageContaining("is damaged");
  }

  private static LocalFiles.File settled(Path file) throws IOException {
    return new LocalFiles.File(
        String.valueOf(file.getFileName()), file, FileVersion.of(file), true, null);
  }

  @Test
  void shouldHashARangeOnlyIfTheManifestLacksItsVersion() throws IOException {
    Range range = new Range(settled(text), 100, 50);
    String digest = sha256(Arrays.copyOfRange(Files.readAllBytes(text), 100, 150));
    assertThat(PieceDigests.of(books, List.of(range), List.of(), _ -> {})).containsExactly(digest);
    List<DataPiece> known =
        List.of(new DataPiece("data.path", "tiny.txt", 100, 50, "known", 1L, 0L, range.version()));
    assertThat(PieceDigests.of(books, List.of(range), known, _ -> {})).containsExactly("known");
    Range next = new Range(range.file(), 150, 50);
    assertThat(PieceDigests.of(books, List.of(next), known, _ -> {})).doesNotContain("known");
  }

  @Test
  void aNewRunShouldNotReadManySmallFilesAgain() throws IOException {
    List<Range> ranges = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      ranges.add(Range.whole(settled(Files.writeString(books.resolve(i + ".txt"), "text " + i))));
    }
    String[] first = PieceDigests.of(books, ranges, List.of(), _ -> {});
    assertThat(first).doesNotHaveDuplicates();
    for (Range range : ranges) {
      Files.delete(range.file().path());
    }
    assertThat(PieceDigests.of(books, ranges, List.of(), _ -> {})).isEqualTo(first);
  }

  /** Joins the run that has begun, on the coordinator's disk. */
  private NodeFiles join(ServedFiles served, RunConfig config) throws IOException {
    return NodeFiles.obtain(config, served, true, ProtocolException.class, _ -> {});
  }

  @Test
  void aNodeOnTheCoordinatorsDiskShouldRefuseOtherTokens() throws IOException {
    try (RunParts run = TinyRuns.parts(books);
        ServedFiles served = ServedFiles.of(run, folder.path())) {
      RunConfig node =
          ConfigReader.joined(ConfigWriter.renderForNodes(run.config()), Settings.NONE);
      Files.write(books.resolve("cover.png"), new byte[2000]);
      try (RunParts same = TinyRuns.parts(books)) {
        join(served, node).check(same.dataset());
      }
      replace(text, "fox", "dog");
      try (RunParts other = TinyRuns.parts(books)) {
        assertThatThrownBy(() -> join(served, node).check(other.dataset()))
            .hasMessageContaining("reads other tokens than the coordinator");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodesShouldLearnTheDigestOfTheTokensOnlyIfTheDataIsServed(boolean serve) throws IOException {
    try (RunParts run = TinyRuns.parts(text, "files.serve-data", String.valueOf(serve));
        ServedFiles served = ServedFiles.of(run, folder.path())) {
      String told = serve ? DataReading.contentDigest(run.dataset()) : "";
      assertThat(told.isEmpty()).isNotEqualTo(serve);
      assertThat(Stamps.tokens(served.stamps())).isEqualTo(told);
      assertThat(Manifests.await(served, Retries.none(), _ -> {}).tokens()).isEqualTo(told);
    }
  }

  @Test
  void theCoordinatorShouldServeNoFileThatDiffersFromTheManifest() throws IOException {
    begin(text);
    replace(text, "fox", "dog");
    try (RunParts run = TinyRuns.parts(text);
        ServedFiles served = ServedFiles.of(run, folder.path())) {
      ListedPart listed = Manifests.await(served, Retries.none(), _ -> {}).get(Part.DATA);
      assertThat(Objects.requireNonNull(listed).offer()).isEqualTo(ListedPart.Offer.CHANGED);
    }
  }
}
