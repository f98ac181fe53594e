package org.estafette.format.hub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.estafette.format.download.Transfer;
import org.estafette.platform.Sha256;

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

  /** The transfer of a file, from wherever its bytes come. */
  abstract static class Download implements Transfer {
    final RemoteFile file;

    Download(RemoteFile file) {
      this.file = file;
    }

    @Override
    public long size() {
      return file.size;
    }

    @Override
    public String digest() {
      return file.tag;
    }

    @Override
    public IOException endedEarly(long length) {
      return new TransferException("the transfer ended early", null);
    }

    /** Computes a hash of the same kind as the tag. */
    @Override
    public MessageDigest newDigest() {
      if (file.tag.length() != 40) {
        return Sha256.start();
      }
      try {
        MessageDigest git = MessageDigest.getInstance("SHA-1");
        git.update(("blob " + file.size + "\0").getBytes(StandardCharsets.US_ASCII));
        return git;
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every JDK has SHA-1", e);
      }
    }
  }
}
