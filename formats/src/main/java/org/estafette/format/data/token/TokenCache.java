package org.estafette.format.data.token;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.io.function.IOBiFunction;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.CacheKind;
import org.estafette.cache.UserCache;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Folders of tokenized text, one for each combination of data, tokenizer and settings. If several
 * processes need the same one, one creates it while the others wait.
 */
public final class TokenCache {
  private final Path folder;
  private final @Nullable Cache cache;
  private final Consumer<Notice> notices;

  /**
   * @param folder created if it does not exist
   * @param cache lists and bounds the entries; null if the folder is not its business
   * @param notices receives lines for the user
   */
  TokenCache(Path folder, @Nullable Cache cache, Consumer<Notice> notices) {
    this.folder = folder;
    this.cache = cache;
    this.notices = notices;
  }

  public static String key(List<byte[]> parts) {
    MessageDigest digest = Sha256.start();
    for (byte[] part : parts) {
      digest.update((part.length + ":").getBytes(StandardCharsets.UTF_8));
      digest.update(part);
    }
    return HexFormat.of().formatHex(digest.digest(), 0, 10);
  }

  /**
   * Returns the entry with this key, creating it if necessary.
   *
   * @param about what the text is, in a user's words
   * @param maker writes the tokens into an empty folder
   * @throws IOException if it cannot be made
   */
  public TokenCorpus get(String name, String about, CacheFiles.Writer maker) throws IOException {
    return get(name, about, maker, TokenFolder::isComplete, TokenFolder::read);
  }

  /** Returns an entry of any form, which {@code maker} writes if the cache lacks it. */
  public <T> T get(
      String name,
      String about,
      CacheFiles.Writer maker,
      CacheFiles.Check complete,
      IOBiFunction<Path, Arena, T> reader)
      throws IOException {
    Path ready = folder.resolve(name);
    try {
      Platform.current().ownerOnly().createFolders(folder);
    } catch (IOException e) {
      throw new IOException(
          Texts.format(
              "cannot cache tokenized text in %s: %s; set data.cache to another folder",
              folder, UnreadableDataException.reason(e)),
          e);
    }
    Runnable release = reserve(ready, about);
    try {
      CacheFiles.makeOnce(
          ready,
          complete,
          () ->
              notices.accept(
                  Notice.plain("waiting for another process to finish tokenizing the same text")),
          _ -> {
            CacheFiles.writeFolder(ready, complete, maker);
            trim();
          });
      return reader.apply(ready, Cache.arenaUntil(release));
    } catch (IOException | RuntimeException e) {
      release.run();
      throw e;
    }
  }

  /** The tokens do not lie in the cache's folder, so they can do without it. */
  private Runnable reserve(Path ready, String about) {
    Cache.Claim claim = new Cache.Claim(new CacheEntry(CacheKind.TOKENS, ready), 0, about);
    try {
      return cache == null ? () -> {} : cache.reserve(List.of(claim), notices);
    } catch (IOException e) {
      return () -> {};
    }
  }

  private void trim() {
    if (cache == null) {
      return;
    }
    try {
      cache.trim(notices);
    } catch (IOException e) {
      notices.accept(
          Notice.note(
              Texts.format(
                  "the tokens in %s stay until you delete them, because the cache %s cannot be"
                      + " written: %s",
                  folder, cache.folder(), UserCache.reason(e))));
    }
  }

  /** The cache that a request names, or else that of its run. */
  public static TokenCache of(DatasetRequest request) {
    // A folder that the user names is the user's to clean.
    Cache bounding = request.get(TextRequest.CACHE).isEmpty() ? UserCache.get() : null;
    return new TokenCache(TextRequest.cache(request), bounding, TextRequest.notices(request));
  }
}
