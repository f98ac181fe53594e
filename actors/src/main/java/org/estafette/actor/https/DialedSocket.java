package org.estafette.actor.https;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import okio.ByteString;
import org.estafette.format.download.Retries;
import org.jspecify.annotations.Nullable;

/** A node's end of a WebSocket. It reads at most two messages ahead of its receiver. */
final class DialedSocket implements MessageSocket {
  private static final int NORMAL_CLOSURE = 1000;
  private static final long SHORTEST_PAUSE = Duration.ofMillis(1).toNanos() / 20;
  private static final long LONGEST_PAUSE = Duration.ofMillis(10).toNanos();

  private final WebSocket socket;
  private final Receiver receiver;
  private final Runnable onClose;

  DialedSocket(WebSocket socket, Receiver receiver, Runnable onClose) {
    this.socket = socket;
    this.receiver = receiver;
    this.onClose = onClose;
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    MessageBuffer.checkLength(message);
    if (receiver.ended != null || !socket.send(ByteString.of(message))) {
      throw receiver.failure();
    }
    // OkHttp closes a socket whose queue is full, and has no signal for one that is empty.
    long began = System.nanoTime();
    while (socket.queueSize() > 0) {
      if (receiver.ended != null) {
        throw receiver.failure();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw Retries.interrupted();
      }
      LockSupport.parkNanos(
          Math.clamp((System.nanoTime() - began) / 4, SHORTEST_PAUSE, LONGEST_PAUSE));
    }
  }

  @Override
  public ByteBuffer receive() throws IOException {
    return receiver.take();
  }

  @Override
  public void close() {
    receiver.discard();
    socket.close(NORMAL_CLOSURE, null);
    // OkHttp's own timeout would begin only when all that was sent has left.
    CompletableFuture.delayedExecutor(Waits.GOODBYE_SECONDS, TimeUnit.SECONDS)
        .execute(socket::cancel);
    onClose.run();
  }

  /** Holds OkHttp's reading thread, and so the sender, until the last message has been taken. */
  static final class Receiver extends WebSocketListener {
    /** Completes when the socket is open. A refusal fails it with an UncheckedIOException. */
    final CompletableFuture<WebSocket> opened = new CompletableFuture<>();

    private final Function<Response, IOException> refusal;
    private @Nullable ByteString arrived;
    private volatile @Nullable String ended;

    Receiver(Function<Response, IOException> refusal) {
      this.refusal = refusal;
    }

    private synchronized ByteBuffer take() throws IOException {
      try {
        while (arrived == null && ended == null) {
          wait();
        }
      } catch (InterruptedException e) {
        throw Retries.interrupted();
      }
      ByteString message = arrived;
      if (message == null) {
        throw failure();
      }
      arrived = null;
      notifyAll();
      return ByteBuffer.wrap(message.toByteArray());
    }

    private IOException failure() {
      return new IOException(Objects.requireNonNullElse(ended, Waits.LOST));
    }

    private synchronized void end(String why) {
      if (ended == null) {
        ended = why;
      }
      notifyAll();
    }

    /** Gives up a socket that has not opened in time. */
    void abandon(WebSocket socket) {
      discard();
      socket.cancel();
    }

    private synchronized void discard() {
      arrived = null;
      end(Waits.CLOSED_HERE);
    }

    @Override
    public void onOpen(WebSocket socket, Response response) {
      opened.complete(socket);
    }

    @Override
    public synchronized void onMessage(WebSocket socket, ByteString message) {
      if (message.size() > MAX_BYTES) {
        refuse(socket, MessageBuffer.tooLong());
      }
      try {
        while (arrived != null && ended == null) {
          wait();
        }
      } catch (InterruptedException e) {
        refuse(socket, Retries.interrupted());
      }
      if (ended == null) {
        arrived = message;
        notifyAll();
      }
    }

    @Override
    public void onMessage(WebSocket socket, String text) {
      refuse(socket, MessageBuffer.text());
    }

    private void refuse(WebSocket socket, IOException why) {
      end(String.valueOf(why.getMessage()));
      socket.cancel();
    }

    @Override
    public void onClosing(WebSocket socket, int status, String reason) {
      end(Waits.CLOSED_THERE);
      socket.close(NORMAL_CLOSURE, null);
    }

    @Override
    public void onFailure(WebSocket socket, Throwable error, @Nullable Response response) {
      end(Waits.LOST);
      opened.completeExceptionally(
          response == null ? error : new UncheckedIOException(refusal.apply(response)));
    }
  }
}
