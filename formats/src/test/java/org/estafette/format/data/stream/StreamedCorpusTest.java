package org.estafette.format.data.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.cache.UserCache;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.TextProvider;
import org.estafette.format.hub.LocalHub;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corpora of numbered documents, with bytes as tokens. */
final class StreamedCorpusTest {
  private static final int DOCUMENTS = 12_000;
  private static final int CONTEXT = 512;

  @TempDir Path dir;
  private DataFolder folder;
  private LocalHub hub;
  private final List<StreamedText> opened = new ArrayList<>();
  private final List<String> notices = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws IOException {
    folder = new DataFolder(dir);
    hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
    hub.set(UserCache.VARIABLE, dir.resolve("cache").toString());
  }

  @AfterEach
  void stop() {
    opened.forEach(StreamedCorpus::close);
    hub.close();
  }

  /** Four files, which are sorted: each has a letter of its own. */
  private Path write(String name, String letters) throws IOException {
    for (int file = 0; file < 4; file++) {
      String filler = letters.substring(file, file + 1);
      folder.write(
          name + "/train-" + file + ".jsonl",
          IntStream.range(file * DOCUMENTS / 4, (file + 1) * DOCUMENTS / 4)
              .mapToObj(i -> "{\"text\": \"<" + i + ">" + filler.repeat(200 + i % 200) + "\"}\n")
              .collect(Collectors.joining()));
    }
    return folder.path.resolve(name);
  }

  private DatasetRequest request(String machine, Object path, Object... options) {
    Map<String, Object> given =
        new TreeMap<>(Map.of("stream", "on", "cache", dir.resolve(machine).toString()));
    for (int i = 0; i < options.length; i += 2) {
      given.put((String) options[i], options[i + 1]);
    }
    return new DatasetRequest(
        Map.of("path", path.toString()),
        1,
        CONTEXT,
        1,
        new Partition.Iid(),
        OptionValues.of(new TextProvider().methodInfo().options(), given),
        ReadProgress.NONE,
        notices::add,
        false,
        dir.resolve("runs").toString(),
        Batching.DEFAULT);
  }

  private StreamedText open(Object path, Object... options) throws IOException {
    opened.add(StreamedCorpus.open(request("coordinator", path, options)));
    return opened.getLast();
  }

  private StreamedText join(String node, Object path, StreamedCorpus.Coordinator coordinator)
      throws IOException {
    opened.add(StreamedCorpus.join(request(node, path), coordinator));
    return opened.getLast();
  }

  private static StreamedCorpus.Coordinator serving(StreamedText text, boolean withData) {
    return (name, from) ->
        Objects.requireNonNull(((StreamedCorpus) text.corpus()).serve(name, from, withData));
  }

  private static List<String> windows(StreamedText text, long from, long to) {
    Batch.Tokens batch = (Batch.Tokens) text.newBatch(1);
    return LongStream.range(from, to)
        .mapToObj(step -> {
          text.fill(batch, 0, step);
          return text.tokenizer().decode(batch.inputs());
        })
        .toList();
  }

  private static long pass(StreamedText text) {
    return text.stepsOfEpochs(0, 1, 1);
  }

  @Test
  void aCountedPassShouldTakeEveryWindowOnce() throws IOException {
    StreamedText text = open(write("set", "abcd"), "stream", "counted");
    List<String> all = windows(text, 0, pass(text));
    assertThat((double) pass(text) * CONTEXT / text.shardTokens(0)).isBetween(0.999, 1.005);
    assertThat(all).doesNotHaveDuplicates();
    // The border of a window may cut a number, and some documents are held out.
    assertThat(
            all.stream()
                .flatMap(w -> Pattern.compile("<\\d+>").matcher(w).results())
                .map(MatchResult::group)
                .distinct()
                .count())
        .isGreaterThan(DOCUMENTS * 85 / 100);
  }

  @Test
  void aPassByEstimatesShouldRepeatNothingAndMixSortedFiles() throws IOException {
    StreamedText text = open(write("set", "abcd"));
    assertThat(text.isCounted()).isFalse();
    List<String> all = windows(text, 0, pass(text));
    assertThat(all).doesNotHaveDuplicates();
    for (int quarter = 0; quarter < 4; quarter++) {
      assertThat(
              String.join(
                  "", all.subList(quarter * all.size() / 4, (quarter + 1) * all.size() / 4)))
          .contains("aa", "bb", "cc", "dd");
    }
  }

  @Test
  void sourcesShouldGiveTheirWeightsAndHaveValidationBatchesOfTheirOwn() throws IOException {
    StreamedText text =
        open(
            DataFiles.joined(
                List.of(write("web", "wwww").toString(), write("code", "cccc").toString())),
            "weights",
            List.of(3, 1));
    assertThat(windows(text, 100, 500)).filteredOn(w -> w.contains("ww")).hasSize(300);
    Batch.Tokens batch = (Batch.Tokens) text.newBatch(2);
    for (int step = 0; step < 6; step++) {
      text.fillValidation(batch, step);
      assertThat(text.sourceOfValidation(step))
          .hasValue(text.tokenizer().decode(batch.inputs()).contains("ww") ? "web" : "code");
    }
  }

  @Test
  void aNodeShouldFetchOnlyItsPartFromTheHubOrElseFromTheCoordinator() throws IOException {
    Path set = write("set", "abcd");
    String name = "org/set@" + hub.publish("datasets/org/set", "main", set);
    long bytes = 4 * Files.size(set.resolve("train-1.jsonl"));
    StreamedText own = open(name);
    assertThat(hub.sent.get()).isLessThan(bytes / 3);
    long from = pass(own) / 2;
    long to = from + pass(own) / 8;
    List<String> expected = windows(own, from, to);

    hub.sent.set(0);
    assertThat(windows(join("node", "nowhere", serving(own, true)), from, to)).isEqualTo(expected);
    assertThat(hub.sent.get()).isBetween(bytes / 8, bytes / 2);

    hub.stop();
    assertThat(windows(join("offline", "nowhere", serving(own, true)), from, to))
        .isEqualTo(expected);
  }

  @Test
  void dataThatIsKeptShouldReachOnlyNodesWithACopy() throws IOException {
    Path set = write("set", "abcd");
    StreamedText own = open(set);
    assertThatThrownBy(() -> join("node", "nowhere", serving(own, false)))
        .hasMessageContaining("files.serve-data");
    assertThat(windows(join("node", set, serving(own, false)), 0, 9)).isEqualTo(windows(own, 0, 9));
    assertThat(StreamedCorpus.isCopy(request("node", write("other", "éééé")), serving(own, false)))
        .isFalse();
  }

  @Test
  void anOutageShouldMakeARunWaitAndSaySo() throws Exception {
    Path set = write("set", "abcd");
    StreamedText text = open(set);
    Path away = Files.move(set, dir.resolve("away"));
    FutureTask<List<String>> read =
        new FutureTask<>(() -> windows(text, pass(text) - 2, pass(text)));
    Thread.ofVirtual().start(read);
    await()
        .until(() ->
            notices.stream()
                .anyMatch(line -> line.contains("for the next block of the corpus, because")));
    Files.move(away, set);
    assertThat(read.get(1, TimeUnit.MINUTES)).hasSize(2);
    assertThat(notices.getLast()).contains("training goes on");
  }
}
