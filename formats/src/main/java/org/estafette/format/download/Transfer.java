package org.estafette.format.download;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;

/** One file at its source, and what the user is told while it comes. */
public interface Transfer {
  /** The file's size in bytes. */
  long size();

  /** The digest that the file must have, in hexadecimal. */
  String digest();

  /** Computes such a digest from the file's bytes. */
  MessageDigest newDigest();

  /** The bytes that follow those of the partial file, which it may {@link PartialFile#clear}. */
  InputStream open(PartialFile partial) throws IOException;

  /** The failure of a stream that has ended when the file had only that length. */
  default IOException endedEarly(long length) {
    return new IOException("a file ended after " + length + " of " + size() + " bytes");
  }

  /** Some bytes have arrived, and the file now has that length. */
  default void arrived(int bytes, long length) {}

  /** The file had the wrong digest, and is fetched once more. */
  default void startsAgain() {}
}
