package org.estafette.format.chat;

/** Thrown if a record cannot be trained on; the message begins with its position in the file. */
public final class BadRecordException extends Exception {
  private static final long serialVersionUID = 1;

  private final String file;

  BadRecordException(RawRecord record, String reason) {
    super(record.position() + ": " + reason);
    this.file = record.file();
  }

  public String file() {
    return file;
  }
}
