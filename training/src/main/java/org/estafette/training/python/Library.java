package org.estafette.training.python;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A library that the engine imports, with the versions that it supports. The wheel's extra {@code
 * torch} names the same.
 *
 * @param below the first version that is too new; empty if there is none
 */
record Library(String name, String least, String below) {
  static final List<Library> ALL =
      List.of(
          new Library("torch", "2.14", ""),
          new Library("transformers", "5.27", "6"),
          new Library("peft", "0.22", ""));

  /** As pip takes it. */
  String requirement() {
    return name + ">=" + least + (below.isEmpty() ? "" : ",<" + below);
  }

  /** What is wrong with a version (null for a missing library); empty if it is supported. */
  Optional<String> objection(@Nullable String version) {
    if (version == null) {
      return Optional.of("no " + name);
    }
    if (!Versions.atLeast(version, least)) {
      return Optional.of(name + " " + version + " (expected " + least + " or later)");
    }
    return !below.isEmpty() && Versions.atLeast(version, below)
        ? Optional.of(name + " " + version + " (expected one before " + below + ")")
        : Optional.empty();
  }
}
