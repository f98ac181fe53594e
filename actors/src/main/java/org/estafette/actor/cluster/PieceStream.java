package org.estafette.actor.cluster;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import org.estafette.actor.protocol.FileMessage;
import org.estafette.format.download.Retries;

/**
 * Reads a file with a window of requests in flight. Pieces share their connection with control
 * messages, so the window grows only while answers come about as fast as on an idle link.
 */
final class PieceStream extends InputStream {
  /** 4 MB, which fill 600 Mbit/s at a round trip of 50 ms. */
  static final int MAX_WINDOW = 128;

  /** How long pieces may wait in queues. */
  private static final long QUEUED_NANOS = Duration.ofMillis(150).toNanos();

  private record Answer(FileMessage.Piece piece, long nanos) {}

  private final LongFunction<CompletionStage<FileMessage.Piece>> ask;
  private final Deque<CompletionStage<Answer>> inFlight = new ArrayDeque<>();
  private ByteBuffer current = ByteBuffer.allocate(0);
  private boolean last;
  private long next;
  private int window = 1;
  private long quickest = Long.MAX_VALUE;

  /**
   * @param ask requests the piece at an offset, and fails if no answer comes
   */
  PieceStream(long from, LongFunction<CompletionStage<FileMessage.Piece>> ask) {
    this.next = from;
    this.ask = ask;
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(current.get()) : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return count;
  }

  private boolean fill() throws IOException {
    if (current.hasRemaining() || last) {
      return current.hasRemaining();
    }
    for (; inFlight.size() < window; next += FileMessage.PIECE_BYTES) {
      long asked = System.nanoTime();
      inFlight.add(ask.apply(next).thenApply(p -> new Answer(p, System.nanoTime() - asked)));
    }
    Answer answer = await(inFlight.element());
    FileMessage.Piece piece = answer.piece();
    if (!piece.failure().isEmpty()) {
      throw piece.permanent()
          ? new FileNotFoundException(piece.failure())
          : new IOException(piece.failure());
    }
    inFlight.remove();
    quickest = Math.min(quickest, answer.nanos());
    window =
        Math.clamp(window + (answer.nanos() - quickest < QUEUED_NANOS ? 1 : -1), 1, MAX_WINDOW);
    last = piece.bytes().length < FileMessage.PIECE_BYTES;
    current = ByteBuffer.wrap(piece.bytes());
    return current.hasRemaining();
  }

  /** Waits for the answer to a request that has a timeout of its own. */
  static <T> T await(CompletionStage<T> answer) throws IOException {
    try {
      return answer.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new IOException("the coordinator does not answer", e);
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    }
  }
}
