package org.estafette.format.data.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.cache.UserCache;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.hub.LocalHub.Request;
import org.estafette.format.hub.LocalHub.Trouble;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A corpus that is streamed from a Hub in trouble. Each machine has caches of its own. */
@Timeout(120)
final class HubOutageTest {
  private static final String NAME = "org/set";

  @TempDir Path dir;
  private LocalHub hub;
  private final List<StreamedText> opened = new ArrayList<>();
  private final List<String> notices = new CopyOnWriteArrayList<>();

  /** What nodes have asked their coordinator for. */
  private final List<String> asked = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws IOException {
    hub = new LocalHub(true);
    publish("jsonl");
  }

  @AfterEach
  void stop() {
    opened.forEach(StreamedCorpus::close);
    hub.close();
  }

  /** A card, and sixteen files of two pieces each, unless they are packed. */
  private void publish(String ending) throws IOException {
    Map<String, byte[]> files = new HashMap<>(Map.of("README.md", "A card".getBytes(UTF_8)));
    for (int file = 0; file < 16; file++) {
      byte[] lines =
          IntStream.range(400 * file, 400 * (file + 1))
              .mapToObj(i -> "{\"text\": \"<" + i + ">" + "x".repeat(200 + i % 250) + "\"}\n")
              .collect(Collectors.joining())
              .getBytes(UTF_8);
      files.put("data/shard-" + file + "." + ending, ending.endsWith("gz") ? gzip(lines) : lines);
    }
    hub.publish("datasets/" + NAME, "main", files);
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(content);
    }
    return packed.toByteArray();
  }

  private void sitAt(String machine) {
    hub.use(dir.resolve(machine));
    hub.set(UserCache.VARIABLE, dir.resolve(machine).resolve("cache").toString());
    hub.sent.set(0);
    hub.requests.clear();
  }

  private DatasetRequest request(String path) {
    return new DatasetRequest(
        Map.of("path", path),
        1,
        512,
        1,
        new Partition.Iid(),
        OptionValues.of(new TextProvider().methodInfo().options(), Map.of("stream", "on")),
        ReadProgress.NONE,
        notices::add,
        false,
        dir.resolve("runs").toString(),
        Batching.DEFAULT);
  }

  private CorpusBlocks open(String name) throws IOException {
    opened.add(StreamedCorpus.open(request(name)));
    return opened.getLast().corpus();
  }

  private StreamedCorpus.Coordinator serving(CorpusBlocks corpus, boolean withData) {
    return (name, from) -> {
      asked.add(name);
      return Objects.requireNonNull(((StreamedCorpus) corpus).serve(name, from, withData));
    };
  }

  private CorpusBlocks join(CorpusBlocks coordinator) throws IOException {
    opened.add(StreamedCorpus.join(request("nowhere"), serving(coordinator, true)));
    return opened.getLast().corpus();
  }

  private static int blocks(CorpusBlocks corpus) {
    return corpus.sources().getFirst().tokens().length;
  }

  private static int[] tokens(CorpusBlocks corpus, int block) {
    int[] tokens = new int[(int) corpus.tokens(0, block)];
    corpus.read(0, block, 0, tokens.length, tokens, 0);
    return tokens;
  }

  private static int[][] tokens(CorpusBlocks corpus) {
    return IntStream.range(0, blocks(corpus))
        .mapToObj(b -> tokens(corpus, b))
        .toArray(int[][]::new);
  }

  private long requests(Predicate<Request> which) {
    return hub.requests.stream().filter(which).count();
  }

  private static boolean isForAddress(Request request) {
    return !request.toStorage() && request.path().contains("shard");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jsonl", "jsonl.gz"})
  void failuresOfAnyRequestShouldCostNeitherTokensNorBytes(String ending) throws IOException {
    publish(ending);
    sitAt("calm");
    int[][] expected = tokens(open(NAME));
    long bytes = hub.sent.get();

    sitAt("troubled");
    List<Trouble> kinds =
        List.of(Trouble.UNAVAILABLE, Trouble.CUT, Trouble.RESET, Trouble.TIMED_OUT);
    List<Trouble> ofStorage = List.of(Trouble.CUT, Trouble.PAGE, Trouble.CUT, Trouble.FORBIDDEN);
    Set<String> seen = ConcurrentHashMap.newKeySet();
    AtomicInteger failed = new AtomicInteger();
    hub.trouble =
        r -> {
          boolean first = !r.path().contains("shard") && seen.add(r.method() + r.path());
          return first || hub.requests.size() % 7 == 0
              ? (r.toStorage() ? ofStorage : kinds).get(failed.getAndIncrement() % 4)
              : Trouble.NONE;
        };
    assertThat(tokens(open(NAME))).isDeepEqualTo(expected);
    assertThat(failed.get()).isGreaterThan(8);
    assertThat(hub.sent.get()).isLessThan(bytes + bytes / 50);
    assertThat(notices).noneMatch(line -> line.startsWith("caution"));
  }

  @Test
  void anOutageWithinABlockShouldBeToldAndFetchNothingAgain() throws IOException {
    sitAt("calm");
    CorpusBlocks calm = open(NAME);
    hub.sent.set(0);
    int[] expected = tokens(calm, 3);
    long bytes = hub.sent.get();

    sitAt("troubled");
    CorpusBlocks corpus = open(NAME);
    hub.sent.set(0);
    hub.trouble =
        _ ->
            hub.sent.get() > bytes / 2 && notices.stream().noneMatch(n -> n.contains("for the Hub"))
                ? Trouble.UNAVAILABLE
                : Trouble.NONE;
    assertThat(tokens(corpus, 3)).isEqualTo(expected);
    assertThat(hub.sent.get()).isEqualTo(bytes);
    assertThat(notices)
        .anyMatch(line -> line.matches("waiting +for the Hub, because .* answers 503.*"))
        .anyMatch(line -> line.contains("the Hub answers again"));
  }

  @Test
  void failuresShouldNotMakeACorpusUnsuitedToStreaming() throws IOException {
    sitAt("machine");
    Set<String> seen = ConcurrentHashMap.newKeySet();
    hub.trouble =
        r ->
            seen.add(r.method() + r.path() + r.headers().get("Range"))
                ? Trouble.UNAVAILABLE
                : Trouble.NONE;
    assertThat(StreamedCorpus.suits(request(NAME), 1 << 20)).isTrue();
    hub.trouble = r -> isForAddress(r) ? Trouble.FORBIDDEN : Trouble.NONE;
    assertThatThrownBy(() -> StreamedCorpus.suits(request(NAME), 1 << 20))
        .hasMessageContaining("refuses data/shard-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/revision/", "shard-3"})
  void aRefusedListingOrSizeShouldNotLeadToAWholeDownload(String refused) throws IOException {
    sitAt("coordinator");
    StreamedCorpus.Coordinator coordinator = serving(open(NAME), false);
    // Without a full list, each size is asked for.
    hub.trouble =
        r ->
            r.path().contains(refused) || r.path().contains("/tree/")
                ? Trouble.FORBIDDEN
                : Trouble.NONE;
    sitAt("machine");
    assertThatThrownBy(() -> StreamedCorpus.suits(request(NAME), 1 << 20))
        .hasMessageContaining("(status 403)");
    sitAt("node");
    assertThatThrownBy(() -> StreamedCorpus.isCopy(request(NAME), coordinator))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContaining("(status 403)");
  }

  @Test
  void aPageAboutMaintenanceShouldNotBeKeptAsTheAddressOfAFile() throws IOException {
    sitAt("calm");
    int[] expected = tokens(open(NAME), 3);

    sitAt("troubled");
    CorpusBlocks corpus = open(NAME);
    hub.signature.incrementAndGet();
    AtomicInteger moved = new AtomicInteger();
    hub.trouble =
        r ->
            r.method().equals("HEAD") && moved.getAndIncrement() == 0
                ? Trouble.MOVED
                : Trouble.NONE;
    assertThat(tokens(corpus, 3)).isEqualTo(expected);
    assertThat(requests(r -> r.path().equals("/maintenance"))).isEqualTo(2);
  }

  @Test
  void aMomentOfRefusalsShouldNotEndARunThatHasBeenServed() throws IOException {
    sitAt("machine");
    CorpusBlocks corpus = open(NAME);
    hub.signature.incrementAndGet();
    AtomicInteger refused = new AtomicInteger();
    hub.trouble = _ -> refused.incrementAndGet() <= 10 ? Trouble.FORBIDDEN : Trouble.NONE;
    assertThat(tokens(corpus, 3)).isNotEmpty();
    assertThat(refused).hasValueGreaterThan(10);
  }

  @Test
  void aBlockThatWasRefusedAheadOfTimeShouldBeAskedForAgain() throws Exception {
    sitAt("machine");
    OwnCorpus own = new OwnCorpus(request(NAME), TextRequest.tokenizer(request(NAME)));
    CompletableFuture<Thread> maker = new CompletableFuture<>();
    BlockCache.Origin watched =
        new BlockCache.Origin() {
          @Override
          public String key(BlockCache.Id id) {
            return own.key(id);
          }

          @Override
          public long bytes(BlockCache.Id id) {
            return 0;
          }

          @Override
          public void write(BlockCache.Id id, Path file, BooleanSupplier urgent)
              throws IOException {
            try {
              own.write(id, file, urgent);
            } finally {
              maker.complete(Thread.currentThread());
            }
          }
        };
    int vocabulary = TextRequest.tokenizer(request(NAME)).vocabulary();
    BlockCache cache = new BlockCache(watched, dir.resolve("blocks"), vocabulary, _ -> {});
    hub.signature.incrementAndGet();
    hub.refuseForGood();
    hub.trouble = _ -> Trouble.FORBIDDEN;
    BlockCache.Id id = new BlockCache.Id(0, 3);
    cache.expect(id);
    while (maker.get().getState() != Thread.State.TIMED_WAITING) { // It waits for more work.
      Thread.sleep(10);
    }
    hub.trouble = _ -> Trouble.NONE;
    assertThat(cache.get(id).training()).isPositive();
    cache.close();
  }

  @Test
  void aNodeShouldNotWaitForTheHubToCheckItsData() throws IOException {
    sitAt("coordinator");
    StreamedCorpus.Coordinator coordinator = serving(open(NAME), true);
    sitAt("node");
    hub.set("HF_ENDPOINT", closedPort());
    assertThat(StreamedCorpus.isCopy(request(NAME), coordinator)).isTrue();
    for (String other : List.of("data/corpsu", NAME + ":test", NAME + "@" + "c".repeat(40))) {
      assertThatThrownBy(() -> StreamedCorpus.isCopy(request(other), coordinator))
          .isInstanceOf(UnreadableDataException.class)
          .hasMessageContainingAll(other, "no such file or folder", "no connection");
    }
  }

  @Test
  void aSignedAddressShouldBeUsedUntilItExpires() throws IOException {
    sitAt("machine");
    CorpusBlocks corpus = open(NAME);
    int[][] expected = tokens(corpus);
    assertThat(requests(Request::toStorage)).isGreaterThanOrEqualTo(32);
    assertThat(requests(HubOutageTest::isForAddress)).isEqualTo(16);

    sitAt("other");
    corpus = open(NAME);
    hub.signature.incrementAndGet();
    assertThat(tokens(corpus)).isDeepEqualTo(expected);
  }

  @Test
  void aTokenThatHasExpiredSinceTheListingShouldBeDropped() throws IOException {
    sitAt("machine");
    String pinned = StreamedCorpus.pinned(NAME, SplitUse.TRAINING);
    open(pinned);
    hub.set("HF_TOKEN", LocalHub.EXPIRED_TOKEN);
    hub.requests.clear();
    assertThat(tokens(open(pinned)).length).isGreaterThan(4);
    assertThat(requests(r -> r.headers().containsKey("Authorization"))).isOne();
  }

  @Test
  void aRefusedFirstBlockShouldEndTheRun() throws IOException {
    publish("jsonl.gz");
    sitAt("machine");
    String pinned = StreamedCorpus.pinned(NAME, SplitUse.TRAINING);
    new OwnCorpus(request(pinned), TextRequest.tokenizer(request(pinned)));
    hub.gate("datasets/" + NAME);
    hub.set("HF_TOKEN", LocalHub.EXPIRED_TOKEN);
    assertThatThrownBy(() -> open(pinned))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContainingAll("refuses your token", "this data set is gated");
  }

  @Test
  void aLaterBlockThatIsRefusedShouldNotBeLeftOut() throws IOException {
    sitAt("machine");
    CorpusBlocks corpus = open(NAME);
    hub.signature.incrementAndGet();
    hub.refuseForGood();
    hub.trouble = _ -> Trouble.FORBIDDEN;
    assertThatThrownBy(() -> tokens(corpus, 3)).hasMessageContaining("(status 403)");
    assertThat(notices).noneMatch(line -> line.contains("left out"));
  }

  @Test
  void aNodeShouldGoBackToTheHubAfterAnOutageAtItsStart() throws IOException {
    sitAt("coordinator");
    CorpusBlocks coordinator = open(NAME);
    int[][] expected = tokens(coordinator);

    sitAt("node");
    hub.set("HF_ENDPOINT", closedPort());
    CorpusBlocks node = join(coordinator);
    assertThat(notices.getLast()).contains("from the coordinator for now, because");
    assertThat(tokens(node, 1)).isEqualTo(expected[1]);
    sitAt("node");
    assertThat(tokens(node, 2)).isEqualTo(expected[2]);
    asked.clear();
    assertThat(tokens(node, 3)).isEqualTo(expected[3]);
    assertThat(asked).isEmpty();
    assertThat(notices.getLast()).contains(NAME + "@", "from now on");
  }

  private static String closedPort() throws IOException {
    try (LocalHub gone = new LocalHub(false)) {
      return gone.address();
    }
  }

  @Test
  void aNodeShouldReadItsOwnBlocksThroughFailures() throws IOException {
    sitAt("coordinator");
    CorpusBlocks coordinator = open(NAME);
    int[] expected = tokens(coordinator, 2);

    sitAt("node");
    hub.trouble = _ -> hub.requests.size() % 3 == 1 ? Trouble.UNAVAILABLE : Trouble.NONE;
    assertThat(StreamedCorpus.isCopy(request(NAME), serving(coordinator, false))).isTrue();
    CorpusBlocks node = join(coordinator);
    asked.clear();
    assertThat(tokens(node, 2)).isEqualTo(expected);
    assertThat(asked).isEmpty();
  }

  @Test
  void aNodeThatIsRefusedShouldAskTheHubNoMore() throws IOException {
    sitAt("coordinator");
    CorpusBlocks coordinator = open(NAME);
    int[][] expected = tokens(coordinator);

    sitAt("node");
    CorpusBlocks node = join(coordinator);
    hub.refuseForGood();
    hub.gate("datasets/" + NAME);
    assertThat(tokens(node, 1)).isEqualTo(expected[1]);
    hub.requests.clear();
    assertThat(tokens(node)).isDeepEqualTo(expected);
    assertThat(hub.requests).isEmpty();
  }

  @Test
  @Tag("nightly")
  void aNodeShouldNotWaitForABlockThatItsCoordinatorIsRefused() throws IOException {
    sitAt("coordinator");
    CorpusBlocks coordinator = open(NAME);
    hub.signature.incrementAndGet();
    hub.refuseForGood();
    hub.trouble = _ -> Trouble.FORBIDDEN;
    sitAt("node");
    CorpusBlocks node = join(coordinator);
    assertThatThrownBy(() -> tokens(node, 3))
        .hasMessageContainingAll("from the coordinator", "(status 403)");
  }

  @Test
  void aCoordinatorShouldEndItsAnswerWithThePartThatIsAskedFor() throws IOException {
    sitAt("coordinator");
    StreamedCorpus.Coordinator coordinator = serving(open(NAME), true);
    String block = CorpusIndex.nameOf(new BlockCache.Id(0, 0));
    try (InputStream whole = coordinator.open(block, 5);
        InputStream part = coordinator.open(new BlockPart(block, 0).name(), 5);
        InputStream before = coordinator.open(new BlockPart(block, -1).name(), 5)) {
      assertThat(part).hasSameContentAs(whole);
      assertThat(before).isEmpty();
    }
  }

  @Test
  void onlyTheFolderOfASubsetShouldBeListedAndOnlyOnce() throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    for (int i = 0; i < 4000; i++) {
      String record = "{\"text\": \"" + (i + " ").repeat(200) + "\"}\n";
      files.put((i < 1024 ? "en" : "Others") + "/shard-" + i + ".jsonl", record.getBytes(UTF_8));
    }
    String card =
        "---\nconfigs:\n- config_name: en\n  data_files: en/*\n- config_name: others\n---";
    files.put("README.md", card.getBytes(UTF_8));
    hub.publish("datasets/" + NAME, "main", files);
    sitAt("machine");
    Predicate<Request> ofTree = r -> r.path().contains("/tree/");
    hub.trouble = r -> ofTree.test(r) && requests(ofTree) % 2 == 1 ? Trouble.CUT : Trouble.NONE;
    String pinned = StreamedCorpus.pinned(NAME + ":en", SplitUse.TRAINING);
    assertThat(requests(ofTree)).isEqualTo(2 * 2);
    assertThat(requests(r -> r.path().startsWith("/api/"))).isEqualTo(1 + 2 * 2);

    hub.requests.clear();
    OwnCorpus corpus = new OwnCorpus(request(pinned), TextRequest.tokenizer(request(pinned)));
    assertThat(corpus.listings().getFirst().training().files()).hasSize(1024);
    assertThat(hub.requests).hasSizeLessThan(3).noneMatch(r -> r.path().startsWith("/api/"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("nightly")
  void aCacheThatHasOnlyAPartShouldNotEndTheWait(boolean ofAnotherProgram) throws IOException {
    sitAt("machine");
    String commit = StreamedCorpus.pinned(NAME, SplitUse.TRAINING).replaceFirst(".*@", "");
    if (ofAnotherProgram) {
      Path cache = dir.resolve("machine/hub/datasets--org--set");
      Files.delete(cache.resolve("estafette/" + commit + "/files.json"));
      Path data = Files.createDirectories(cache.resolve("snapshots/" + commit + "/data"));
      Files.writeString(data.resolve("shard-0.jsonl"), "{}");
    }
    hub.requests.clear();
    // Longer than it takes to turn to the cache.
    hub.trouble = _ -> hub.requests.size() <= 4 ? Trouble.LIMITED : Trouble.NONE;
    assertThat(HubData.folder(NAME, SplitUse.TRAINING, _ -> {}).resolve("train").toFile().list())
        .hasSize(16);
  }

  @Test
  void anOutageBetweenTwoMembersOfGzipShouldNotPassForTheEnd() throws IOException {
    byte[] member = gzip("text".getBytes(UTF_8));
    RangeFile file =
        new RangeFile(
            "a.gz",
            2L * member.length,
            0,
            DataFile.TEXT,
            (from, _) -> {
              if (from > 0) {
                throw new IOException("no answer");
              }
              return member;
            });
    assertThatThrownBy(
            () -> {
              try (InputStream in = new GZIPInputStream(file.stream())) {
                in.readAllBytes();
              }
            })
        .isInstanceOf(RangeFile.Outage.class);
    // A reader that misses the rest fails first, so that the outage is only suppressed.
    assertThatThrownBy(
            () -> {
              try (DataInputStream in = new DataInputStream(new GZIPInputStream(file.stream()))) {
                in.readLong();
              }
            })
        .isInstanceOf(EOFException.class)
        .matches(e -> RangeFile.Outage.behind(e) != null);
  }
}
