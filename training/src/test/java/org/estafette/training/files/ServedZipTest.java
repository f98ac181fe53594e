package org.estafette.training.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.model.KnownDigests;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Datasets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node gets of a zip or folder that holds more than the run reads. */
final class ServedZipTest {
  @TempDir Path dir;
  private TwoDisks disks;

  @BeforeEach
  void create() throws IOException {
    disks = new TwoDisks(dir);
  }

  private Path zip(String file, String names) throws IOException {
    Path zip = disks.a.resolve(file);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      for (String name : names.split(" ", -1)) {
        out.putNextEntry(new ZipEntry(name));
        for (int i = 0; i < 200; i++) {
          String text = "line " + i + " of " + name;
          String line = name.endsWith(".jsonl") ? "{\"text\": \"" + text + "\"}" : text;
          out.write((line + "\n").getBytes(UTF_8));
        }
      }
    }
    return zip;
  }

  private static List<String> withContent(String file) throws IOException {
    try (ZipFile zip = new ZipFile(file)) {
      return zip.stream().filter(e -> e.getSize() > 0).map(ZipEntry::getName).toList();
    }
  }

  private List<Object> samples(RunConfig config) throws IOException {
    RunConfig here = config.with(ConfigReader.set(Map.of("data.cache", dir + "/tokens")));
    Dataset data = Datasets.open(here, ReadProgress.NONE, _ -> {});
    List<Object> samples = new ArrayList<>();
    for (int shard = 0; shard < data.shards(); shard++) {
      samples.add(data.shardTokens(shard));
      for (int step = 0; step < 5; step++) {
        Batch.Tokens batch = (Batch.Tokens) data.newBatch(2);
        data.fill(batch, shard, step);
        samples.add(batch.inputs());
      }
    }
    return samples;
  }

  @ParameterizedTest
  @CsvSource({
    ".env .git/config train.jsonl valid.jsonl test.jsonl README.md, train.jsonl valid.jsonl",
    ".env train.txt test.txt, train.txt",
    "set/train/a.txt set/train/b.txt set/test/c.txt set/.env, set/train/a.txt set/train/b.txt",
    ".git/config src/a.py test/b.py node_modules/c.js, src/a.py test/b.py"
  })
  void shouldServeOnlyWhatIsTrainedOrValidatedOn(String all, String used) throws IOException {
    zip("data.zip", all);
    TwoDisks.Run run = disks.run("data.path", "@/data.zip");
    RunConfig node = run.join().config();
    assertThat(withContent(node.data().path())).containsExactly(used.split(" ", -1));
    assertThat(samples(node)).usingRecursiveComparison().isEqualTo(samples(run.config));

    run.served.close();
    assertThat(disks.a.resolve("out")).isEmptyDirectory();
    disks.sent.set(0);
    disks.run("data.path", "@/data.zip").join();
    assertThat(disks.sent).as("fetched after a resume").hasValue(0);
  }

  @Test
  void shouldServeOnlyTheValidationSplitOfAZipForValidation() throws IOException {
    zip("data.zip", "a.txt");
    zip("held.zip", ".env train.jsonl valid.jsonl test.jsonl");
    RunConfig node =
        disks.run("data.path", "@/data.zip", "data.validation", "@/held.zip").join().config();
    assertThat(withContent(node.source().getString("estafette.data.validation")))
        .containsExactly("valid.jsonl");
    assertThat(Path.of(node.data().path())).hasSameBinaryContentAs(disks.a.resolve("data.zip"));
  }

  @Test
  void aCopyOfTheWholeZipShouldStillBeTheRunsData() throws IOException {
    Files.copy(zip("data.zip", ".env train.txt test.txt"), disks.b.resolve("copy.zip"));
    NodeFiles files = disks.run("data.path", "@/data.zip").join("data.path", "@/copy.zip");
    assertThat(files.ownData()).isFalse();
    assertThat(disks.sent).hasValue(0);
  }

  @Test
  void shouldNotServeKeysInAZip() throws IOException {
    zip("data.zip", "a.txt run/invitation.txt");
    assertThatThrownBy(disks.run("data.path", "@/data.zip")::join)
        .hasMessageContaining("it contains run/invitation.txt");
  }

  @ParameterizedTest
  @CsvSource({
    "train.txt test.txt, train.txt",
    "train.txt README.md, train.txt",
    "train/a.txt train/b.txt test/c.txt, train/a.txt train/b.txt"
  })
  void aFolderOfPlainTextShouldKeepWhatIsNotReadToItself(String all, String used)
      throws IOException {
    for (String name : all.split(" ", -1)) {
      for (Path file : List.of(disks.a.resolve("set/" + name), disks.b.resolve("copy/" + name))) {
        Files.createDirectories(file.getParent());
        Files.write(
            file, IntStream.range(0, 200).mapToObj(i -> "line " + i + " of " + name).toList());
      }
    }
    TwoDisks.Run run = disks.run("data.path", "@/set");

    RunConfig node = run.join().config();

    assertThat(run.listed().get(Part.DATA).files())
        .filteredOn(file -> file.size() > 0)
        .extracting(ListedFile::name)
        .containsExactly(used.split(" ", -1));
    String kept =
        KnownDigests.of(disks.a.resolve("set/" + all.substring(used.length() + 1)), _ -> {});
    assertThatThrownBy(() -> run.open(kept, 0)).isInstanceOf(FileNotFoundException.class);
    assertThat(samples(node)).usingRecursiveComparison().isEqualTo(samples(run.config));
    assertThat(run.join("data.path", "@/copy").ownData()).isFalse();
  }
}
