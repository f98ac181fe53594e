/**
 * Writes a model as one GGUF file, which llama.cpp and Ollama load, and a Modelfile for Ollama.
 *
 * <p>Allowed here: what llama.cpp expects of all models and tokenizers. Not allowed: what holds for
 * one model family only, which is in that family's file.
 */
@NullMarked
package org.estafette.format.gguf;

import org.jspecify.annotations.NullMarked;
