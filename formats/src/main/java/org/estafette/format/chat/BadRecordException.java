package org.estafette.format.chat;

/** Thrown if records cannot be trained on; the message has their positions. */
public final class BadRecordException extends Exception {
  private final String file;

  BadRecordException(String file, String message) {
    super(message);
    this.file = file;
  }

  public String file() {
    return file;
  }
}
