package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.scaladsl.model.EntityStreamSizeException;
import akka.stream.Materializer;
import akka.util.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Receives a request's body before the request is answered. Akka closes a connection whose body was
 * left unread, and a client that is still sending may then see a reset instead of the answer.
 */
final class RequestBody {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration DISCARD_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 64 * 1024;

  private RequestBody() {}

  /** The request with its body in memory. Akka's {@code max-content-length} bounds the size. */
  static CompletionStage<HttpRequest> received(HttpRequest request, Materializer materializer) {
    return request
        .entity()
        .toStrict(TIMEOUT.toMillis(), materializer)
        .handle((entity, failure) -> {
          if (failure != null) {
            throw problem(failure);
          }
          return request.withEntity(entity);
        });
  }

  /** Completes when the body has been thrown away, or cannot be. */
  static CompletionStage<?> discarded(HttpRequest request, Materializer materializer) {
    return request
        .discardEntityBytes(materializer)
        .completionStage()
        .toCompletableFuture()
        .copy()
        .orTimeout(DISCARD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .handle((done, failure) -> request);
  }

  static String text(HttpRequest received) {
    ByteString bytes = ((HttpEntity.Strict) received.entity()).getData();
    if (bytes.size() > MAX_BYTES) {
      throw tooLarge();
    }
    return bytes.utf8String();
  }

  private static ProblemException problem(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof EntityStreamSizeException) {
        return tooLarge();
      }
      if (t instanceof TimeoutException) {
        return new ProblemException(
            408, "the body did not arrive within " + TIMEOUT.toSeconds() + " s");
      }
    }
    return new ProblemException(400, "the body cannot be read: " + failure.getMessage());
  }

  private static ProblemException tooLarge() {
    return new ProblemException(
        413, "the body is too large (expected at most " + MAX_BYTES + " bytes)");
  }
}
