package org.estafette.format.gguf;

/** Thrown for a family or a tokenizer that is unknown here, but that llama.cpp may know. */
public final class NeedsConverterException extends IllegalArgumentException {
  NeedsConverterException(String reason) {
    super(reason);
  }
}
