package org.estafette.training.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/**
 * Finds out whether the data that a node's user has named is a copy that no longer matches the
 * run's. {@link FilePlan} would take it for data of the node's own.
 *
 * <p>Data is an outdated copy if it has matched an earlier run's, and has been neither changed nor
 * renamed since. It is also one if it has the name of the run's data and more than half of its text
 * is in that, or if it has another name and the two share more than nine tenths of their text. So
 * is data that is only some of the run's paths, or has them in another order.
 */
public final class OutdatedCopies {
  /** A copy under the name of the run's data shares more than this part of itself with it. */
  private static final double MOST = 0.5;

  /** A copy under another name shares more than this part of both. */
  private static final double NEARLY_ALL = 0.9;

  private final RunConfig config;
  private final ConfiguredFiles configured;
  private final FileSource source;
  private final FileCache cache;
  private final Retries retries;
  private final Consumer<Notice> notices;

  OutdatedCopies(
      RunConfig config,
      FileSource source,
      FileCache cache,
      Retries retries,
      Consumer<Notice> notices) {
    this.config = config;
    this.configured = new ConfiguredFiles(config);
    this.source = source;
    this.cache = cache;
    this.retries = retries;
    this.notices = notices;
  }

  /**
   * The keys that name such copies, and that the node must do without in this run. The parameters
   * are those of {@link NodeFiles#obtain}.
   */
  public static Set<String> keys(
      RunConfig config,
      FileSource source,
      Class<? extends IOException> refusal,
      Consumer<Notice> notices)
      throws IOException {
    FileCache cache = FileCache.ofUser(config.network().files().cacheSize());
    Retries retries = CoordinatorPatience.retries(NodeFiles.PATIENCE, refusal, notices);
    return new OutdatedCopies(config, source, cache, retries, notices).keys();
  }

  Set<String> keys() throws IOException {
    Set<String> keys = new HashSet<>();
    for (List<Part> parts : List.of(Part.ALL_DATA, List.of(Part.VALIDATION))) {
      String key = parts.getFirst().setting;
      if (config.isSet(key) && areOutdated(parts, Manifests.await(source, retries, notices))) {
        keys.add(key);
      }
    }
    return keys;
  }

  /** The {@code parts} are all those that one key can name. */
  private boolean areOutdated(List<Part> parts, FileManifest manifest) throws IOException {
    List<Part> named = parts.stream().filter(configured::namesFile).toList();
    List<Part> ofRun =
        parts.stream()
            .filter(part ->
                manifest.get(part) instanceof ListedPart listed
                    && listed.offer() != ListedPart.Offer.UNKNOWN)
            .toList();
    if (ofRun.isEmpty()) {
      return false;
    }
    List<String> outdated = new ArrayList<>();
    boolean anyOwn = false;
    for (Part part : named) {
      LocalFiles files;
      try {
        files = configured.list(part);
      } catch (IOException e) {
        return false; // The plan says what is wrong with it.
      }
      String path = VisibleText.of(files.root().toString());
      List<Part> same = matching(part, ofRun, manifest);
      if (!same.isEmpty()) {
        remember(files);
        if (!same.contains(part) || named.size() != ofRun.size()) {
          outdated.add(
              Texts.format(
                  "%s is a copy of only one of the run's %s, or out of their order",
                  path, part.option));
        }
      } else if (wasCopy(files)) {
        outdated.add(
            path
                + " is a copy of an earlier run's "
                + part.label
                + ", and differs from this run's (rename it if it is to count as this node's own)");
      } else if (resembles(files, ofRun, manifest)) {
        outdated.add(
            Texts.format(
                "%s is another version of the run's %s: most of its text is the same",
                path, part.label));
      } else {
        anyOwn = true;
      }
    }
    for (String finding : outdated) {
      notices.accept(
          anyOwn
              ? Notice.caution(
                  finding + "; this node trains on it all the same, as part of its own data")
              : Notice.note(finding + "; this node leaves it aside, and asks for the run's"));
    }
    return !anyOwn && !outdated.isEmpty();
  }

  private List<Part> matching(Part own, List<Part> ofRun, FileManifest manifest)
      throws IOException {
    List<Part> same = new ArrayList<>();
    for (Part part : ofRun) {
      ListedPart listed = Objects.requireNonNull(manifest.get(part));
      if (CopyCheck.difference(own, listed, configured, notices).isEmpty()) {
        same.add(part);
      }
    }
    return same;
  }

  private void remember(LocalFiles copy) throws IOException {
    String digest = copy.digest(CopyCheck.progress(copy, notices));
    try {
      CacheFiles.write(cache.noteOnCopy(copy.root()), note -> Files.writeString(note, digest));
    } catch (IOException e) {
      Retries.checkInterrupt();
      notices.accept(
          Notice.caution(
              Texts.format(
                  "the cache cannot record that %s is a copy (%s), so a run on other data may take"
                      + " it for this node's own",
                  VisibleText.of(copy.root().toString()), UserCache.reason(e))));
    }
  }

  private boolean wasCopy(LocalFiles files) throws IOException {
    Path note = cache.noteOnCopy(files.root());
    return Files.isRegularFile(note)
        && Files.readString(note, StandardCharsets.ISO_8859_1)
            .equals(files.digest(CopyCheck.progress(files, notices)));
  }

  private boolean resembles(LocalFiles files, List<Part> ofRun, FileManifest manifest)
      throws IOException {
    for (Part part : ofRun) {
      ListedPart listed = Objects.requireNonNull(manifest.get(part));
      long own = files.bytes();
      double needed =
          listed.name().equals(files.name())
              ? MOST * own
              : NEARLY_ALL * Math.max(own, listed.bytes());
      try {
        if (Math.min(own, listed.bytes()) > needed
            && listed.bytes()
                    * SharedPhrases.share(
                        manifest.phrases(part), files, CopyCheck.progress(files, notices))
                > needed) {
          return true;
        }
      } catch (AccessDeniedException e) {
        notices.accept(
            Notice.caution(
                Texts.format(
                    "cannot tell whether %s is a copy: %s",
                    VisibleText.of(files.root().toString()), VisibleText.messageOf(e))));
      }
    }
    return false;
  }
}
