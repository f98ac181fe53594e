package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Thrown if a key file is missing or invalid; the message says which and why. */
final class BadKeyFileException extends Exception {
  private static final long serialVersionUID = 1L;

  BadKeyFileException(Path file, String why) {
    super(file + " " + why);
  }

  static BadKeyFileException unreadable(Path file, IOException e) {
    return new BadKeyFileException(
        file,
        switch (e) {
          case NoSuchFileException n -> "is missing";
          case AccessDeniedException d -> "cannot be read by " + System.getProperty("user.name");
          default -> "cannot be read: " + e.getMessage();
        });
  }

  String text() {
    return String.valueOf(getMessage());
  }
}
