package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.estafette.format.download.Retries;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of the data that a node brings is its own. */
final class OutdatedCopiesTest {
  private TwoDisks disks;

  @BeforeEach
  void create(@TempDir Path dir) throws IOException {
    disks = new TwoDisks(dir);
  }

  private static Path write(Path file, int from, int to) throws IOException {
    Files.createDirectories(file.getParent());
    return Files.write(
        file, IntStream.range(from, to).mapToObj(i -> "This is line " + (1_000_000 + i)).toList());
  }

  private Set<String> outdated(TwoDisks.Run run, String... settings) throws IOException {
    return new OutdatedCopies(
            run.onNode(settings),
            run,
            disks.cache(),
            Retries.none(),
            Notices.asLines(disks.notices::add))
        .keys();
  }

  @ParameterizedTest
  @CsvSource({"data.path, true", "data.path, false", "data.validation, true"})
  void whatHasMatchedARunShouldStayACopyUntilItsOwnerReplacesIt(String key, String served)
      throws IOException {
    write(disks.a.resolve("train.txt"), 0, 10);
    String[] run = {"data.path", "@/train.txt", key, "@/text.txt", "files.serve-data", served};
    write(disks.a.resolve("text.txt"), 0, 100);
    write(disks.b.resolve("copy.txt"), 0, 100);
    assertThat(outdated(disks.run(run), key, "@/copy.txt")).isEmpty();

    write(disks.a.resolve("text.txt"), 500, 700);
    assertThat(outdated(disks.run(run), key, "@/copy.txt")).containsExactly(key);
    assertThat(disks.notices).singleElement().asString().contains("a copy of an earlier run's");

    write(disks.b.resolve("copy.txt"), 900, 950);
    assertThat(outdated(disks.run(run), key, "@/copy.txt")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a few corrections, copy.txt, 3, 103, true",
    "many corrections, text.txt, 40, 140, true",
    "the run's has grown, text.txt, 0, 30, true",
    "only the same name, text.txt, 100, 200, false",
    "mostly its own, text.txt, 0, 300, false",
    "a shard, part-1.txt, 0, 50, false"
  })
  void aCopyThatNoRunHasSeenShouldBeKnownByItsText(
      String what, String name, int from, int to, boolean copy) throws IOException {
    write(disks.a.resolve("text.txt"), 0, 100);
    write(disks.b.resolve(name), from, to);

    for (TwoDisks.Run run :
        List.of(
            disks.run(
                "data.kind", ServedSamplesTest.OwnKind.class.getName(), "data.path", "@/text.txt"),
            disks.opened("data.path", "@/text.txt"))) {
      assertThat(outdated(run, "data.path", "@/" + name)).as(what).hasSize(copy ? 1 : 0);
    }
  }

  @Test
  void aLargeFolderShouldBeKnownWithoutFetchingWhateverItsLineEnds() throws IOException {
    for (int i = 0; i < 3; i++) {
      Path file = write(disks.a.resolve("books/" + i + ".txt"), 50_000 * i, 50_000 * (i + 1));
      Files.writeString(
          Files.createDirectories(disks.b.resolve("books")).resolve(i + ".txt"),
          Files.readString(file).replace("\n", "\r\n"));
    }

    assertThat(outdated(disks.opened("data.path", "@/books"), "data.path", "@/books")).hasSize(1);
    assertThat(disks.sent).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({"5, true", "1000, false"})
  void chatsShouldBeKnownByWhatDiffersFromRecordToRecord(int first, boolean copy)
      throws IOException {
    TinyFolders.model(disks.a.resolve("base"), "");
    for (Path disk : List.of(disks.a, disks.b)) {
      int from = disk.equals(disks.a) ? 0 : first;
      Files.write(
          disk.resolve("chats.jsonl"),
          IntStream.range(from, from + 100)
              .mapToObj(i ->
                  """
                  {"id": %d, "prompt": "All of us are asked the very same long question here.", \
                  "completion": "\\u00dcber %s"}\
                  """
                      .formatted(i, new UUID(31L * i * i, new Random(i).nextLong())))
              .toList());
    }
    TwoDisks.Run run =
        disks.opened(
            "data.path", "@/chats.jsonl", "data.tokenizer", "@/base", "model.context", "256");
    assertThat(outdated(run, "data.path", "@/chats.jsonl")).hasSize(copy ? 1 : 0);
  }

  @Test
  void copiesOfSomeOfTheRunsPathsShouldGiveWayUnlessOwnDataIsBesideThem() throws IOException {
    String first = write(disks.a.resolve("first.txt"), 0, 100).toString();
    String second = write(disks.a.resolve("second.txt"), 100, 200).toString();
    String own = write(disks.b.resolve("own.txt"), 200, 300).toString();
    TwoDisks.Run run = disks.run("data.path", TwoDisks.list(List.of(first, second)));

    assertThat(outdated(run, "data.path", TwoDisks.list(List.of(first, second)))).isEmpty();
    assertThat(outdated(run, "data.path", TwoDisks.list(List.of(second, first)))).hasSize(1);
    assertThat(outdated(run, "data.path", first)).hasSize(1);
    assertThat(outdated(run, "data.path", TwoDisks.list(List.of(second, own)))).isEmpty();
    assertThat(disks.notices.getLast()).contains("caution", second);
  }
}
