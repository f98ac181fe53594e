package org.estafette.actor.gateway;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.estafette.actor.https.MessageSocket;

/** One end of a socket in memory. */
final class Pipe implements MessageSocket {
  private static final ByteBuffer END = ByteBuffer.allocate(0);

  private final BlockingQueue<ByteBuffer> in;
  private final BlockingQueue<ByteBuffer> out;

  Pipe() {
    this(new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
  }

  private Pipe(BlockingQueue<ByteBuffer> in, BlockingQueue<ByteBuffer> out) {
    this.in = in;
    this.out = out;
  }

  Pipe otherEnd() {
    return new Pipe(out, in);
  }

  @Override
  public void send(ByteBuffer message) {
    out.add(ByteBuffer.allocate(message.remaining()).put(message).flip());
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public ByteBuffer receive() throws IOException {
    ByteBuffer message;
    try {
      message = in.take();
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    }
    if (message == END) {
      in.add(END);
      throw new EOFException();
    }
    return message;
  }

  @Override
  public void close() {
    in.add(END);
    out.add(END);
  }
}
