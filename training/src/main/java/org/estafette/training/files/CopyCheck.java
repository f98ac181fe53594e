package org.estafette.training.files;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.estafette.cache.Sizes;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Compares a copy on this disk with a part of a manifest, reading as little as it can. */
final class CopyCheck {
  /** The files that decide which token gets which ID; a tokenizer of one file has no name. */
  private static final Set<String> VOCABULARY =
      Set.of("", "tokenizer.json", "vocab.json", "merges.txt", "tokenizer.model");

  private CopyCheck() {}

  /** Whether a path has the content of a listed file. */
  static boolean has(Path path, ListedFile file) throws InterruptedIOException {
    try {
      return Files.isRegularFile(path)
          && Files.size(path) == file.size()
          && KnownDigests.of(path, _ -> {}).equals(file.sha256());
    } catch (IOException unreadable) {
      Retries.checkInterrupt();
      return false;
    }
  }

  /** The name of a file that gives a copy of a tokenizer another vocabulary; empty if none does. */
  static String otherVocabulary(ListedPart listed, Path copy) throws InterruptedIOException {
    for (ListedFile file : listed.files()) {
      Path own = copy.resolve(file.name());
      if (VOCABULARY.contains(file.name()) && Files.isRegularFile(own) && !has(own, file)) {
        return VisibleText.of(listed.nameOf(file));
      }
    }
    return "";
  }

  /** How the copy differs, safe to print; empty if it does not. */
  static String difference(
      Part part, ListedPart listed, ConfiguredFiles configured, Consumer<Notice> notices)
      throws IOException {
    try {
      LocalFiles copy = configured.list(part);
      return VisibleText.of(difference(listed, copy, progress(copy, notices)));
    } catch (NoSuchFileException e) {
      return VisibleText.of(e.getFile() + " does not exist");
    } catch (IOException e) {
      Retries.checkInterrupt();
      return VisibleText.messageOf(e);
    }
  }

  /** Tells the user how far the reading of a copy is, if it takes long. */
  static LongConsumer progress(LocalFiles copy, Consumer<Notice> notices) {
    return progress(copy.root(), copy.bytes(), notices);
  }

  /** The same for so many bytes of a file or folder. Any thread may report bytes. */
  static LongConsumer progress(Path root, long total, Consumer<Notice> notices) {
    Pace pace = new Pace(System::nanoTime);
    AtomicLong done = new AtomicLong();

    return bytes -> {
      if (done.addAndGet(bytes) < total && pace.isDue()) {
        String share = 100 * done.get() / total + " % of " + Sizes.bytes(total);
        notices.accept(Notice.of(Label.CHECKING, VisibleText.of(root.toString()) + ": " + share));
      }
    };
  }

  private static String difference(ListedPart listed, LocalFiles copy, LongConsumer progress)
      throws IOException {
    if (listed.files().isEmpty()) {
      boolean same =
          copy.bytes() == listed.bytes() && copy.digest(progress).equals(listed.sha256());
      return same ? "" : "its content differs";
    }
    Map<String, LocalFiles.File> own = new HashMap<>();
    copy.files().forEach(file -> own.put(ListedPart.composed(file.name()), file));
    if (own.containsKey("") != listed.files().getFirst().name().isEmpty()) {
      return own.containsKey("") ? "it is a file, not a folder" : "it is a folder, not a file";
    }
    for (ListedFile file : listed.files()) {
      LocalFiles.File found = own.remove(ListedPart.composed(file.name()));
      if (found == null) {
        return "it lacks " + file.name();
      }
      if (found.version().size() != file.size()) {
        return copy.nameOf(found) + " has " + found.version().size() + " bytes, not " + file.size();
      }
    }
    if (!own.isEmpty()) {
      return "it also has " + own.keySet().stream().sorted().findFirst().orElseThrow();
    }
    return copy.digest(progress).equals(listed.sha256()) ? "" : firstOther(listed, copy);
  }

  private static String firstOther(ListedPart listed, LocalFiles copy) throws IOException {
    Map<String, String> expected = new HashMap<>();
    listed.files().forEach(file -> expected.put(ListedPart.composed(file.name()), file.sha256()));
    for (LocalFiles.File file : copy.files()) {
      String digest = new LocalFiles(copy.root(), List.of(file)).read(_ -> {}).getFirst().sha256();
      if (!digest.equals(expected.get(ListedPart.composed(file.name())))) {
        return copy.nameOf(file) + " has another SHA-256";
      }
    }
    return "its content differs";
  }
}
