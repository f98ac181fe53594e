package org.estafette.format.hub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.estafette.cache.CacheLock;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/**
 * One repository's part of the cache, laid out as huggingface_hub does: {@code blobs/TAG} has a
 * file's content, {@code snapshots/COMMIT/FILE} links to it, {@code refs/REVISION} names a commit,
 * and {@code .no_exist/COMMIT/FILE} says that a commit lacks a file.
 */
final class CachedRepository {
  private final Path folder;
  private final Path locks;

  CachedRepository(Path cache, HubName name) {
    String own =
        (name.dataSet() ? "datasets--" : "models--") + name.repository().replace("/", "--");
    this.folder = cache.resolve(own);
    this.locks = cache.resolve(".locks").resolve(own);
  }

  Path snapshot(String commit) {
    return folder.resolve("snapshots").resolve(commit);
  }

  Path blob(RemoteFile file) {
    return blob(folder, file.tag());
  }

  static Path blob(Path repository, String tag) {
    return repository.resolve("blobs").resolve(tag);
  }

  /** Where a blob grows until its hash is checked. */
  Path partial(RemoteFile file) {
    return folder.resolve("blobs").resolve(file.tag() + ".incomplete");
  }

  long partialBytes(RemoteFile file) {
    try {
      return Files.size(partial(file));
    } catch (IOException none) {
      return 0;
    }
  }

  /**
   * Waits until no other thread or program downloads a file.
   *
   * @param waiting is called once if one does
   */
  Flock lock(RemoteFile file, Runnable waiting) throws IOException {
    return CacheLock.await(Files.createDirectories(locks).resolve(file.tag() + ".lock"), waiting);
  }

  /** The commit that a name meant when it was last fetched; null if that has no files here. */
  @Nullable String commit(HubName name) throws IOException {
    String commit = name.revision();
    if (!name.isPinned() && Files.isRegularFile(reference(name))) {
      commit = new String(Files.readAllBytes(reference(name)), StandardCharsets.UTF_8).strip();
    }
    return HubName.isCommit(commit) && Files.isDirectory(snapshot(commit)) ? commit : null;
  }

  private Path reference(HubName name) {
    return folder.resolve("refs").resolve(name.revision());
  }

  void setCommit(HubName name, String commit) throws IOException {
    if (!name.isPinned() && !commit.equals(commit(name))) {
      note(reference(name), commit);
    }
  }

  boolean lacks(String commit, String file) {
    return Files.exists(absence(commit, file));
  }

  void setLacking(String commit, String file) throws IOException {
    note(absence(commit, file), "");
  }

  /** Remembers whether a listing says that the model is gated, and returns it. */
  HubApi.Listing noted(HubApi.Listing listing) throws IOException {
    if (listing.gated() && !isGated()) {
      note(folder.resolve(".gated"), "");
    }
    return listing;
  }

  boolean isGated() {
    return Files.exists(folder.resolve(".gated"));
  }

  private Path absence(String commit, String file) {
    return folder.resolve(".no_exist").resolve(commit).resolve(file);
  }

  /** Notes only save requests, so a cache that may not be written goes without them. */
  static void note(Path file, String text) throws IOException {
    if (Files.isWritable(existingAncestor(file.getParent()))) {
      Platform.current().files().replace(Files.writeString(temporary(file), text), file);
    }
  }

  /** Puts a blob into a snapshot, as a copy if the file system has no links. */
  void link(String commit, RemoteFile file, boolean symbolic) throws IOException {
    link(snapshot(commit).resolve(file.name()), blob(file), symbolic);
  }

  static void link(Path entry, Path target, boolean symbolic) throws IOException {
    Path temporary = temporary(entry);
    if (symbolic) {
      Platform.current().files().link(temporary, entry.resolveSibling("").relativize(target));
    } else {
      Platform.current().files().hardLinkOrCopy(temporary, target.toRealPath());
    }
    Platform.current().files().replace(temporary, entry);
    // Renaming does nothing if another program has just made the same hard link.
    Files.deleteIfExists(temporary);
  }

  /** Readers take no lock, so a file must appear whole. */
  private static Path temporary(Path file) throws IOException {
    return Files.createDirectories(file.getParent()).resolve("." + UUID.randomUUID() + ".tmp");
  }

  long freeBytes() throws IOException {
    return Files.getFileStore(existingAncestor(folder.resolve("blobs"))).getUsableSpace();
  }

  private static Path existingAncestor(@Nullable Path path) {
    Path existing = path;
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    return existing == null ? Path.of("") : existing;
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
