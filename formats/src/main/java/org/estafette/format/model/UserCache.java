package org.estafette.format.model;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformFiles;

/** The folder for what is derived from models or fetched from runs, and can be made again. */
public final class UserCache {
  /** The environment variable that names it; a system property of the same name wins. */
  public static final String VARIABLE = "ESTAFETTE_CACHE";

  private UserCache() {}

  /** It need not exist yet. */
  public static Path folder() {
    if (!variable(VARIABLE).isEmpty()) {
      return Path.of(variable(VARIABLE)).toAbsolutePath();
    }
    if (!variable("XDG_CACHE_HOME").isEmpty()) {
      return Path.of(variable("XDG_CACHE_HOME"), "estafette").toAbsolutePath();
    }
    PlatformFiles files = Platform.current().files();
    return files.caches(files.home(variable("HOME"))).resolve("estafette").toAbsolutePath();
  }

  /** Where the files lie that were fetched from coordinators. */
  public static Path fetched() {
    return folder().resolve("files");
  }

  private static String variable(String name) {
    String value = System.getProperty(name, System.getenv(name));
    return value == null ? "" : value.strip();
  }

  /** A file name that stands for these lines. */
  static String key(List<String> lines) {
    byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(sha256().digest(text), 0, 16);
  }

  /** A new digest of the kind that names the entries. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Why it cannot be used, without a path. */
  public static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException f -> f.getReason() == null ? "it is no folder" : f.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }
}
