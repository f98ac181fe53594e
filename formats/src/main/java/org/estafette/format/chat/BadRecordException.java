package org.estafette.format.chat;

/** Thrown if records cannot be trained on; the message begins with the first one's position. */
public final class BadRecordException extends Exception {
  private static final long serialVersionUID = 1;

  private final String file;

  BadRecordException(String file, String message) {
    super(message);
    this.file = file;
  }

  public String file() {
    return file;
  }
}
