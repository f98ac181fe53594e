package org.estafette.format.data.corpus;

import org.estafette.format.data.folder.DocumentCandidate;

/**
 * A part of a document.
 *
 * @param text in UTF-8
 * @param training whether it is for training, not for validation
 * @param offset its position in the document, in bytes
 * @param last whether the document ends with it
 */
public record TextPart(byte[] text, boolean training, Origin origin, long offset, boolean last) {
  /**
   * The document that a part belongs to.
   *
   * @param source where it belongs, such as a folder
   * @param key a hash of its text
   */
  public record Origin(DocumentCandidate file, String source, long key) {}
}
