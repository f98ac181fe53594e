package org.estafette.format.hub;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import okhttp3.Response;
import org.estafette.format.download.Retries;

/** Waits for a response so that an interrupt ends the wait, and a failure tells how far it got. */
public final class Exchange extends EventListener implements Callback {
  private final CompletableFuture<Response> response = new CompletableFuture<>();
  private volatile boolean beganTls;
  private volatile boolean connected;

  private Exchange() {}

  /**
   * Sends a request, and returns when its response begins.
   *
   * @param connect the time for TCP and TLS
   * @param answer the time until the response begins, including that
   * @throws ConnectException if the host or its proxy takes no connection
   */
  public static Response begin(Call call, Duration connect, Duration answer) throws IOException {
    Exchange exchange = new Exchange();
    call.addEventListener(exchange);
    call.enqueue(exchange);
    try {
      return exchange.await(connect.toMillis(), answer.toMillis());
    } catch (InterruptedException e) {
      exchange.abandon(call);
      throw Retries.interrupted();
    } catch (TimeoutException e) {
      exchange.abandon(call);
      throw exchange.connected
          ? new HttpTimeoutException("no answer")
          : new HttpConnectTimeoutException("no connection");
    } catch (ExecutionException e) {
      throw (IOException) Objects.requireNonNull(e.getCause());
    }
  }

  private Response await(long connect, long answer)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return response.get(Math.min(connect, answer), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return response.get(connected ? answer - connect : 0, TimeUnit.MILLISECONDS);
    }
  }

  private void abandon(Call call) {
    call.cancel();
    var _ = response.thenAccept(Response::close);
  }

  /** A new connection is needed, also if one from the pool has turned out to be dead. */
  @Override
  public void proxySelectStart(Call call, HttpUrl url) {
    connected = false;
  }

  @Override
  public void secureConnectStart(Call call) {
    beganTls = true;
  }

  @Override
  public void connectionAcquired(Call call, Connection connection) {
    connected = true;
  }

  @Override
  public void onResponse(Call call, Response begun) {
    response.complete(begun);
  }

  @Override
  public void onFailure(Call call, IOException e) {
    boolean unreached = e instanceof SocketException && !beganTls && !connected;
    response.completeExceptionally(unreached ? new ConnectException().initCause(e) : e);
  }
}
