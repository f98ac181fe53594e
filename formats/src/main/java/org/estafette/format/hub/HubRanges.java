package org.estafette.format.hub;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.format.ModelFileException;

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

  HubRanges(DataSetFiles files, HubSettings settings, HubApi api) {
    this.files = files;
    this.settings = settings;
    this.api = api;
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
      }
    }
    List<String> missing = names.stream().filter(name -> !sizes.containsKey(name)).toList();
    if (!missing.isEmpty()) {
      checkOnline();
      Map<String, Long> listed = missing.size() < MANY_FILES ? Map.of() : api.sizes(files.name());
      for (String name : missing) {
        long size = listed.getOrDefault(name, -1L);
        sizes.put(name, size >= 0 ? size : api.describe(files.name(), name).size());
      }
      CachedRepository.note(note, JSON.writeValueAsString(sizes));
    }
    return sizes;
  }

  /** Reads so many bytes, which the file must have. */
  public byte[] read(String name, long from, int length) throws IOException {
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
    return length == 0 ? new byte[0] : api.read(files.name(), name, from, length);
  }

  private void checkOnline() throws ModelFileException {
    if (settings.offline()) {
      throw new ModelFileException(
          "HF_HUB_OFFLINE forbids a download of " + files.name().repository());
    }
  }
}
