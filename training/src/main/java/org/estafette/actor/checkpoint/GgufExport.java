package org.estafette.actor.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import org.estafette.format.gguf.GgufModel;

/** Puts a GGUF file and its Modelfile on the disk, each atomically. It replaces no file. */
public final class GgufExport {
  /** The name under which Ollama looks for a Modelfile. */
  public static final String MODELFILE = "Modelfile";

  private final DurableFiles disk = new DurableFiles(CrashPoints.NONE);
  private final Path target;

  /**
   * @throws CheckpointException if the file already exists
   */
  public GgufExport(Path target) throws CheckpointException {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new CheckpointException(
          target + " already exists (expected a new file); delete it, or choose another name");
    }
    this.target = target;
  }

  /**
   * Writes both files.
   *
   * @return the Modelfile, which is named after the model if another one is there
   */
  public Path write(GgufModel model) throws IOException {
    String name = target.getFileName().toString();
    byte[] text = model.modelfile(name).getBytes(StandardCharsets.UTF_8);
    Path folder = target.toAbsolutePath().resolveSibling(".");
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.normalize());
    }
    // As a folder's export does, it clears away what an interrupted one has left.
    Path temporary = folder.resolve(".writing-" + name);
    disk.deleteFolder(temporary);
    disk.makeFolder(temporary);
    try {
      disk.write(temporary.resolve(name), model::writeTo);
      disk.write(temporary.resolve(MODELFILE), text);
      Path modelfile = placeFor(text, name);
      disk.rename(temporary.resolve(name), target);
      if (!Files.exists(modelfile)) {
        disk.rename(temporary.resolve(MODELFILE), modelfile);
      }
      disk.forceFolder(folder);
      return modelfile;
    } finally {
      disk.deleteFolder(temporary);
    }
  }

  /** The first name that is free, or already has this text. */
  private Path placeFor(byte[] text, String model) throws IOException {
    String stem = model.replaceFirst("\\.[^.]*$", "");
    Path file = target.resolveSibling(MODELFILE);
    for (int n = 1; Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !holds(file, text); n++) {
      file = target.resolveSibling(stem + (n == 1 ? "" : "-" + n) + "." + MODELFILE);
    }
    return file;
  }

  private static boolean holds(Path file, byte[] text) throws IOException {
    return Files.isRegularFile(file)
        && Files.size(file) == text.length
        && Arrays.equals(Files.readAllBytes(file), text);
  }
}
