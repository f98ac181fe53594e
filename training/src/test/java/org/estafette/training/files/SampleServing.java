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
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.model.TinyFolders;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two disks, and what a run on one serves to a node on the other. */
abstract class SampleServing {
  static final String SECRET = "hunter2";

  TwoDisks disks;

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    disks = new TwoDisks(dir);
  }

  Path write(String name, int lines, IntFunction<String> line) throws IOException {
    Path file = disks.a.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.write(file, IntStream.range(0, lines).mapToObj(line).toList());
  }

  /** Files of text, of which those whose names begin with "!" hold the secret. */
  void writeSet(String names) throws IOException {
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

  Path zipOfSet() throws IOException {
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

  static List<Object> batches(Dataset data) {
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
  Dataset assertSameBatches(TwoDisks.Run run) throws IOException {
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
  String served(TwoDisks.Run run) throws IOException {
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

  TwoDisks.Run ofChats(String... more) throws IOException {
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
}
