package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.commons.io.function.IORunnable;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.ListedPart.Offer;

/** A node's end of what a {@link FileExtension} serves: descriptions, and pieces of the model. */
public final class ExtraFiles implements AutoCloseable {
  /** The cache knows an entry by its content and this name. */
  private static final String PIECE = "tensors";

  private final FileSource source;
  private final FileCache cache;
  private final Retries retries;
  private final Consumer<Notice> notices;
  private volatile Runnable release = () -> {};

  ExtraFiles(FileSource source, FileCache cache, Retries retries, Consumer<Notice> notices) {
    this.source = source;
    this.cache = cache;
    this.retries = retries;
    this.notices = notices;
  }

  /** The parameters are those of {@link NodeFiles#obtain}. */
  public static ExtraFiles of(
      RunConfig config,
      FileSource source,
      Class<? extends IOException> refusal,
      Consumer<Notice> notices) {
    return new ExtraFiles(
        source,
        FileCache.ofUser(config.network().files().cacheSize()),
        CoordinatorPatience.retries(NodeFiles.PATIENCE, refusal, notices),
        notices);
  }

  /** Where this machine may have a copy of {@code model.init}; it has not been checked. */
  public static Optional<Path> copyOfModel(RunConfig config) {
    return Optional.ofNullable(new ConfiguredFiles(config).location(Part.MODEL))
        .filter(path -> config.isSet(Part.MODEL.key) || Files.exists(path));
  }

  /** What the coordinator sends so that {@link #description} gives that record. */
  public static byte[] json(Record description) throws IOException {
    return FileManifest.JSON.writeValueAsBytes(description);
  }

  /** What the coordinator serves under that name; a {@link FileNotFoundException} if nothing. */
  public <T> T description(String name, Class<T> type) throws IOException {
    byte[] json =
        retries.get(() -> {
          try (InputStream in = source.open(name, 0)) {
            return in.readNBytes(FileManifest.MAX_BYTES + 1); // Parsing refuses the one too many.
          }
        });
    try {
      return FileManifest.parse(json, type);
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The same for a list of digests, which the coordinator computes when it is first asked.
   *
   * @param unread the bytes that the coordinator has still to read, by its answer
   */
  public <T> T digests(String name, Class<T> type, ToLongFunction<T> unread) throws IOException {
    return Manifests.awaitDigests(
        () -> description(name, type), unread, "the model for its digests", notices);
  }

  /** The refusal of a description. */
  public static ConfigException invalid(String why) {
    return new ConfigException(
        "the coordinator's description of the model is not valid: "
            + why
            + "; use the same release on both machines");
  }

  /**
   * Brings pieces of the model into the cache, each as an entry of its own. Those of an earlier
   * call that are not among them may be removed.
   *
   * @param pieces the files of each, by the words under which the cache lists it
   * @param what all of them are for users, in the plural
   * @param relist asks for their digests again, since a server that has taken over knows them only
   *     then
   * @return where each file is, by its name
   */
  public Map<String, Path> fetch(
      Map<String, List<ListedFile>> pieces, String what, IORunnable relist) throws IOException {
    Map<ListedPart, String> about = new LinkedHashMap<>();
    pieces.forEach((words, files) -> about.put(part(files), words));
    List<ListedPart> parts = List.copyOf(about.keySet());
    Runnable before = release;
    release = cache.reserve(parts, part -> Objects.requireNonNull(about.get(part)), notices);
    before.run();
    download(parts, what, new Relisting(source, relist));
    Map<String, Path> places = new HashMap<>();
    for (ListedPart part : parts) {
      Path root = cache.entry(part).root(part);
      part.files().forEach(file -> places.put(file.name(), root.resolve(file.name())));
    }
    return places;
  }

  private static ListedPart part(List<ListedFile> files) {
    long bytes = files.stream().mapToLong(ListedFile::size).sum();
    return new ListedPart(
        Part.MODEL.key, Offer.SERVED, "", PIECE, bytes, ListedPart.digest(files), files);
  }

  private void download(List<ListedPart> parts, String what, FileSource from) throws IOException {
    long total = 0;
    long there = 0;
    for (ListedPart part : parts) {
      total += part.bytes();
      there += Math.min(part.bytes(), cache.entry(part).fetchedBytes());
    }
    FetchProgress progress = new FetchProgress(what, total, there, notices, System::nanoTime);
    if (there < total) {
      progress.begin();
    }
    boolean fetched = false;
    for (ListedPart part : parts) {
      fetched |= new Download(Part.MODEL, part, cache, from, retries, notices).runWith(progress);
    }
    if (fetched) {
      progress.end();
    } else {
      notices.accept(Notice.of(Label.FILES, what + " are in the cache " + cache.folder()));
    }
  }

  private record Relisting(FileSource source, IORunnable relist) implements FileSource {
    @Override
    public byte[] manifest() throws IOException {
      return source.manifest();
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      try {
        return source.open(sha256, from);
      } catch (FileNotFoundException e) {
        relist.run();
        return source.open(sha256, from);
      }
    }
  }

  /** Lets the cache remove the pieces. */
  @Override
  public void close() {
    release.run();
    release = () -> {};
  }
}
