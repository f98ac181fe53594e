package org.estafette.format.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The files that tell transformers how to prepare images and sound for a multimodal model. */
public final class ProcessorFiles {
  static final List<String> NAMES =
      List.of(
          "processor_config.json",
          "preprocessor_config.json",
          "video_preprocessor_config.json",
          "audio_tokenizer_config.json");

  private ProcessorFiles() {}

  /** The processor's files in a folder, by name. */
  public static Map<String, byte[]> in(Path folder) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (String name : NAMES) {
      if (Files.isRegularFile(folder.resolve(name))) {
        files.put(name, Files.readAllBytes(folder.resolve(name)));
      }
    }
    return files;
  }
}
