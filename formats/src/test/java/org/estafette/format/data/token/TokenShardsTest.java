package org.estafette.format.data.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.estafette.format.data.DataFolder.RESOURCES;
import static org.estafette.format.data.DataFolder.targets;
import static org.estafette.format.data.DataFolder.tokens;
import static org.estafette.format.data.DataFolder.validationTokens;
import static org.estafette.format.data.TokenForms.joined;
import static org.estafette.format.data.TokenForms.numpy;
import static org.estafette.format.data.TokenForms.raw;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.CorpusPiece;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TracedData;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.TokenForms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Token files in the formats and layouts of the tools that write them. */
class TokenShardsTest {
  private static final String LLAMA = RESOURCES.resolve("tokenizers/stories260K").toString();
  private static final List<int[]> DOCUMENTS = documents(300);
  private static final int[] ALL = joined(DOCUMENTS);

  private final DataFolder data;
  private final Path scratch;

  TokenShardsTest(@TempDir Path scratch) {
    this.scratch = scratch;
    data = new DataFolder(scratch);
  }

  private static List<int[]> documents(int count) {
    Random random = new Random(1);
    List<int[]> documents = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int[] tokens = random.ints(5 + random.nextInt(60), 260, 512).toArray();
      tokens[0] = 1;
      tokens[tokens.length - 1] = 2;
      documents.add(tokens);
    }
    return documents;
  }

  private Dataset open(Path path, String... options) {
    List<String> all = new ArrayList<>(List.of("tokenizer", LLAMA));
    all.addAll(List.of(options));
    return data.open(path, all.toArray(String[]::new));
  }

  private Path shard(String name, int count) throws IOException {
    return data.write(name, raw(2, Arrays.copyOf(ALL, count)));
  }

  @ParameterizedTest
  @EnumSource
  void everyFormShouldGiveTheSameTokensAndTheSameSplit(TokenForms form) throws IOException {
    Path path = form.write(data.path, DOCUMENTS);
    assertThat(TokenForms.read(data, path, "tokenizer", LLAMA)).isEqualTo(ALL);
    Path plain = TokenForms.NANO_GPT.write(scratch.resolve("plain"), DOCUMENTS);
    assertThat(targets(open(path, "max-bytes", "9000")))
        .isEqualTo(targets(open(plain, "max-bytes", "9000")));
    Dataset dataset = open(path);
    assertThat(data.notices).noneMatch(line -> line.startsWith("caution"));
    assertThat(tokens(dataset)).isEqualTo(ALL.length);
    assertThat(validationTokens(dataset)).isCloseTo(ALL.length / 10, withinPercentage(2));
    assertThat(targets(dataset)).isEqualTo(targets(open(plain)));
    List<CorpusPiece> pieces = ((TracedData) dataset).pieces();
    assertThat(pieces.stream().mapToLong(CorpusPiece::trainingTokens).sum())
        .isEqualTo(dataset.shardTokens(0));
    assertThat(pieces.stream().mapToLong(CorpusPiece::validationTokens).sum())
        .isEqualTo(validationTokens(dataset));
    assertThat(pieces).allMatch(piece -> piece.bytes() == Path.of(piece.file()).toFile().length());
  }

  @ParameterizedTest
  @EnumSource
  void everyFormShouldAskForItsTokenizer(TokenForms form) throws IOException {
    Path path = form.write(data.path, DOCUMENTS);
    assertThatThrownBy(() -> data.open(path)).hasMessageContaining("with --tokenizer");
  }

  @ParameterizedTest
  @EnumSource
  void aForeignTokenShouldBeRefusedAtTheStart(TokenForms form) throws IOException {
    List<int[]> documents = documents(300);
    documents.get(150)[3] = 600;
    Path path = form.write(data.path, documents);
    assertThatThrownBy(() -> open(path))
        .hasMessageContaining(data.path.toString())
        .hasMessageContaining("the token 600 at index");
  }

  @ParameterizedTest
  @CsvSource({"2, 600", "4, -100", "4, 2000000000", "8, -1"})
  void theRefusalShouldNameTheFileAndThePlace(int width, int token) throws IOException {
    int[] tokens = ALL.clone();
    tokens[0] = token;
    tokens[7000] = token;
    shard("train_0.bin", 500);
    data.write("train_1.bin", raw(width, Arrays.copyOfRange(tokens, 1, tokens.length)));
    assertThatThrownBy(() -> open(data.path))
        .hasMessageContaining(
            "train_1.bin at byte "
                + 6999 * width
                + ": it has the token "
                + token
                + " at index 6999");
    Path first = data.write("first.bin", raw(width, tokens));
    assertThatThrownBy(() -> open(first)).hasMessageContaining("token " + token + " at index 0");
  }

  @Test
  void aLargeFileShouldBeSeveralPiecesAndBeCheckedAgainOnceItChanges() throws IOException {
    Path file = data.write("large.bin", raw(2, ALL));
    long size = (1 << 28) + 1000;
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(size);
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
      assertThat(((TracedData) open(file, "reading", "unchecked-data")).pieces())
          .extracting(piece -> List.of(piece.offset(), piece.bytes()))
          .containsExactly(List.of(0L, size / 2), List.of(size / 2, size / 2));
      sparse.seek(100);
      sparse.write(raw(2, 600));
    }
    assertThatThrownBy(() -> open(file)).hasMessageContaining("token 600 at index 50");
  }

  @ParameterizedTest
  @CsvSource({
    "shard_000.bin, shard_001.bin, val.bin, test.bin",
    "train/00000.bin, train/more/00001.bin, val/00000.bin, test/00000.bin",
    "train_000.bin, more/train_001.bin, more/valid.bin, eval.bin",
    "train/a.ds, train/b.ds, val.npy, test/a.ds"
  })
  void splitsShouldFollowTheNames(String first, String second, String validation, String test)
      throws IOException {
    shard(first, 300);
    shard(second, 900);
    shard(validation, 70);
    shard(test, 50);
    data.write("tokenize.log", "wrote a shard\n".repeat(500));
    Dataset dataset = open(data.path);
    assertThat(dataset.shardTokens(0)).isEqualTo(1200);
    assertThat(validationTokens(dataset)).isEqualTo(70);
    assertThat(data.notices)
        .contains(
            "files     validating on " + validation,
            "files     leaving out the test data " + test,
            "files     leaving out tokenize.log");
    assertThat(served()).containsExactlyInAnyOrder(first, second, validation);
    assertThat(validationTokens(open(data.path, "validation", data.path.resolve(test).toString())))
        .isEqualTo(50);
  }

  @Test
  void nodesShouldGetTheFilesThatDescribeTheTokens() throws IOException {
    TokenForms.datatrove(data.path, "train/a.ds", 4, DOCUMENTS);
    TokenForms.megatron(data.path, "val_text_document", 8, DOCUMENTS);
    assertThat(served())
        .containsExactly(
            "train/a.ds",
            "train/a.ds.index",
            "train/a.ds.metadata",
            "val_text_document.bin",
            "val_text_document.idx");
    assertThat(((TracedData) open(data.path)).pieces())
        .extracting(piece -> Path.of(piece.file()))
        .isEqualTo(served().stream().map(data.path::resolve).toList());
  }

  @Test
  void aLossMaskShouldBeRefusedUnlessAStoredRunHasBegunWithIt() throws IOException {
    TokenForms.datatrove(data.path, "a.ds", 4, DOCUMENTS);
    data.write("a.ds.loss", new byte[ALL.length]);
    assertThatThrownBy(() -> open(data.path)).hasMessageContainingAll("a.ds.loss", "as chats");
    open(data.path, "reading", "unchecked-data");
    assertThat(data.notices).anyMatch(line -> line.contains("has the loss mask"));
  }

  @Test
  void aSingleFileOfValidationShouldNotBeTrainedOn() throws IOException {
    TokenForms.megatron(data.path, "a", 8, DOCUMENTS);
    TokenForms.megatron(data.path, "b", 4, DOCUMENTS.subList(0, 9));
    Dataset dataset = open(data.path, "validation", data.path.resolve("b").toString());
    assertThat(dataset.shardTokens(0)).isEqualTo(ALL.length);
    assertThat(validationTokens(dataset)).isEqualTo(joined(DOCUMENTS.subList(0, 9)).length);
    assertThat(data.notices).noneMatch(line -> line.contains("leaving out"));
  }

  @Test
  void megatronsIndexShouldDecideTheWidthAndMissingEndsShouldBeNamed() throws IOException {
    int[] bytes = IntStream.range(0, 1001).map(i -> 40 + i % 200).toArray();
    TokenForms.megatron(data.path, "a", 1, List.of(bytes));
    assertThat(tokens(open(data.path))).isEqualTo(1001);
    assertThat(data.notices).anyMatch(line -> line.contains("--append-eod"));
  }

  @Test
  void oneFileOfSmallTokensShouldStillBeReadAsBytes() throws IOException {
    Path file = data.write("train.bin", raw(2, new Random(1).ints(1000, 0, 65).toArray()));
    assertThat(tokens(data.open(file))).isEqualTo(1000);
    assertThat(data.notices).anyMatch(line -> line.contains("are taken for bytes"));
  }

  @Test
  void aTinyLastShardShouldKeepItsWidth() throws IOException {
    shard("train_0.bin", 998);
    data.write("train_1.bin", raw(2, 300, 2));
    data.write("train_2.bin", new byte[0]);
    assertThat(tokens(open(data.path))).isEqualTo(1000);
  }

  @Test
  void damagedFilesAndOtherArraysShouldBeRefusedByName() throws IOException {
    TokenForms.datatrove(data.path, "cut.ds", 2, DOCUMENTS);
    TokenForms.megatron(data.path, "cut", 8, DOCUMENTS);
    TokenForms.megatron(data.path, "floats", 7, DOCUMENTS);
    String byColumns =
        new String(numpy(1, "<u2", "(2, 2)", new byte[8]), StandardCharsets.ISO_8859_1)
            .replace("False", "True ");
    Map.of(
            shard("cut.ds", 100),
            "according to cut.ds.metadata",
            shard("cut.bin", 100),
            "according to cut.idx",
            data.path.resolve("floats.bin"),
            "floating-point numbers",
            data.write("a.npy", numpy(1, "<f4", "(9,)", new byte[36])),
            "a.npy: it is a NumPy array of float32",
            data.write("b.npy", numpy(1, "|O", "(9,)", new byte[36])),
            "array of Python objects",
            data.write("c.npy", numpy(1, "<u2", "(2, 2, 2)", new byte[16])),
            "the shape (2, 2, 2)",
            data.write("d.npy", numpy(1, "<u2", "(9,)", new byte[16])),
            "expected 9 tokens of 2 bytes",
            data.write("e.npy", byColumns.getBytes(StandardCharsets.ISO_8859_1)),
            "Fortran order",
            data.write("f.bin", "version https://git-lfs.github.com/spec/v1\n"),
            "git lfs pull",
            data.write("g.bin", new byte[0]),
            "it is empty")
        .forEach((path, text) -> assertThatThrownBy(() -> open(path)).hasMessageContaining(text));
  }

  @Test
  void mostShardsShouldNotBeLeftOutWithoutACaution() throws IOException {
    shard("train.bin", 500);
    shard("shard_1.bin", 5000);
    open(data.path);
    assertThat(data.notices).anyMatch(line -> line.matches("caution .*left out.*shard_1.bin.*"));
  }

  @Test
  void theTextBesideTrainBinShouldBeLeftOut() throws IOException {
    shard("train.bin", 500);
    data.write("input.txt", "A line of text.\n".repeat(500));
    assertThat(tokens(open(data.path))).isEqualTo(500);
    assertThat(data.notices).last().isEqualTo("files     leaving out input.txt");
    data.write("more.txt", "A line of text.\n".repeat(500));
    open(data.path);
    assertThat(data.notices).last().asString().contains("the text beside it is much larger");
  }

  @Test
  void theLimitShouldCountBytesOfText() throws IOException {
    Path path = TokenForms.NUMBERED_SHARDS.write(data.path, DOCUMENTS);
    Dataset dataset = open(path, "max-bytes", "6000");
    double bytes = dataset.tokenizer().decode(ALL).getBytes(StandardCharsets.UTF_8).length;
    assertThat(tokens(dataset) * bytes / ALL.length).isCloseTo(6000, withinPercentage(3));
    assertThat(data.notices).anyMatch(line -> line.endsWith("limited by data.max-bytes"));
  }

  private List<String> served() throws IOException {
    TextProvider provider = new TextProvider();
    DatasetRequest request =
        new DatasetRequest(
            Map.of("path", data.path.toString()),
            1,
            1,
            1,
            new Partition.Iid(),
            OptionValues.of(provider.methodInfo().options(), Map.of("tokenizer", LLAMA)),
            ReadProgress.NONE,
            _ -> {},
            false,
            scratch.resolve("runs").toString(),
            Batching.DEFAULT);
    return DataFiles.ofTraining(provider, request, data.path);
  }
}
