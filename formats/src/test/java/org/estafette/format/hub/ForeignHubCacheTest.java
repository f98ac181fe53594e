package org.estafette.format.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.format.ForeignDisk;
import org.estafette.notice.ProgressPrinter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The Hub's cache on the disks of Windows and macOS. */
final class ForeignHubCacheTest {
  private static final String WEIGHTS = "model.safetensors";

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void aPathShouldSpellAName(ForeignDisk disk) {
    assertThat(HubName.of(disk.getPath("org/tiny@refs/pr/1")))
        .isEqualTo(new HubName("org/tiny", "refs/pr/1", false));
    assertThat(HubName.of(disk.folder().resolve("tiny"))).isNull();
  }

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void twoRevisionsShouldShareADownloadThatFirstArrivedDamaged(ForeignDisk disk, @TempDir Path dir)
      throws IOException {
    Path published = Files.createDirectory(dir.resolve("published"));
    Files.writeString(published.resolve(WEIGHTS), "the weights");
    HubName name = new HubName("org/tiny", "main", false);
    CachedRepository cache = new CachedRepository(disk.folder(), name);
    ProgressPrinter silent =
        new ProgressPrinter(new PrintStream(OutputStream.nullOutputStream()), true);
    try (LocalHub hub = new LocalHub(true)) {
      Map<String, String> variables =
          Map.of("HF_ENDPOINT", hub.address(), "HF_HOME", dir.toString(), "no_proxy", "*");
      hub.faults.add(LocalHub.Fault.DAMAGE);
      HubSettings settings = new HubSettings(variables::get);
      try (HubApi api = new HubApi(settings, HubPatience.LONG, _ -> {})) {
        for (int revision = 0; revision < 2; revision++) {
          String commit = hub.publish("org/tiny", "main", published);
          new Downloader(name.at(commit), api, cache, silent, settings).fetch(List.of(WEIGHTS));
          cache.setCommit(name, commit);
          assertThat(cache.commit(name)).isEqualTo(commit);
          Path entry = cache.snapshot(commit).resolve(WEIGHTS);
          assertThat(Files.readString(entry)).isEqualTo("the weights");
          Path blob = cache.blob(api.describe(name.at(commit), WEIGHTS));
          assertThat(Files.isSameFile(entry, blob)).isTrue();
        }
      }
      assertThat(hub.downloads()).containsExactly(WEIGHTS, WEIGHTS);
    }
  }
}
