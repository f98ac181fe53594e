package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.format.data.file.UnreadableDataException;

/** What all readers of text need to know about the path of their data. */
public final class DataPaths {
  private DataPaths() {}

  /**
   * The Java sources of the running JDK.
   *
   * @throws UnreadableDataException if it has none
   */
  public static Path jdkSources() throws UnreadableDataException {
    return jdkSources(Path.of(System.getProperty("java.home")));
  }

  static Path jdkSources(Path javaHome) throws UnreadableDataException {
    Path zip = javaHome.resolve("lib").resolve("src.zip");
    if (!Files.isRegularFile(zip)) {
      throw new UnreadableDataException(
          zip.toString(),
          "without --data, training reads the Java sources that come with the JDK, and this JDK has"
              + " none. Name a text file, a folder or a zip: --data PATH; or install the sources of"
              + " this JDK");
    }
    return zip;
  }

  public static long size(Path path) throws UnreadableDataException {
    try {
      if (!Files.isRegularFile(path) && Files.exists(path)) {
        throw new UnreadableDataException(path.toString(), "it is neither a file nor a folder");
      }
      return Files.size(path);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(path.toString(), 0, e);
    }
  }

  public static boolean isZip(Path path) {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] head = in.readNBytes(4);
      // A zip begins with a local file header or, if it is empty, with the end record.
      return head.length == 4
          && head[0] == 'P'
          && head[1] == 'K'
          && ((head[2] == 3 && head[3] == 4) || (head[2] == 5 && head[3] == 6));
    } catch (IOException e) {
      return false; // Reading it will fail in the same way and report it.
    }
  }

  public static String fileName(Path path) {
    Path name = path.toAbsolutePath().normalize().getFileName();
    return name == null ? path.toString() : name.toString();
  }
}
