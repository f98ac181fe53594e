package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A file as the Hub describes it.
 *
 * @param tag in hexadecimal: the SHA-256 of a large file, or git's hash of a small one
 * @param size in bytes
 */
record RemoteFile(String name, String tag, long size) {
  static boolean isTag(String text) {
    return text.matches("[0-9a-f]{40}|[0-9a-f]{64}");
  }

  /** The hash of a local file, of the same kind as the tag. */
  String hash(Path file) throws IOException {
    boolean git = tag.length() == 40;
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance(git ? "SHA-1" : "SHA-256");
      if (git) {
        digest.update(("blob " + Files.size(file) + "\0").getBytes(StandardCharsets.US_ASCII));
      }
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1 and SHA-256", e);
    }
  }
}
