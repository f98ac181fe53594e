package org.estafette.format.data.token;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.estafette.algorithm.data.TokenType;
import org.estafette.format.data.file.UnreadableDataException;

/** Reads the files of llm.c, and those without any header, as nanoGPT and Dolma write them. */
final class RawTokenFile {
  /** The header of llm.c is 256 integers: one of these two, a version, and the number of tokens. */
  private static final int HEADER = 1024;

  private static final int GPT2 = 20240520;
  private static final int LLAMA3 = 20240801;

  /** No tokenizer has this many tokens. */
  private static final int MAX_VOCABULARY = 1 << 20;

  /** The width of tokens is recognised from this many places. */
  private static final int SAMPLE = 512;

  /** Fewer numbers than this may all be small by chance. */
  private static final int FEW = 16;

  private RawTokenFile() {}

  static TokenFile read(Path path, MemorySegment memory, int vocabulary)
      throws UnreadableDataException {
    TokenType word = TokenType.unsigned(4);
    long magic = memory.byteSize() < HEADER ? 0 : word.get(memory, 0);
    if (magic == GPT2 || magic == LLAMA3) {
      return new TokenFile(path, memory, HEADER, TokenType.unsigned(magic == GPT2 ? 2 : 4))
          .expecting(word.get(memory, 2), "its header");
    }
    if (memory.byteSize() % 2 != 0) {
      throw new UnreadableDataException(
          path.toString(),
          "it has "
              + memory.byteSize()
              + " bytes (expected tokens of 2, 4 or 8 bytes each): copy or write it again");
    }
    TokenType type =
        hasWidth(memory, 8, vocabulary)
            ? TokenType.signed(8)
            : hasWidth(memory, 4, vocabulary) ? TokenType.signed(4) : TokenType.unsigned(2);
    if (memory.byteSize() % type.width() != 0) {
      throw new UnreadableDataException(
          path.toString(),
          memory.byteSize(),
          "it ends within a token of " + type.width() + " bytes: copy or write it again",
          null);
    }
    return new TokenFile(path, memory, 0, type);
  }

  /**
   * Two narrow tokens, read as one, give a huge number unless the second is among the first
   * sixteen, and no text has those at nearly every other place.
   */
  private static boolean hasWidth(MemorySegment memory, int width, int vocabulary) {
    long count = memory.byteSize() / width;
    if (count < FEW && memory.byteSize() % width != 0) {
      return false;
    }
    // A vocabulary of a few letters does have them there.
    long bound = count < FEW ? vocabulary : vocabulary <= 256 ? 1 << 16 : MAX_VOCABULARY;
    TokenType whole = TokenType.unsigned(width);
    TokenType half = TokenType.unsigned(width / 2);
    long places = Math.min(count, SAMPLE);
    // Neighbouring places share a page of the file, which keeps the reads few.
    long runs = Math.ceilDiv(places, FEW);
    int small = 0;
    int large = 0;
    for (int i = 0; i < places; i++) {
      long at = count <= SAMPLE ? i : count * (i / FEW) / runs + i % FEW;
      // Padding repeats one token, and says nothing about the width.
      if (half.get(memory, 2 * at) != half.get(memory, 2 * at + 1)) {
        if (Long.compareUnsigned(whole.get(memory, at), bound) < 0) {
          small++;
        } else {
          large++;
        }
      }
    }
    // A few foreign tokens must be reported as such, and not change the width.
    return small > 9 * large;
  }
}
