package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.estafette.format.download.Retries;

/**
 * A response's body whose reads fail if no byte comes in time; Java's client would wait for ever.
 * Every failure is a {@link TransferException}.
 */
final class TimedInput extends InputStream {
  private final InputStream body;
  private final Duration timeout;
  private final String host;

  TimedInput(InputStream body, Duration timeout, String host) {
    this.body = body;
    this.timeout = timeout;
    this.host = host;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    CompletableFuture<Boolean> stalled =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
    var _ = stalled.thenAccept(this::endIf);
    IOException failure = null;
    int count = -1;
    try {
      count = body.read(bytes, offset, length);
    } catch (IOException e) {
      failure = e;
    }
    if (Thread.currentThread().isInterrupted()) {
      throw Retries.interrupted();
    }
    if (!stalled.complete(false)) {
      throw new TransferException(host + ": the transfer has stalled", failure);
    }
    if (failure != null) {
      throw new TransferException(host + ": the transfer broke off", failure);
    }
    return count;
  }

  /** Closing the body wakes the thread that reads it. */
  private void endIf(boolean stalled) {
    try {
      if (stalled) {
        body.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    body.close();
  }
}
