package org.estafette.format.data.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.estafette.format.data.corpus.FileTally;
import org.estafette.format.data.token.TokenTrace;
import org.estafette.platform.Sha256;

/** Counts the tokens of each file, and hashes those of each split. */
final class TokenTracer {

  private final Map<Path, FileTally> files = new LinkedHashMap<>();
  private final MessageDigest training = Sha256.start();
  private final MessageDigest validation = Sha256.start();
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
  private final IntBuffer asTokens = buffer.asIntBuffer();
  private final CRC32C checksum = new CRC32C();

  /** Lists a file in which a document was found, even if none of it is kept. */
  void read(Path file) {
    files.computeIfAbsent(file, FileTally::new);
  }

  /**
   * Counts the next tokens. Only their checksums enter the digest, because SHA-256 of all tokens
   * would take longer than reading a text as bytes does.
   */
  void add(Path file, int[] tokens, boolean forTraining) {
    files.computeIfAbsent(file, FileTally::new).add(tokens.length, forTraining);
    for (int from = 0; from < tokens.length; from += asTokens.capacity()) {
      int count = Math.min(asTokens.capacity(), tokens.length - from);
      asTokens.put(0, tokens, from, count);
      checksum.reset();
      checksum.update(buffer.array(), 0, count * Integer.BYTES);
      buffer.putInt(0, (int) checksum.getValue()).putInt(Integer.BYTES, count);
      (forTraining ? training : validation).update(buffer.array(), 0, Long.BYTES);
    }
  }

  TokenTrace finish() {
    MessageDigest both = Sha256.start();
    both.update(training.digest());
    both.update(validation.digest());
    return new TokenTrace(
        files.values().stream().map(FileTally::piece).toList(),
        HexFormat.of().formatHex(both.digest()));
  }
}
