package org.estafette.training.files;

import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Require;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/**
 * A {@link Part} in a manifest.
 *
 * @param key of the configuration
 * @param reason why it is not served; empty if it is
 * @param name of its file or folder, without a path; empty unless it or its samples are served
 * @param bytes of all its files
 * @param sha256 identifies all its files with their names; empty if it is not known
 * @param files empty unless it is served
 */
record ListedPart(
    String key,
    Offer offer,
    String reason,
    String name,
    long bytes,
    String sha256,
    List<ListedFile> files) {
  static final int MAX_REASON = 2000;

  /** What the coordinator can do for a node that lacks the part. */
  enum Offer {
    SERVED,
    /** A copy can be checked, but not fetched. */
    WITHHELD,
    /** It changed before its digest was known, so no copy can be shown to be the run's. */
    CHANGED,
    /** The coordinator cannot tell which files belong to it. */
    UNKNOWN
  }

  ListedPart {
    files = List.copyOf(files);
    Require.argument(
        reason.length() <= MAX_REASON && bytes >= 0,
        "a reason that is too long, or a negative size");
    if (offer == Offer.SERVED) {
      checkServed(name, bytes, sha256, files);
    } else if (!files.isEmpty() || (offer == Offer.WITHHELD && !ListedFile.isDigest(sha256))) {
      throw new IllegalArgumentException("a part that is not served has files, or no digest");
    }
  }

  /** A part whose digest is not known. */
  static ListedPart without(Part part, Offer offer, String reason) {
    return new ListedPart(part.key, offer, shortened(reason), "", 0, "", List.of());
  }

  /** A part of which only the digest and the size are told. */
  static ListedPart withheld(Part part, String reason, long bytes, String sha256) {
    return new ListedPart(
        part.key, Offer.WITHHELD, shortened(reason), "", bytes, sha256, List.of());
  }

  /** A part of the data in whose place the run's samples are served. */
  static ListedPart ofSamples(Part part, String name, long bytes, String sha256) {
    return new ListedPart(part.key, Offer.WITHHELD, "", name, bytes, sha256, List.of());
  }

  private static String shortened(String reason) {
    return reason.substring(0, Math.min(reason.length(), MAX_REASON));
  }

  private static void checkServed(String name, long bytes, String sha256, List<ListedFile> files) {
    Require.argument(
        !files.isEmpty() && files.size() <= FileManifest.MAX_FILES,
        "%s files (expected 1 to %s)",
        files.size(),
        FileManifest.MAX_FILES);
    Require.argument(ListedFile.isName(name), "the name %s (expected that of a file)", name);
    if (files.size() > 1 || !files.getFirst().name().isEmpty()) {
      checkNames(files);
    }
    Require.argument(
        bytes == files.stream().mapToLong(ListedFile::size).sum() && sha256.equals(digest(files)),
        "a size or digest that is not that of the part's files");
  }

  private static void checkNames(List<ListedFile> files) {
    Set<String> names = new HashSet<>();
    for (ListedFile file : files) {
      if (!ListedFile.isLocation(file.name()) || !names.add(file.name())) {
        throw new IllegalArgumentException(
            "the name " + file.name() + " (expected a path below a folder, once)");
      }
    }
    for (String name : names) {
      for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
        Require.argument(
            !names.contains(name.substring(0, slash)),
            "%s is below a file (expected a folder)",
            name);
      }
    }
  }

  /** Refuses file names that the platform cannot store. */
  void checkNamesOn(Platform platform) {
    List<String> paths = files.stream().map(file -> name + "/" + file.name()).toList();
    String problem = platform.fileNames().problem(paths);
    if (problem != null) {
      throw new ConfigException(
          platform.unsupported("fetching the run's files", VisibleText.of(problem))
              + "; rename it on the coordinator");
    }
  }

  /** The digest of a part with these files. */
  static String digest(List<ListedFile> files) {
    return KnownDigests.ofLines(
        files.stream().map(file -> file.sha256() + "  " + composed(file.name())).sorted().toList());
  }

  /** macOS encodes accents differently, and the readers of data do not mind. */
  static String composed(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFC);
  }

  /** What messages call one of its files. */
  String nameOf(ListedFile file) {
    return file.name().isEmpty() ? name : file.name();
  }
}
