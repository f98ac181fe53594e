package org.estafette.format.data.text;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.token.TokenBlocks;
import org.estafette.format.data.token.TokenSink;
import org.estafette.format.data.token.TokenTrace;

/** Keeps the byte tokens of a small text in memory, so that its run needs no cache. */
final class ByteTokens implements TokenSink {
  private final Side training = new Side();
  private final Side validation = new Side();
  private final TokenBlocks blocks = TokenBlocks.growing();

  /** Bytes in pages, which are never copied. */
  private static final class Side {
    private static final int PAGE = 1 << 18;

    private final List<MemorySegment> full = new ArrayList<>();
    private byte[] page = new byte[PAGE];
    private int filled;

    void add(int[] tokens) {
      for (int done = 0; done < tokens.length; ) {
        if (filled == PAGE) {
          full.add(MemorySegment.ofArray(page));
          page = new byte[PAGE];
          filled = 0;
        }
        int count = Math.min(PAGE - filled, tokens.length - done);
        for (int i = 0; i < count; i++) {
          page[filled + i] = (byte) tokens[done + i];
        }
        filled += count;
        done += count;
      }
    }

    TokenArray tokens() {
      List<MemorySegment> all = new ArrayList<>(full);
      all.add(MemorySegment.ofArray(page).asSlice(0, filled));
      return new TokenArray(all, 1);
    }
  }

  @Override
  public void add(int[] tokens, TextPart part) {
    if (part.training()) {
      blocks.add(tokens.length, part.origin().source(), part.origin().key(), part.offset());
      training.add(tokens);
    } else {
      validation.add(tokens);
    }
  }

  TokenCorpus corpus(TokenTrace trace) {
    TokenArray heldOut = validation.tokens();
    return new TokenCorpus(
        training.tokens(),
        blocks.starts(),
        blocks.keys(),
        blocks.sourceOf(),
        blocks.sources(),
        heldOut,
        heldOut.length(),
        trace.pieces(),
        trace.digest());
  }
}
