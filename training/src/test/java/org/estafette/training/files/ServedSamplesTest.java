package org.estafette.training.files;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.format.chat.Question;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node gets the run's batches, and nothing else that is in its files. */
final class ServedSamplesTest extends SampleServing {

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
    assertThat(requireNonNull(ofOwnKind.listed().get(Part.DATA)).files())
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
