package org.estafette.format.hub;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.format.ModelFileException;
import org.estafette.format.download.Retries;

/**
 * Reads ranges of the files of a data set. A file that the cache has is read there. The Hub has no
 * hash of a range, so only the connection vouches for it. Thread-safe.
 */
public final class HubRanges {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** From so many files on, the pages of the Hub's list take fewer requests than the files. */
  private static final int MANY_FILES = 16;

  private final DataSetFiles files;
  private final HubSettings settings;
  private final HubApi api;
  private final RangeRequests requests;
  private final RangePatience patience;

  HubRanges(DataSetFiles files, HubSettings settings, HubApi api, RangePatience patience) {
    this.files = files;
    this.settings = settings;
    this.api = api;
    this.requests = new RangeRequests(files.name(), api);
    this.patience = patience;
  }

  /** The sizes of some files, by their names. The cache remembers them. */
  public Map<String, Long> sizes(List<String> names) throws IOException {
    Path note = files.sizesNote();
    Map<String, Long> sizes =
        Files.exists(note)
            ? JSON.readValue(note.toFile(), new TypeReference<TreeMap<String, Long>>() {})
            : new TreeMap<>();
    for (String name : names) {
      if (Files.isRegularFile(files.inCache(name))) {
        sizes.put(name, Files.size(files.inCache(name)));
      } else if (files.listedSize(name) >= 0) {
        sizes.put(name, files.listedSize(name));
      }
    }
    List<String> missing = names.stream().filter(name -> !sizes.containsKey(name)).toList();
    if (!missing.isEmpty()) {
      checkOnline();
      Map<String, Long> listed = new HashMap<>();
      if (missing.size() >= MANY_FILES) {
        for (String folder : DataSetFiles.foldersOf(missing)) {
          api.sizes(files.name(), folder).ifPresent(listed::putAll);
        }
      }
      for (String name : missing) {
        long size = listed.getOrDefault(name, -1L);
        sizes.put(name, size >= 0 ? size : api.describe(files.name(), name).size());
      }
      CachedRepository.note(note, JSON.writeValueAsString(sizes));
    }
    return sizes;
  }

  /**
   * Reads so many bytes, which the file must have. It waits through an outage, without end unless
   * {@linkplain Hub#withStandIn another machine can stand in}, and goes on where it has stopped.
   *
   * @param size of the file
   * @throws ModelFileException if they are refused, so that waiting does not help
   */
  public byte[] read(String name, long size, long from, int length) throws IOException {
    Path cached = files.inCache(name);
    if (Files.isRegularFile(cached)) {
      try (RandomAccessFile file = new RandomAccessFile(cached.toFile(), "r")) {
        byte[] bytes = new byte[length];
        file.seek(from);
        file.readFully(bytes);
        return bytes;
      }
    }
    checkOnline();
    ByteBuffer bytes = ByteBuffer.allocate(length);
    Retries retries = patience.retries();
    int[] attempts = {0};
    while (bytes.hasRemaining()) {
      retries.get(() -> {
        attempts[0]++;
        return fillSome(name, size, from, bytes);
      });
      patience.arrived(attempts[0] > 1);
    }
    return bytes.array();
  }

  /** An attempt that brings anything is a success, so that a bad line needs no pauses. */
  private ByteBuffer fillSome(String name, long size, long from, ByteBuffer bytes)
      throws IOException {
    int before = bytes.position();
    try {
      requests.fill(name, size, from + before, bytes);
    } catch (TransferException e) {
      if (bytes.position() == before) {
        throw e;
      }
    }
    return bytes;
  }

  private void checkOnline() throws ModelFileException {
    if (settings.offline()) {
      throw new ModelFileException(
          "HF_HUB_OFFLINE forbids a download of " + files.name().repository());
    }
  }
}
