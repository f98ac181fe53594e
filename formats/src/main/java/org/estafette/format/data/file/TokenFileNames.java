package org.estafette.format.data.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Recognises token files by their names, and pairs those of Megatron with their indexes. */
public final class TokenFileNames {
  /** The first bytes of the index of Megatron. */
  static final byte[] MAGIC = "MMIDIDX\0\0".getBytes(StandardCharsets.US_ASCII);

  private TokenFileNames() {}

  public static boolean isNamed(String name) {
    return name.endsWith(".bin") || name.endsWith(".ds") || name.endsWith(".npy");
  }

  /** The {@code .bin} that a path stands for if it is Megatron's index or prefix; else the path. */
  public static Path resolve(Path given) {
    String name = given.toString();
    boolean index = name.endsWith(".idx");
    Path tokens = Path.of((index ? stem(name) : name) + ".bin");
    if (!Files.isRegularFile(tokens) || !hasIndex(tokens)) {
      return given;
    }
    // Megatron makes a folder with the name of the prefix, for its cache.
    return index || !Files.exists(given) || holdsOnlyCache(given) ? tokens : given;
  }

  private static boolean holdsOnlyCache(Path folder) {
    return Arrays.equals(folder.toFile().list(), new String[] {"cache"});
  }

  public static Path index(Path tokens) {
    return Path.of(stem(tokens.toString()) + ".idx");
  }

  private static String stem(String name) {
    return name.substring(0, name.lastIndexOf('.'));
  }

  /** Other tools write {@code .idx} files too, so the first bytes decide. */
  public static boolean hasIndex(Path tokens) {
    if (!tokens.toString().endsWith(".bin")) {
      return false;
    }
    try (InputStream in = Files.newInputStream(index(tokens))) {
      return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
    } catch (IOException e) {
      return false;
    }
  }
}
