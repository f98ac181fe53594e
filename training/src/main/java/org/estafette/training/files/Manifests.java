package org.estafette.training.files;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.estafette.cache.Sizes;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.setting.ConfigException;

/** Asks a coordinator for its manifest until it has one. */
final class Manifests {
  private static final Duration POLL = Duration.ofMillis(200);

  private Manifests() {}

  static FileManifest await(FileSource source, Retries retries, Consumer<Notice> notices)
      throws IOException {
    Pace pace = new Pace(System::nanoTime);
    while (true) {
      FileManifest manifest = ask(source, retries);
      if (manifest.unread() == 0) {
        return manifest;
      }
      if (pace.isDue()) {
        notices.accept(
            Notice.of(
                Label.FILES,
                "the coordinator reads its files for their digests, once: "
                    + Sizes.bytes(manifest.unread())
                    + " left"));
      }
      Retries.sleep(POLL);
    }
  }

  private static FileManifest ask(FileSource source, Retries retries) throws IOException {
    byte[] json = retries.get(source::manifest);
    try {
      return FileManifest.parse(json);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "the coordinator's list of files is not valid: "
              + e.getMessage()
              + "; use the same release on both machines");
    }
  }
}
