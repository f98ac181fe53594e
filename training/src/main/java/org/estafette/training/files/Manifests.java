package org.estafette.training.files;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.commons.io.function.IOSupplier;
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
    return awaitDigests(
        () -> ask(source, retries), FileManifest::unread, "its files for their digests", notices);
  }

  /**
   * Asks for a list until the coordinator has read all that is on it.
   *
   * @param unread the bytes that the coordinator has still to read, by its answer
   * @param what completes "the coordinator reads"
   */
  static <T> T awaitDigests(
      IOSupplier<T> ask, ToLongFunction<T> unread, String what, Consumer<Notice> notices)
      throws IOException {
    Pace pace = new Pace(System::nanoTime);
    while (true) {
      T list = ask.get();
      long left = unread.applyAsLong(list);
      if (left == 0) {
        return list;
      }
      if (pace.isDue()) {
        String text = "the coordinator reads " + what + ", once: " + Sizes.bytes(left) + " left";
        notices.accept(Notice.of(Label.FILES, text));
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
