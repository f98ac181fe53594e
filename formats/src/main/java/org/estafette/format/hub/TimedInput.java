package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

  /**
   * Sends a request, and waits for its response to begin. The request must have no timeout of its
   * own, because from JDK 26 on that also ends a body that is still arriving (JDK-8208693).
   */
  static HttpResponse<InputStream> begin(HttpClient client, HttpRequest request, Duration timeout)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<InputStream>> response =
        client.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("no answer");
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw cause instanceof IOException io ? io : new IOException(cause.getMessage(), cause);
    } finally {
      response.cancel(true); // Does nothing once the response has begun.
    }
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
