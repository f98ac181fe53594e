package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.format.download.Retries;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.NodeSettings;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.RunData;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An invited node whose disk has files at all the paths that its coordinator names. */
final class InvitedFilesTest {
  private static final String[] RUN = {
    "data.path", "@/tiny.txt",
    "data.validation", "@/base/config.json",
    "model.init", "@/base",
    "model.adapter", "some/name",
    "data.tokenizer", "@/base",
    "data.latent.flow", "@/tiny.txt"
  };

  @TempDir Path dir;
  private TwoDisks disks;

  @BeforeEach
  void write() throws IOException {
    disks = new TwoDisks(dir);
    for (Path disk : List.of(disks.a, disks.b)) {
      TinyRuns.text(disk);
      TinyFolders.model(disk.resolve("base"), "");
    }
  }

  private record Claims(List<ListedPart> parts, String stamps) implements FileSource {
    @Override
    public byte[] manifest() {
      return FileManifest.of(parts, Map.of(), new RunData(false, 100, false), "").json();
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      throw new FileNotFoundException();
    }
  }

  private RunConfig join(RunConfig node, FileSource source) throws IOException {
    Retries retries = CoordinatorPatience.retries(disks.patience, IOException.class, _ -> {});
    return NodeFiles.obtain(
            InvitedFiles.confine(node),
            source,
            true,
            disks.cache(),
            retries,
            Notices.asLines(disks.notices::add))
        .config();
  }

  @Test
  void shouldRefuseAPartThatTheCoordinatorCannotList() {
    var unknown = ListedPart.without(Part.DATA, ListedPart.Offer.UNKNOWN, "it cannot");
    RunConfig node = disks.run(RUN).onNode();
    assertThatThrownBy(() -> join(node, new Claims(List.of(unknown), "")))
        .hasMessageContaining("this node lacks the run's data")
        .hasMessageContaining("with --data PATH");
  }

  @Test
  void aGuestShouldSeeWhetherTheDataHasChangedBeforeAResume() throws IOException {
    String before = versionForGuest();
    assertThat(versionForGuest()).isEqualTo(before);
    Files.writeString(disks.a.resolve("tiny.txt"), "Another text.");
    assertThat(versionForGuest()).isNotEqualTo(before);
  }

  private String versionForGuest() throws IOException {
    ListedPart data = disks.run("data.path", "@/tiny.txt").listed().get(Part.DATA);
    return NodeFiles.version(new Claims(List.of(Objects.requireNonNull(data)), ""), _ -> {});
  }

  @Test
  void shouldKeepNoPathThatTheCoordinatorDoesNotList() throws IOException {
    for (String stamps : List.of("", "\n")) {
      var files = new ConfiguredFiles(join(disks.run(RUN).onNode(), new Claims(List.of(), stamps)));
      for (Part part : Stream.of(Part.values()).filter(first -> first.index == 0).toList()) {
        assertThat(Path.of(files.value(part))).isAbsolute().doesNotExist();
      }
    }
  }

  @Test
  void shouldRefuseABuiltInMethodThatIsNamedByItsClassToSmuggleInAPath() {
    for (MethodKind<?> kind : List.of(MethodKind.DATA, MethodKind.MODEL, MethodKind.TRANSFORM)) {
      for (MethodProvider method : kind.methods().all()) {
        String text = "estafette." + kind.key() + " = \"" + method.getClass().getName() + "\"";
        RunConfig node = ConfigReader.joined(text, Settings.NONE);
        assertThatThrownBy(() -> InvitedFiles.confine(node))
            .hasMessageContaining("(expected " + method.methodInfo().name() + ":");
      }
    }
  }

  @Test
  void shouldKnowAGossipMethodByItsClass() {
    String text =
        "estafette { strategy = gossip, gossip.method ="
            + " \"org.estafette.methods.peer.gossip.D2$Provider\" }";
    assertThatThrownBy(() -> InvitedFiles.confine(ConfigReader.joined(text, Settings.NONE)))
        .hasMessageContaining("(expected d2:");
  }

  @Test
  void aShareOfItsOwnShouldNotBringBackTheCoordinatorsValidationFile() {
    String text = "estafette.data { path = run.txt, validation = private.txt }";
    Map<String, String> own = Map.of("data.path", "mine.txt", "data.validation", "0.2");
    RunConfig node = InvitedFiles.confine(ConfigReader.joined(text, ConfigReader.set(own)));
    assertThatThrownBy(() -> NodeSettings.withRunsData(node, ConfigReader.sent(text), _ -> {}))
        .hasMessageContaining("data.validation = 0.2 for the run's data");
  }

  @Test
  void shouldNotTellWhetherItHasAFile() throws IOException {
    TwoDisks.Run run = disks.run("data.path", "@/tiny.txt", "files.serve-data", "false");
    String refusal = "this node lacks the run's data, and the coordinator does not serve it";
    assertThatThrownBy(() -> join(run.onNode(), run)).hasMessageStartingWith(refusal);
    Files.writeString(disks.b.resolve("tiny.txt"), "other");
    assertThatThrownBy(() -> join(run.onNode(), run)).hasMessageStartingWith(refusal);
  }

  @Test
  void shouldUseWhatItsUserNamesAndFetchTheRest() throws IOException {
    TwoDisks.Run run =
        disks.run(
            "data.path",
            "@/tiny.txt",
            "model.init",
            "@/base",
            "data.tokenizer",
            "@/base",
            "model.lora.rank",
            "2");
    Path copy = TinyFolders.model(disks.b.resolve("copy"), "");
    RunConfig node = join(run.onNode("model.init", "@/copy"), run);
    assertThat(Path.of(node.model().init())).isEqualTo(copy);
    assertThat(Path.of(node.data().path())).startsWith(disks.b.resolve("cache"));
    assertThat(disks.sent).hasValue(Files.size(disks.a.resolve("tiny.txt")));
  }
}
