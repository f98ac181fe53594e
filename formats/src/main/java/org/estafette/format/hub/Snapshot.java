package org.estafette.format.hub;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;

/** The files of one commit, as a folder in the cache that gets those which are asked for. */
public final class Snapshot {
  /** Names may come from the server, and must not lead out of the folder. */
  private static final Pattern FILE =
      Pattern.compile("(additional_chat_templates/)?\\w[\\w.-]{0,199}");

  /** The names of a data set's files, which may be in folders. */
  private static final Pattern NESTED = Pattern.compile("(?!/|.:|(.*/)?\\.)[^\\\\\\p{Cc}]{1,1000}");

  private final HubName name;
  private final CachedRepository cache;
  private final Source source;
  private @Nullable Set<String> listed;
  private boolean guessed;

  interface Source {
    /** The commit's files; null if only the cache is used. */
    default @Nullable Set<String> files() throws IOException {
      return null;
    }

    /** The same, but null too if listing them takes more than one request. */
    default @Nullable Set<String> fewFiles() throws IOException {
      return null;
    }

    /** As {@link HubApi#files}; null if only the cache is used. */
    default @Nullable Map<String, Long> filesBelow(String folder) throws IOException {
      return null;
    }

    /** Whether the commit has a file, without listing all; null if only the cache is used. */
    default @Nullable Boolean has(String file) throws IOException {
      return null;
    }

    void fetch(List<String> files) throws IOException;
  }

  Snapshot(HubName name, CachedRepository cache, Source source) {
    this.name = name;
    this.cache = cache;
    this.source = source;
  }

  /** The name with its commit, which means the same files on every machine. */
  public HubName name() {
    return name;
  }

  /** The folder in this machine's cache. */
  public Path folder() {
    return cache.snapshot(name.revision());
  }

  /** Whether the commit has a file; without the Hub, whether the cache has it. */
  public boolean has(String file) throws IOException {
    if (isCached(file)) {
      return true;
    }
    if (cache.lacks(name.revision(), file)) {
      return false;
    }
    Set<String> all = files();
    if (all != null && !all.contains(file)) {
      cache.setLacking(name.revision(), file);
    }
    return all != null && all.contains(file);
  }

  /** As {@link #has}, for a commit that may have too many files to list. */
  boolean hasAmongMany(String file) throws IOException {
    if (isCached(file)) {
      return true;
    }
    Boolean there = cache.lacks(name.revision(), file) ? null : source.has(file);
    if (there != null && !there) {
      cache.setLacking(name.revision(), file);
    }
    return there != null && there;
  }

  /** What another program has left in the cache is being taken for all files. */
  void setGuessed() {
    guessed = true;
  }

  boolean isGuessed() {
    return guessed;
  }

  Source source() {
    return source;
  }

  /** Whether the name of one of the commit's files ends like this; false without the Hub. */
  public boolean hasAny(String ending) throws IOException {
    Set<String> all = files();
    return all != null && all.stream().anyMatch(file -> file.endsWith(ending));
  }

  /** The commit's files if the Hub has had to list them; otherwise none. */
  public Set<String> listedSoFar() {
    return listed == null ? Set.of() : Set.copyOf(listed);
  }

  /** The commit's files; null without the Hub. */
  private @Nullable Set<String> files() throws IOException {
    if (listed == null) {
      listed = source.files();
    }
    return listed;
  }

  private boolean isCached(String file) throws ModelFileException {
    if (!(name.dataSet() ? NESTED : FILE).matcher(file).matches()) {
      throw ModelFileException.formatted(
          "%s refers to %s (expected a file in the same folder)",
          name, file.replaceAll("\\p{Cc}", "?"));
    }
    return Files.isRegularFile(folder().resolve(file));
  }

  /** Fetches those of some files that the commit has, in their order. */
  public void fetchPresent(Collection<String> files) throws IOException {
    List<String> present = new ArrayList<>();
    for (String file : files) {
      if (has(file)) {
        present.add(file);
      }
    }
    fetch(present);
  }

  /**
   * Fetches files in their order.
   *
   * @throws ModelFileException if one is missing, before any is fetched
   */
  public void fetch(Collection<String> files) throws IOException {
    for (String file : files) {
      if (!has(file)) {
        throw missing(file, "");
      }
    }
    fetchListed(files);
  }

  /** Fetches files that the commit is known to have. */
  void fetchListed(Collection<String> files) throws IOException {
    List<String> needed = new ArrayList<>();
    for (String file : files) {
      if (!isCached(file)) {
        needed.add(file);
      }
    }
    if (!needed.isEmpty()) {
      source.fetch(needed);
    }
  }

  /**
   * The failure for a needed file that {@link #has} denies.
   *
   * @param advice ends the message, unless the file is only missing from the cache
   */
  public IOException missing(String file, String advice) {
    return listed != null || cache.lacks(name.revision(), file)
        ? new ModelFileException(name.repository() + " has no " + file + advice)
        : new NotCachedException(file);
  }

  /** The commit may have a file, but the cache does not. */
  static final class NotCachedException extends IOException {
    NotCachedException(String file) {
      super(file);
    }
  }
}
