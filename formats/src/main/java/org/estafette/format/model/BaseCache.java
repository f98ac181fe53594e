package org.estafette.format.model;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.CacheKind;
import org.estafette.cache.NoRoomException;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.format.ModelFileException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/**
 * Converted models, one file for each content and format, so that the processes of a machine share
 * their pages.
 */
final class BaseCache {
  /** Increase it when the same plan yields other bytes. */
  private static final String VERSION = "1";

  /** A model's folder in the Hub's cache. */
  private static final Pattern SNAPSHOT = Pattern.compile("models--([\\w.-]+)[/\\\\]snapshots");

  private final Cache cache = UserCache.get();
  private final Path folder = cache.bases();
  private final Consumer<Notice> notices;

  BaseCache(Consumer<Notice> notices) {
    this.notices = notices;
  }

  /**
   * The result of a conversion: mapped from the cache or, if that cannot be written, in memory.
   *
   * @param content identifies the values that are converted
   */
  MemorySegment get(List<String> content, BaseConversion conversion) throws IOException {
    List<String> parts = new ArrayList<>(content);
    parts.addAll(conversion.plan());
    parts.add(VERSION);
    Path file = folder.resolve(UserCache.key(parts) + "." + conversion.format());
    try {
      return open(file, conversion);
    } catch (ModelFileException
        | ClosedByInterruptException
        | FileLockInterruptionException
        | InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "cannot keep the %s base in %s (%s), so each process converts it into its"
                      + " own memory; set %s to a folder with room for %s",
                  conversion.format(),
                  folder,
                  UserCache.reason(e),
                  UserCache.VARIABLE,
                  Sizes.bytes(conversion.bytes()))));
      MemorySegment own = Arena.ofAuto().allocate(conversion.bytes(), 64);
      conversion.writeTo((bytes, offset) -> own.asSlice(offset).copyFrom(bytes));
      return own;
    }
  }

  private MemorySegment open(Path file, BaseConversion conversion) throws IOException {
    CacheFiles.Check check = f -> Files.isRegularFile(f) && Files.size(f) == conversion.bytes();
    Runnable release = reserve(file, conversion, check);
    try {
      CacheFiles.makeOnce(
          file,
          check,
          () ->
              notices.accept(
                  Notice.of(Label.BASE, "waiting for another process to convert the base model")),
          _ -> convert(file, check, conversion));
      try (FileChannel in = FileChannel.open(file)) {
        return in.map(
            FileChannel.MapMode.READ_ONLY, 0, conversion.bytes(), Cache.arenaUntil(release));
      }
    } catch (IOException | RuntimeException e) {
      release.run();
      throw e;
    }
  }

  private Runnable reserve(Path file, BaseConversion conversion, CacheFiles.Check check)
      throws IOException {
    String about = nameOf(conversion.model()) + " in " + conversion.format();
    CacheEntry entry = new CacheEntry(CacheKind.BASE, file);
    try {
      return cache.reserve(List.of(new Cache.Claim(entry, conversion.bytes(), about)), notices);
    } catch (IOException e) {
      if (!check.isComplete(file)) {
        if (e instanceof NoRoomException || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        Platform.current().ownerOnly().createFolders(folder);
      }
      return () -> {}; // The cache's lock lies in another folder, which may be out of reach.
    }
  }

  private static String nameOf(Path model) {
    Path path = model.toAbsolutePath().normalize();
    if (path.startsWith(UserCache.fetched())) {
      return "a fetched model";
    }
    Matcher hub = SNAPSHOT.matcher(path.toString());
    return hub.find() ? hub.group(1).replace("--", "/") : path.toString();
  }

  private void convert(Path file, CacheFiles.Check check, BaseConversion conversion)
      throws IOException {
    if (Files.exists(file)) {
      notices.accept(Notice.caution(file + " is incomplete, and is written again"));
    }
    notices.accept(
        Notice.of(
            Label.BASE,
            "converting the base model to " + conversion.format() + ", once, into " + file));
    CacheFiles.write(
        file,
        check,
        part -> {
          try (FileChannel out =
              FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            conversion.writeTo((bytes, offset) -> {
              ByteBuffer buffer = bytes.asByteBuffer();
              while (buffer.hasRemaining()) {
                out.write(buffer, offset + buffer.position());
              }
            });
            out.force(true);
          }
        });
  }
}
