package org.estafette.format.data;

import java.util.Arrays;

/**
 * A part of a document.
 *
 * @param text in UTF-8
 * @param training whether it is for training, not for validation
 * @param document that it belongs to
 * @param offset its position in the document, in bytes
 * @param last whether the document ends with it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record TextPart(
    byte[] text, boolean training, StreamedDocument document, long offset, boolean last) {
  /** The part before {@code end}, for training. */
  TextPart until(int end) {
    return new TextPart(
        Arrays.copyOf(text, nextBoundary(end)), true, document, offset, last && end == text.length);
  }

  /** The part from {@code start} on, for validation. */
  TextPart from(int start) {
    int from = nextBoundary(start);
    return new TextPart(
        Arrays.copyOfRange(text, from, text.length), false, document, offset + from, last);
  }

  /** The first character boundary at or after a position. */
  private int nextBoundary(int at) {
    int end = at;
    while (end < text.length && (text[end] & 0xC0) == 0x80) {
      end++;
    }
    return end;
  }
}
