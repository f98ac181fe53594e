package org.estafette.training.config.wrong;

/** Formats numbers in the default locale. Never run. */
public final class KnowsTheUsersLocale {
  String message() {
    return "%,d steps".formatted(1000);
  }
}
