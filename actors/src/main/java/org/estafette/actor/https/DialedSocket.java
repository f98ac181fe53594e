package org.estafette.actor.https;

import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A node's end of a WebSocket. It reads from the network only while somebody receives. */
final class DialedSocket implements MessageSocket {
  private final WebSocket socket;
  private final Receiver receiver;
  private final Runnable onClose;
  private final Waits waits = new Waits();
  private final ReentrantLock sending = new ReentrantLock();
  private final AtomicBoolean closed = new AtomicBoolean();

  DialedSocket(WebSocket socket, Receiver receiver, Runnable onClose) {
    this.socket = socket;
    this.receiver = receiver;
    this.onClose = onClose;
    var _ = receiver.ended.thenAccept(waits::end);
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    MessageBuffer.checkLength(message);
    // The JDK would go on reading the caller's buffer after a close has ended the wait.
    ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
    sending.lock();
    try {
      waits.await(() -> socket.sendBinary(copy, true));
    } finally {
      sending.unlock();
    }
  }

  @Override
  public ByteBuffer receive() throws IOException {
    return waits.await(() -> receiver.next(socket));
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    waits.end(Waits.CLOSED_HERE);
    // The other end's goodbye comes after whatever it has sent meanwhile.
    receiver.discarding = true;
    socket.request(Long.MAX_VALUE);
    var _ =
        socket
            .sendClose(WebSocket.NORMAL_CLOSURE, "")
            .thenCompose(_ -> receiver.ended)
            .orTimeout(Waits.GOODBYE_SECONDS, TimeUnit.SECONDS)
            .whenComplete((_, _) -> socket.abort());
    onClose.run();
  }

  /** Puts the parts of each message together. */
  static final class Receiver implements WebSocket.Listener {
    private static final int ABNORMAL_CLOSURE = 1006;

    private final MessageBuffer buffer = new MessageBuffer();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private volatile CompletableFuture<ByteBuffer> next = new CompletableFuture<>();
    private volatile boolean discarding;

    private CompletionStage<ByteBuffer> next(WebSocket socket) {
      CompletableFuture<ByteBuffer> message = new CompletableFuture<>();
      next = message;
      socket.request(1);
      return message;
    }

    @Override
    public void onOpen(WebSocket socket) {
      // The default would ask for a message before anybody wants one.
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
      if (discarding) {
        return null;
      }
      try {
        buffer.add(part);
      } catch (IOException e) {
        return refuse(socket, e);
      }
      if (last) {
        next.complete(buffer.take());
      } else {
        socket.request(1);
      }
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      return refuse(socket, MessageBuffer.text());
    }

    private @Nullable CompletionStage<?> refuse(WebSocket socket, IOException why) {
      ended.complete(String.valueOf(why.getMessage()));
      socket.abort();
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      ended.complete(status == ABNORMAL_CLOSURE ? Waits.LOST : Waits.CLOSED_THERE);
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      ended.complete(Waits.LOST);
    }
  }
}
