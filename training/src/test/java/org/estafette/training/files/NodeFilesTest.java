package org.estafette.training.files;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.format.model.KnownDigests;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files a node uses, and which it fetches. */
final class NodeFilesTest {
  private static final String[] LORA = {
    "data.path",
    "@/tiny.txt",
    "model.init",
    "@/base",
    "data.tokenizer",
    "@/base",
    "model.lora.rank",
    "2"
  };

  @TempDir Path dir;
  private TwoDisks disks;

  @BeforeEach
  void write() throws IOException {
    disks = new TwoDisks(dir);
    TinyRuns.text(disks.a);
    TinyFolders.model(disks.a.resolve("base"), "");
    Files.writeString(disks.a.resolve("base/modeling.py"), "print('code')");
    System.setProperty("HF_HUB_CACHE", disks.b.resolve("hub").toString());
  }

  @AfterEach
  void restore() {
    System.clearProperty("HF_HUB_CACHE");
  }

  private void assertHasRunsFiles(RunConfig node) {
    assertThat(Path.of(node.data().path())).hasSameBinaryContentAs(disks.a.resolve("tiny.txt"));
    assertThat(Path.of(node.model().init()).resolve("model.safetensors"))
        .hasSameBinaryContentAs(disks.a.resolve("base/model.safetensors"));
    assertThat(Path.of(BaseSettings.tokenizer(node)).resolve("tokenizer.json"))
        .hasSameBinaryContentAs(disks.a.resolve("base/tokenizer.json"));
  }

  private Path copyOfBase() throws IOException {
    TinyRuns.text(disks.b);
    return TinyFolders.model(disks.b.resolve("base"), "");
  }

  private static List<String> names(TwoDisks.Run run, Part part) throws IOException {
    return requireNonNull(run.listed().get(part)).files().stream().map(ListedFile::name).toList();
  }

  @Test
  void shouldFetchEverythingOnceOntoAnEmptyDisk() throws IOException {
    TwoDisks.Run run = disks.run(LORA);
    NodeFiles files = run.join();
    assertHasRunsFiles(files.config());
    assertThat(files.ownData()).isFalse();
    assertThat(disks.notices).hasSize(3).allMatch(line -> line.startsWith("fetched   the "));
    assertThat(new String(run.manifest(), StandardCharsets.UTF_8))
        .doesNotContain(dir.toString(), "modeling.py");

    disks.sent.set(0);
    assertHasRunsFiles(run.join().config());
    assertThat(disks.sent).hasValue(0);
  }

  @Test
  void shouldNotListWeightsThatComeFromTheServer() throws IOException {
    TwoDisks.Run run =
        disks.run("data.path", "@/tiny.txt", "model.init", "@/base", "data.tokenizer", "@/base");
    assertThat(run.listed().get(Part.MODEL)).isNull();
    assertThat(names(run, Part.TOKENIZER))
        .containsExactly("config.json", "tokenizer.json", "tokenizer_config.json");
    String weights = KnownDigests.of(disks.a.resolve("base/model.safetensors"), _ -> {});
    assertThatThrownBy(() -> run.open(weights, 0)).isInstanceOf(FileNotFoundException.class);
  }

  @Test
  void shouldUseCopiesThatMatchWhereTheyAre() throws IOException {
    Path base = copyOfBase();
    RunConfig node = disks.run(LORA).join().config();
    assertThat(Path.of(node.model().init())).isEqualTo(base);
    assertThat(Path.of(node.data().path())).isEqualTo(disks.b.resolve("tiny.txt"));
    assertThat(disks.sent).hasValue(0);
    assertThat(disks.b.resolve("cache")).doesNotExist();
  }

  @Test
  void shouldTakeAModelByNameFromTheHubsCacheOrElseFromTheRun() throws IOException {
    String commit = "c".repeat(40);
    String name = "org/tiny@" + commit;
    Path snapshot = Path.of("hub/models--org--tiny/snapshots/" + commit);
    TinyFolders.model(disks.a.resolve(snapshot), "");
    System.setProperty("HF_HUB_CACHE", disks.a.resolve("hub").toString());
    TwoDisks.Run run =
        disks.run(
            "data.path",
            "@/tiny.txt",
            "model.init",
            name,
            "data.tokenizer",
            name,
            "model.lora.rank",
            "2");
    System.setProperty("HF_HUB_CACHE", disks.b.resolve("hub").toString());
    assertHasRunsFiles(run.join().config());

    Path own = TinyFolders.model(disks.b.resolve(snapshot), "");
    RunConfig node = run.join().config();
    assertThat(List.of(node.model().init(), BaseSettings.tokenizer(node)))
        .containsOnly(own.toString());
  }

  @Test
  void shouldNameAndPassOverACopyThatDiffersAndFetchOnlyThatFile() throws IOException {
    Path base = copyOfBase();
    TinyFolders.weights(base, "", UnaryOperator.identity(), 1);
    assertHasRunsFiles(disks.run(LORA).join().config());
    assertThat(disks.notices)
        .anyMatch(line ->
            line.contains(
                base + " is not the run's model (model.safetensors has another SHA-256)"));
    assertThat(disks.sent).hasValue(Files.size(base.resolve("model.safetensors")));
  }

  @ParameterizedTest
  @CsvSource({"model.safetensors", "config.json", "tokenizer.json"})
  void shouldRefuseAGivenBaseThatDiffers(String file) throws IOException {
    Path base = Files.move(copyOfBase(), disks.b.resolve("mine"));
    if (file.endsWith(".json")) {
      Files.writeString(base.resolve(file), " ", StandardOpenOption.APPEND);
    } else {
      TinyFolders.weights(base, "", UnaryOperator.identity(), 1);
    }
    assertThatThrownBy(() -> disks.run(LORA).join("model.init", "@/mine"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(base.toString(), file, "leave the option out");
    assertThat(disks.sent).hasValue(0);
  }

  @Test
  void shouldCompleteAGivenBaseThatLacksTheChatTemplate() throws IOException {
    Files.writeString(disks.a.resolve("base/chat_template.jinja"), "{{ messages }}");
    Path base = Files.move(copyOfBase(), disks.b.resolve("mine"));
    RunConfig node = disks.run(LORA).join("model.init", "@/mine").config();
    assertThat(Path.of(node.model().init())).isEqualTo(base);
    assertThat(Path.of(BaseSettings.tokenizer(node)).resolve("chat_template.jinja")).exists();
    assertThat(disks.notices).anyMatch(line -> line.contains("(it lacks chat_template.jinja)"));
  }

  @Test
  void shouldRefuseATokenizerForARunThatReadsBytes() throws IOException {
    copyOfBase();
    assertThatThrownBy(() -> disks.run("data.path", "@/tiny.txt").join("data.tokenizer", "@/base"))
        .hasMessageContaining("expected no tokenizer");
  }

  @Test
  void shouldTellACopyOfTheDataFromDataOfItsOwn() throws IOException {
    Files.writeString(disks.a.resolve("held.txt"), "held out");
    TwoDisks.Run run = disks.run("data.path", "@/tiny.txt", "data.validation", "@/held.txt");
    Path mine = Files.copy(disks.a.resolve("tiny.txt"), disks.b.resolve("mine.txt"));
    assertThat(run.join("data.path", "@/mine.txt").ownData()).isFalse();
    assertThat(disks.sent).hasValue("held out".length());

    Files.writeString(mine, Files.readString(mine).replace("fox", "dog"));
    NodeFiles own = run.join("data.path", "@/mine.txt");
    assertThat(own.ownData()).isTrue();
    assertThat(Path.of(own.config().data().path())).isEqualTo(mine);
    assertThat(own.config().number("data.validation")).isEqualTo(0.1);
  }

  @ParameterizedTest
  @CsvSource("files.serve-data, false")
  void shouldCheckButNotServeDataThatTheRunKeepsToItself(String key, String value)
      throws IOException {
    TwoDisks.Run run =
        disks.run(
            "data.path",
            "@/tiny.txt",
            "strategy",
            "sync",
            "tuning",
            "off",
            "workers.count",
            "2",
            key,
            value);
    assertThatThrownBy(run::join).hasMessageContainingAll("files.serve-data", "with --data PATH");
    String digest = KnownDigests.of(disks.a.resolve("tiny.txt"), _ -> {});
    assertThatThrownBy(() -> run.open(digest, 0)).isInstanceOf(FileNotFoundException.class);
    assertThat(new String(run.manifest(), StandardCharsets.UTF_8)).doesNotContain("tiny", digest);

    Files.writeString(disks.b.resolve("tiny.txt"), "other");
    assertThatThrownBy(run::join).hasMessageContaining("is not the run's data");
    assertThat(run.join("data.path", "@/tiny.txt").ownData()).isTrue();
    TinyRuns.text(disks.b);
    assertThat(run.join().ownData()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"keys/tls.key", "out/config.conf", "old/invitation.txt"})
  void shouldNotServeAFolderWithSecrets(String secret) throws IOException {
    TwoDisks.noise(disks.a.resolve(secret), 10, 1);
    TwoDisks.Run run = disks.run("data.path", "@");
    assertThat(requireNonNull(run.listed().get(Part.DATA)).files()).isEmpty();
    assertThatThrownBy(run::join).hasMessageContaining(secret);
  }

  @Test
  void shouldNotTrainOnValidationDataThatDiffersWithinAMatchingFolder() throws IOException {
    for (Path disk : List.of(disks.a, disks.b)) {
      TinyRuns.text(Files.createDirectories(disk.resolve("books")));
      Files.writeString(disk.resolve("books/held.txt"), disk.toString());
    }
    RunConfig node =
        disks.run("data.path", "@/books", "data.validation", "@/books/held.txt").join().config();
    assertThat(Path.of(node.data().path()).toFile().list()).containsExactly("tiny.txt");
  }

  @Test
  void shouldNeitherServeNorAcceptAFileThatChangedBeforeAnybodyJoined() throws IOException {
    TwoDisks.Run run = disks.run("data.path", "@/tiny.txt");
    Path text = Files.writeString(disks.a.resolve("tiny.txt"), "more", StandardOpenOption.APPEND);
    Files.copy(text, disks.b.resolve("tiny.txt"));
    assertThatThrownBy(run::join).hasMessageContaining("tiny.txt has changed on the coordinator");
    assertThatThrownBy(run::joinOnSameDisk).hasMessageContaining("tiny.txt has changed");
  }

  @Test
  void shouldServeAFileOnlyWhileItHasTheListedContent() throws IOException {
    TwoDisks.Run run = disks.run("data.path", "@/tiny.txt");
    run.listed();
    Path text = disks.a.resolve("tiny.txt");
    Files.writeString(text, Files.readString(text).replace("fox", "dog"));
    Files.setLastModifiedTime(text, FileTime.fromMillis(1000));
    assertThatThrownBy(run::join).hasMessageContaining("tiny.txt has changed on the coordinator");
    assertThat(disks.sent).hasValue(0);

    TinyRuns.text(disks.a);
    assertThat(Path.of(run.join().config().data().path())).hasSameBinaryContentAs(text);
  }

  @Test
  void shouldNeedNoDigestsOnTheCoordinatorsDisk() throws IOException {
    TwoDisks.Run run = disks.run(LORA);
    assertThat(run.joinOnSameDisk().config().model().init()).isEqualTo(run.config.model().init());
    assertThat(run.asked).isFalse();
    assertThat(disks.notices).isEmpty();
  }

  @Test
  void shouldOnlyWarnTheRunsOwnProcessesOfALogInTheFolderOfData() throws IOException {
    Path books = Files.createDirectories(disks.a.resolve("books"));
    TinyRuns.text(books);
    TwoDisks.Run run = disks.run("data.path", "@/books");
    Files.writeString(books.resolve("nohup.out"), "output");
    assertThat(Path.of(run.joinOnSameDisk().config().data().path())).isEqualTo(books);
    assertThat(disks.notices)
        .singleElement()
        .asString()
        .contains("has changed since the run began");
  }

  @Test
  void shouldSayWhatAJoinWouldDoWithoutDoingIt() throws IOException {
    TwoDisks.noise(disks.a.resolve("large.txt"), 2_000_000, 1);
    copyOfBase();
    TwoDisks.Run run = disks.run("data.path", "@/large.txt", "data.tokenizer", "@/base");
    assertThat(FileSurvey.of(run.onNode(), run, disks.cache(), _ -> {}))
        .containsExactly(
            new FileSurvey.Finding(true, "the tokenizer is " + disks.b.resolve("base")),
            new FileSurvey.Finding(true, "the data can be fetched: 2.0 MB"));
    assertThat(disks.sent.get()).isBetween(1L, 300_000L);

    disks.bound = 1_000_000;
    disks.link =
        (in, from) -> {
          in.close();
          throw new IOException("cut");
        };
    assertThat(FileSurvey.of(run.onNode(), run, disks.cache(), _ -> {}))
        .filteredOn(finding -> !finding.ok())
        .satisfiesExactly(
            finding -> assertThat(finding.text()).isEqualTo("the data cannot be fetched: cut"),
            finding -> assertThat(finding.text()).contains("files.cache-size"));
  }
}
