package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.estafette.cache.UserCache;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Frozen weights are mapped as they are stored, or converted once into the cache. */
final class BaseWeightsTest {
  /** The rows of down_proj have 48 weights, which is no whole number of blocks. */
  private static final String WIDE = "'hidden_size': 96, 'intermediate_size': 48";

  private static final String QUERIES = "model.layers.0.self_attn.q_proj.weight";
  private static final String DOWN = "model.layers.0.mlp.down_proj.weight";
  private static final Optional<WeightFormat> Q4 = Optional.of(WeightFormat.Q4_0);

  @TempDir Path dir;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  @BeforeEach
  void write() throws IOException {
    System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    TinyFolders.model(dir.resolve("base"), WIDE);
  }

  @AfterEach
  void restore() {
    System.clearProperty(UserCache.VARIABLE);
  }

  private BaseWeights base() throws IOException {
    return BaseWeights.unmerged(ModelFolder.open(dir.resolve("base")));
  }

  private StoredWeights open(Optional<WeightFormat> format) throws IOException {
    return base().open(format, Notices.asLines(notices::add));
  }

  private List<Path> cached() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("cache/bases"))) {
      return files.filter(file -> !file.endsWith(".notes")).toList();
    }
  }

  private long conversions() {
    return notices.stream().filter(line -> line.contains("converting")).count();
  }

  private static double distance(Float32Vector a, Float32Vector b) {
    double largest = 0;
    for (long i = 0; i < a.length(); i++) {
      largest = Math.max(largest, Math.abs(a.get(i) - b.get(i)));
    }
    return largest;
  }

  @Test
  void weightsAsStoredShouldBeMappedAndNeedNoCache() throws IOException {
    Float32Vector read = ModelFolder.open(dir.resolve("base")).parameters();
    for (var format : List.of(Optional.<WeightFormat>empty(), Optional.of(WeightFormat.FLOAT32))) {
      StoredWeights weights = open(format);
      assertThat(weights.get(QUERIES).bytes().isMapped()).isTrue();
      assertThat(weights.get(QUERIES).bytes().isReadOnly()).isTrue();
      assertThat(distance(weights.widen(), read)).isZero();
    }
    assertThat(dir.resolve("cache")).doesNotExist();
  }

  /** The weights are within ±0.5, and q4_0 may be off by a whole step at one end. */
  @ParameterizedTest
  @CsvSource({"BFLOAT16, 0.001", "FLOAT16, 0.00013", "Q8_0, 0.0023", "Q4_0, 0.063"})
  void aConvertedBaseShouldHaveTheAnnouncedSizeAndNearlyTheSameValues(
      WeightFormat format, double error) throws IOException {
    long announced = base().footprint(Optional.of(format)).bytes(Place.FILE);
    assertThat(dir.resolve("cache")).doesNotExist();
    StoredWeights weights = open(Optional.of(format));
    assertThat(weights.bytes()).isEqualTo(announced);
    assertThat(weights.get(QUERIES).format()).isEqualTo(format);
    assertThat(weights.get(QUERIES).bytes().isMapped()).isTrue();
    assertThat(distance(weights.widen(), open(Optional.empty()).widen())).isBetween(1e-5, error);
  }

  @Test
  void fourBitsShouldSpareTheTableTheValuesTheNormsAndRowsThatFillNoBlocks() throws IOException {
    StoredWeights weights = open(Q4);
    assertThat(weights.get(TinyFolders.TABLE).format()).isEqualTo(WeightFormat.Q8_0);
    assertThat(weights.get(TinyFolders.HEAD).format()).isEqualTo(WeightFormat.Q8_0);
    assertThat(weights.get(QUERIES.replace("q_proj", "v_proj")).format())
        .isEqualTo(WeightFormat.Q8_0);
    assertThat(weights.get("model.norm.weight").format()).isEqualTo(WeightFormat.FLOAT32);
    assertThat(weights.get(DOWN).format()).isEqualTo(WeightFormat.FLOAT32);
    assertThat(notices).anyMatch(line -> line.contains("stay as stored: " + DOWN));
    assertThat(base().describe(Q4)).startsWith("q4_0, ");
  }

  @Test
  void theSameContentShouldBeConvertedOnceWhereverItIs() throws Exception {
    try (var threads = Executors.newFixedThreadPool(3)) {
      Callable<StoredWeights> task = () -> open(Q4);
      for (var result : threads.invokeAll(List.of(task, task, task))) {
        result.get();
      }
    }
    Path copy = TinyFolders.model(dir.resolve("copy"), WIDE);
    BaseWeights.unmerged(ModelFolder.open(copy)).open(Q4, Notices.asLines(notices::add));
    assertThat(conversions()).isEqualTo(1);
    assertThat(cached()).hasSize(1);

    TinyFolders.weights(dir.resolve("base"), WIDE, UnaryOperator.identity(), 1);
    assertThat(distance(open(Q4).widen(), open(Optional.empty()).widen())).isLessThan(0.063);
    assertThat(cached()).hasSize(2);
  }

  @Test
  void aTruncatedFileShouldBeWrittenAgainWithTheSameBytesOnMoreThreads() throws IOException {
    open(Q4);
    Path file = cached().getFirst();
    byte[] whole = Files.readAllBytes(file);
    Files.delete(file);
    Files.write(file, new byte[100]);
    Files.write(file.resolveSibling(file.getFileName() + ".part-left"), new byte[100]);
    try (var _ = ComputeThreads.use(3)) {
      open(Q4);
    }
    assertThat(notices).anyMatch(line -> line.contains("is incomplete"));
    assertThat(cached()).containsExactly(file);
    assertThat(file).hasBinaryContent(whole);
  }

  @Test
  void aBaseShouldGoToDiskEvenIfTheLockOfTheCacheIsOutOfReach() throws IOException {
    Files.createFile(Files.createDirectories(dir.resolve("cache")).resolve("files"));
    assertThat(open(Q4).get(QUERIES).bytes().isMapped()).isTrue();
    assertThat(notices).noneMatch(line -> line.contains("cannot keep"));
  }

  @Test
  void withoutACacheTheSameWeightsShouldBeInMemory() throws IOException {
    Float32Vector expected = open(Q4).widen();
    System.setProperty(UserCache.VARIABLE, dir.resolve("base/config.json").toString());
    StoredWeights weights = open(Q4);
    assertThat(weights.get(QUERIES).bytes().isMapped()).isFalse();
    assertThat(distance(weights.widen(), expected)).isZero();
    assertThat(notices.getLast()).contains("cannot keep the q4_0 base", "set ESTAFETTE_CACHE");
  }

  @ParameterizedTest
  @CsvSource({"NaN, NaN or an infinity", "Infinity, NaN or an infinity", "1e9, too large for q4_0"})
  void aWeightThatCannotBeStoredShouldBeNamedAndLeaveNoFile(float value, String reason)
      throws IOException {
    Path model = dir.resolve("base/model.safetensors");
    try (SafetensorsFile tensors = SafetensorsFile.open(model);
        RandomAccessFile file = new RandomAccessFile(model.toFile(), "rw")) {
      file.seek(tensors.get(QUERIES).offset() + 4 * 77);
      file.writeInt(Integer.reverseBytes(Float.floatToRawIntBits(value)));
    }
    assertThatThrownBy(() -> open(Q4))
        .isInstanceOf(ModelFileException.class)
        .hasMessageContainingAll(QUERIES, reason);
    assertThat(cached()).allMatch(file -> file.toString().endsWith(".lock"));
  }

  @Test
  void anAdapterShouldBeMergedOnlyIfAskedAndLeaveOtherTensorsInTheirFile() throws IOException {
    String module = QUERIES.replace(".weight", "");
    Path adapter =
        TinyFolders.adapter(
            dir.resolve("adapter"),
            "'target_modules': ['q_proj']",
            Map.of(
                module + ".lora_A.weight", new int[] {2, 96},
                module + ".lora_B.weight", new int[] {96, 2}));
    ModelFolder folder = ModelFolder.open(adapter);
    BaseWeights merged = BaseWeights.merged(folder, folder.form().layout(), Set.of());
    assertThat(merged.footprint(Optional.empty()).bytes(Place.HOST)).isEqualTo(4 * 96 * 96);
    assertThat(merged.asStored().get(DOWN).bytes().isMapped()).isTrue();
    assertThat(distance(merged.asStored().widen(), folder.parameters())).isZero();

    Float32Vector below =
        BaseWeights.unmerged(folder).open(Q4, Notices.asLines(notices::add)).widen();
    assertThat(distance(below, open(Q4).widen())).isZero();
    assertThat(conversions()).isEqualTo(1);
    // Each of its weights is 6/2 · 2 · 0.25² larger.
    assertThat(distance(merged.open(Q4, Notices.asLines(notices::add)).widen(), below))
        .isCloseTo(0.375, within(0.18));
  }

  @Test
  void aTensorBeyondTwoBillionWeightsShouldBeMapped() throws IOException {
    int rows = 70_000;
    int columns = 32_768;
    long bytes = 2L * rows * columns;
    byte[] header =
        ("{\"w\":{\"dtype\":\"BF16\",\"shape\":[70000,32768],\"data_offsets\":[0," + bytes + "]}}")
            .getBytes(StandardCharsets.UTF_8);
    Path path = dir.resolve("sparse.safetensors");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(
          ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(header.length).array());
      file.write(header);
      file.seek(8 + header.length + bytes - 2);
      file.write(new byte[] {0x40, 0x40});
    }
    Layout layout = Layout.builder().add("w", rows, columns).build();
    BaseWeights base = BaseWeights.ofFile(path, layout, UnaryOperator.identity());
    assertThat(base.bytes(Optional.of(WeightFormat.Q8_0))).isEqualTo(bytes / 64 * 34);
    StoredMatrix last = base.asStored().get("w").rows(rows - 1, 1);
    Float32Vector values = Float32Vector.allocate(columns);
    last.widenInto(values);
    assertThat(values.get(columns - 1)).isEqualTo(3);
  }

  @Test
  void aTensorOfSeveralChunksShouldBeConvertedWhole() throws IOException {
    String large = WIDE + ", 'vocab_size': 45000, 'tie_word_embeddings': true";
    ModelFolder folder = ModelFolder.open(TinyFolders.model(dir.resolve("large"), large));
    TensorSpec table = folder.form().layout().get(TinyFolders.TABLE);
    StoredWeights weights = BaseWeights.unmerged(folder).open(Q4, Notices.asLines(notices::add));
    assertThat(distance(weights.widen().view(table), folder.parameters().view(table)))
        .isLessThan(0.0023);
  }

  @Test
  void theDigestOfALargeFileShouldBeKeptUntilTheFileChanges() throws IOException {
    Path file = dir.resolve("large.bin");
    FileTime old = FileTime.fromMillis(1_000_000);
    Files.write(file, new byte[(int) KnownDigests.LARGE]);
    Files.setLastModifiedTime(file, old);
    String digest = KnownDigests.of(file);
    try (Stream<Path> notes = Files.list(dir.resolve("cache/digests"))) {
      assertThat(notes.toList()).singleElement().satisfies(n -> assertThat(n).hasContent(digest));
    }
    try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
      changed.write(1);
    }
    Files.setLastModifiedTime(file, old);
    assertThat(KnownDigests.of(file)).isNotEqualTo(digest);
  }

  @Test
  void aDigestThatTakesLongShouldShowItsProgress() throws IOException {
    Path file = Files.write(dir.resolve("slow.bin"), new byte[8 << 16]);
    AtomicLong clock = new AtomicLong();
    String digest =
        KnownDigests.compute(
            file, Notices.asLines(notices::add), () -> clock.addAndGet(3_000_000_000L));
    assertThat(digest).isEqualTo(KnownDigests.of(file));
    assertThat(notices)
        .containsExactly(
            "digest    reading " + file + ", 525 kB, once",
            "digest    25 % of slow.bin",
            "digest    50 % of slow.bin",
            "digest    75 % of slow.bin");
  }
}
