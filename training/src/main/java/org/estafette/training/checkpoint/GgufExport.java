package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.format.gguf.GgufModel;
import org.estafette.format.model.ModelTerms;

/** Puts a GGUF file and the texts beside it on the disk, each atomically. It replaces no file. */
public final class GgufExport {
  /** The name under which Ollama looks for a Modelfile. */
  public static final String MODELFILE = "Modelfile";

  private final DurableFiles disk = new DurableFiles(CrashPoints.NONE);
  private final Path target;

  /** Throws a {@link CheckpointException} if the file already exists. */
  public GgufExport(Path target) throws CheckpointException {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new CheckpointException(
          target + " already exists (expected a new file); delete it, or choose another name");
    }
    this.target = target;
  }

  /**
   * Writes the model, and beside it its card, the files of its licence and, if Ollama can run it,
   * its Modelfile.
   *
   * @return where each of these is, by its usual name
   */
  public Map<String, Path> write(GgufModel model, String card, ModelTerms terms)
      throws IOException {
    String name = target.getFileName().toString();
    String stem = name.replaceFirst("\\.[^.]*$", "");
    Map<String, byte[]> texts = new LinkedHashMap<>();
    if (model.whyNotForOllama().isEmpty()) {
      texts.put(MODELFILE, model.modelfile(name, terms).getBytes(StandardCharsets.UTF_8));
    }
    texts.put(ModelTerms.CARD, card.getBytes(StandardCharsets.UTF_8));
    texts.putAll(terms.files());
    Path folder = target.toAbsolutePath().resolveSibling(".");
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.normalize());
    }
    // As a folder's export does, it clears away what an interrupted one has left.
    Path temporary = folder.resolve(".writing-" + name);
    disk.deleteFolder(temporary);
    disk.makeFolder(temporary);
    try {
      disk.write(temporary.resolve(name), sink -> model.writeTo(sink, stem, terms));
      Map<String, Path> places = new LinkedHashMap<>();
      for (Map.Entry<String, byte[]> text : texts.entrySet()) {
        disk.write(temporary.resolve(text.getKey()), text.getValue());
        places.put(text.getKey(), placeFor(text.getKey(), text.getValue(), stem));
      }
      disk.rename(temporary.resolve(name), target);
      for (Map.Entry<String, Path> place : places.entrySet()) {
        if (!Files.exists(place.getValue())) {
          disk.rename(temporary.resolve(place.getKey()), place.getValue());
        }
      }
      disk.forceFolder(folder);
      return places;
    } finally {
      disk.deleteFolder(temporary);
    }
  }

  /**
   * The first name that is free, or already has this text. Only a Modelfile may go without the
   * model's name: a README or a LICENSE would seem to be that of the whole folder.
   */
  private Path placeFor(String usual, byte[] text, String stem) throws IOException {
    for (int n = usual.equals(MODELFILE) ? 0 : 1; ; n++) {
      Path file =
          target.resolveSibling(n == 0 ? usual : stem + (n == 1 ? "." : "-" + n + ".") + usual);
      if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS) || holds(file, text)) {
        return file;
      }
    }
  }

  private static boolean holds(Path file, byte[] text) throws IOException {
    return Files.isRegularFile(file)
        && Files.size(file) == text.length
        && Arrays.equals(Files.readAllBytes(file), text);
  }
}
