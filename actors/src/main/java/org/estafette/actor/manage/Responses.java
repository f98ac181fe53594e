package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.function.Uncheck;
import org.estafette.training.text.Json;

final class Responses {
  private static final RawHeader NO_STORE = RawHeader.create("Cache-Control", "no-store");

  private Responses() {}

  /** A record as JSON, with names in snake_case. */
  static HttpResponse json(Object value) {
    return bytes(
        ContentTypes.APPLICATION_JSON, Uncheck.get(() -> Json.LINES.writeValueAsBytes(value)));
  }

  static HttpResponse text(ContentType type, String text) {
    return bytes(type, text.getBytes(StandardCharsets.UTF_8));
  }

  static HttpResponse bytes(ContentType type, byte[] bytes) {
    return HttpResponse.create().withEntity(HttpEntities.create(type, bytes)).addHeader(NO_STORE);
  }

  static HttpResponse redirect(String location) {
    return HttpResponse.create()
        .withStatus(307)
        .addHeader(RawHeader.create("Location", location))
        .addHeader(NO_STORE);
  }
}
