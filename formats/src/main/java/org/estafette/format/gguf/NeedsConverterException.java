package org.estafette.format.gguf;

/** Thrown for a family or a tokenizer that is unknown here, but that llama.cpp may know. */
public final class NeedsConverterException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  NeedsConverterException(String reason) {
    super(reason);
  }
}
