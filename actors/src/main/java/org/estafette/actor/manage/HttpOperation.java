package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An operation of the management, as listed in {@code openapi.json}.
 *
 * @param method GET (which answers HEAD, too) or POST
 * @param path may have placeholders such as {worker}, which match any single part
 * @param handler answers requests; its exceptions become problem documents
 */
record HttpOperation(String method, String path, Handler handler) {
  @FunctionalInterface
  interface Handler {
    CompletionStage<HttpResponse> answer(AuthorizedRequest call);
  }

  /** The parts of a path that match the placeholders; empty if the path does not match. */
  Optional<List<String>> parts(String requested) {
    if (path.indexOf('{') < 0) {
      return path.equals(requested) ? Optional.of(List.of()) : Optional.empty();
    }
    String[] pattern = path.split("/", -1);
    String[] given = requested.split("/", -1);
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < pattern.length; i++) {
      boolean placeholder = pattern[i].startsWith("{");
      if (pattern.length != given.length
          || (placeholder ? given[i].isEmpty() : !pattern[i].equals(given[i]))) {
        return Optional.empty();
      }
      if (placeholder) {
        parts.add(given[i]);
      }
    }
    return Optional.of(parts);
  }

  /** An endpoint that answers immediately. */
  static HttpOperation get(String path, Function<AuthorizedRequest, HttpResponse> handler) {
    return new HttpOperation(
        "GET", path, call -> CompletableFuture.completedFuture(handler.apply(call)));
  }

  static HttpOperation post(String path, Handler handler) {
    return new HttpOperation("POST", path, handler);
  }
}
