package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Response;
import org.estafette.format.download.Retries;

/**
 * A response's body, whose failures are marked as the network's and so are not taken for the
 * disk's. An interrupt ends a read, and so does cancelling the call.
 */
public final class ResponseInput extends InputStream {
  private final InputStream body;
  private final String host;
  private final Interrupts interrupts;

  /**
   * @param stall how long a read waits for a byte
   * @param host for messages
   */
  public ResponseInput(Call call, Response response, Duration stall, String host) {
    response.body().source().timeout().timeout(stall.toMillis(), TimeUnit.MILLISECONDS);
    this.body = response.body().byteStream();
    this.host = host;
    this.interrupts = new Interrupts(call);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      return length == 0 ? 0 : interrupts.read(body, bytes, offset, length);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw Retries.interrupted();
      }
      String how = e instanceof SocketTimeoutException ? "has stalled" : "broke off";
      throw new TransferException(host + ": the transfer " + how, e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    body.close();
  }

  /** A socket ignores the interrupt of a platform thread, but Java closes a channel for it. */
  private static final class Interrupts extends AbstractInterruptibleChannel {
    private final Call call;

    Interrupts(Call call) {
      this.call = call;
    }

    int read(InputStream in, byte[] bytes, int offset, int length) throws IOException {
      begin();
      try {
        return in.read(bytes, offset, length);
      } finally {
        end(true);
      }
    }

    @Override
    protected void implCloseChannel() {
      call.cancel();
    }
  }
}
